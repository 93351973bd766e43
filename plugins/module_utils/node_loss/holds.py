# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps replication and HA away from a lost node, whose volumes may be newer than what runs now.

Proxmox turns the job of a guest around when the guest has moved to its replica, and the next run overwrites the original
(job_status in PVE/ReplicationState.pm). A migration runs that job even if it is disabled, so HA must not move the guest back.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial

from ..core import wording
from ..core.kinds import parse_property_string, read_bool
from ..guests.guest import Guest
from ..lease.losses import Affected, Pin
from ..resources.replication import runs
from ..resources.replication.job_state import Job
from . import ha_guests
from .ha_guests import RESOURCES
from .ledger import Ledger
from .scene import Scene, sid_of


def note_guests(scene: Scene, ledger: Ledger) -> None:
    """Remember what ran on the lost nodes, while the cluster still knows it."""
    request = scene.request
    with ledger.editing() as state:
        for node in scene.list_lost_nodes():
            state.rejoining[node] = request.is_rejoining
            for guest in (guest for guest in scene.guests.values() if guest.node == node):
                known = state.guests.get(guest.vmid)
                # the node of a restore that has failed reports the guest as stopped
                if known and known.origin == node and scene.status(guest) != "running":
                    continue
                affected, start = state.guests.setdefault(guest.vmid, Affected(node)), scene.was_running(guest)
                affected.origin = node
                if not affected.ha_state:
                    affected.start = True if start is None and guest.vmid in request.running else start


def hold_failed_over(scene: Scene, ledger: Ledger) -> None:
    """For the guests that HA has taken from a lost node already. Their jobs have never run from where they are now."""
    away = scene.list_lost_nodes()
    for row in scene.api.get(runs.PATH) if away else ():
        guest = scene.guests.get(str(row["guest"]))
        if guest is None or not scene.view.is_online(guest.node):
            continue
        if row.get("source") in away:
            hold(scene, ledger, guest, str(row["source"]))
        elif row["target"] in away and not _has_synced(scene, guest, str(row["id"])):
            hold(scene, ledger, guest, str(row["target"]), only=str(row["id"]))


def _has_synced(scene: Scene, guest: Guest, job_id: str) -> bool:
    return any(job.id == job_id and job.synced for job in scene.list_jobs_on(guest.node))


def hold(scene: Scene, ledger: Ledger, guest: Guest, origin: str, only: str = "") -> None:
    """Before a guest leaves its volumes behind. Pause its jobs, or C(only) one, and keep it where it arrives."""
    jobs = [Job.of(row) for row in scene.api.get(runs.PATH) if str(row["guest"]) == guest.vmid]
    due = [job.id for job in jobs if job.enabled and not job.leaving and only in ("", job.id)]
    # the replica on another node that is offline may be newer, too
    out_of_reach = [job.target for job in jobs if not only and scene.view.is_offline(job.target)]
    with ledger.editing() as state:
        affected = state.guests.setdefault(guest.vmid, Affected(origin))
        affected.jobs = sorted({*affected.jobs, *due})
        affected.outdated = sorted({*affected.outdated, origin, *out_of_reach})
    for job_id in due:
        ledger.make(wording.item("pause", job_id, kind="replication job"), partial(runs.pause, scene.api, [job_id]))
    partners = scene.ha.list_partners(sid_of(guest)) if scene.ha_resource(guest) else ()
    for node in dict.fromkeys([origin, *out_of_reach]):
        pin(scene, ledger, guest, node)
        for partner in scene.guests.values():
            if sid_of(partner) in partners:
                pin(scene, ledger, partner, node)


def pin(scene: Scene, ledger: Ledger, guest: Guest, node: str) -> None:
    """Keep HA from moving a guest by itself, until the lost node can take it."""
    for path, setting, present, value in _list_pins(scene, ledger, guest, node):
        earlier = [one for one in ledger.state.pins if (one.path, one.setting) == (path, setting)]
        is_set = present is not None and read_bool(present) == bool(value)
        if is_set and not earlier:
            continue
        with ledger.editing() as state:
            if not any(one.node == node for one in earlier):
                state.pins.append(Pin(node, path, setting, earlier[0].before if earlier else present))
        change = wording.item("suspend", f"{setting.removeprefix('no')} of {path.rpartition('/')[2]}")
        # a guest in the state error takes no setting, but does not move either. Its rescue tries again.
        if not is_set and change not in ledger.changes:
            ledger.make(change, partial(ha_guests.change, scene.api, path, {setting: value}))


def _list_pins(scene: Scene, ledger: Ledger, guest: Guest, node: str) -> Iterator[tuple[str, str, int | None, int]]:
    """Yield the path, the setting, its present value, and the value that keeps the guest in its place."""
    resource, sid = scene.ha_resource(guest), sid_of(guest)
    if not resource:
        return
    path = f"{RESOURCES}/{sid}"
    # a guest follows its partners, and shares their rules
    has_rule = any(sid in rule.guests for rule in scene.ha.node_rules) or bool(scene.ha.list_partners(sid))
    # without any rule, the manager still returns a guest to the node that it has left for a maintenance or a shutdown
    returns = scene.ha_service(guest).get("maintenance_node") == node
    if group := scene.ha.groups.get(str(resource.get("group"))):
        yield f"/cluster/ha/groups/{group['group']}", "nofailback", _read(group, "nofailback"), 1
    elif returns and scene.api.client.version[0] < 9:
        ledger.warn(f"HA will return {guest.title} to {node} at once", "To prevent that, put it into an HA group")
    elif has_rule or returns:
        yield path, "failback", _read(resource, "failback"), 0
    scheduler = scene.options.get("crs") or {}
    scheduler = parse_property_string(scheduler) if isinstance(scheduler, str) else scheduler
    if read_bool(scheduler.get("ha-auto-rebalance", 0)):
        yield path, "auto-rebalance", _read(resource, "auto-rebalance"), 0


def _read(row: Mapping[str, object], setting: str) -> int | None:
    return int(read_bool(row[setting])) if setting in row else None
