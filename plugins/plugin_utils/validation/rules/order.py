# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the order of hosts or of keys decides something. AWX sorts both, so that its jobs would differ from a shell."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import partial
from itertools import combinations

from ....module_utils.core.findings import Finding, Invalid, missing
from ....module_utils.definitions.kinds import TAGS
from ...common.awx import in_stable_order
from ...common.findings import listed
from ...guests.rules import guests
from ...guests.site import EVERY, Site
from ...inventory.inventory import Host, Inventory

FIRST = "pve_cluster_first_node"
_STORAGES, _UPGRADE = "pve_guest_storages", "pve_upgrade_guests"
_GUESTS = ("pve_guests", "pve_guest_defaults", "pve_guest_vms", "pve_guest_containers")
_AS_LIST = "To state the order, begin each entry with a dash"


def first_node(inventory: Inventory) -> Iterator[Finding]:
    names = in_stable_order(inventory.hosts, {})
    for host in inventory:
        stated = host.get(FIRST)
        if stated and stated not in names:
            yield host.place(FIRST).finding(missing("node", stated, names))
        elif not stated and names[0] != min(names) and inventory.pattern == "pve":
            problem = f"the first node is {names[0]} here, but {min(names)} in AWX, which sorts the hosts"
            yield host.place(FIRST).finding(problem, f"Set it to {names[0]} to keep this order", warning=True)


def entries(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        for variable, conflicts in ((_STORAGES, _storage_conflicts), (_UPGRADE, _upgrade_conflicts)):
            rules = host.get(variable, {})
            if len(rules) < 2 or variable not in host.unordered or variable in host.broken:
                continue
            used = [rules, *map(host.get, _GUESTS)]
            for conflict in host.once(f"order of {variable}", used, partial(conflicts, host)):
                yield host.place(variable).finding(f"{conflict}, and AWX sorts keys", _AS_LIST, warning=True)


def _storage_conflicts(host: Host) -> list[str]:
    rules = host.get(_STORAGES)
    labels = _labels(host).values()
    found = []
    for pair in combinations(rules, 2):
        tags = [str(key) for key in pair if key != EVERY]
        if EVERY not in pair and not any(own.issuperset(tags) for own in labels):
            continue
        # Other rules report invalid tags and storages
        with suppress(Invalid):
            one, other = (Site(storages={key: rules[key], **rules}).storage(tags) for key in pair)
            if one != other:
                found.append(f"the order of `{pair[0]}` and `{pair[1]}` decides whether guests get {one} or {other}")
    return found


def _upgrade_conflicts(host: Host) -> list[str]:
    rules = {str(key): rule for key, rule in host.get(_UPGRADE).items()}
    affected: dict[tuple[str, str], list[str]] = {}
    for vmid, labels in _labels(host).items():
        for one, other in combinations([key for key in rules if key in labels], 2):
            if rules[one] != rules[other]:
                affected.setdefault((one, other), []).append(vmid)
    return [
        f"the order of `{one}` and `{other}` decides what happens to {listed(vmids)}"
        for (one, other), vmids in affected.items()
    ]


def _labels(host: Host) -> dict[str, set[str]]:
    """Return the VMID, name and tags of each guest of the inventory."""
    items, _places = guests.declared(host)
    found = {}
    for vmid, item in items.items():
        name = item.get("name") or item.get("hostname")
        found[vmid] = {vmid, str(name), *(TAGS.read(item.get("tags") or []) or ())}
    return found


def shared_vlans(inventory: Inventory) -> Iterator[Finding]:
    """A guest that only names its VLAN gets an address of the first network in it."""
    for host in inventory:
        if not host.get("pve_guest_netbox") or host.broken:
            continue
        for place, entry in host.items("pve_guests"):
            guest = {**host.get("pve_guest_defaults", {}), **entry}
            if guest.get("address") != "netbox" or guest.get("network") or not guest.get("vlan"):
                continue
            names = [name for name, one in host.get("pve_networks", {}).items() if _vlan(one) == guest["vlan"]]
            if len(names) > 1:
                problem = f"the order of {listed(names)} in pve_networks decides its address, and AWX sorts keys"
                yield place.finding(problem, "Set its key network", warning=True)


def _vlan(network: object) -> object:
    return network.get("vlan") if isinstance(network, Mapping) else None


RULES = (first_node, entries, shared_vlans)
