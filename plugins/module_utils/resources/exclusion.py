# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests that an inventory leaves to another tool, chosen by tag or pool, and the objects that belong to them.

C(/cluster/resources) has the tags and the pool of every guest, even while its node is off (PVE/API2/Cluster.pm).
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..api.connection import Api
from ..core.findings import Finding, did_you_mean
from ..definitions.changes import Present, Wanted
from ..definitions.kinds import split_list
from ..definitions.resource import Item, Resource
from ..guest_config.guest import Guest
from ..view.cluster import ClusterView
from .member_lists import MemberList
from .run import kept

TAGS, POOLS = "pve_guest_exclude_tags", "pve_guest_exclude_pools"
_NAMES = {"type": "list", "elements": "str", "default": []}
OPTIONS = {"tags": _NAMES, "pools": _NAMES}

GUESTS = ("vm", "container")
# By module, where the identity of an item names the one guest that it belongs to
_OWNERS = {
    **dict.fromkeys((*GUESTS, "guest_firewall"), re.compile(r"(\d+)")),
    "ha_resource": re.compile(r"\w+:(\d+)"),
    "replication_job": re.compile(r"(\d+)-\d+"),
    "acl": re.compile(r"/vms/(\d+) .*"),
}
# By module, the option whose members are guests
_MEMBERS = {"pool": "vms", "backup_job": "vmid", "ha_rule": "resources"}


def is_within(pool: str, outer: str) -> bool:
    """Return whether a pool is C(outer), or is nested in it."""
    return f"{pool}/".startswith(f"{outer}/")


class Exclusion:
    """Tags match in any case, as they do in Proxmox by default."""

    def __init__(self, tags: Sequence[str], pools: Sequence[str], guests: Mapping[str, Guest]) -> None:
        self.tags = list(dict.fromkeys(split_list(tags)))
        self.pools = list(dict.fromkeys(split_list(pools)))
        self._guests = guests
        # by VMID, the tag or pool that excludes the guest, in words
        self.reasons: dict[str, str] = {}
        for vmid, guest in guests.items():
            if reason := self._match(guest.tags, guest.pool):
                self.reasons[vmid] = reason

    @classmethod
    def read(cls, api: Api, options: Mapping[str, Sequence[str]]) -> Exclusion:
        """C(options): as in C(OPTIONS)."""
        return cls(options["tags"], options["pools"], ClusterView(api).guests.by_vmid if api.installed else {})

    def describe_unmatched(self) -> Iterator[str]:
        """Yield a warning for each tag and pool that excludes no guest."""
        tags = {tag.lower() for guest in self._guests.values() for tag in guest.tags}
        pools = {guest.pool for guest in self._guests.values() if guest.pool}
        for tag in self.tags:
            if tag.lower() not in tags:
                yield f"{TAGS}: no guest has the tag `{tag}`{did_you_mean(tag.lower(), sorted(tags))}."
        for name in self.pools:
            if not any(is_within(pool, name) for pool in pools):
                yield f"{POOLS}: no guest is in the pool `{name}`{did_you_mean(name.lower(), sorted(pools))}."

    def find_conflicts(self, resource: Resource, items: Sequence[Wanted], *, removes: bool) -> Iterator[Finding]:
        """Find the guests or pools that would change an excluded guest, or create one. C(removes): with V(deleted)."""
        for item in items:
            is_removed = removes or item.absent or resource.gone(item.values)
            if resource.module in GUESTS:
                yield from self._conflicts_of_guest(item, is_removed=is_removed)
            elif is_removed and (vmids := self._list_in_pool(item.key)):
                yield item.finding("", f"cannot be removed, because the excluded guest {vmids[0]} is in it")

    def find_kept(self, resource: Resource, vmids: Iterable[str]) -> Iterator[Finding]:
        """Find the excluded guests that a later task would manage, such as the clones of a template with packages."""
        for vmid in vmids:
            if vmid in self.reasons:
                yield self._refuse_listed(f"{resource.module}[{vmid}]", vmid)

    def owns(self, resource: Resource, api: Api, present: Present) -> bool:
        """Return whether an item only exists for excluded guests, so that an inventory does not list it."""
        if pattern := _OWNERS.get(resource.module):
            owner = pattern.fullmatch(present.key)
            return owner is not None and owner[1] in self.reasons
        if resource.module == "ha_group":
            vmids = _list_in_group(api, present.key)
            return bool(vmids) and self.reasons.keys() >= set(vmids)
        members = _find_member_list(resource)
        if members is None or members.may_be_empty:
            return False
        excluded = self.list_members(resource, present)
        others = len(members.read_entries(present.values)) - len(excluded)
        needed = 2 if present.label == "resource-affinity" else 1
        return bool(excluded) and others < needed

    def list_members(self, resource: Resource, present: Present) -> list[Any]:
        """Return the excluded guests among the members of a pool, backup job or HA rule."""
        members = _find_member_list(resource)
        entries = members.read_entries(present.values) if members else []
        return [entry for entry in entries if str(entry).rpartition(":")[2] in self.reasons]

    def hide_members(
        self, resource: Resource, present: Mapping[str, Present], wanted: Sequence[Wanted] = ()
    ) -> dict[str, Present]:
        """Return the items without their excluded members, except for those that C(wanted) lists."""
        members, visible = _find_member_list(resource), dict(present)
        if members is None:
            return visible
        listed = {item.key: members.read_entries(item.values) for item in wanted}
        for key, one in present.items():
            hidden = set(self.list_members(resource, one)).difference(listed.get(key, ()))
            staying = [entry for entry in members.read_entries(one.values) if entry not in hidden]
            if hidden and (staying or members.may_be_empty):
                visible[key] = replace(one, values=_with_members(one.values, members, staying))
        return visible

    def keep_members(
        self, resource: Resource, state: str, wanted: Sequence[Wanted], present: Mapping[str, Present]
    ) -> list[Wanted]:
        """Return the items with the excluded members that they have now."""
        members, items = _find_member_list(resource), []
        for item in wanted:
            excluded = self.list_members(resource, present[item.key]) if item.key in present else []
            if members and excluded and members.is_managed(item, state):
                together = resource.field(members.option).kind.read(members.read_entries(item.values) + excluded)
                item = replace(item, values={**item.values, members.option: together})
            items.append(item)
        return items

    def keep_objects(
        self, resource: Resource, api: Api, unlisted: Iterable[Present], warn: Callable[[str], None]
    ) -> list[str]:
        """Return the identities that V(overridden) must not remove."""
        identities = []
        for one in unlisted:
            if self.owns(resource, api, one):
                identities.append(one.key)
            elif users := self._list_users(resource, api, one):
                identities.append(one.key)
                warn(kept(resource, one.key, [f"the excluded guest {user}" for user in users]))
        return identities

    def _list_users(self, resource: Resource, api: Api, present: Present) -> list[Any]:
        if resource.module == "pool":
            return self._list_in_pool(present.key)
        if resource.module == "ha_group":
            return [vmid for vmid in _list_in_group(api, present.key) if vmid in self.reasons]
        return self.list_members(resource, present)

    def _list_in_pool(self, pool: str) -> list[str]:
        return [vmid for vmid in self.reasons if is_within(self._guests[vmid].pool, pool)]

    def _conflicts_of_guest(self, item: Wanted, *, is_removed: bool) -> Iterator[Finding]:
        if item.key in self.reasons:
            yield self._refuse_listed(item.where, item.key)
        elif is_removed:
            return
        elif reason := self._match(item.values.get("tags"), item.values.get("pool")):
            yield item.finding("", f"would be excluded, because its entry has {reason}", "Choose another one")
        elif item.key not in self._guests and "tags" not in item.values:
            source = self._guests.get(str(item.values.get("clone")))
            if source and (reason := self._match(source.tags, None)):
                yield item.finding("clone", f"the clone would inherit {reason}", "Set its own tags, or tags: []")

    def _refuse_listed(self, where: str, vmid: str) -> Finding:
        hint = "Delete its entry from the inventory, or remove that tag or pool from the guest"
        return Finding(where, f"listed in the inventory, but excluded, because it has {self.reasons[vmid]}", hint)

    def _match(self, tags: object, pool: object) -> str | None:
        own = {tag.lower() for tag in split_list(tags or "")}
        for tag in self.tags:
            if tag.lower() in own:
                return f"the tag `{tag}` ({TAGS})"
        for name in self.pools:
            if pool and is_within(str(pool), name):
                return f"the pool `{pool}` ({POOLS})"
        return None


def _list_in_group(api: Api, group: str) -> list[str]:
    """Return the VMIDs in an HA group. The HA resources name their group (PVE/HA/Resources.pm)."""
    return [sid.partition(":")[2] for sid in ClusterView(api).ha.list_group(group)]


def _find_member_list(resource: Resource) -> MemberList | None:
    for members in resource.member_lists:
        if members.option == _MEMBERS.get(resource.module):
            found: MemberList = members
            return found
    return None


def _with_members(values: Item, members: MemberList, entries: list[Any]) -> Item:
    changed = {**values, members.option: entries}
    if not entries:
        del changed[members.option]
    return changed
