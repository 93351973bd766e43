# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_maintenance): everything is asked before the first guest moves."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Sequence
from typing import Any

from ..api.connection import Api
from ..ceph.connection import Ceph
from ..ceph.sparing import Daemons
from ..cluster.attendance import Attendance
from ..core import variables, wording
from ..core.effects import Change, Declared
from ..core.findings import Finding, one_line
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..definitions.changes import judge
from ..gate import checks
from ..gate import steps as open_steps
from ..gate.arming import Arming
from ..gate.ha_services import HaServices
from ..guests import convoy
from ..lease import lock
from ..lease.identity import Run
from ..lease.record import Maintenance, Record, moment
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from .drain import Drain, Return, Undone
from .guests import GuestChange
from .ha import HaMaintenance
from .options import MaintenanceOptions

_SETTINGS = {"ha": "the maintenance mode of the HA manager", "noout": "the Ceph flag noout"}


def change_maintenance(
    module: Any, options: MaintenanceOptions, api: Api, machine: Machine, ceph: Ceph | None
) -> dict[str, Any]:
    record = Record(machine)
    reason = f"{one_line(options.reason)} of {machine.hostname}"
    with contextlib.nullcontext() if module.check_mode else lock.leased(machine, reason, alone=True):
        if not module.check_mode:
            open_steps.finish_own(record, Deadline(options.patience), links=True)
            checks.until_back(machine, None, Deadline(options.patience))
            open_steps.await_others(record)
            Arming(api, record).arm(Deadline(options.patience))
        # after a boot, Proxmox VE starts guests itself
        checks.patiently(module, options.patience, lambda deadline: checks.until_idle(api, machine.hostname, deadline))
        work = _enter if options.state == "present" else _leave
        attendance = Attendance(machine)
        result = work(module, options, api, record, Daemons(ceph, machine.hostname, module.warn) if ceph else None)
        if result["changed"] and not module.check_mode:
            attendance.require_same(f"Check the cluster with verify.yml before you go on with {machine.hostname}.")
    noted = record.read().nodes.get(machine.hostname)
    result["maintenance"] = noted and {"owner": noted.owner, "reason": noted.reason, "since": moment(noted.since)}
    return result


def _enter(
    module: Any, options: MaintenanceOptions, api: Api, record: Record, daemons: Daemons | None
) -> dict[str, Any]:
    machine, node = record.machine, record.machine.hostname
    others = {name: why for name, why in ClusterView(api, machine).maintenance.items() if name != node}
    services = HaServices(api, record)
    judge(module, services.check_drain())
    checks.patiently(module, options.patience, HaMaintenance(api, machine.cli, node).until_calm)
    drain = Drain(
        api,
        machine,
        options.guests,
        others,
        retry_jobs=not module.check_mode,
        is_temporary=options.temporary,
        convoy=convoy.Convoy(options),
    )
    hint = "remove their HA resources first" if drain.ha else f"set {variables.name('quorum')}: false"
    hint = f"Bring the other nodes back. If there are only two, {hint}"
    # without quorum, HA restarts the nodes
    quorum = checks.quorum(machine, others, hint) if options.quorum or drain.ha or others else ()
    targets = {step.target for step in drain.steps if step.managed}
    judge(module, [*quorum, *drain.findings, *services.check_targets(targets)])
    if daemons:
        checks.patiently(module, options.patience, lambda deadline: daemons.can_stop(options.accept, deadline, others))
    held = daemons is not None and daemons.flagged
    hold = daemons is not None and bool(daemons.osds) and not held
    before = noted = record.read().nodes.get(node)
    if noted is None or (noted.temporary and not options.temporary):
        found = _set_by_hand(api, node, daemons) if noted is None else noted.found
        noted = Maintenance(Run.current().owner, one_line(options.reason), time.time(), options.temporary, found)
    if not module.check_mode:
        require_reader()
        _note(record, noted)
        try:
            # a node that was in maintenance before may be half upgraded, or open on a workbench
            undo = before is None and not drain.active
            judge(module, drain.carry_out(options.patience, options.timeout, undo=undo))
        except Undone:
            _note(record, None)
            raise
        if hold and daemons:
            daemons.hold()
    active = drain.active or held or before is not None
    result = _result(drain.changed or hold or noted != before, drain.steps, drain.kept, active=active)
    if drain.steps or not result["changed"]:
        return result
    return Declared(result, Change("begin", "the maintenance"))


def _leave(
    module: Any, options: MaintenanceOptions, api: Api, record: Record, daemons: Daemons | None
) -> dict[str, Any]:
    machine, node = record.machine, record.machine.hostname
    noted, stays = record.read().nodes.get(node), []
    if options.temporary:
        if noted and not noted.temporary:
            module.warn(f"{node} stays in maintenance ({noted}). End it with node_maintenance and state: absent.")
            return _result(False, [], [], active=True)
        stays = noted.found if noted else _set_by_hand(api, node, daemons)
        for name in stays:
            module.warn(f"{node} keeps {_SETTINGS[name]}. End it with node_maintenance and state: absent.")
    back = Return(api, machine, ha="ha" not in stays, convoy=convoy.Convoy(options))
    if back.ha:
        judge(module, HaServices(api, record).check_return())
    release = daemons is not None and daemons.flagged and "noout" not in stays
    changed = back.changed or release or noted is not None
    unfinished = Finding("", f"{node} has half-installed packages", "Run upgrade.yml first", pending=True)
    judge(module, [*back.findings, *([unfinished] if changed and machine.dpkg_unfinished() else [])])
    if not module.check_mode:
        if daemons:
            daemons.until_healthy(options.accept, Deadline(options.patience), release=release)
        require_reader()
        judge(module, back.carry_out(options.timeout))
        if changed:
            back.require_goal()
        _note(record, None)
    result = _result(changed, back.steps, [], active=changed or back.active or bool(stays))
    if not changed:
        return result
    # the HA manager moves these, so they are no steps
    returning = [Change("return", f"guest {sid.partition(':')[2]} to {node}") for sid in back.away]
    lines = [*returning, *wording.changes_in(result)]
    return Declared(result, *(lines or [Change("end", "the maintenance")]))


def _set_by_hand(api: Api, node: str, daemons: Daemons | None) -> list[str]:
    """For a node that is not in the record. Tags show the work of a release that kept no record."""
    found = {"ha": node in ClusterView(api).list_drained_by_ha(), "noout": daemons is not None and daemons.flagged}
    return [] if node in ClusterView(api).list_drained_by_tags() else [name for name, is_set in found.items() if is_set]


def _note(record: Record, maintenance: Maintenance | None) -> None:
    with record.edit() as state:
        lock.require(state)
        if maintenance:
            state.nodes[record.machine.hostname] = maintenance
        else:
            state.nodes.pop(record.machine.hostname, None)


def _result(changed: bool, steps: Sequence[GuestChange], kept: Sequence[int], *, active: bool) -> dict[str, Any]:
    return {
        "changed": changed or bool(steps),
        "changes": [step.summary() for step in steps],
        "kept": list(kept),
        "interrupted": [int(step.guest.vmid) for step in steps if step.interrupts],
        "active": active,
        "diff": {
            "before": {step.guest.title: step.guest.node for step in steps},
            "after": {step.guest.title: step.target or step.action for step in steps},
        },
    }
