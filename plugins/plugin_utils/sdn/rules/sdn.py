# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""SDN fabrics, controllers, zones, vnets and subnets that refer to each other and to nodes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace

from ....module_utils.core.findings import Finding
from ....module_utils.sdn import checks
from ....module_utils.sdn.fabrics import Fabric, FabricNode
from ....module_utils.sdn.objects import Controller, Subnet, Vnet, Zone
from ...common.findings import Place, listed
from ...inventory.inventory import Inventory
from ...inventory.resources import readable
from ...network.rules import addresses

PACKAGES, FRR = "pve_host_packages", ("frr", "frr-pythontools")
WIREGUARD = ("wireguard-tools",)
LISTS = (Fabric, FabricNode, Controller, Zone, Vnet, Subnet)


def objects(inventory: Inventory) -> Iterator[Finding]:
    """What is wrong between objects that are each in order."""
    for host in inventory:
        found = {one.option: readable(host, one()) for one in LISTS}
        for option, key, finding in checks.problems(found) if any(found.values()) else ():
            yield replace(finding.inside(f"pve_sdn_{option}[{key}]"), host=host.name)


def peers(inventory: Inventory) -> Iterator[Finding]:
    """Tunnels reach only the nodes whose addresses are listed."""
    own = {str(host.get("pve_host_name")): {str(use.ip) for use in addresses.uses(host)} for host in inventory}
    everything = {ip for ips in own.values() for ip in ips}
    for host in inventory:
        for resource in (Zone, Controller):
            for key, item in readable(host, resource()).items():
                given = set(item.get("peers") or ()) if item.get("type") in checks.TUNNELS else set()
                # the peers may be in a network that the inventory does not describe
                if not given & everything:
                    continue
                wanted = item.get("nodes") or own
                absent = [name for name in wanted if own.get(name) and not own[name] & given]
                if absent:
                    place = Place(host.name, f"{resource.variable}[{key}]").inside("peers")
                    yield place.finding(f"no address of {listed(absent)}", warning=True)


def bridges(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        for name, zone in readable(host, Zone()).items():
            if zone.get("bridge"):
                place = Place(host.name, f"{Zone.variable}[{name}]").inside("bridge")
                yield from addresses.missing_bridge(inventory, place, zone["bridge"])


def packages(inventory: Inventory) -> Iterator[Finding]:
    """Controllers, fabrics and DHCP need packages (pve-docs, pvesdn.adoc). A warning, because the nodes may have them already."""
    for host in inventory:
        named = {re.split("[:=/]", name)[0] for name in host.get(PACKAGES, ()) if name}
        needs = {f"the controllers in {Controller.variable}": FRR} if readable(host, Controller()) else {}
        for name, fabric in readable(host, Fabric()).items():
            needs[f"the nodes of fabric `{name}`"] = WIREGUARD if fabric["protocol"] == "wireguard" else FRR
        for name, zone in readable(host, Zone()).items():
            needs |= {f"the nodes of zone `{name}`": ("dnsmasq",)} if zone.get("dhcp") == "dnsmasq" else {}
        for what, needed in needs.items():
            if absent := [name for name in needed if name not in named]:
                hint = "Add missing packages to this list. It replaces the default one"
                yield host.place(PACKAGES).finding(f"{what} need {listed(absent)}", hint, warning=True)


RULES = (objects, peers, bridges, packages)
