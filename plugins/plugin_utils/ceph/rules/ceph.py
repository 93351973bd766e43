# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph: its daemons, networks, disks, pools and file systems. C(pve_ceph_mons) enables it."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ....module_utils.apt import ceph_kernel
from ....module_utils.ceph.options import POOL_SIZES
from ....module_utils.ceph.osd import options
from ....module_utils.ceph.resources.flags import KNOWN as FLAGS
from ....module_utils.ceph.resources.pools import CODING
from ....module_utils.core.findings import Finding, did_you_mean
from ....module_utils.definitions.option import read_options
from ....module_utils.host.options import KERNEL
from ...common import ip
from ...common.findings import Place, listed, missing_reference
from ...common.ip import network
from ...inventory.inventory import Host, Inventory
from ...network import ceph_networks
from ...network.rules import addresses
from ...network.rules.networks import CIDR

MONS = "pve_ceph_mons"
MGRS = "pve_ceph_mgrs"
MDS = "pve_ceph_mds"
RGW = "pve_ceph_rgw"
OSDS = "pve_ceph_osds"
OSDS_REMOVE = "pve_ceph_osds_remove"
POOLS = "pve_ceph_pools"
CRUSH_RULES = "pve_ceph_crush_rules"
FILESYSTEMS = "pve_ceph_filesystems"
# Variables of the cluster, not of a node
COMMON = (
    MONS, MGRS, MDS, "pve_ceph_mons_remove", "pve_ceph_mgrs_remove", "pve_ceph_mds_remove", RGW, "pve_ceph_rgw_remove",
    "pve_ceph_rgw_address", "pve_ceph_rgw_port", "pve_ceph_rgw_users", "pve_ceph_rgw_buckets",
    "pve_ceph_release", "pve_ceph_network", "pve_ceph_cluster_network", "pve_ceph_size", "pve_ceph_min_size",
    CRUSH_RULES, POOLS, "pve_ceph_pools_state", "pve_ceph_pools_remove", FILESYSTEMS,
    "pve_ceph_filesystems_remove", "pve_ceph_settings", "pve_ceph_flags", "pve_ceph_mgr_modules", "pve_ceph_external",
)  # fmt: skip
# Kernel names such as /dev/sdb can change when a disk is added
STABLE = re.compile(r"/dev/disk/by-(?:id|path)/[^/\s]+")
_STABLE_MEANING = "a stable path (/dev/disk/by-id/… or /dev/disk/by-path/…)"
_DEVICES = ("device", "db_device", "wal_device")
# By failure domain
_HOMES = {"host": "hosts with OSDs", "osd": "OSDs"}
# The default of Proxmox
_CRUSH_RULE = "replicated_rule"
# A health check of Ceph
_NO_STANDBY = "MDS_INSUFFICIENT_STANDBY"
# Those of pools that have fewer hosts or OSDs than copies
DEGRADED = ("PG_DEGRADED", "TOO_FEW_OSDS")
WAIVER = f"While a lost node awaits its replacement, add {' and '.join(DEGRADED)} to pve_ceph_health_accept"


def mons(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        named = [name for name in host.get(MONS, ()) if name is not None]
        if named and (len(named) < 3 or len(named) % 2 == 0):
            count = f"{len(named)} monitor{'s' if len(named) > 1 else ''}"
            spare = (len(named) - 1) // 2 or "none"
            yield host.place(MONS).finding(
                f"{count}, of which {spare} may fail", "Use an odd number, at least 3", warning=True
            )


def daemons(inventory: Inventory) -> Iterator[Finding]:
    """Hosts that run daemons, and hosts to remove them from."""
    for host in inventory:
        for variable in (MONS, MGRS, MDS, RGW):
            # an object gateway may run on any machine
            known, scope = (
                (sorted(inventory.everyone), "in the inventory")
                if variable == RGW
                else (inventory.hosts, f"in {inventory.pattern}")
            )
            # a default repeats another variable
            if variable in host.given:
                yield from _hosts(host, variable, known, scope)
            leaving = f"{variable}_remove"
            yield from _hosts(host, leaving, known, scope)
            for index, name in enumerate(host.get(leaving, ())):
                if name is not None and name in host.get(variable, ()):
                    yield host.place(leaving).item(index).finding(f"`{name}` is still listed in {variable}")


def _hosts(host: Host, variable: str, known: Collection[str], scope: str) -> Iterator[Finding]:
    names = host.get(variable, [])
    for index, name in enumerate(names):
        if name is None:
            continue
        place = host.place(variable).item(index)
        if name not in known:
            yield missing_reference(place, "host", name, known, scope=scope)
        elif name in names[:index]:
            yield place.finding(f"`{name}` is listed twice")


def networks(inventory: Inventory) -> Iterator[Finding]:
    """The networks of Ceph are unambiguous, and each host with a daemon has an address there."""
    for host in inventory:
        if not host.get(MONS):
            continue
        public, private = (
            host.get(OSDS) or host.name in (*host.get(MONS), *host.get(MDS, ())),
            bool(host.get(OSDS)),
        )
        checked = None
        for (variable, purpose), takes_part in ((ceph_networks.PUBLIC, public), (ceph_networks.CLUSTER, private)):
            if variable in host.broken or addresses.VARIABLE in host.broken:
                continue
            place, given = host.place(variable), host.get(variable)
            found = [one for one in host.networks.values() if purpose in one.purposes]
            net = network(given) if given is not None else found[0].net if len(found) == 1 else None
            if given is not None:
                yield from _given(place, given)
            elif len(found) > 1:
                problem = f"{len(found)} networks have the purpose {purpose}: {listed(found)}"
                yield place.finding(problem, "Set this variable to one of them")
            elif not found and variable == ceph_networks.PUBLIC[0]:
                yield place.finding(f"required, unless a network in {addresses.VARIABLE} has the purpose {purpose}")
            if net is not None and takes_part and net.cidr != checked:
                checked = net.cidr
                yield from _own_address(host, place, net)


def _given(place: Place, text: str) -> Iterator[Finding]:
    net = network(text)
    if net is None:
        yield place.wrong(CIDR, text)
    elif net.ip != net.network:
        yield place.wrong(f"the network address {net.cidr}", text)


def _own_address(host: Host, place: Place, net: object) -> Iterator[Finding]:
    interfaces = addresses.interfaces(host)
    dynamic = any(one.get(method) in ("dhcp", "auto") for one in interfaces for method in ("method", "method6"))
    if not interfaces or dynamic or addresses.INTERFACES in host.broken:
        return
    own = list(dict.fromkeys(str(use.ip) for use in addresses.uses(host)))
    if not any(use.ip in net.cidr for use in addresses.uses(host)):
        problem = f"this host has no address in {net.cidr} for its Ceph daemons"
        # the inventory need not list all addresses
        warning = host.get("pve_network_state") != "overridden"
        yield place.finding(problem, f"Its addresses: {listed(own)}", warning=warning)


def osds(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        data: dict[str, str] = {}
        for place, osd in host.items(OSDS):
            for key in _DEVICES:
                device = osd.get(key)
                if device is not None and not STABLE.fullmatch(device):
                    yield place.inside(key).wrong(_STABLE_MEANING, device)
            device = osd["device"]
            if device in data:
                yield place.inside("device").finding(f"{device} is already used by {data[device]}")
            data.setdefault(device, place.path)
            if osd.get("wipe") and not host.get("ceph_allow_wipe"):
                yield place.inside("wipe").finding(
                    "ignored without -e ceph_allow_wipe=true", "Remove it once the disk is wiped", warning=True
                )
        for place, osd in host.items(OSDS):
            (entry,) = options.entries([read_options(options.OsdDisk, osd)])
            yield from (replace(finding.inside(place.path), host=host.name) for finding in options.problems(entry))
        for place, osd in host.items(OSDS):
            for key in _DEVICES[1:]:
                if osd.get(key) in data:
                    yield place.inside(key).finding(f"{osd[key]} is the data disk of {data[osd[key]]}")
        for place, device in host.items(OSDS_REMOVE):
            if not STABLE.fullmatch(device):
                yield place.wrong(_STABLE_MEANING, device)
            elif device in data:
                yield place.finding(f"{device} is still listed in {data[device]}")


def replacements(inventory: Inventory) -> Iterator[Finding]:
    """Each dead OSD is replaced by one disk."""
    owners: dict[int, Place] = {}
    for host in inventory:
        for place, osd in host.items(OSDS):
            for number in osd.get("replaces") or ():
                where = place.inside("replaces")
                other = owners.setdefault(number, where)
                if other is not where:
                    yield where.finding(f"OSD {number} is already replaced by {other.path} on {other.host}")


def prerequisites(inventory: Inventory) -> Iterator[Finding]:
    """OSDs and pools require monitors; monitors without OSDs may be a first step."""
    if any(variable in host.broken for host in inventory for variable in (MONS, OSDS)):
        return
    for host in inventory:
        for variable in (OSDS, POOLS, FILESYSTEMS, RGW):
            if host.get(variable) and not host.get(MONS):
                yield host.place(MONS).finding(f"required because {variable} is set")
                break
    first = next(iter(inventory), None)
    if first and first.get(MONS) and not any(host.get(OSDS) for host in inventory):
        yield first.place(OSDS).finding(f"no host has OSDs, but {MONS} is set", warning=True)


def pools(inventory: Inventory) -> Iterator[Finding]:
    """There are enough hosts or OSDs, depending on the failure domain, for all copies and chunks."""
    if any(OSDS in host.broken for host in inventory):
        return
    homes = {
        "host": sum(1 for host in inventory if host.get(OSDS)),
        "osd": sum((osd.get("osds_per_device") or 1) for host in inventory for _place, osd in host.items(OSDS)),
    }
    for host in inventory if homes["host"] else ():
        for place, pool in _named(host, POOLS):
            if pool.get("erasure_coding"):
                yield from _coded(place, pool, host, homes)
            else:
                yield from _replicated(place, pool, host, homes)


def _named(host: Host, variable: str) -> Iterator[tuple[Place, Mapping[str, Any]]]:
    for item in host.get(variable, ()):
        if isinstance(item, Mapping) and item.get("name"):
            yield Place(host.name, f"{variable}[{item['name']}]"), item


def _too_few(place: Place, problem: str, host: Host, *, is_usable: bool) -> Finding:
    """C(is_usable): the pool serves its data all the same."""
    if not is_usable:
        return place.finding(problem)
    if DEGRADED[0] in host.get("pve_ceph_health_accept", ()):
        return place.finding(problem, "The pool stays degraded until OSDs are added", warning=True)
    return place.finding(problem, WAIVER)


def _coded(place: Place, pool: Mapping[str, Any], host: Host, homes: Mapping[str, int]) -> Iterator[Finding]:
    try:
        coding = CODING.read(pool["erasure_coding"]) or {}
    except ValueError:  # reported by the table of pools
        return
    k, m = coding.get("k"), coding.get("m")
    domain = coding.get("failure_domain") or "host"
    # a named profile defines k and m elsewhere
    if coding.get("profile") or k is None or m is None or domain not in homes:
        return
    if k + m > homes[domain]:
        problem = f"k={k} and m={m} need {k + m} {_HOMES[domain]}, found {homes[domain]}"
        yield _too_few(place.inside("erasure_coding"), problem, host, is_usable=k <= homes[domain])
        yield from _blocking_minimum(place, pool, homes[domain], _HOMES[domain])


def _replicated(place: Place, pool: Mapping[str, Any], host: Host, homes: Mapping[str, int]) -> Iterator[Finding]:
    domain = _domain(pool.get("crush_rule"), host)
    size = pool.get("size", host.get("pve_ceph_size", POOL_SIZES["size"]))
    if not isinstance(size, int):
        return
    if size == 1:
        yield place.inside("size").finding("with one copy, the loss of any disk destroys data", "Use 3", warning=True)
    if domain in homes and size > homes[domain]:
        copies = f"{size} copies{'' if 'size' in pool else ' (the default)'}"
        problem = f"{copies} need {size} {_HOMES[domain]}, found {homes[domain]}"
        yield _too_few(place.inside("size"), problem, host, is_usable=True)
        yield from _blocking_minimum(place, pool, homes[domain], _HOMES[domain])


def _blocking_minimum(place: Place, pool: Mapping[str, Any], count: int, noun: str) -> Iterator[Finding]:
    """Only a pool's own min_size is applied to an existing pool."""
    least = pool.get("min_size")
    if isinstance(least, int) and count < least <= pool.get("size", least):
        problem = f"{least} would block all I/O, because the number of {noun} is {count}"
        yield place.inside("min_size").finding(problem, "Lower it until OSDs are added")


def pool_sizes(inventory: Inventory) -> Iterator[Finding]:
    """A pool's own size or minimum fits the default for the other."""
    for host in inventory:
        for place, pool in _named(host, POOLS):
            size = pool.get("size", host.get("pve_ceph_size", POOL_SIZES["size"]))
            least = pool.get("min_size", host.get("pve_ceph_min_size", POOL_SIZES["min_size"]))
            if isinstance(size, int) and isinstance(least, int) and least > size:
                # the default does not apply to an existing pool
                warning = "min_size" not in pool and pool.get("size", POOL_SIZES["size"]) >= POOL_SIZES["min_size"]
                yield place.inside("min_size").finding(
                    f"{least} is more than the pool's size of {size}", warning=warning
                )


def _domain(rule: Any, host: Host) -> str | None:
    """The failure domain; None if the rule is not in the inventory."""
    if rule in (None, _CRUSH_RULE):
        return "host"
    found = next((one for _place, one in _named(host, CRUSH_RULES) if one["name"] == rule), None)
    return None if found is None else str(found.get("failure_domain") or "host")


def removed_names(inventory: Inventory) -> Iterator[Finding]:
    """Pools and file systems are not both defined and removed."""
    for host in inventory:
        for variable in (POOLS, FILESYSTEMS):
            listed = {str(item["name"]) for _place, item in _named(host, variable)}
            for place, name in host.items(f"{variable}_remove"):
                if name in listed:
                    yield place.finding(f"`{name}` is still listed in {variable}")


def filesystems(inventory: Inventory) -> Iterator[Finding]:
    """Each file system has a metadata server, and there is a standby: otherwise Ceph warns."""
    for host in inventory:
        wanted, servers = len(host.get(FILESYSTEMS, ())), len(host.get(MDS, ()))
        if not wanted or MDS in host.broken:
            continue
        if not servers:
            yield host.place(MDS).finding(f"required because {FILESYSTEMS} is set")
        elif servers <= wanted and _NO_STANDBY not in host.get("pve_ceph_health_accept", ()):
            yield host.place(MDS).finding(
                f"expected at least {wanted + 1} hosts, one of them as standby, found {servers}",
                f"Add a host, or accept {_NO_STANDBY} in pve_ceph_health_accept",
            )


def gateways(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        for variable in ("pve_ceph_rgw_users", "pve_ceph_rgw_buckets"):
            if host.get(variable) and not host.get(RGW) and RGW not in host.broken:
                yield host.place(RGW).finding(f"required because {variable} is set")
                break
        others = [name for name in host.get(RGW, ()) if name in inventory.everyone - set(inventory.hosts)]
        if others and not host.get("pve_ceph_rgw_certificate"):
            problem = f"required because {listed(others)} is not in the cluster"
            yield host.place("pve_ceph_rgw_certificate").finding(problem)
        address = host.get("pve_ceph_rgw_address")
        place = host.place("pve_ceph_rgw_address")
        found = ip.address(address) if address else None
        if found and found.version == 4 and int(found) % 256 == 0:
            yield place.finding("the last octet is the VRRP router ID, which cannot be 0")


def flags(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        for name, value in host.get("pve_ceph_flags", {}).items():
            place = host.place("pve_ceph_flags").inside(name)
            if name not in FLAGS:
                near = did_you_mean(name, FLAGS)
                yield place.finding(f"unknown flag{near}", "" if near else f"Valid flags: {listed(FLAGS)}")
            elif not isinstance(value, bool):
                yield place.wrong("true or false", value)


def kernel(inventory: Inventory) -> Iterator[Finding]:
    """Only the nodes know the type of their keys, so an old pin is a warning."""
    for host in inventory:
        pinned = host.get("pve_host_kernel") or ""
        may_have_new_keys = host.get(MONS) and host.get("pve_ceph_release") not in ("quincy", "reef")
        if may_have_new_keys and KERNEL.fullmatch(pinned) and ceph_kernel.is_too_old(pinned):
            hint = "Pin 7.0 or later, unless Ceph was created before 19.2.6 or 20.2.4 and keeps its old keys"
            yield host.place("pve_host_kernel").finding(f"{pinned} {ceph_kernel.LIMITATION}", hint, warning=True)


RULES = (
    mons,
    kernel,
    daemons,
    networks,
    osds,
    replacements,
    prerequisites,
    pools,
    pool_sizes,
    removed_names,
    filesystems,
    gateways,
    flags,
)
