# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Resource pools (PVE/API2/Pool.pm).

- Only C(/pools?poolid=) takes the name of a nested pool (C(a/b)).
- POST takes no members. PUT adds members, or removes them with C(delete). It fails for a member that is already in the pool,
  or no longer.
- Proxmox accepts members that do not exist, and then does not list them.
- A guest can only be in one pool, and C(allow-move) moves it. A storage can be in several.
- A VNet has to be applied before it is added. Applying its removal takes it out of its pools.
- Only an empty pool can be deleted.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..core import awaited
from ..core.effects import INTERRUPTS
from ..core.findings import Finding, listed, missing
from ..definitions.kinds import BOOL, SET, VMIDS
from ..definitions.resource import Field, Item, Reference, Resource, Variant
from ..resources.cluster import Guest
from ..resources.member_lists import MemberList
from ..resources.versions import on_all_nodes
from ..sdn.objects import Vnet
from ..storage.resources.storage import Storage
from ..view.cluster import ClusterView
from .common import NAME, Emptied
from .pool_losses import Departures, describe_departures, list_departures

_MEMBERS = ("vms", "storage", "network")
_VNETS = (9, 2, 34)
_GUESTS = ("qemu", "lxc", "openvz")


class Pool(Emptied):
    name = "pool"
    plural = "resource pools"
    module = "pool"
    only_settings = True
    awaited = True
    runner = "access.pool_run.PoolModule"
    variable = "pve_access_pools"
    essentials = {"vms": "guests {}", "storage": "storages {}"}
    description = (
        "Creates, changes and removes resource pools, which group guests, storages and VNets for permissions.",
    )
    notes = (
        "Removing a pool also removes its ACL entries, but not its members.",
        "A guest can only be in one pool. To move it, list it in the new pool and leave it out of the old one.",
        "With O(state=merged), a pool keeps the members that somebody else has added. It only loses those that an earlier run"
        " has listed. With O(api_host), there is no record of earlier runs, and each option lists all members.",
        "The module warns of the backup jobs and permissions that a member loses when it leaves its pool.",
        "For Ceph pools, see M(baremetal.proxmox.ceph_pool).",
    )
    examples = """
- name: Create a pool with a storage, and a nested pool with two guests
  baremetal.proxmox.pool:
    config:
      - {poolid: prod, comment: Production, storage: [ceph]}
      - {poolid: prod/web, vms: [100, 101]}
"""

    path = "/pools"
    reported = ("members", "others")
    key = Field(
        "poolid",
        "Name of the pool. V(prod/web) is nested in V(prod). Pools can be nested up to three levels deep.",
        pattern=rf"{NAME}(?:/{NAME}){{0,2}}",
        meaning="a pool name (letters, digits, '.', '-' and '_'), or up to three separated by slashes",
    )
    fields = (
        Field("comment", "Description."),
        Field("vms", "VMIDs of the guests in the pool.", VMIDS, refers=Guest, limits=(100, 999999999)),
        Field("storage", "Storages in the pool.", SET, refers=Storage),
        Field(
            "network",
            "VNets in the pool, as V(vnet/ZONE/VNET). For a VLAN-aware VNet, append V(/TAG) to allow one VLAN tag, or V(/*)"
            " for all.",
            SET,
            pattern=r"vnet/\w+/\w+(?:/(?:[1-9]\d{0,3}|\*))?",
            meaning="vnet/ZONE/VNET, optionally followed by /TAG or /*",
            since=_VNETS,
        ),
        Field(
            "allow-move",
            "Allow moving guests here from pools that are not listed in O(config).",
            BOOL,
            transient=True,
        ),
    )

    member_lists = (MemberList("vms", ["vm", "container"]), MemberList("storage", ["storage"]), MemberList("network"))
    options = {
        "guest_pools": {
            "description": (
                "By VMID, the pool that a guest names in its own option C(pool). Whatever the state, this module neither shows"
                " nor changes the membership of these guests. The role C(pve_access) sets it."
            ),
            "type": "dict",
            "version_added": "0.6.0",
        }
    }

    def __init__(self) -> None:
        # by pool, what its change costs the members that leave a pool
        self._departures: dict[str, Departures] = {}

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        return {*super().built_on(), Vnet}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        for row in api.get(self.path):
            if identity in (None, row["poolid"]):
                members = self._members(api, row["poolid"])
                yield {**row, **members, "vms": _without_own_pool(api, members["vms"])}

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        settled = []
        for item in items:
            values = dict(item.values)
            if values.get("vms"):
                values["vms"] = _without_own_pool(api, values["vms"]) or None
            settled.append(replace(item, values=values))
        return settled

    def _members(self, api: Any, pool: str) -> dict[str, list[Any]]:
        (row,) = api.get(self.path, poolid=pool)
        return {
            "vms": [one["vmid"] for one in row["members"] if one["type"] in _GUESTS],
            "storage": [one["storage"] for one in row["members"] if one["type"] == "storage"],
            "network": [one["network"] for one in row["members"] if _kind(one) == "vnet"],
            "others": sorted({_kind(one) for one in row["members"]} - {"storage", "vnet", *_GUESTS}),
        }

    def unknown(self, row: Mapping[str, Any], variant: Variant) -> Iterable[tuple[str, str]]:
        return [*super().unknown(row, variant), *(("", f"members of type {kind}") for kind in row.get("others", ()))]

    def held(self, row: Mapping[str, Any]) -> str | None:
        """Proxmox would refuse that after the other members have been taken out."""
        kinds = listed(row.get("others", ()))
        return f"it has members of type {kinds}, which this collection does not support" if kinds else None

    def references(self, item: Item) -> Iterator[Reference]:
        yield from super().references(item)
        if parent := str(item.get("poolid", "")).rpartition("/")[0]:
            yield Reference("poolid", Pool, parent)
        for vnet in sorted({member.split("/")[2] for member in item.get("network") or ()}):
            yield Reference("network", Vnet, vnet)

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        new = [change for change in changes if change.action == "create"]
        known = self.names(api) | {change.key for change in new} if new else set()
        for change in new:
            for parent in self.depends({"poolid": change.key}) - known:
                yield change.finding("poolid", missing(self.name, parent, known), pending=True)
            if api.client.version >= (9, 0) and not change.key.rpartition("/")[2][:1].isalpha():
                yield change.finding("poolid", "pool names have to start with a letter since Proxmox VE 9")
        for change in changes:
            before = change.present.values.get("network", ()) if change.present else ()
            if set(change.to_set.get("network") or ()) - set(before):
                yield from on_all_nodes(api, change, "network", "a VNet in a pool", _VNETS)
        guests = ClusterView(api).guests.by_vmid if any(change.to_set.get("vms") for change in changes) else {}
        pools = {int(vmid): guest.pool or None for vmid, guest in guests.items()}
        yield from self._moves(changes, pools)
        self._departures = list_departures(api, changes, pools)
        for change in changes:
            for sentence in describe_departures(self._departures.get(change.key, {})):
                yield change.finding("", sentence, warning=True)

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        if self._departures.get(change.key):
            yield INTERRUPTS

    def summary(self, change: Any) -> str:
        return "; ".join(describe_departures(self._departures.get(change.key, {})))

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[str]]:
        found: dict[str, list[str]] = {}
        for vmid, pool in (api.options.get("guest_pools") or {}).items():
            if pool in identities:
                found.setdefault(pool, []).append(f"guest {vmid}")
        return found

    def _moves(self, changes: Sequence[Any], pools: Mapping[int, Any]) -> Iterator[Finding]:
        """Guests that are in another pool, or would be in two."""
        wanted = [change for change in changes if change.to_set.get("vms")]
        owners: dict[int, str] = {}
        for change in wanted:
            for vmid in change.to_set["vms"]:
                pool = pools.get(vmid)
                if owners.setdefault(vmid, change.key) != change.key:
                    yield change.finding("vms", f"guest {vmid} is also listed in pool `{owners[vmid]}`")
                elif pool not in (None, change.key) and not _released(change, vmid, pool, changes):
                    problem = f"guest {vmid} is in pool `{pool}`"
                    yield change.finding(
                        "vms",
                        problem,
                        "Set allow_move: true to move it",
                        pending=True,
                        awaits=awaited.guest(vmid, "pool"),
                    )

    def write(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        changed = {*change.to_set, *change.to_unset}
        touched = [name for name in _MEMBERS if change.action == "delete" or name in changed]
        # read again, because another pool may have taken a guest in the meantime
        present = self._members(api, change.key) if touched and change.present else {}
        before = {name: [str(one) for one in present.get(name, ())] for name in touched}
        after = {name: [str(one) for one in change.to_set.get(name) or ()] for name in touched}
        for name in touched if change.action == "update" else ():
            # a member that somebody has added since the plan stays
            planned = set(map(str, change.present.values.get(name, ())))
            after[name] += [one for one in before[name] if one not in planned]
        if removed := _without(before, after):
            api.put(self.path, poolid=change.key, delete=True, **removed)
        if change.action == "delete":
            api.delete(self.path, poolid=change.key)
            return
        settings = {name: form[name] for name in form if name == "comment"}
        settings |= self.unset([name for name in change.to_unset if name == "comment"])
        if change.action == "create":
            api.post(self.path, poolid=change.key, **settings)
            settings = {}
        added = _without(after, before)
        if settings or added:
            move = {"allow-move": True} if "vms" in added else {}
            api.put(self.path, poolid=change.key, **settings, **added, **move)


def _without_own_pool(api: Any, vmids: Sequence[int]) -> list[int]:
    """Return the guests that do not name a pool themselves. The modules of the others manage their membership."""
    named = set(map(str, api.options.get("guest_pools") or ()))
    return [vmid for vmid in vmids if str(vmid) not in named]


def _kind(member: Mapping[str, Any]) -> str:
    return str(member.get("network-type", member["type"]))


def _without(some: Mapping[str, list[str]], others: Mapping[str, list[str]]) -> dict[str, str]:
    """The members of some that are not among the others, as the API takes them."""
    rest = {name: [one for one in some[name] if one not in others[name]] for name in some}
    return {name: ",".join(members) for name, members in rest.items() if members}


def _released(change: Any, vmid: int, pool: Any, changes: Sequence[Any]) -> bool:
    """Whether a guest may be moved: because the user allows it, or because the same run takes it out of its pool."""
    if change.goal.values.get("allow_move"):
        return True
    other = next((one for one in changes if one.key == pool), None)
    if other is None:
        return False
    return other.action == "delete" or "vms" in other.to_unset or vmid not in other.to_set.get("vms", [vmid])
