# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Both C(running) of a guest and C(state) of its HA resource say whether it runs. Proxmox has one setting for the two."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

Item = Mapping[str, Any]
_RUNS = {"started": True, "enabled": True, "stopped": False, "disabled": False}


def _get_vmid(resource: Item) -> str:
    return str(resource.get("sid")).partition(":")[2]


def _get_enforced_power(guest: Item) -> bool | None:
    """A built-in default only applies to a new guest."""
    running: bool | None = None if "running" in guest.get("create_only", ()) else guest.get("running")
    return running


def list_stopped(resources: Iterable[Item], guests: Iterable[Item]) -> list[str]:
    """Return the HA resources without a state whose guest is to be off. HA would start that guest."""
    stopped = {str(guest.get("vmid")) for guest in guests if _get_enforced_power(guest) is False}
    stateless = [resource for resource in resources if resource.get("state") in (None, "present")]
    return [resource["sid"] for resource in stateless if _get_vmid(resource) in stopped]


def list_contradictions(resources: Iterable[Item], guests: Iterable[Item]) -> Iterator[tuple[str, Item]]:
    """Yield the VMID and the HA resource of each guest whose C(running) says the opposite."""
    power = {str(guest.get("vmid")): _get_enforced_power(guest) for guest in guests}
    for resource in resources:
        vmid = _get_vmid(resource)
        if {power.get(vmid), _RUNS.get(str(resource.get("state")))} == {True, False}:
            yield vmid, resource


def leave_power_to_ha(guests: Iterable[Item], resources: Iterable[Item]) -> list[Item]:
    """Return the guests, without a C(running) that HA would undo in the same run."""
    guests = list(guests)
    overruled = dict(list_contradictions(resources, guests))
    return [
        {key: guest[key] for key in guest if key != "running"} if str(guest.get("vmid")) in overruled else guest
        for guest in guests
    ]
