# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The conflicts between the jobs that exist, for the verification."""

from __future__ import annotations

from collections.abc import Iterable

from ...api.client import Client
from ...api.connection import Api
from ...backups import backup_jobs, mirrors, pruning
from ...backups.jobs import BackupJob
from ...pbs.resources.jobs import PruneJob, SyncJob, read_writers
from ...resources.relations.cluster_state import LiveState
from ...resources.relations.losses import Loss, add_forecasts
from ...resources.relations.prediction import read_items
from ...resources.relations.state import Forecast, LiveItems
from ...storage.resources.storage import Storage


def _export(losses: Iterable[Loss], **more: str) -> list[dict[str, str]]:
    real = (loss for loss in losses if loss.causes)
    return [{"job": loss.jobs[0], "problem": loss.problem, "hint": loss.hint, **more} for loss in add_forecasts(real)]


def of_cluster(client: Client) -> list[dict[str, str]]:
    api, forecast = Api(client), Forecast()
    jobs = read_items(api, BackupJob())
    if not jobs:
        return []
    state = LiveState(api, forecast, LiveItems(api, forecast).items)
    return _export(backup_jobs.list_losses(state, backup_jobs.Setup(jobs, state.items(Storage))))


def of_server(client: Client) -> list[dict[str, str]]:
    api = Api(client)
    conflicts = _export(pruning.list_overlaps(read_items(api, PruneJob())), type="prune")
    sync_jobs = read_items(api, SyncJob())
    if any(map(mirrors.is_mirror, sync_jobs.values())):
        conflicts += _export(mirrors.list_losses(sync_jobs, read_writers(api)), type="sync")
    return conflicts
