# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Refuses to remove absent items that guests use. Proxmox would remove them, and the guests would no longer start."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from ..api.connection import Api
from ..core import awaited
from ..core.findings import Finding, listed
from ..definitions.changes import Change
from ..definitions.resource import Resource
from ..guest_config.guest import CONTAINER, VM
from .guest_references import GuestUse


def problems(resource: Resource, api: Api, changes: Sequence[Change]) -> Iterator[Finding]:
    absent = {change.key: change for change in changes if change.absent}
    if not absent:
        return
    removed, declared = _guests_ahead(api)
    for key, users in resource.users(api, list(absent)).items():
        staying = [user for user in users if _get_sid(user) not in removed]
        # in a plan, each user needs a change of its own
        may_change = declared.issuperset(map(_get_vmid, staying))
        for group in [[user] for user in staying] if may_change else [staying]:
            problem, hint = f"cannot be removed: used by {listed(group)}", "Change or remove these guests first"
            yield absent[key].finding("", problem, hint, pending=may_change, awaits=_list_releases(group[0]))


def list_file_uses(api: Api, change: Change, users: Sequence[object]) -> Iterator[Finding]:
    """For an image or a snippet that is removed. One that is absent is removed after the guests have changed."""
    removed, _declared = _guests_ahead(api)
    staying = [user for user in users if not (change.absent and _get_sid(user) in removed)]
    if staying:
        problem = f"cannot be removed: used by {listed(staying)}"
        yield change.finding("", problem, pending=change.absent, awaits=_list_releases(staying[0]))


def _list_releases(user: object) -> tuple[str, ...]:
    return awaited.guest(user.guest.vmid, user.setting) if isinstance(user, GuestUse) else ()


def _get_vmid(user: object) -> str:
    return user.guest.vmid if isinstance(user, GuestUse) else ""


def _get_sid(user: object) -> str:
    return user.guest.sid if isinstance(user, GuestUse) else ""


def _guests_ahead(api: Api) -> tuple[set[str], set[str]]:
    """Return the guests that check mode would remove, and those that it may change. A real run has done that by now."""
    removed: set[str] = set()
    declared: set[str] = set()
    for part in api.forecast.parts if api.forecast else ():
        if part.check_mode and part.name in ("vm", "container"):
            declared |= {item.key for item in part.wanted}
            removed |= _removed_by(part)
    return removed, declared


def removed_guests(api: Api) -> set[str]:
    """Return the HA IDs of the VMs and containers that any part of this call removes."""
    removed: set[str] = set()
    for part in api.forecast.parts if api.forecast else ():
        if part.name in ("vm", "container"):
            removed |= _removed_by(part)
    return removed


def _removed_by(part: Any) -> set[str]:
    """Return IDs such as C(ct:101). A guest of the other kind may have taken the VMID since, and stays."""
    removed = {item.key for item in part.wanted if part.removes or part.runner.resource.gone(item.values)}
    if part.params["state"] == "overridden":
        listed_vmids = {item.key for item in part.wanted}
        for consent in part.params.get("allow_remove") or ():
            vmid, _space, _name = str(consent).partition(" ")
            if vmid not in listed_vmids:
                removed.add(vmid)
    kind = VM if part.name == "vm" else CONTAINER
    return {f"{kind.ha_prefix}:{vmid}" for vmid in removed}
