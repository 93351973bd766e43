# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a run leaves alone or refuses, because the recovery of a lost node is not over."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from ..api.connection import Api
from ..core.changes import Change, Wanted
from ..core.errors import ProxmoxError
from ..core.findings import Finding
from ..core.kinds import parse_property_string, read_bool
from ..core.lost_node import advice
from ..core.resource import Resource
from ..guests.guest import KINDS
from ..lease import held_guests, losses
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


def check_ha_change(api: Api, change: Change, may_move: Callable[[str, str], bool]) -> Iterator[Finding]:
    """Refuse a setting by which HA may migrate a held guest. C(may_move) takes an HA resource and a node."""
    held = {} if api.host else held_guests.read(api, Machine())
    for row in api.get(Guest.path, type="vm") if held else ():
        sid = f"{KINDS[row['type']].ha_prefix}:{row['vmid']}"
        for node in held.get(str(row["vmid"]), ()):
            if node != row["node"] and may_move(sid, node):
                yield held_guests.describe_risk(sid, node).inside(change.where)


def require_safe_start(api: Api, path: str) -> None:
    """With ha-rebalance-on-start, HA migrates a guest before it starts it, whatever its failback (PVE/HA/Manager.pm)."""
    vmid = path.rpartition("/")[2]
    nodes = [] if api.host else held_guests.list_online_targets(api, Machine(), vmid)
    if nodes and rebalances_on_start(api) and api.get(f"{path}/status/current").get("ha", {}).get("managed"):
        problem = f"guest {vmid} is not started, because HA could migrate it to {nodes[0]}, whose volumes may be newer"
        raise ProxmoxError(problem, hint=held_guests.advise(nodes[0]))


def rebalances_on_start(api: Api) -> bool:
    scheduler = api.get("/cluster/options").get("crs") or {}
    if isinstance(scheduler, str):
        scheduler = parse_property_string(scheduler)
    return read_bool(scheduler.get("ha-rebalance-on-start", 0))
