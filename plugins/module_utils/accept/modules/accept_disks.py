# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_disks)."""

from __future__ import annotations

import contextlib

from ansible.module_utils.basic import AnsibleModule

from ...ceph.connection import Ceph
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from .. import burn_in, disk_latency, disk_targets, load, scratch_pool
from ..options import DisksOptions


class AcceptDisks(Operation):
    module = "accept_disks"
    options = DisksOptions

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine, options = Machine(), read_options(DisksOptions, module.params)
        test, seconds = options.test, options.seconds
        if test == "osds":
            return {"changed": False, "disks": self._osds(module, machine)}
        targets = [] if test == "memory" else disk_targets.find(machine, options.skip)
        if module.check_mode:
            tested = [one for one in targets if test == "latency" or one.method == "raw"]
            return {"changed": False, "disks": [{"name": one.name, "method": one.method} for one in tested]}
        guard = load.Guard(machine, options.stop_ms)
        if test == "memory":
            return {"changed": False, "memory": burn_in.of_memory(machine, guard, options.memory_share, seconds)}
        if test == "burn_in":
            return {"changed": False, "disks": burn_in.of_disks(machine, guard, targets, seconds)}
        return {"changed": False, "disks": [disk_latency.measure(machine, guard, one, seconds) for one in targets]}

    def _osds(self, module: AnsibleModule, machine: Machine) -> list[dict[str, object]]:
        ceph = None if module.check_mode else Ceph.from_module(module)
        if ceph is None:
            return []
        with contextlib.closing(ceph):
            return scratch_pool.osd_latencies(ceph, machine.hostname)

    documentation = """
short_description: Measure disk latency, or run a disk or memory burn-in
description:
  - Writes to a disk itself only if it has no signature, zeros at both ends, no user, and no guest or storage that names it. The
    first and last 16 MiB stay untouched, so it is still empty afterwards.
  - On a mounted file system or ZFS pool, it writes to a file without a name. Other disks are only read.
  - Disks on USB, iSCSI, Fibre Channel and NVMe over Fabrics are left out.
  - A node cannot tell a LUN of a SAS array from a disk of its own. List those that other hosts see in O(skip).
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Measure all disks
  baremetal.proxmox.accept_disks:
"""
    returns = """
disks:
  description:
    - Each with its C(name), and an C(error) if it could not be tested.
    - A latency has the median C(ms), the C(kind) of disk, and the C(method) V(raw), V(file), V(read) or V(osd).
    - C(worst_ms) is its slowest request. A disk has the C(medium) V(nvme), V(ssd) or V(hdd), and an OSD has C(rotational).
    - A burn-in has the C(bytes) that were written, those that were C(verified), and C(smart).
  returned: except with O(test=memory)
  type: list
  elements: dict
  sample: [{name: sdb, method: raw, kind: MZ7L31T9HBLT, serial: S6ESNE0T, ms: 0.041}]
memory:
  description: The C(bytes) under test, whether data was C(corrupted), and the new C(ecc_errors).
  returned: with O(test=memory), except in check mode
  type: dict
stopped:
  description: Why the load was stopped.
  returned: if corosync has suffered
  type: str
"""
