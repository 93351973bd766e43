# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The targets that the inventory has given to replication jobs.

Proxmox turns a job around when its guest moves. Without a record, a guest that has moved on looks like an edited target.
"""

from __future__ import annotations

import contextlib
from functools import cached_property

from ...api.connection import Api
from ...core.errors import ProxmoxError
from ...resources.records import Records

_NAME = "targets"


class Targets:
    def __init__(self, api: Api) -> None:
        self._records = Records(api, "replication")
        self._is_changed = False

    @cached_property
    def _by_job(self) -> dict[str, str]:
        return dict(self._records.read(_NAME).get("jobs", {}))

    def has(self, job: str, target: str) -> bool:
        return self._by_job.get(job) == target

    def note(self, job: str, target: str) -> None:
        self._is_changed |= not self.has(job, target)
        self._by_job[job] = target

    def save(self) -> None:
        if self._is_changed and self._records.available:
            # without the record, the next mismatch is refused
            with contextlib.suppress(ProxmoxError, OSError):
                self._records.write(_NAME, {"jobs": self._by_job})
        self._is_changed = False
