# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a run leaves alone or refuses, because the recovery of a lost node is not over."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ..api.connection import Api
from ..core.changes import Change, Wanted
from ..core.findings import Finding
from ..core.lost_node import advice
from ..core.resource import Resource
from ..lease import losses
from ..node.machine import Machine
from .cluster import Guest


def settings(resource: Resource, api: Api, items: Sequence[Wanted]) -> dict[str, str]:
    """The jobs and HA settings that keep the newer data on a lost node from being overwritten."""
    held = losses.read(Machine()).list_held_paths() if items and not api.host else {}
    nodes = {item.key: held.get(resource.address(item.key)) for item in items if held}
    return {key: f"the recovery of {node} holds it. {advice(node)}" for key, node in nodes.items() if node}


def guests(api: Api, items: Sequence[Wanted]) -> dict[str, str]:
    """Their configuration has made way for a restore. They would be created empty."""
    affected = losses.read(Machine()).guests if items and not api.host else {}
    parked = {
        item.key: affected[item.key].origin for item in items if item.key in affected and affected[item.key].parked
    }
    api.skipped.update((Guest, vmid) for vmid in parked)
    return {vmid: f"its restore was interrupted. {advice(node)}" for vmid, node in parked.items()}


def read_affected_guests(api: Api) -> dict[str, losses.Affected]:
    """Return the record by VMID. A run from outside the cluster cannot read it."""
    return {} if api.host else losses.read(Machine()).guests


def advise(node: str) -> str:
    return f"Finish the recovery first. {advice(node)}"


def check_ha_change(
    api: Api, change: Change, sids: Collection[str], nodes: Collection[str] | None = None
) -> Iterator[Finding]:
    """Refuse a setting by which HA may migrate these guests along a paused job. C(nodes): where it leads, if that is known."""
    affected = read_affected_guests(api)
    for sid in sorted(sids):
        guest = affected.get(sid.partition(":")[2])
        if guest is None or not guest.jobs:
            continue
        for node in guest.outdated:
            if nodes is None or node in nodes:
                problem = f"HA could then migrate {sid} to {node}, and overwrite data there that may be newer"
                yield change.finding("", problem, advise(node))
