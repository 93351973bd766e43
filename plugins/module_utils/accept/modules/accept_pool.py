# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_pool)."""

from __future__ import annotations

import contextlib

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph, NotAvailable
from ...core import wording
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...gate.on_cluster import OnCluster
from ...lease.lock import held
from ...machine.machine import Machine
from .. import load, scratch_pool
from ..options import PoolOptions


class AcceptPool(OnCluster):
    module = "accept_pool"
    options = PoolOptions

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        options = read_options(PoolOptions, module.params)
        if ceph is None:
            raise NotAvailable
        with contextlib.nullcontext() if module.check_mode else held(machine, "acceptance"):
            existed, measured = scratch_pool.exists(ceph), {}
            if not module.check_mode:
                # it also completes a pool that a killed run has begun
                scratch_pool.create(ceph)
                if options.seconds > 0:
                    guard = load.Guard(machine, options.stop_ms)
                    measured = {"throughput": scratch_pool.throughput(ceph, guard, options.seconds)}
        return {
            "changed": not existed,
            "changes": [] if existed else [wording.item("create", scratch_pool.NAME, kind="Ceph pool")],
            "diff": {"before": {"exists": existed}, "after": {"exists": True}},
            **measured,
        }

    documentation = """
short_description: Create a scratch pool in Ceph, and measure its throughput
description:
  - The pool C(baremetal-proxmox-accept) gets the copies and the rule of the first replicated pool for guests.
  - M(baremetal.proxmox.accept_cleanup) removes it. It is not created if the monitors would forbid that.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Measure Ceph
  baremetal.proxmox.accept_pool:
    seconds: 10
  run_once: true
"""
    returns = """
changes:
  description: Whether the pool was created.
  returned: success
  type: list
  elements: dict
throughput:
  description: Throughput of a single client, in MiB/s.
  returned: with O(seconds), except in check mode
  type: dict
  sample: {write: 812.4, read: 1504.0}
"""
