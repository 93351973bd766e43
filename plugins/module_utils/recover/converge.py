# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_recover)."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..api.connection import Api
from ..ceph.connection import Ceph
from ..cluster.attendance import Attendance
from ..cluster.membership import await_quorum
from ..core import variables, wording
from ..core.errors import InputError, ProxmoxError
from ..definitions.changes import judge
from ..definitions.option import read_options
from ..machine.machine import Machine
from ..restore.session import opened
from ..view.cluster import ClusterView
from . import fencing
from .leaving import expected_votes
from .ledger import Ledger
from .options import RecoverOptions
from .outage import Outage
from .rescue import MOVE, RESTORE
from .run import Recovery


def _read_request(module: AnsibleModule, machine: Machine) -> RecoverOptions:
    request = read_options(RecoverOptions, module.params)
    if machine.hostname in request.nodes:
        raise InputError(f"{variables.name('nodes')}: run the module on another node than {machine.hostname}.")
    return replace(request, nodes=list(dict.fromkeys(request.nodes)), remove=list(dict.fromkeys(request.remove)))


def converge(module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> dict[str, Any]:
    request, local = _read_request(module, machine), await_quorum(machine, 0)
    if not local.listed:
        raise InputError(f"{machine.hostname} is not in a cluster. To restore its guests, use playbooks/restore.yml.")
    attendance = Attendance(machine)
    outage, ledger = Outage(ClusterView(api, machine), request), Ledger(machine, is_preview=module.check_mode)
    known = set(ledger.state.rejoining), set(ledger.state.guests)
    judge(module, [*fencing.check_names(outage, local, *known), *fencing.check_quorum(outage, local)])
    fenced = fencing.FencingCheck(outage, local, ceph)
    judge(module, fenced.check())
    changes: list[dict[str, Any]] = []
    if not local.quorate:
        changes.append(wording.item("lower", "the expected votes to those of the remaining nodes"))
        if not module.check_mode:
            expected_votes.lower(machine)
    outage.is_ceph_silent = fenced.is_ceph_silent
    if fenced.is_ceph_silent and module.check_mode and request.remove:
        outage.reviving_storages, fenced.unproven = (
            {one.name for one in outage.view.list_ceph_storages("rbd", "cephfs")},
            {},
        )
    with opened(module, api, machine, f"recovery of {', '.join(request.nodes)}", alone=True) as session:
        # another run may have changed the record while this one waited for the lock
        ledger = Ledger(machine, is_preview=module.check_mode)
        ledger.changes = session.changes = [*changes, *session.changes]
        recovery = Recovery(api, machine, request, ledger, session)
        try:
            recovery.run(outage, fenced.unproven, None if fenced.is_ceph_silent and module.check_mode else ceph)
        except ProxmoxError as error:
            error.fields["guests"] = [rescue.as_dict() for rescue in recovery.list_rescues()]
            raise
        finally:
            judge(module, ledger.findings)
        result = _describe(recovery, ledger)
        if not module.check_mode:
            ledger.unfinished += attendance.list_changes(counts_returns=True)
        result["unnamed"] = [node for node in outage.list_absent_nodes() if node not in ledger.state.rejoining]
        unfinished = recovery.list_unfinished()
        if unfinished and not (module.check_mode or request.is_rejoining):
            hint = "Correct that and run again."
            if unfinished != ledger.unfinished:
                hint += f" To leave a guest down, name it with {variables.mention('exclude')}."
            raise ProxmoxError("; ".join(unfinished) + ".", hint=hint, unfinished=unfinished, **result)
    return result


def _describe(recovery: Recovery, ledger: Ledger) -> dict[str, Any]:
    rescues = recovery.list_rescues()
    result: dict[str, Any] = {"changed": bool(ledger.changes), "changes": ledger.changes, "kept": ledger.kept}
    result["guests"] = [rescue.as_dict() for rescue in rescues]
    result["waiting"] = recovery.waiting
    moved = [rescue for rescue in rescues if rescue.node != rescue.guest.node and not rescue.failure]
    result["diff"] = {
        "before": {rescue.guest.title: rescue.guest.node for rescue in moved},
        "after": {rescue.guest.title: rescue.node for rescue in moved},
    }
    entries = (entry for entry in ledger.changes if entry["action"] not in (MOVE, RESTORE, "start"))
    result["other_changes"] = [str(change) for entry in entries for change in wording.changes_in(entry)]
    if recovery.locations is not None:
        result["locations"] = recovery.locations
    return result
