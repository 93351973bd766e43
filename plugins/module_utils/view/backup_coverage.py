# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the backup jobs follow a guest to another node (PVE/VZDump.pm, get_included_guests; PVE/Jobs.pm, run_jobs)."""

from __future__ import annotations

import re

from ..guest_config.guest import Guest
from ..guest_config.values import get_switch, get_text
from .answers import Row
from .cluster import ClusterView


def _read_vmids(job: Row, option: str) -> list[str]:
    return re.findall(r"\d+", get_text(job, option))


def _names(job: Row, guest: Guest) -> bool:
    """With C(node), a pool only stands for its members on that node."""
    if job.get("pool"):
        return job["pool"] == guest.pool and not job.get("node")
    return guest.vmid in _read_vmids(job, "vmid")


def _saves(view: ClusterView, job: Row, guest: Guest, node: str) -> bool:
    storage = view.storages.by_name.get(get_text(job, "storage"))
    if get_text(job, "node") not in ("", node) or (storage and not storage.is_defined_for(node)):
        return False
    if job.get("pool"):
        return job["pool"] == guest.pool
    if get_switch(job, "all"):
        return guest.vmid not in _read_vmids(job, "exclude")
    return _names(job, guest)


def list_skipping_jobs(view: ClusterView, guest: Guest, node: str) -> list[str]:
    """Return the jobs that name a guest, if no job would back it up on this node, unlike on its present one."""
    jobs = [job for job in view.list_backup_jobs() if get_switch(job, "enabled") is not False]
    naming = [get_text(job, "id") for job in jobs if _names(job, guest)]
    if not naming or any(_saves(view, job, guest, node) for job in jobs):
        return []
    if guest.node and not any(_saves(view, job, guest, guest.node) for job in jobs):
        return []
    return naming
