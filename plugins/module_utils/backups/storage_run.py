# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(storage). It also checks the backup jobs, whose definition is built on that of a storage."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ansible.module_utils.common.arg_spec import ModuleArgumentSpecValidator

from ..api.connection import Api
from ..core.errors import InputError
from ..core.findings import Finding
from ..definitions.changes import Change, read_wanted, refuse
from ..definitions.resource import Item
from ..definitions.running_module import RunningModule
from ..resources.relations import losses, prediction
from ..resources.run import ResourceModule, Run
from . import backup_jobs
from .jobs import BackupJob
from .retention_run import RetentionModule, RetentionRun

_OF_BACKUPS = {"prune-backups": "prune_backups", "nodes": "nodes"}


class StorageModule(RetentionModule):
    def flow(self, module: RunningModule, api: Api) -> Run:
        return _StorageRun(self.resource, module, api)


class _StorageRun(RetentionRun):
    def problems(self, changes: Sequence[Change]) -> Iterable[Finding]:
        yield from super().problems(changes)
        if self.api.installed:
            yield from self._refuse_losses(changes)

    def _refuse_losses(self, changes: Sequence[Change]) -> Iterator[Finding]:
        """Backup jobs inherit a new retention, even if nobody has listed them."""
        places = dict(_list_affected(changes))
        if not places:
            return
        storages = prediction.read_items(self.api, self.resource)
        before = backup_jobs.Setup(prediction.read_items(self.api, BackupJob()), storages)
        after = backup_jobs.Setup(self._predict_jobs(), prediction.apply_changes(self.resource, storages, changes))
        by_job = {name: places[job["storage"]] for name, job in after.jobs.items() if job.get("storage") in places}
        new = losses.list_new(*backup_jobs.compare(self.api.forecast.read_state(self.api), before, after))
        yield from losses.as_findings((replace(loss, option="") for loss in new), by_job, warning=False)

    def _predict_jobs(self) -> Mapping[str, Item]:
        if not self.api.options["backup_jobs"]:
            return prediction.read_after_batch(self.api, BackupJob())
        runner, options = ResourceModule(BackupJob), dict(self.api.options["backup_jobs"])
        given = runner.written(options)
        result = ModuleArgumentSpecValidator(runner.options()).validate(options)
        if result.error_messages:
            raise InputError(f"backup_jobs: {'; '.join(result.error_messages)}")
        config, state = result.validated_parameters["config"], result.validated_parameters["state"]
        wanted, findings = read_wanted(runner.resource, config or [], given, state, "backup_jobs")
        refuse(findings)
        return prediction.apply_list(self.api, runner.resource, state, wanted)


def _list_affected(changes: Iterable[Change]) -> Iterator[tuple[str, str]]:
    """Yield the existing storages for backups whose change matters to the jobs, each with the place of the option."""
    for change in changes:
        if not change.present or "backup" not in change.present.values.get("content", ["backup"]):
            continue
        for name, option in _OF_BACKUPS.items():
            if name in (*change.to_set, *change.to_unset):
                yield change.key, f"{change.where}.{option}"
