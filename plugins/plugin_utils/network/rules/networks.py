# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The declared networks, C(pve_networks)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import combinations
from typing import Any

from ....module_utils.core.findings import Finding
from ....module_utils.network.interfaces.checks import MTU
from ...common import ip
from ...common.findings import Place
from ...inventory.specs import NOTHING, Checker

VARIABLE = "pve_networks"
VLANS = range(1, 4095)
# The lowest refuses 1, 10 or 25, which mean Gbit/s
SPEEDS = range(100, 1_600_001)
CIDR = "a network in CIDR notation such as 192.0.2.0/24"
PURPOSES = ["management", "cluster", "storage", "ceph_public", "ceph_cluster", "migration", "backup", "guests"]
# An argument spec cannot describe keys that users choose
ENTRY: dict[str, Any] = {
    "type": "dict",
    "options": {
        "cidr": {"type": "str", "required": True, "description": "Network in CIDR notation, such as 192.0.2.0/24."},
        "gateway": {"type": "str", "description": "Address of the default gateway."},
        "mtu": {"type": "int", "description": "MTU in bytes."},
        "vlan": {"type": "int", "description": "VLAN ID."},
        "speed": {"type": "int", "description": "Link speed in Mbit/s that accept.yml expects on this network."},
        "purposes": {"type": "list", "elements": "str", "choices": PURPOSES, "description": "Purposes of the network."},
    },
}


@dataclass(frozen=True)
class Network:
    """A declared network. C(gateway), C(mtu) and C(vlan) are None if missing or invalid."""

    name: str
    net: Any
    gateway: Any = None
    mtu: int | None = None
    vlan: int | None = None
    purposes: frozenset[str] = frozenset()

    def __str__(self) -> str:
        return f"{self.name} ({self.net.cidr})"


def read_networks(place: Place, declared: Mapping[str, Any]) -> tuple[dict[str, Network], list[Finding]]:
    """The valid networks by name, and the findings."""
    checker = Checker()
    networks: dict[str, Network] = {}
    for name, entry in declared.items():
        inner = place.inside(name)
        clean = checker.value(inner, ENTRY, entry)
        if clean is NOTHING:
            continue
        net = ip.network(clean["cidr"])
        if net is None:
            checker.findings.append(inner.inside("cidr").wrong(CIDR, clean["cidr"]))
            continue
        checker.findings += _problems(inner, net, clean)
        wrong = {finding.path for finding in checker.findings}
        good = {key: value for key, value in clean.items() if inner.inside(key).path not in wrong}
        networks[name] = Network(
            name=str(name),
            net=net.cidr,
            gateway=ip.address(good["gateway"]) if "gateway" in good else None,
            mtu=good.get("mtu"),
            vlan=good.get("vlan"),
            purposes=frozenset(clean.get("purposes") or ()),
        )
    findings = [*checker.findings, *_overlaps(place, networks)]
    return networks, findings


def _problems(place: Place, net: Any, entry: Mapping[str, Any]) -> Iterator[Finding]:
    if net.ip != net.network:
        yield place.inside("cidr").wrong(f"the network address {net.cidr}", entry["cidr"])
    if entry.get("gateway") is not None:
        yield from _gateway(place.inside("gateway"), net, entry["gateway"])
    if entry.get("mtu") is not None and entry["mtu"] not in MTU:
        yield place.inside("mtu").wrong(f"{MTU.start} to {MTU.stop - 1}", entry["mtu"])
    if entry.get("vlan") is not None and entry["vlan"] not in VLANS:
        yield place.inside("vlan").wrong(f"{VLANS.start} to {VLANS.stop - 1}", entry["vlan"])
    if entry.get("speed") is not None and entry["speed"] not in SPEEDS:
        yield place.inside("speed").wrong(f"Mbit/s from {SPEEDS.start} to {SPEEDS.stop - 1}", entry["speed"])


def _gateway(place: Place, net: Any, text: Any) -> Iterator[Finding]:
    gateway = ip.address(text)
    if gateway is None or gateway.version != net.version:
        yield place.wrong(f"an IPv{net.version} address", text)
    elif (gateway.is_link_local() and net.version == 6) or net.size == 1:
        return
    elif gateway not in net:
        yield place.finding(f"{gateway} is not in {net.cidr}")
    elif what := ip.reserved(gateway, net):
        yield place.finding(f"{gateway} is {what} of {net.cidr}, not a host address")


def _overlaps(place: Place, networks: Mapping[str, Network]) -> Iterator[Finding]:
    for first, second in combinations(networks.values(), 2):
        if first.net.version == second.net.version and (first.net in second.net or second.net in first.net):
            yield place.inside(second.name).inside("cidr").finding(f"{second.net} overlaps with {first}")
