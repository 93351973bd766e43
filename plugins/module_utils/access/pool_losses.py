# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a member loses when it leaves its pool.

A backup job selects the direct members of its pool (get_resource_pool_guest_members in PVE/API2Tools.pm). A member has the
roles that apply to the path of its pool (PVE/RPCEnvironment.pm).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any

from ..api.connection import Api
from ..core.errors import ApiError
from ..core.findings import listed
from ..core.grouping import some
from ..definitions.changes import Change

Row = Mapping[str, Any]
# By what they lose, the members that leave a pool, such as "guest 200"
Departures = dict[str, list[str]]
_NOUNS = {"vms": "guest", "storage": "storage", "network": "network"}


class PoolLosses:
    def __init__(self, api: Api) -> None:
        self._api = api

    def describe(self, old_pool: str, new_pool: str | None = None, *, is_guest: bool = True) -> str:
        """Return the object of a sentence such as "guest 200 loses ...", or an empty text."""
        losses = []
        for job in self._jobs if is_guest else ():
            if job.get("pool") == old_pool:
                losses.append(f"the backup job {job['id']}")
        for entry in self._permissions:
            if _applies_to(entry, old_pool) and not _applies_to(entry, new_pool):
                losses.append(f"the role {entry['roleid']} of {entry['ugid']}")
        return listed(losses)

    @cached_property
    def _jobs(self) -> list[Row]:
        return self._read("/cluster/backup")

    @cached_property
    def _permissions(self) -> list[Row]:
        return self._read("/access/acl")

    def _read(self, path: str) -> list[Row]:
        """A token that manages pools may not be allowed to read these."""
        try:
            return list(self._api.get(path))
        except ApiError:
            return []


def list_departures(api: Api, changes: Sequence[Change], pools: Mapping[int, str | None]) -> dict[str, Departures]:
    """Return the departures that the change of each pool causes. C(pools): by VMID, the present pool of a guest."""
    losses = PoolLosses(api)
    targets = {vmid: change.key for change in changes for vmid in change.to_set.get("vms") or ()}
    found: dict[str, Departures] = {}
    leaving_guests = set()
    for change in changes:
        departures = found[change.key] = {}
        for option, member in _list_removed(change):
            if option == "vms":
                leaving_guests.add(member)
                lost = losses.describe(change.key, targets.get(member))
            else:
                lost = losses.describe(change.key, is_guest=False)
            departures.setdefault(lost, []).append(f"{_NOUNS[option]} {member}")
    for vmid, target in targets.items():
        old_pool = pools.get(vmid)
        if old_pool and old_pool != target and vmid not in leaving_guests:
            found[target].setdefault(losses.describe(old_pool, target), []).append(f"guest {vmid}")
    return found


def describe_departures(departures: Departures) -> list[str]:
    """Return a sentence for each group of members that loses something."""
    sentences = []
    for lost, members in departures.items():
        if lost:
            sentences.append(f"{some(members)} {'loses' if len(members) == 1 else 'lose'} {lost}")
    return sentences


def _list_removed(change: Change) -> Iterator[tuple[str, Any]]:
    """Yield the option and the name of each member that the change takes out of its pool."""
    for option in _NOUNS:
        if change.present and (change.action == "delete" or option in (*change.to_set, *change.to_unset)):
            staying = set(change.to_set.get(option) or ())
            yield from ((option, member) for member in change.present.values.get(option, ()) if member not in staying)


def _applies_to(entry: Row, pool: str | None) -> bool:
    if not pool:
        return False
    path = f"/pool/{pool}"
    is_inherited = path.startswith(f"{entry['path']}/") and bool(int(entry.get("propagate", 1)))
    return bool(entry["path"] == path or is_inherited)
