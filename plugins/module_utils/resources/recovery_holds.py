# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a run leaves alone or refuses, because the recovery of a lost node is not over."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence

from ..api.connection import Api
from ..core.findings import Finding
from ..definitions.changes import Change, Wanted
from ..definitions.resource import Resource
from ..lease.losses import describe_risk
from ..lease.lost_node import advice
from ..view.cluster import ClusterView
from .cluster import Guest


def settings(resource: Resource, api: Api, items: Sequence[Wanted]) -> dict[str, str]:
    """The jobs and HA settings that keep the newer data on a lost node from being overwritten."""
    held = ClusterView(api).replication.losses.list_held_paths() if items else {}
    nodes = {item.key: held.get(resource.address(item.key)) for item in items if held}
    return {key: describe_hold(node) for key, node in nodes.items() if node}


def describe_hold(node: str) -> str:
    return f"the recovery of {node} holds it. {advice(node)}"


def guests(api: Api, items: Sequence[Wanted]) -> dict[str, str]:
    """Their configuration has made way for a restore. They would be created empty."""
    parked = _find_parked(api, {item.key: item.key for item in items})
    api.skipped.update((Guest, vmid) for vmid in parked)
    return parked


def ha_resources(api: Api, items: Sequence[Wanted]) -> dict[str, str]:
    """HA would start such a guest on the disks of its backup, although newer ones may have survived."""
    return _find_parked(api, {item.key: item.key.rpartition(":")[2] for item in items})


def _find_parked(api: Api, vmids: Mapping[str, str]) -> dict[str, str]:
    """Return the reason for each item whose guest's restore has not ended. C(vmids): by item."""
    affected = ClusterView(api).replication.losses.guests if vmids else {}
    return {
        key: f"its restore was interrupted. {advice(affected[vmid].origin)}"
        for key, vmid in vmids.items()
        if vmid in affected and affected[vmid].parked
    }


def check_ha_change(api: Api, change: Change, may_move: Callable[[str, str], bool]) -> Iterator[Finding]:
    """Refuse a setting by which HA may migrate a held guest. C(may_move) takes an HA resource and a node."""
    view = ClusterView(api)
    for vmid in view.replication.losses.guests:
        for node in view.replication.list_held_nodes(vmid):
            guest = view.guests.by_vmid.get(vmid)
            if guest and node != guest.node and may_move(guest.sid, node):
                yield describe_risk(guest.sid, node).inside(change.where)
