# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All declared readings, from which node_info, pbs_info, verify.yml and the watch take theirs."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from ...machine.machine import Machine
from ..check import Data
from . import guests, inactive, machine, node
from .probe import Probe
from .source import Machines, Source

if TYPE_CHECKING:
    from ...machine.answer import NodeInfo, ReadingInfo

# Volumes come last, because a storage may keep them waiting
SOURCES: tuple[Source, ...] = (*machine.SOURCES, *node.SOURCES, *guests.SOURCES)


def select(machines: Machines) -> list[Source]:
    return [one for one in SOURCES if one.machines & machines]


def _export(probe: Probe, machines: Machines) -> list[ReadingInfo]:
    return [reading for one in select(machines) if not one.from_keys for reading in one.export(probe)]


def of_node(node_machine: Machine, known: NodeInfo, definitions: Collection[Data] = ()) -> NodeInfo:
    """Return the part C(health) of node_info. C(known): the rest of that answer, for which it has read C(definitions)."""
    if not node_machine.has_proxmox:
        return {"readings": []}
    probe = Probe(node_machine, known=known)
    if definitions:
        probe.definitions = {row["storage"]: row for row in definitions}
    found: NodeInfo = {"readings": _export(probe, Machines.NODES | Machines.CLUSTER)}
    if known.get("storage"):
        found["storage"] = inactive.with_reasons(probe)
    return found


def of_server(probe: Probe) -> NodeInfo:
    """Return C(machine) of RV(baremetal.proxmox.pbs_info#module:health)."""
    found: NodeInfo = {"hostname": probe.name}
    unread: dict[str, str] = {}
    for one in select(Machines.SERVERS):
        if one.as_keys:
            found.update(one.as_keys(probe))
            unread |= found.pop("unread", {})
    if unread:
        found["unread"] = unread
    if readings := _export(probe, Machines.SERVERS):
        found["readings"] = readings
    return found
