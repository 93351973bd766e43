# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests of C(pve_guests): judged as the items of the modules to which they are converted."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ....module_utils.core.findings import Finding, listed
from ....module_utils.definitions.resource import Item
from ....module_utils.guests.common import ManagedGuest
from ...common.findings import Place
from ...common.ip import address as ip_address
from ...common.ip import network
from ...inventory.guest_keys import KINDS, VARIABLE, ignored_defaults
from ...inventory.inventory import Host, Inventory
from ...inventory.presets import DEFAULTS
from ...inventory.resources import judge, readable
from ...network.rules.addresses import missing_bridge, uses
from ..all_entries import Described, describe
from ..site import EVERY, Site
from ..systems import VARIABLE as PAIRS
from . import guest_firewalls, server_guests

_LISTS = (VARIABLE, PAIRS, guest_firewalls.LIST, *(one.variable for one in KINDS.values()))
_USED = {
    *_LISTS,
    *(
        "pve_networks",
        "pve_guest_images",
        "pve_guest_defaults",
        "pve_guest_vmid",
        "pve_guest_storages",
        "pve_guest_netbox",
        *guest_firewalls.USED,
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
# The same for options that an entry may also set under their own names
_SHORT = {"disk": r"^\.(rootfs|disks\.scsi0)\.size", "ssh_keys": r"^\.(sshkeys|ssh_public_keys)"}
# Up to this many MiB, GiB were probably meant
_LITTLE_MEMORY = 64


def guests(inventory: Inventory) -> Iterator[Finding]:
    seen: dict[object, list[Finding]] = {}
    for host in inventory:
        if _USED & host.broken or not any(map(host.get, _LISTS)):
            continue
        # the same list on every host is judged once
        key = tuple(id(host.get(name)) for name in sorted(_USED))
        if key not in seen:
            seen[key] = list(_judged(inventory, host))
        yield from (replace(finding, host=host.name) for finding in seen[key])


def _site(host: Host) -> Site:
    return Site(
        host.get("pve_networks", {}),
        host.get("pve_guest_images", []),
        host.get("pve_guest_defaults", {}),
        host.get("pve_guest_vmid", "given"),
        host.get("pve_guest_storages", {}),
        host.get(PAIRS, []),
        None if host.get("pve_guest_netbox") else {},
        [guest for kind in KINDS.values() for guest in host.get(kind.variable, [])],
    )


def _described(host: Host) -> Described:
    used = [host.get(name) for name in sorted(_USED)]
    return host.once("described guests", used, lambda: describe(host.get(VARIABLE, []), _site(host)))


def declared(host: Host) -> tuple[dict[str, Item], dict[str, str]]:
    """Return the items of all guests, and the places of those in C(pve_guests), both by VMID."""
    if _USED & host.broken or not any(map(host.get, _LISTS)):
        return {}, {}
    described, site = _described(host), _site(host)
    entries = {str(one.get("name")): one for one in host.get(VARIABLE, [])}
    items: dict[str, Item] = {}
    for kind, resource in KINDS.items():
        items |= readable(host, resource())
        short = replace(host, values={**host.values, resource.variable: described.items[kind]})
        for vmid, item in readable(short, resource()).items():
            written = repr([entries.get(described.names.get(vmid, "")), site.defaults, site.storages])
            items[vmid] = item if DEFAULTS["storage"] in written else _without_default_storage(item)
    present = {vmid: item for vmid, item in items.items() if item.get("state") != "absent"}
    return present, {vmid: f"{VARIABLE}[{name}]" for vmid, name in described.names.items()}


def _without_default_storage(values: Item) -> Item:
    """An existing guest may be on any storage."""
    kept: Item = {}
    for key, value in values.items():
        if isinstance(value, dict):
            kept[key] = _without_default_storage(value)
        elif (key, value) != ("storage", DEFAULTS["storage"]):
            kept[key] = value
    return kept


def _judged(inventory: Inventory, host: Host) -> Iterator[Finding]:
    site = _site(host)
    described = _described(host)
    yield from server_guests.judged(inventory, host, described)
    yield from described.findings
    if "pve_backup_files" not in host.broken:
        described.use_file_backups(host.get("pve_backup_files", []))
    yield from described.unused()
    yield from ignored_defaults(site.defaults)
    yield from guest_firewalls.judged(inventory, host, described)
    nodes = {use.ip: node.name for node in inventory for use in uses(node)}
    for name, address in described.pairs.items():
        if address in nodes:
            yield Finding(f"{PAIRS}[{name}].address", f"{address} belongs to {nodes[address]}")
    entries = {str(one.get("name")): one for one in host.get(VARIABLE, [])}
    golden = described.templates().golden
    for kind, resource in KINDS.items():
        one = resource()
        yield from _misplaced(host, one, site)
        yield from _connections(inventory, host, one, nodes)
        yield from _advice(host, one, golden)
        short = replace(host, values={**host.values, one.variable: described.items[kind]})
        for vmid in _circles({**readable(host, one), **readable(short, one)}):
            where = f"{VARIABLE}[{described.names[vmid]}]" if vmid in described.names else f"{one.variable}[{vmid}]"
            yield Finding(f"{where}.clone", "the guest would be a clone of itself or of its own clone")
        for finding in (
            *judge(inventory, short, one, "merged"),
            *_advice(short, one, ()),
            *_misplaced(short, one, site),
            *_connections(inventory, short, one, nodes),
        ):
            if not _of_default_storage(finding, described, entries, site):
                yield replace(finding, path=_as_written(finding.path, described, entries))
        for item in host.get(one.variable, []):
            if (vmid := str(item.get("vmid"))) in described.names:
                yield Finding(f"{VARIABLE}[{described.names[vmid]}].vmid", f"{vmid} is also in {one.variable}")


def _of_default_storage(finding: Finding, described: Described, entries: Mapping[str, Any], site: Site) -> bool:
    """Only a new guest uses it, and only the plan can tell which guests are new."""
    storage = DEFAULTS["storage"]
    if finding.absent != f"storage {storage}":
        return False
    entry = entries.get(described.names.get(finding.path.partition("[")[2].partition("]")[0], ""))
    return storage not in repr([entry, site.defaults, site.storages])


def _circles(items: Mapping[str, Mapping[str, object]]) -> Iterator[str]:
    """One VMID of each circle of clones."""
    reached_from: dict[str, str] = {}
    for start in items:
        vmid = start
        while vmid in items and vmid not in reached_from:
            reached_from[vmid] = start
            vmid = str(items[vmid].get("clone"))
        if reached_from.get(vmid) == start:
            yield vmid


def _advice(host: Host, resource: ManagedGuest, golden: Collection[int]) -> Iterator[Finding]:
    """C(golden): templates for whose packages these guests do not wait."""
    for vmid, item in readable(host, resource).items():
        where = f"{resource.variable}[{vmid}]"
        yield from (one.inside(where) for one in resource.advice(item))
        if 0 < (memory := item.get("memory", 0)) <= _LITTLE_MEMORY:
            yield Finding(f"{where}.memory", f"only {memory} MiB", f"Write {memory}G if you mean GiB", warning=True)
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
    """Bridges that no node has, impossible VLANs, addresses of nodes, and gateways that a guest cannot reach."""
    for vmid, item in readable(host, resource).items():
        where = Place(host.name, f"{resource.variable}[{vmid}]")
        for option in ("networks", "ipconfig"):
            for slot, entry in (item.get(option) or {}).items():
                place = where.inside(option).inside(slot)
                if entry and entry.get("bridge"):
                    yield from missing_bridge(inventory, place.inside("bridge"), entry["bridge"])
                # the API takes any numbers for a VM, so its module has to read them
                for trunk in (entry or {}).get("trunks") or ():
                    if not _are_vlans(str(trunk)):
                        yield place.inside("trunks").wrong("VLANs from 1 to 4094, such as 10 or 20-29", trunk)
                for address, gateway in (("ip", "gw"), ("ip6", "gw6")) if entry else ():
                    net, via = network(entry.get(address)), ip_address(entry.get(gateway))
                    if net is not None and net.ip in nodes:
                        yield place.inside(address).finding(f"{net.ip} belongs to {nodes[net.ip]}")
                    # an address with a full prefix has its gateway somewhere else
                    if None not in (net, via) and net.size > 1 and via not in net and not via.is_link_local():
                        yield place.inside(gateway).finding(f"{via} is not in {net.cidr}", warning=True)


def _are_vlans(text: str) -> bool:
    match = re.fullmatch(r"(\d{1,4})(?:-(\d{1,4}))?", text)
    return bool(match and 1 <= int(match[1]) <= int(match[2] or match[1]) <= 4094)


def _as_written(path: str, described: Described, entries: Mapping[str, Collection[str]]) -> str:
    """C(pve_guests[dns].memory) for C(pve_guest_containers[120].memory)."""
    vmid, _bracket, option = path.partition("[")[2].partition("]")
    second = option in _KEYS and option.endswith("6") and "address6" in entries.get(described.names.get(vmid, ""), ())
    option = _KEYS.get(option, option) + ("6" if second else "")
    for key, pattern in _SHORT.items():
        if key in entries.get(described.names.get(vmid, ""), ()):
            option = re.sub(pattern, f".{key}", option)
    return f"{VARIABLE}[{described.names.get(vmid, vmid)}]{option}"


RULES = (guests,)
