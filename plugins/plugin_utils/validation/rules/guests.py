# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests of C(pve_guests): judged as the items of the modules to which they are converted."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ....module_utils.core.findings import Finding, listed
from ....module_utils.resources.guests.common import ManagedGuest
from ...findings import Place
from ...guest_items import EVERY, KINDS, VARIABLE, Described, Site, describe
from ...guest_systems import VARIABLE as PAIRS
from ...ip import address as ip_address
from ...ip import network
from ..inventory import Host, Inventory
from ..resources import judge, readable
from .addresses import missing_bridge, uses

_LISTS = (VARIABLE, PAIRS, *(one.variable for one in KINDS.values()))
_USED = {
    *_LISTS,
    *(
        "pve_networks",
        "pve_guest_images",
        "pve_guest_defaults",
        "pve_guest_vmid",
        "pve_guest_storages",
        "pve_guest_netbox",
    ),
}


# Keys of pve_guests, by options of the modules
_KEYS = {
    f".{place}.{option}": f".{key}"
    for place in ("networks.net0", "ipconfig.ipconfig0")
    for option, key in (
        ("bridge", "bridge"),
        ("ip", "address"),
        ("ip6", "address"),
        ("gw", "gateway"),
        ("gw6", "gateway"),
    )
}


def guests(inventory: Inventory) -> Iterator[Finding]:
    seen: dict[str, list[Finding]] = {}
    for host in inventory:
        if _USED & host.broken or not any(map(host.get, _LISTS)):
            continue
        # the same list on every host is judged once
        key = repr([host.get(name) for name in sorted(_USED)])
        if key not in seen:
            seen[key] = list(_judged(inventory, host))
        yield from (replace(finding, host=host.name) for finding in seen[key])


def _judged(inventory: Inventory, host: Host) -> Iterator[Finding]:
    site = Site(
        host.get("pve_networks", {}),
        host.get("pve_guest_images", []),
        host.get("pve_guest_defaults", {}),
        host.get("pve_guest_vmid", "given"),
        host.get("pve_guest_storages", {}),
        host.get(PAIRS, []),
        None if host.get("pve_guest_netbox") else {},
    )
    described = describe(host.get(VARIABLE, []), site)
    yield from described.findings
    nodes = {use.ip: node.name for node in inventory for use in uses(node)}
    for name, address in described.pairs.items():
        if address in nodes:
            yield Finding(f"{PAIRS}[{name}].address", f"{address} belongs to {nodes[address]}")
    for kind, resource in KINDS.items():
        one = resource()
        yield from _misplaced(host, one, site)
        yield from _connections(inventory, host, one, nodes)
        yield from _advice(host, one, described.templates().golden)
        short = replace(host, values={**host.values, one.variable: described.items[kind]})
        for finding in (
            *judge(inventory, short, one, "merged"),
            *_advice(short, one, ()),
            *_misplaced(short, one, site),
            *_connections(inventory, short, one, nodes),
        ):
            yield replace(finding, path=_as_written(finding.path, described))
        for item in host.get(one.variable, []):
            if (vmid := str(item.get("vmid"))) in described.names:
                yield Finding(f"{VARIABLE}[{described.names[vmid]}].vmid", f"{vmid} is also in {one.variable}")


def _advice(host: Host, resource: ManagedGuest, golden: Collection[int]) -> Iterator[Finding]:
    """C(golden): templates for whose packages these guests do not wait."""
    for vmid, item in readable(host, resource).items():
        where = f"{resource.variable}[{vmid}]"
        yield from (one.inside(where) for one in resource.advice(item))
        if item.get("clone") in golden:
            problem = "may be cloned before the template has its packages"
            yield Finding(f"{where}.clone", problem, f"List the clone in {VARIABLE}", warning=True)


def _misplaced(host: Host, resource: ManagedGuest, site: Site) -> Iterator[Finding]:
    """Volumes on storages that the rules do not allow."""
    for vmid, item in readable(host, resource).items():
        for place, storage in resource.storages(item):
            for tag, allowed in site.rules(item.get("tags")).items():
                if storage not in allowed:
                    whom = "guests" if tag == EVERY else f"guests with the tag {tag}"
                    problem = f"{storage} is not a storage for {whom}"
                    yield Finding(f"{resource.variable}[{vmid}].{place}", problem, f"Use {listed(allowed)}")


def _connections(
    inventory: Inventory, host: Host, resource: ManagedGuest, nodes: Mapping[Any, str]
) -> Iterator[Finding]:
    """Bridges that no node has, addresses of nodes, and gateways that a guest cannot reach."""
    for vmid, item in readable(host, resource).items():
        where = Place(host.name, f"{resource.variable}[{vmid}]")
        for option in ("networks", "ipconfig"):
            for slot, entry in (item.get(option) or {}).items():
                place = where.inside(option).inside(slot)
                if entry and entry.get("bridge"):
                    yield from missing_bridge(inventory, place.inside("bridge"), entry["bridge"])
                for address, gateway in (("ip", "gw"), ("ip6", "gw6")) if entry else ():
                    net, via = network(entry.get(address)), ip_address(entry.get(gateway))
                    if net is not None and net.ip in nodes:
                        yield place.inside(address).finding(f"{net.ip} belongs to {nodes[net.ip]}")
                    # an address with a full prefix has its gateway somewhere else
                    if None not in (net, via) and net.size > 1 and via not in net and not via.is_link_local():
                        yield place.inside(gateway).finding(f"{via} is not in {net.cidr}", warning=True)


def _as_written(path: str, described: Described) -> str:
    """C(pve_guests[dns].memory) for C(pve_guest_containers[120].memory)."""
    vmid, _bracket, option = path.partition("[")[2].partition("]")
    option = _KEYS.get(option, option)
    return f"{VARIABLE}[{described.names.get(vmid, vmid)}]{option}"


RULES = (guests,)
