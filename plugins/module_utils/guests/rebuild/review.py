# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks everything about a rebuild that has to be known before the old guest is destroyed."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

from ...api.connection import Api
from ...backups.guards import unsaved
from ...backups.replication.copies import warn_of_failing_jobs
from ...core import awaited
from ...core.findings import Finding
from ...definitions.changes import Change
from ...guest_config.guest import BACKUP_LOCK
from ...guest_config.options import GuestOptions, parse_options
from ...guest_config.storages import FreeSpace
from ...guest_config.values import get_text
from ...view.cluster import ClusterView
from ...view.replication import Job
from ..options.definition import GuestDefinition, Values
from ..planning.plan import GuestPlan, plan_change
from ..planning.request import GuestRequest
from ..reading.settings import parse_guest
from . import guards, new_volumes, supplies
from .attachments import Attachments
from .journal import Rebuild


def review_destruction(
    request: GuestRequest, view: ClusterView, rebuilds: Mapping[str, Rebuild], attach: Callable[[str], Attachments]
) -> Iterator[Finding]:
    doomed = {vmid for vmid, rebuild in rebuilds.items() if rebuild.old}
    leaving = doomed.union(item.key for item in request.items if request.definition.gone(item.values))
    for vmid, rebuild in rebuilds.items():
        if rebuild.old:
            attachments = attach(vmid)
            yield from guards.check_old_guest(rebuild, rebuild.old, request.allow_rebuild, view)
            yield from guards.check_source(rebuild)
            yield from guards.check_dependents(rebuild, view, doomed, attachments.list_replicas(rebuild.entry.node))
            if request.require_backup is not None:
                removal = Change("delete", vmid, rebuild.item, rebuild.old)
                yield from unsaved(attachments.api, rebuild.entry.kind, [removal], request.require_backup)
        yield from guards.check_listed_users(rebuild, view, request.items)
        yield from guards.check_existing_users(rebuild, view.without(leaving))


def review_replacements(
    api: Api,
    definition: GuestDefinition,
    view: ClusterView,
    rebuilds: Mapping[str, Rebuild],
    creations: Mapping[str, Change],
) -> Iterator[Finding]:
    """C(creations): all guests that the run creates, by VMID."""
    space = FreeSpace()
    for vmid, creation in creations.items():
        if vmid not in rebuilds:
            continue
        source, lock = _read_clone_source(definition, get_text(creation.goal.values, "clone"), creations, view)
        if lock not in (None, BACKUP_LOCK):
            yield creation.finding("clone", f"its source is locked ({lock})")
        plan, whole = plan_change(definition.kind, creation), parse_options(source | creation.goal.values)
        for finding in _review_replacement(api, view, space, rebuilds[vmid], plan, parse_options(source), whole):
            yield finding.inside(creation.where)


def _review_replacement(
    api: Api,
    view: ClusterView,
    space: FreeSpace,
    rebuild: Rebuild,
    plan: GuestPlan,
    source: GuestOptions,
    whole: GuestOptions,
) -> Iterator[Finding]:
    volumes = new_volumes.list_new_volumes(plan, source, view)
    yield from new_volumes.check_sizes(volumes)
    yield from new_volumes.check_storages(rebuild, volumes, view, space)
    yield from supplies.check_bridges(rebuild, plan, source, view)
    yield from supplies.check_snippets(whole, view)
    yield from supplies.check_paths(plan, view)
    yield from supplies.check_mappings(whole, view)
    yield from _review_replication(api, rebuild, plan, volumes)
    for option, volume in volumes.items():
        if volume.error:
            yield Finding(option, volume.error, pending=True, awaits=awaited.STORAGES)


def _read_clone_source(
    definition: GuestDefinition, vmid: str, creations: Mapping[str, Change], view: ClusterView
) -> tuple[Values, str | None]:
    """Return its options with its C(node), and its lock. The checks of a new guest name one that cannot be read."""
    if vmid in creations:
        return creations[vmid].goal.values, None
    source = view.guests.by_vmid.get(vmid)
    if source is None or source.kind is not definition.kind or view.nodes.is_offline(source.node):
        return {}, None
    settings = view.guests.read_config(source, current=True).settings
    return {**parse_guest(definition, vmid, settings).values, "node": source.node}, settings.get("lock")


def _review_replication(
    api: Api, rebuild: Rebuild, plan: GuestPlan, volumes: Mapping[str, new_volumes.NewVolume]
) -> Iterator[Finding]:
    jobs = list(map(Job.of, rebuild.entry.ties.replication))
    storages = {option: volume.storage for option, volume in volumes.items() if volume.is_replicated}
    for finding in warn_of_failing_jobs(ClusterView(api), jobs, storages):
        yield replace(finding, warning=False)
    for disk in plan.wanted.disks.values():
        if jobs and disk.is_path and new_volumes.is_replicated(disk):
            yield Finding(disk.option, f"job {jobs[0].id} cannot replicate {disk.source}", "Set replicate: false")
