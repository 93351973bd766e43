# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a run leaves alone or refuses, because the recovery of a lost node is not over."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from ..api.connection import Api
from ..core.changes import Change, Wanted
from ..core.findings import Finding
from ..core.lost_node import advice
from ..core.resource import Resource
from ..lease.losses import describe_risk
from ..view.cluster import ClusterView
from .cluster import Guest


def settings(resource: Resource, api: Api, items: Sequence[Wanted]) -> dict[str, str]:
    """The jobs and HA settings that keep the newer data on a lost node from being overwritten."""
    held = ClusterView(api).losses.list_held_paths() if items else {}
    nodes = {item.key: held.get(resource.address(item.key)) for item in items if held}
    return {key: describe_hold(node) for key, node in nodes.items() if node}


def describe_hold(node: str) -> str:
    return f"the recovery of {node} holds it. {advice(node)}"


def guests(api: Api, items: Sequence[Wanted]) -> dict[str, str]:
    """Their configuration has made way for a restore. They would be created empty."""
    affected = ClusterView(api).losses.guests if items else {}
    parked = {
        item.key: affected[item.key].origin for item in items if item.key in affected and affected[item.key].parked
    }
    api.skipped.update((Guest, vmid) for vmid in parked)
    return {vmid: f"its restore was interrupted. {advice(node)}" for vmid, node in parked.items()}


def check_ha_change(api: Api, change: Change, may_move: Callable[[str, str], bool]) -> Iterator[Finding]:
    """Refuse a setting by which HA may migrate a held guest. C(may_move) takes an HA resource and a node."""
    view = ClusterView(api)
    for vmid in view.losses.guests:
        for node in view.list_held_nodes(vmid):
            guest = view.guests.get(vmid)
            if guest and node != guest.node and may_move(guest.sid, node):
                yield describe_risk(guest.sid, node).inside(change.where)
