# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The storages, bridges and hardware mappings that guests need, and that their node lacks. No disk is touched."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from functools import cache, partial

from ...guests.guest import Guest
from ...guests.storages import Storage
from ..rows.guests import Lack
from .survey import Survey


def read(survey: Survey) -> list[Lack]:
    users: dict[tuple[str, str], list[Guest]] = defaultdict(list)
    for guest in survey.own:
        for need in dict.fromkeys(_list_needs(survey, guest)):
            users[need].append(guest)
    list_bridges, list_mappings = cache(partial(_list_bridges, survey)), cache(partial(_list_mappings, survey))
    found = []
    for (kind, name), guests in users.items():
        if kind == "storage":
            state = describe_storage(survey, name)
        elif kind == "bridge":
            exists = survey.machine.lstat(f"/sys/class/net/{name}") is not None or name in list_bridges()
            state = "" if exists else "does not exist"
        else:
            state = "" if name in list_mappings(kind.removesuffix("-mapping")) else "has no entry for this node"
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
    for disk in settings.disks_with_memory_state.values():
        if disk.needed_storage and not (settings.is_template and disk.is_cd_drive):
            yield "storage", disk.needed_storage
    # clones of a template may run on other nodes
    if settings.is_template:
        return
    for nic in settings.nics.values():
        if nic.bridge:
            yield "bridge", nic.bridge
    for device in settings.passthrough.values():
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


def _list_bridges(survey: Survey) -> set[str]:
    """Proxmox calls every VNet of the node active. The checks of SDN find one that the kernel lacks."""
    rows = survey.probe.client.get(f"/nodes/{survey.node}/network", type="any_bridge")
    return {row["iface"] for row in rows if row.get("active")}


def _list_mappings(survey: Survey, kind: str) -> set[str]:
    names = set()
    for row in survey.probe.client.get(f"/cluster/mapping/{kind}"):
        if any(f"node={survey.node}" in entry.split(",") for entry in row.get("map") or ()):
            names.add(row["id"])
    return names
