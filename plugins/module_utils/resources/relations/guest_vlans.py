# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests in VLANs that their bridge does not carry. Proxmox starts them without a word."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from ...core.findings import Finding, listed
from ...definitions.resource import Item
from ...interfaces import vlans
from .cluster_state import State, find_equipment


def findings(state: State, places: Mapping[str, str]) -> Iterator[Finding]:
    for vmid, place in places.items():
        guest = find_equipment(state, vmid)
        if guest is None:
            continue
        for nic in guest.list_nics():
            if vlans.of_guest(nic.keys):
                yield from of_network(state, state.homes(vmid), dict(nic.keys), f"{place}.networks.{nic.slot}")


def of_network(state: State, nodes: Iterable[str], network: Item, place: str) -> Iterator[Finding]:
    """C(network) has C(bridge), and C(tag) or C(trunks). Nodes with the same problem share a warning."""
    problems: dict[tuple[str, str], list[str]] = {}
    for node in sorted(nodes):
        if found := vlans.find_problem(network, state.interfaces(node)):
            problems.setdefault(found, []).append(node)
    for (problem, hint), affected in problems.items():
        yield Finding(place, f"{network.get('bridge')} on {listed(affected)} {problem}", hint, warning=True)
