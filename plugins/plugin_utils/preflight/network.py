# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reachability, MTU, latency and speed of the networks.

Only existing addresses are checked. The network role takes care of those that the inventory adds.
"""

from __future__ import annotations

import ipaddress
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...module_utils.core.findings import Finding
from .limits import Machine, number
from .pairs import Between

DEFAULT_MTU = 1500
CEPH = {"ceph_public", "ceph_cluster"}
# Interfaces of guests
GUESTS = ("tun", "veth")
# Linux's drivers for the USB network device that a BMC shows to its host
BMC_DRIVERS = ("cdc_eem", "cdc_ether", "cdc_ncm", "cdc_subset", "rndis_host")
Facts = Mapping[str, Any]


def interface_mtu(facts: Facts, name: str) -> int:
    """The MTU of an interface."""
    parts = [*facts["nics"], *facts["interfaces"]]
    return next((part["mtu"] for part in parts if part["name"] == name and part["mtu"]), DEFAULT_MTU)


def own_address(facts: Facts, cidr: Any) -> dict[str, Any] | None:
    """The first address of a host in a network, without the SDN gateways that all nodes share."""
    try:
        network = ipaddress.ip_network(str(cidr), strict=False)
    except ValueError:
        return None
    return next(
        (
            own
            for own in facts.get("addresses", [])
            if own["scope"] == "global" and not own.get("sdn") and ipaddress.ip_address(own["address"]) in network
        ),
        None,
    )


def _has(facts: Facts, address: Any) -> dict[str, Any] | None:
    return next((own for own in facts.get("addresses", []) if own["address"] == str(address)), None)


def targets(
    host: str,
    facts: Mapping[str, Facts],
    networks: Mapping[str, Any],
    links: Mapping[str, Any],
    main: Mapping[str, Any],
) -> list[dict[str, Any]]:
    """Ping targets of a host for M(node_probe). C(facts), C(links) and C(main) (an address) are those of all hosts, by name.

    The same pair of addresses comes once: its C(about) has the names of the C(networks) and the numbers of the C(links).
    """
    pairs: dict[tuple[str, str], dict[str, Any]] = {}

    def add(peer: str, here: dict[str, Any] | None, there: dict[str, Any] | None, **about: Any) -> None:
        if not here or not there or here["address"] == there["address"]:
            return
        if (":" in here["address"]) != (":" in there["address"]):
            return
        pair = pairs.setdefault(
            (here["address"], there["address"]),
            {
                "source": here["address"],
                "address": there["address"],
                "mtu": min(
                    interface_mtu(facts[host], here["interface"]), interface_mtu(facts[peer], there["interface"])
                ),
                "about": {"host": peer, "networks": [], "links": []},
            },
        )
        if "network" in about:
            pair["about"]["networks"].append(about["network"])
            pair["mtu"] = min(pair["mtu"], about["mtu"])
        if "link" in about:
            pair["about"]["links"].append(about["link"])

    for peer in facts:
        if peer == host or not facts[peer] or not facts.get(host):
            continue
        for name, network in networks.items():
            here, there = (own_address(facts[one], network.get("cidr")) for one in (host, peer))
            add(peer, here, there, network=name, mtu=int(network.get("mtu") or DEFAULT_MTU))
        theirs = {link.get("number"): link.get("address") for link in links.get(peer) or []}
        for link in links.get(host) or []:
            here, there = _has(facts[host], link.get("address")), _has(facts[peer], theirs.get(link.get("number")))
            add(peer, here, there, link=link.get("number"))
        if not networks and not links.get(host):
            add(peer, _has(facts[host], main.get(host)), _has(facts[peer], main.get(peer)))
    return list(pairs.values())


def pings(machines: Sequence[Machine]) -> Iterator[Finding]:
    """Hosts that cannot ping each other. Each pair is reported once, for the host with the most failures.

    Duplicate addresses are skipped: they have their own finding, and pings to them prove nothing.
    """
    # SDN fabrics have one address on several interfaces of a host
    owners = Counter(
        address for machine in machines for address in {own["address"] for own in machine.facts["addresses"]}
    )
    lost: dict[str, dict[frozenset[str], Any]] = {}
    small: dict[str, dict[frozenset[str], Any]] = {}
    known = {machine.name for machine in machines}
    for machine in machines:
        for ping in machine.probe.get("pings", []):
            about = ping["about"]
            if about["host"] not in known or max(owners[ping["source"]], owners[ping["address"]]) > 1:
                continue
            for network in about["networks"] or [_unnamed(about)]:
                pair = frozenset((machine.name, about["host"]))
                if not ping["received"]:
                    lost.setdefault(network, {})[pair] = ping
                elif ping["passed"] is False:
                    small.setdefault(network, {})[pair] = ping
    for network, pairs in lost.items():
        for host, peers in blame(pairs, [machine.name for machine in machines]):
            ping = pairs[frozenset((host, peers[0]))]
            reason = f" ({ping['error']})" if ping["error"] else ""
            problem = f"{network}: no reply from {', '.join(peers)}{reason}"
            yield Between(
                path="network_reach",
                problem=problem,
                host=host,
                common=f"{network}: no reply{reason}",
                peers=tuple(peers),
            )
    for network, pairs in small.items():
        for host, peers in blame(pairs, [machine.name for machine in machines]):
            ping = pairs[frozenset((host, peers[0]))]
            lost_ = f"{ping['mtu']}-byte packets to or from {', '.join(peers)} are lost"
            problem = f"{network}: {lost_}, {ping['largest']}-byte packets get through"
            common = f"{network}: only {ping['largest']} of {ping['mtu']} bytes per packet get through"
            yield Between(
                path="network_mtu",
                problem=problem,
                hint="Check the MTU of the switch ports",
                host=host,
                common=common,
                peers=tuple(peers),
            )


def _unnamed(about: Mapping[str, Any]) -> str:
    return f"corosync link {about['links'][0]}" if about["links"] else "main addresses"


def blame(pairs: Mapping[frozenset[str], Any], order: Sequence[str]) -> Iterator[tuple[str, list[str]]]:
    """(host, its peers) for each pair once, with as few hosts as possible."""
    left = set(pairs)
    while left:
        counts = {host: sum(host in pair for pair in left) for host in order}
        host = max(order, key=lambda name: counts[name])
        own = {pair for pair in left if host in pair}
        yield host, [peer for peer in order if peer != host and frozenset((host, peer)) in own]
        left -= own


def latency(machines: Sequence[Machine]) -> Iterator[Finding]:
    """Latency of corosync links, once for each pair of hosts, in the faster direction."""
    best: dict[tuple[Any, frozenset[str]], tuple[float, Machine, str]] = {}
    for machine in machines:
        for ping in machine.probe.get("pings", []):
            for link in ping["about"]["links"]:
                if ping["rtt_ms"]:
                    peer = ping["about"]["host"]
                    key = (link, frozenset((machine.name, peer)))
                    best[key] = min(
                        best.get(key, (float("inf"), machine, peer)),
                        (ping["rtt_ms"]["median"], machine, peer),
                        key=lambda one: one[0],
                    )
    for (link, _pair), (milliseconds, machine, peer) in best.items():
        warn, fail = machine.limits["latency_warn_ms"], machine.limits["latency_fail_ms"]
        if milliseconds > min(warn, fail):
            problem = f"expected at most {number(warn)} ms to {peer} on link {link}, found {number(round(milliseconds, 1))} ms"
            yield Between(
                path="corosync_latency",
                problem=problem,
                host=machine.name,
                warning=milliseconds <= fail,
                common=f"expected at most {number(warn)} ms on link {link}",
                peers=(peer,),
                milliseconds=milliseconds,
            )


def interfaces(machine: Machine) -> Iterator[Finding]:
    """MTU and speed of the interface in each declared network, if it exists already."""
    for name, network in (machine.declared.get("networks") or {}).items():
        own = own_address(machine.facts, network.get("cidr"))
        if not own:
            continue
        wanted = int(network.get("mtu") or 0)
        mtu = interface_mtu(machine.facts, own["interface"])
        # the network role will set it
        if mtu < wanted and not machine.declared.get("network_interfaces"):
            yield machine.finding("network_mtu", f"{name}: expected MTU {wanted}, found {mtu} on {own['interface']}")
        yield from _speed(machine, name, set(network.get("purposes") or []), own["interface"])


def _speed(machine: Machine, name: str, purposes: set[str], interface: str) -> Iterator[Finding]:
    if purposes & CEPH and machine.osds:
        kind, wanted = "ceph_network_speed", machine.limits["ceph_network_mbit"]
    elif "storage" in purposes or purposes & CEPH:
        kind, wanted = "storage_network_speed", machine.limits["storage_network_mbit"]
    else:
        return
    nics = carriers(machine.facts, interface)
    speeds = [nic["speed"] for nic in nics]
    # unknown speeds are not reported
    if nics and all(speeds) and max(speeds) < wanted:
        found = ", ".join(f"{nic['speed']} Mbit/s on {nic['name']}" for nic in nics)
        yield machine.finding(kind, f"{name}: expected at least {number(wanted)} Mbit/s, found {found}")


def carriers(facts: Facts, interface: str) -> list[dict[str, Any]]:
    """The NICs below an interface: itself, members of a bond, ports of a bridge, the parent of a VLAN."""
    nics = {nic["name"]: nic for nic in facts["nics"]}
    upper = {part["name"]: part for part in facts["interfaces"]}
    found, open_, seen = [], [interface], set()
    while open_:
        name = open_.pop()
        if name in seen:
            continue
        seen.add(name)
        if name in nics:
            found.append(nics[name])
        elif name in upper:
            open_ += upper[name]["lower"]
    return sorted(found, key=lambda nic: nic["name"])


def bmc_links(machine: Machine) -> set[str]:
    """The NICs that only lead to the host's own BMC. Some vendors give them the same addresses in every server."""
    facts = machine.facts
    networks = (machine.declared.get("networks") or {}).values()
    used = [own["interface"] for network in networks if (own := own_address(facts, network.get("cidr")))]
    used += [gateway["interface"] for gateway in facts["gateways"]]
    carrying = {nic["name"] for name in used for nic in carriers(facts, name)}
    return {nic["name"] for nic in facts["nics"] if nic["driver"] in BMC_DRIVERS and not nic["master"]} - carrying


def for_guests(machine: Machine, own: Mapping[str, Any]) -> bool:
    """Whether only guests can reach an address: on an SDN vnet, or on a bridge without ports in no declared network."""
    if own["scope"] != "global" or own.get("sdn"):
        return bool(own.get("sdn"))
    declared = [network.get("cidr") for network in (machine.declared.get("networks") or {}).values()]
    only = {"addresses": [own]}
    return _isolated(machine.facts, own["interface"]) and not any(own_address(only, cidr) for cidr in declared)


def _isolated(facts: Facts, name: str) -> bool:
    parts = {part["name"]: part for part in facts["interfaces"]}
    part = parts.get(name, {})
    lower = part.get("lower") or []
    if part.get("kind") == "vlan":
        return bool(lower) and all(_isolated(facts, one) for one in lower)
    return part.get("kind") == "bridge" and all(parts.get(one, {}).get("kind") in GUESTS for one in lower)
