# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The replication jobs that guests have once the current call has ended, for the modules that come earlier in it."""

from __future__ import annotations

from collections.abc import Iterator

from ...api.connection import Api
from ...definitions.changes import Wanted
from ...resources.cluster import Guest
from ...resources.relations.picture import PlannedJob
from ...view.cluster import ClusterView
from ...view.replication import guest_of


def list_jobs(view: ClusterView, vmid: str, *, with_existing: bool) -> Iterator[PlannedJob]:
    """In check mode, the module for jobs finds the guest's picture, and checks the new ones itself."""
    items, is_whole = _read_list(view.api, vmid)
    existing = view.replication.list_jobs(vmid) if with_existing or items else []
    for job in existing:
        item = items.pop(job.id, None)
        ends = is_whole if item is None else item.absent or item.values.get("disable")
        if not (job.leaving or ends):
            yield PlannedJob(job.id, view.replication.predict_target(job), job.enabled)
    for item in () if view.api.only_compares else items.values():
        if item.values.get("target") and not item.absent:
            target = choose_new_target(view.api, item.key, str(item.values["target"]))
            yield PlannedJob(item.key, target, not item.values.get("disable"), item.where)


def list_new_targets(view: ClusterView, vmid: str) -> dict[str, str]:
    """Return by ID where the enabled jobs lead that the same call creates for a new guest."""
    targets = {}
    for job_id, item in _read_list(view.api, vmid)[0].items():
        is_new = all(job.id != job_id for job in view.replication.jobs)
        if is_new and item.values.get("target") and not (item.absent or item.values.get("disable")):
            targets[job_id] = str(item.values["target"])
    return targets


def _read_list(api: Api, vmid: str) -> tuple[dict[str, Wanted], bool]:
    """Return the guest's listed jobs by ID, and whether its other jobs are removed."""
    for part in api.forecast.parts if api.forecast else ():
        if part.name == "replication_job" and part.params["state"] not in ("deleted", "gathered"):
            items = {item.key: item for item in part.wanted if guest_of(item.key) == vmid}
            return items, part.params["state"] == "overridden"
    return {}, False


def choose_new_target(api: Api, job: str, target: str) -> str:
    """Return where a new job leads. If its guest has moved to the target, that is the node on which the run declares it."""
    vmid, declared = guest_of(job), ""
    for item in _list_declared_guests(api):
        if item.key == vmid:
            declared = str(item.values.get("node") or "")
    guest = ClusterView(api).guests.by_vmid.get(vmid) if declared else None
    return declared if guest and guest.node == target else target


def _list_declared_guests(api: Api) -> Iterator[Wanted]:
    if not getattr(api, "forecast", None):
        return
    for part in api.forecast.parts:
        for resource, items in part.listings:
            if isinstance(resource, Guest):
                yield from items
