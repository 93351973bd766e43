# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules for backup, prune and sync jobs have to know of the other hosts in the inventory."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ....module_utils.resources.relations.losses import Loss, add_forecasts
from ...steps.context import Host
from ...steps.recovering import is_recovering
from .. import conflicts
from ..conflicts import DoublePruning
from ..storages import read_storages
from ..sync_copies import Server


def _as_server(host: Host) -> Server:
    addresses = {host.name, host.values.get("pbs_server_address"), host.values.get("ansible_host")}
    return Server(host.name, set(filter(None, addresses)), host.values)


def list_double_pruning(node: Host) -> list[DoublePruning]:
    """Return those that lose backups."""
    if not node.values.get("pve_backup_jobs"):
        return []
    servers = [_as_server(node.run.host(name)) for name in node.run.servers]
    return [found for found in conflicts.list_double_pruning(node.values, servers) if found.loss.causes]


def _as_options(host: Host, losses: Iterable[Loss], jobs: slice) -> dict[str, Any]:
    """C(jobs): those of each loss that belong to the module."""
    if is_recovering(host):
        return {"recovering": True}
    reasons = {}
    for loss in add_forecasts(losses):
        reasons.update(dict.fromkeys(loss.jobs[jobs], f"{loss.problem}. {loss.hint}"))
    return {"conflicts": reasons} if reasons else {}


def of_backup_jobs(node: Host) -> dict[str, Any]:
    return _as_options(node, [found.loss for found in list_double_pruning(node)], slice(1))


def of_prune_jobs(server: Host) -> dict[str, Any]:
    losses = []
    for name in server.run.nodes[:1]:
        losses += [found.loss for found in list_double_pruning(server.run.host(name)) if found.server == server.name]
    return _as_options(server, losses, slice(1, None))


def of_sync_jobs(server: Host) -> dict[str, Any]:
    losses: list[Loss] = []
    for name in server.run.nodes[:1]:
        values = server.run.host(name).values
        storages = read_storages(values["pve_backup_storages"], {}, values["pve_backup_user"])
        losses += conflicts.list_vanishing(_as_server(server), storages)
    return _as_options(server, losses, slice(1))
