# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(storage). It also checks the backup jobs, whose definition is built on that of a storage."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..api.connection import Api
from ..core.changes import Wanted
from ..core.findings import Finding
from ..core.options import Options
from .jobs import BackupJob
from .relations import backup_jobs
from .relations.cluster_state import State
from .run import ResourceModule
from .storage import Storage


class StorageModule(ResourceModule):
    resource: Storage

    def result(self, module: Options, api: Api, wanted: Sequence[Wanted], **limits: Any) -> dict[str, Any]:
        found = super().result(module, api, wanted, **limits)
        places = {one.key: f"{one.where}.prune_backups" for one in wanted if one.key in self.resource.new_retention}
        if api.forecast:
            api.forecast.schedule(_inheriting_jobs, api, places)
        return found


def _inheriting_jobs(state: State, places: Mapping[str, str]) -> Iterator[Finding]:
    """Backup jobs inherit a new retention, even if nobody has listed them."""
    return backup_jobs.of_storages(state, state.items(BackupJob), places)
