# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The storages, bridges and hardware mappings that guests need, and that their node lacks. No disk is touched."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from ...guests.guest import Guest
from ...guests.needs import Needs
from ...guests.storages import Storage
from ..rows.guests import Lack
from .survey import Survey


def read(survey: Survey) -> list[Lack]:
    users: dict[tuple[str, str], list[Guest]] = defaultdict(list)
    for guest in survey.own:
        for need in dict.fromkeys(_list_needs(survey, guest)):
            users[need].append(guest)
    found = []
    for (kind, name), guests in users.items():
        if kind == "storage":
            state = describe_storage(survey, name)
        elif kind == "bridge":
            state = "" if _has_bridge(survey, name) else "does not exist"
        else:
            mappings = survey.view.list_mappings(survey.node, kind.removesuffix("-mapping"))
            state = "" if name in mappings else "has no entry for this node"
        if state and (titles := _settled(survey, guests)):
            found.append(Lack(titles, kind, name, state))
    return found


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
    return bool(survey.view.read_bridges(survey.node).get(name, {}).get("active"))
