# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Redundancy that only seems to exist, and that no fault of the stage C(failure) would expose."""

from __future__ import annotations

from ...module_utils.interfaces import terms
from .cables import segments
from .model import Finding, Node, Outcome, Rack, some


def judge(rack: Rack, outcome: Outcome) -> None:
    for node in rack.members:
        _bonds(node, outcome)
        _corosync(rack, node, outcome)
    for segment in segments.of_nodes(rack):
        if single := [name for name, ports in segment.ports.items() if len(ports) == 1]:
            outcome.notes.append(f"No failover was tested in {segment.title}, which has one NIC on {some(single)}.")


def _bonds(node: Node, outcome: Outcome) -> None:
    for declared in node.declared:
        name, wanted = declared["name"], len(terms.name_list(declared.get("slaves")))
        bond = node.seen["bonds"].get(name)
        if bond and len(bond["members"]) < 2 <= wanted:
            texts = ("it has too few members to fail over", str(len(bond["members"])), str(wanted))
            cause = "A NIC is missing, or has another name"
            outcome.findings.append(Finding(f"{node.name}/{name}/redundancy", f"{node.name} {name}", *texts, cause))


def _nics(rack: Rack, node: Node, address: str) -> set[str]:
    for segment in segments.of_nodes(rack):
        if segment.addresses.get(node.name) == address:
            return {port.nic for port in segment.ports[node.name]}
    return set()


def _corosync(rack: Rack, node: Node, outcome: Outcome) -> None:
    """The fault drops the packets of one link, which another link on the same cable survives."""
    used = [_nics(rack, node, address) for address in rack.cluster["links"].get(node.hostname, {}).values()]
    if len(used) < 2 or not all(used):
        return
    nics = set.union(*used)
    if len(nics) == 1:
        subject, problem = f"{node.name} {nics.pop()}", "all corosync links depend on this NIC"
        outcome.findings.append(
            Finding(f"{node.name}/corosync/redundancy", subject, problem, cause="Move one link to another NIC")
        )
