# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Creates a clone, and brings it to its node. C(planning/clone_route.py) decides how."""

from __future__ import annotations

from dataclasses import replace

from ...api.connection import Api
from ...control.tasks import await_backup, await_tasks
from ...core import workers
from ...core.errors import ProxmoxError
from ...definitions.changes import Change, refuse
from ...definitions.kinds import TAGS
from ...guest_config.config import Section
from ...guest_config.guest import BACKUP_LOCK, CONTAINER, HOME_TAG, VM, Guest
from ...guest_config.options import GuestOptions, parse_options
from ...guest_config.values import get_text
from ...view import volume_users
from ...view.cluster import ClusterView
from ..checks.clones import check_route
from ..options import notes
from ..options.definition import Values
from ..options.tags import select_own_tags
from ..planning import mount_backups
from ..planning.clone_route import CloneRoute
from ..reading.settings import parse_guest
from . import lock_timeouts
from .session import Session, write_text

_MOVING_TASKS = ("qmigrate", "vzmigrate", "qmmove", "move_volume")


def create_clone(session: Session, change: Change) -> None:
    """Its notes call the clone unfinished if the next run could not tell otherwise what it lacks."""
    api, wanted, view = session.api, parse_options(change.goal.values), ClusterView(session.api)
    source = view.guests.by_vmid[wanted.clone]
    config = view.guests.read_config(source, current=True)
    route = _plan_route(session, view, source, config, wanted)
    refuse([finding.inside(change.where) for finding in check_route(route)])
    source_values = parse_guest(session.definition, source.vmid, config.settings).values
    has_backup_gaps = bool(mount_backups.list_undecided(source_values))
    parameters = _choose_parameters(route, config.settings.get("description"), has_backup_gaps=has_backup_gaps)
    if config.settings.get("lock") == BACKUP_LOCK:
        await_backup(api, source)
    api.post(f"{source.path}/clone", newid=change.key, **parameters)
    tags = config.settings.get("tags", "")
    if HOME_TAG in tags:
        clone = Guest(change.key, session.kind, get_text(parameters, "target") or source.node)
        write_text(api, clone, "tags", ";".join(select_own_tags(TAGS.read(tags))))


def _choose_parameters(route: CloneRoute, source_notes: str | None, *, has_backup_gaps: bool) -> Values:
    wanted = route.wanted
    parameters: Values = {route.kind.name_setting: wanted.name or None, "full": wanted.full}
    parameters.update(storage=route.first_storage, pool=wanted.pool or None)
    if route.kind is VM:
        parameters["format"] = route.first_format
    if route.is_full and route.source.template:
        parameters["full"] = True
    if not route.takes_detour:
        parameters["target"] = wanted.node or None
    if route.takes_detour or route.is_scattered:
        parameters["description"] = notes.mark_in_transit(source_notes, wanted.name)
    elif wanted.create_only or wanted.cipassword or has_backup_gaps:
        parameters["description"] = notes.mark_unfinished(source_notes, wanted.name)
    return parameters


def deliver_clone(session: Session, change: Change) -> None:
    """End the detour of a clone, from wherever an earlier run has left it."""
    api = session.api
    clone = _await_moves(api, change.key)
    wanted = parse_options(change.goal.values)
    route = _plan_route(
        session, ClusterView(api), clone, ClusterView(api).guests.read_config(clone, current=True), wanted
    )
    if clone.node != route.target:
        _migrate(api, clone, route)
    clone = replace(clone, node=route.target)
    config = ClusterView(api).guests.read_config(clone, current=True)
    if not volume_users.list_templates(config.disks.values()):
        _move_volumes(api, clone, config, route)
    write_text(api, clone, "description", notes.remove_transit_mark(config.settings.get("description")))


def _migrate(api: Api, clone: Guest, route: CloneRoute) -> None:
    parameters = {}
    if route.stranded_storages and clone.kind is VM:
        parameters["targetstorage"] = route.storage
    elif route.stranded_storages:
        parameters["target-storage"] = route.storage
    # several at once could starve corosync
    with workers.claimed({"migration": 1}):
        api.post(f"{clone.path}/migrate", target=route.target, **parameters)


def _move_volumes(api: Api, clone: Guest, config: Section, route: CloneRoute) -> None:
    """The volumes that they leave are this run's own copies."""
    for slot in route.volume_storages:
        disk, storage = config.disks[slot], route.find_final_storage(slot)
        if disk.storage == storage:
            continue
        if clone.kind is CONTAINER:
            upid = api.post(f"{clone.path}/move_volume", volume=slot, storage=storage, delete=True)
        else:
            new_format = route.find_moved_format(slot)
            upid = api.post(f"{clone.path}/move_disk", disk=slot, storage=storage, format=new_format, delete=True)
        lock_timeouts.free_moved(api, clone, upid, disk.volume)


def _await_moves(api: Api, vmid: str) -> Guest:
    """Wait for the tasks that a killed run has started on a guest, and return where it is then."""
    tasks = ClusterView(api).tasks.list_working(_locate(api, vmid).node, vmid=vmid)
    await_tasks(api, [task for task in tasks if task.type in _MOVING_TASKS])
    return _locate(api, vmid)


def _locate(api: Api, vmid: str) -> Guest:
    if guest := ClusterView(api).guests.by_vmid.get(vmid):
        return guest
    raise ProxmoxError("somebody has removed it.")


def _plan_route(
    session: Session, view: ClusterView, source: Guest, config: Section, wanted: GuestOptions
) -> CloneRoute:
    values = parse_guest(session.definition, source.vmid, config.settings).values
    return CloneRoute(session.kind, parse_options({**values, "node": source.node}), wanted, view)
