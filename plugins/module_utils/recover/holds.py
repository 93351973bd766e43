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

from ..backups.replication import runs
from ..control import ha
from ..core import wording
from ..definitions.kinds import read_bool
from ..guest_config.guest import Guest
from ..guest_config.values import get_switch
from ..health.guests import down
from ..lease.losses import Affected, Pin
from ..view.ha import HA_RESOURCES, HaService
from .ledger import Ledger
from .outage import Outage


def note_guests(outage: Outage, ledger: Ledger) -> None:
    """Remember what ran on the lost nodes, while the cluster still knows it."""
    request = outage.request
    with ledger.editing() as state:
        for node in outage.list_lost_nodes():
            state.rejoining[node] = request.is_rejoining
            for guest in (guest for guest in outage.guests.values() if guest.node == node):
                known = state.guests.get(guest.vmid)
                # the node of a restore that has failed reports the guest as stopped
                if known and known.origin == node and guest.status != "running":
                    continue
                affected, start = (
                    state.guests.setdefault(guest.vmid, Affected(node)),
                    down.was_running(outage.view, guest),
                )
                affected.origin = node
                if not affected.ha_state:
                    affected.start = True if start is None and guest.vmid in request.running else start


def hold_failed_over(outage: Outage, ledger: Ledger) -> None:
    """For the guests that HA has taken from a lost node already. Their jobs have never run from where they are now."""
    away = outage.list_lost_nodes()
    for job in outage.view.replication.jobs if away else ():
        guest = outage.guests.get(str(job.vmid))
        if guest is None or not outage.view.nodes.is_online(guest.node):
            continue
        if job.source in away:
            hold(outage, ledger, guest, job.source)
        elif job.target in away and (not outage.has_synced(guest, job.id) or outage.may_have_been_away(guest, job.id)):
            hold(outage, ledger, guest, job.target, only=job.id)


def hold(outage: Outage, ledger: Ledger, guest: Guest, origin: str, only: str = "") -> None:
    """Before a guest leaves its volumes behind. Pause its jobs, or C(only) one, and keep it where it arrives."""
    jobs = outage.view.fresh().replication.list_jobs(guest.vmid)
    due = [job.id for job in jobs if job.enabled and not job.leaving and only in ("", job.id)]
    # the replica on another node that is offline may be newer, too
    out_of_reach = [job.target for job in jobs if not only and outage.view.nodes.is_offline(job.target)]
    with ledger.editing() as state:
        affected = state.guests.setdefault(guest.vmid, Affected(origin))
        affected.jobs = sorted({*affected.jobs, *due})
        affected.outdated = sorted({*affected.outdated, origin, *out_of_reach})
    for job_id in due:
        ledger.make(wording.item("pause", job_id, kind="replication job"), partial(runs.pause, outage.api, [job_id]))
    partners = (
        outage.view.ha.list_kept_together(guest.sid) - {guest.sid} if guest.sid in outage.view.ha.resources else ()
    )
    for node in dict.fromkeys([origin, *out_of_reach]):
        pin(outage, ledger, guest, node)
        for partner in outage.guests.values():
            if partner.sid in partners:
                pin(outage, ledger, partner, node)


def pin(outage: Outage, ledger: Ledger, guest: Guest, node: str) -> None:
    """Keep HA from moving a guest by itself, until the lost node can take it."""
    for path, setting, present, value in _list_pins(outage, ledger, guest, node):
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
            ledger.make(change, partial(ha.change, outage.api, path, {setting: value}))


def _list_pins(outage: Outage, ledger: Ledger, guest: Guest, node: str) -> Iterator[tuple[str, str, int | None, int]]:
    """Yield the path, the setting, its present value, and the value that keeps the guest in its place."""
    view, sid = outage.view, guest.sid
    resource = view.ha.resources.get(sid)
    if not resource:
        return
    path = f"{HA_RESOURCES}/{sid}"
    # a guest follows its partners, and shares their rules
    has_rule = (
        any(rule.nodes and sid in rule.guests for rule in view.ha.rules) or len(view.ha.list_kept_together(sid)) > 1
    )
    # without any rule, the manager still returns a guest to the node that it has left for a maintenance or a shutdown
    returns = view.ha.status.services.get(sid, HaService()).home == node
    if group := view.ha.get_group(sid):
        yield f"/cluster/ha/groups/{group['group']}", "nofailback", _read(group, "nofailback"), 1
    elif returns and outage.api.client.version[0] < 9:
        ledger.warn(f"HA will return {guest.title} to {node} at once", "To prevent that, put it into an HA group")
    elif has_rule or returns:
        yield path, "failback", _read(resource, "failback"), 0
    if get_switch(view.datacenter.read_option("crs"), "ha-auto-rebalance"):
        yield path, "auto-rebalance", _read(resource, "auto-rebalance"), 0


def _read(row: Mapping[str, object], setting: str) -> int | None:
    return int(read_bool(row[setting])) if setting in row else None
