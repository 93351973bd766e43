# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The storages, bridges, devices and hardware mappings that guests need, and that their node lacks. No disk is touched."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence

from ...guest_config.devices import has_pci_address
from ...guest_config.guest import Guest
from ...guest_config.needs import Needs
from ...guest_config.storages import Storage
from ..rows.guests import Lack, StaleMapping
from .survey import Survey


def read(survey: Survey) -> list[Lack]:
    users: dict[tuple[str, str], list[Guest]] = defaultdict(list)
    for guest in survey.own:
        for need in dict.fromkeys(_list_needs(survey, guest)):
            users[need].append(guest)
    found = []
    for (kind, name), guests in users.items():
        state = _describe(survey, kind, name)
        if state and (titles := _settled(survey, guests)):
            found.append(Lack(titles, kind, name, state))
    return found


def list_stale_mappings(survey: Survey, lacks: Sequence[Lack]) -> Iterator[StaleMapping]:
    """HA or a drain may bring a guest that uses one. A USB device may well be plugged into only one of its nodes."""
    if re.search(rf"\bnode={re.escape(survey.node)}(?![\w-])", survey.machine.read("/etc/pve/mapping/pci.cfg") or ""):
        reported = {lack.name for lack in lacks if lack.kind == "pci-mapping"}
        for name, reason in sorted(survey.view.nodes.check_mappings(survey.node, "pci").items()):
            if name not in reported:
                yield StaleMapping(name, reason)


def _describe(survey: Survey, kind: str, name: str) -> str:
    """Return what is wrong with a need, or nothing."""
    if kind == "storage":
        return describe_storage(survey, name)
    if kind.endswith("-mapping"):
        return _describe_mapping(survey, kind.removesuffix("-mapping"), name)
    if kind == "bridge":
        exists = _has_bridge(survey, name)
    elif kind == "pci-device":
        exists = has_pci_address(survey.machine.listdir("/sys/bus/pci/devices"), name)
    else:
        exists = survey.machine.path(name).exists()
    return "" if exists else "does not exist"


def _describe_mapping(survey: Survey, mapping_type: str, name: str) -> str:
    if name not in survey.view.nodes.list_mappings(survey.node, mapping_type):
        return "has no entry for this node"
    if mapping_type == "dir" and survey.probe.is_watch:
        # on a mount that hangs, each round would cost the API a worker
        return ""
    reason = survey.view.nodes.check_mappings(survey.node, mapping_type).get(name)
    return f"does not match this node ({reason})" if reason else ""


def _settled(survey: Survey, guests: list[Guest]) -> dict[str, str]:
    """A guest has its old storages in its file until the end of a migration or a restore."""
    moving = (guest for guest in guests if survey.lock(guest) not in ("", "backup") and survey.may_be_busy(guest))
    left_out = {guest.vmid for guest in moving}
    return {guest.vmid: survey.title(guest) for guest in guests if guest.vmid not in left_out}


def _list_needs(survey: Survey, guest: Guest) -> Iterator[tuple[str, str]]:
    settings = survey.settings(guest)
    needs = Needs.of_config(guest, settings)
    for disk in needs.disks:
        if disk.needed_storage and not (settings.is_template and disk.is_cd_drive):
            yield "storage", disk.needed_storage
    for nic in needs.nics:
        if nic.bridge:
            yield "bridge", nic.bridge
    for device in needs.devices:
        if device.mapping:
            yield f"{device.mapping_type}-mapping", device.mapping
        elif device.option == "devices" and device.path:
            yield "device", device.path
        for address in device.pci_addresses:
            yield "pci-device", address


def describe_storage(survey: Survey, name: str) -> str:
    """Return why this node cannot use a storage, or nothing."""
    definition = survey.probe.definitions.get(name)
    if definition is None:
        return "is not defined"
    if not Storage(name, definition).is_enabled_on(survey.node):
        return "is not enabled on this node"
    if name in survey.probe.inactive:
        return "is inactive"
    if name in survey.unmounted:
        return "is not mounted"
    return ""


def _has_bridge(survey: Survey, name: str) -> bool:
    """Proxmox calls every VNet of the node active. The checks of SDN find one that the kernel lacks."""
    if survey.machine.lstat(f"/sys/class/net/{name}") is not None:
        return True
    return bool(survey.view.nodes.read_bridges(survey.node).get(name, {}).get("active"))
