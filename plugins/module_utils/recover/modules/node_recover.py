# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_recover)."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...cluster.attendance import Attendance
from ...cluster.membership import await_quorum
from ...core import variables, wording
from ...core.errors import InputError, ProxmoxError
from ...definitions.changes import judge
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...gate.on_cluster import OnCluster
from ...machine.machine import Machine
from ...restore.session import opened
from ...view.cluster import ClusterView
from .. import fencing
from ..leaving import expected_votes
from ..ledger import Ledger
from ..options import RecoverOptions
from ..outage import Outage
from ..rescue import MOVE, RESTORE
from ..run import Recovery


def _read_request(module: AnsibleModule, machine: Machine) -> RecoverOptions:
    request = read_options(RecoverOptions, module.params)
    if machine.hostname in request.nodes:
        raise InputError(f"{variables.name('nodes')}: run the module on another node than {machine.hostname}.")
    return replace(request, nodes=list(dict.fromkeys(request.nodes)), remove=list(dict.fromkeys(request.remove)))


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


class NodeRecover(OnCluster):
    module = "node_recover"
    options = RecoverOptions

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        request, local = _read_request(module, machine), await_quorum(machine, 0)
        if not local.listed:
            raise InputError(
                f"{machine.hostname} is not in a cluster. To restore its guests, use playbooks/restore.yml."
            )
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
                {one.name for one in outage.view.storages.list_of_ceph("rbd", "cephfs")},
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

    documentation = """
short_description: Bring back the guests of lost nodes
version_added: 0.6.0
description:
  - Gives each guest of a node that is off the newest surviving copy of its volumes, under its own VMID. It moves with its shared
    disks or to its replica, or is restored from its backup. Guests that were running are started in their order.
  - Leaves the guests of HA to HA, but rescues those that HA has put on a node without their disks.
  - Pauses the replication jobs and the failback that would overwrite newer data on the lost node.
  - When the node is online again, the module sets those volumes aside, and resumes the jobs and the failback.
  - If the module was interrupted, it continues. C(playbooks/recover.yml) calls it.
notes:
  - The module refuses while an address of the node or of its guests answers, while Ceph reports one of its daemons as up, and
    while a client has one of its RBD images open. It waits a minute for such a client to time out. A client on another node
    only holds back its guest.
  - Unlike C(playbooks/recover.yml), it does not use a BMC, and does not look for guests that still run on a node that is back.
  - It fails at its end if a guest stays down for a reason that may pass, or if old volumes cannot be set aside.
  - It deletes no volume that existed before, except for cloud-init drives.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""

    examples = """
- name: Bring back the guests of a dead node, except for one that can wait
  baremetal.proxmox.node_recover:
    nodes: [pve3]
    exclude: [archive]
  delegate_to: pve1
  run_once: true
"""

    returns = """
guests:
  description:
    - What becomes of each guest. C(action) is V(move), V(restore), V(keep) on a node that is back, V(ha) or V(stay).
      It is V(failed_over) if HA has put the guest on its replica before the run.
    - C(source) is V(disk), V(replica) or V(backup), and C(time) is when that data was current. Both are those of its
      oldest volume.
    - C(lost) lists the slots that have no copy. C(down) is true if the guest is not back.
  returned: success, and after a failure once the guests have been dealt with
  type: list
  elements: dict
  sample:
    - vmid: 106
      name: files
      action: move
      node: pve2
      source: replica
      time: 1795294804
      lost: []
      start: true
      down: false
      text: container 106 files runs on pve2, from the replica of 2026-11-21 21:00 UTC, 9 minutes old
kept:
  description: By node, the volumes that guests have left behind. They may be newer than what runs now.
  returned: success
  type: dict
  sample: {pve3: ["tank:subvol-106-kept-20261122-0815-disk-0"]}
locations:
  description: The C(vmid), C(name) and C(node) of each guest that outlasts the removal.
  returned: with O(remove)
  type: list
  elements: dict
unfinished:
  description: What a later run may still achieve.
  returned: if the module fails for that reason
  type: list
  elements: str
  version_added: 0.7.0
waiting:
  description: In words, what stays in the record of the recovery, and why.
  returned: success
  type: list
  elements: str
  version_added: 0.8.0
unnamed:
  description: The nodes that are offline, and that neither this recovery nor an earlier one has named.
  returned: success
  type: list
  elements: str
  version_added: 0.7.0
other_changes:
  description: In words, the changes that RV(guests) does not describe.
  returned: success
  type: list
  elements: str
changes:
  description: What was done.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: pause, item: 106-0}
    - {action: move, vmid: 106, name: files, node: pve2}
    - {action: start, vmid: 106, name: files, node: pve2}
"""
