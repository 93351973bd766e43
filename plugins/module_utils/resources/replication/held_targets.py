# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes to which a guest must not migrate, because a recovery keeps its data there.

A migration runs the job to its target even if that job is disabled (find_local_replication_job in PVE/ReplicationConfig.pm), and
so overwrites the volumes there.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property

from ...api.connection import Api
from ...core.findings import Finding
from ...lease.held_guests import advise
from ...lease.losses import Affected
from .. import recovery_holds
from . import runs
from .copies import Pools


class HeldTargets:
    def __init__(self, api: Api) -> None:
        self._api = api

    @cached_property
    def _affected(self) -> dict[str, Affected]:
        return recovery_holds.read_affected_guests(self._api)

    def findings(self, title: str, vmid: int, node: str, target: str) -> Iterator[Finding]:
        """C(node): where the guest is now."""
        affected = self._affected.get(str(vmid))
        if affected and target in affected.outdated:
            problem = f"{title} cannot migrate to {target}, where a recovery keeps its old volumes, which may be newer"
            yield Finding("", problem, advise(target))
        elif affected and affected.jobs:
            for job in runs.of_guest(self._api, node, vmid):
                if job.target == target and job.id in affected.jobs:
                    problem = f"{title} cannot migrate to {target}, because a recovery has paused its job {job.id}"
                    yield Finding("", problem, advise(affected.origin))
        elif self._api.host and self._looks_held(vmid, node, target):
            problem = f"{title} cannot migrate to {target}: its disabled replication job would overwrite volumes there"
            yield Finding("", f"{problem} that it has not written", advise(target))

    def _looks_held(self, vmid: int, node: str, target: str) -> bool:
        """Without the record. After a failover, a job has never succeeded, although its target has the volumes."""
        if all(job.enabled for job in runs.configured(self._api, vmid)):
            return False
        for job in runs.of_guest(self._api, node, vmid):
            if job.target == target and not (job.enabled or job.synced):
                return bool(Pools(self._api).all_volumes(target, vmid))
        return False
