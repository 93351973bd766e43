# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What zones, controllers, VNets and subnets require of each other. Pure: nothing here talks to anything.

The rules are those of the hooks in PVE/Network/SDN/{VnetPlugin,SubnetPlugin}.pm and PVE/Network/SDN/Zones/*.pm.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..core.findings import Finding
from . import fabric_checks

# Items by list (zones, vnets, ...) and identity
Items = Mapping[str, Mapping[str, Mapping[str, Any]]]
# List and identity of an item, and what is wrong with it
Problem = tuple[str, str, Finding]

TUNNELS = ("vxlan", "evpn")
_VLANS = ("vlan", "qinq")
_LAST_VLAN = 4094


def problems(items: Items) -> Iterator[Problem]:
    yield from fabric_checks.problems(items.get("fabrics", {}), items.get("fabric_nodes", {}))
    yield from _zones(items)
    yield from _vnets(items)
    yield from _subnets(items)


def _zones(items: Items) -> Iterator[Problem]:
    controllers = items.get("controllers", {})
    taken: dict[Any, str] = {}
    for key, zone in items.get("zones", {}).items():
        secondary = [("secondary_controllers", name) for name in zone.get("secondary_controllers") or ()]
        for option, name in [("controller", zone.get("controller")), *secondary]:
            if (kind := controllers.get(name, {}).get("type") or "evpn") != "evpn":
                yield "zones", key, Finding(option, f"controller '{name}' has type {kind}, but type evpn is required")
        vni = zone.get("vrf_vxlan")
        if vni is None:
            continue
        if vni in taken:
            yield "zones", key, Finding("vrf_vxlan", f"{vni} is already used by zone '{taken[vni]}'")
        taken.setdefault(vni, key)
        primary, exits = zone.get("exitnodes_primary"), zone.get("exitnodes")
        if primary and exits and primary not in exits:
            yield "zones", key, Finding("exitnodes_primary", f"'{primary}' is not in exitnodes")


def _vnets(items: Items) -> Iterator[Problem]:
    """Some zones require a tag, and no two VNets share one."""
    taken: dict[Any, str] = {}
    for key, vnet in items.get("vnets", {}).items():
        zone = items.get("zones", {}).get(str(vnet.get("zone")))
        if zone is None:
            continue
        kind, tag = zone.get("type"), vnet.get("tag")
        if kind == "simple":
            if tag is not None:
                yield "vnets", key, Finding("tag", f"not supported in zone '{vnet['zone']}' of type simple")
            continue
        if kind == "evpn" and vnet.get("vlanaware"):
            yield "vnets", key, Finding("vlanaware", f"not supported in zone '{vnet['zone']}' of type evpn")
        if tag is None and kind != "qinq":
            if kind:
                yield "vnets", key, Finding("tag", f"required in zone '{vnet['zone']}' of type {kind}")
            continue
        if kind in _VLANS and isinstance(tag, int) and tag > _LAST_VLAN:
            yield "vnets", key, Finding("tag", f"expected a VLAN tag of at most {_LAST_VLAN}, found {tag}")
        # VXLAN IDs are unique in the whole cluster
        place = ("VXLAN" if kind in TUNNELS else vnet["zone"], tag)
        if place in taken:
            yield "vnets", key, Finding("tag", f"{tag or 'no tag'} is already used by VNet '{taken[place]}'")
        taken.setdefault(place, key)


def _subnets(items: Items) -> Iterator[Problem]:
    vnets = items.get("vnets", {})
    taken: dict[tuple[Any, Any], str] = {}
    for key, subnet in items.get("subnets", {}).items():
        name = str(subnet.get("vnet"))
        vnet = vnets.get(name, {})
        if vnet.get("vlanaware"):
            yield "subnets", key, Finding("vnet", f"VNet '{name}' is VLAN-aware, so it cannot have subnets")
        place = (vnet.get("zone"), subnet.get("subnet"))
        if place[0] is not None and place in taken:
            yield "subnets", key, Finding("subnet", f"VNet '{taken[place]}' in the same zone already has this subnet")
        taken.setdefault(place, name)
