# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The items that a run leaves alone, because the recovery of a lost node has changed them for a while."""

from __future__ import annotations

from collections.abc import Sequence

from ..api.connection import Api
from ..core.changes import Wanted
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
