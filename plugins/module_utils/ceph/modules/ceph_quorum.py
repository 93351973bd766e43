# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_quorum)."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ansible.module_utils.basic import AnsibleModule

from ...core.effects import Change, Declared
from ...core.errors import InputError, ProxmoxError
from ...core.findings import listed
from ...core.reader import require_reader
from ...core.wait import Deadline
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...history import recording
from ...machine.machine import Machine, require_root
from .. import connection, quorum
from ..options import QuorumOptions


class CephQuorum(Operation):
    module = "ceph_quorum"
    options = QuorumOptions

    def __init__(
        self,
        machine: Machine | None = None,
        answers: Callable[[str], bool] = quorum.answers,
        deadline: Callable[[float], Deadline] = Deadline,
    ) -> None:
        self.machine = machine or Machine()
        self.answers = answers
        self.deadline = deadline

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        options = read_options(QuorumOptions, module.params)
        without = options.without
        idents = quorum.local_monitors(self.machine) if connection.installed(self.machine.root) else []
        self._check_names(without, idents)
        maps, survivors = {}, []
        for ident in idents:
            survivor = quorum.Survivor(self.machine, ident, self.deadline)
            found = survivor.read()
            if found.needs_removal(without) or survivor.interrupted:
                self._require_dead(survivor, found, without)
                maps[ident] = sorted(found.addresses)
                survivors.append(survivor)
        removed = sorted({name for names in maps.values() for name in names if name in without})
        changes = [Change("remove", f"monitor {name} from Ceph's monitor map") for name in removed]
        changes += [Change("restart", f"monitor {ident}") for ident in maps]
        changes += [Change("mark down", f"the OSDs of {listed(without)}")] if maps else []
        copies = []
        if survivors and not module.check_mode:
            require_reader()
            recording.announce("restore the quorum of Ceph's monitors")
            copies = [survivor.remove(without) for survivor in survivors]
            for survivor in survivors:
                survivor.wait_for_quorum(options.timeout)
                survivor.mark_osds_down(without)
                survivor.finish()
        after = {ident: [name for name in names if name not in without] for ident, names in maps.items()}
        result = {"changed": bool(maps), "removed": removed, "copies": copies, "diff": {"before": maps, "after": after}}
        return Declared(result, *changes)

    def _check_names(self, without: Sequence[str], idents: Sequence[str]) -> None:
        for name in without:
            if name in (self.machine.hostname, *idents):
                problem = f"without: {name} is the node on which the module runs, or its monitor."
                raise InputError(f"{self.machine.hostname}: {problem}", hint="List only lost nodes.")

    def _require_dead(self, survivor: quorum.Survivor, found: quorum.MonitorMap, without: Sequence[str]) -> None:
        living = [
            f"{name} at {address}"
            for name in without
            for address in found.addresses.get(name, ())
            if self.answers(address)
        ]
        if living:
            raise ProxmoxError(
                f"{survivor.where}: without: expected no answer from these monitors, but got one from {listed(living)}.",
                hint="Nothing was changed on this node. Start those monitors, or turn their machines off for good.",
            )

    documentation = """
short_description: Restore the quorum of Ceph's monitors after most of them are lost for good
description:
  - Removes the monitors of dead nodes from the map of this node's monitor, restarts it, and waits until it is in quorum. A copy
    of its store is kept in C(/var/lib/ceph/set-aside).
  - Then marks the OSDs of the dead nodes down, which Ceph would take 15 minutes to notice with only one host left.
  - Run it on all surviving nodes at the same time, in one task. Each monitor has to wait for the others.
  - Does nothing on a node without a monitor, if the monitors have quorum, or if they get it once all survivors run.
  - Refuses if the address of a monitor in O(without) still answers.
notes:
  - The removed monitors must never start again. They could form a second quorum with their old map.
  - If the surviving monitors were out of quorum before the others died, Ceph loses the changes to its maps and keys since then.
  - Works while C(/etc/pve) is read-only, and leaves C(ceph.conf) as it is. M(baremetal.proxmox.node_remove) cleans that file.
  - The next run completes an interrupted one.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
seealso:
  - module: baremetal.proxmox.ceph_mon
"""
    examples = """
- name: Continue with the monitor of pve1 alone
  baremetal.proxmox.ceph_quorum:
    without: [pve2, pve3]
"""
    returns = """
removed:
  description: The monitors that were removed from the map.
  returned: success
  type: list
  elements: str
  sample: [pve2, pve3]
copies:
  description: The copy of the store of each monitor that was changed. Empty in check mode.
  returned: success
  type: list
  elements: str
  sample: [/var/lib/ceph/set-aside/mon-pve1-copy-20270104T093000]
"""
