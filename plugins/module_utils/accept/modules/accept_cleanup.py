# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_cleanup)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...core import wording
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...gate.on_cluster import OnCluster
from ...lease.lock import held
from ...machine.machine import Machine, require_root
from ...restore.session import opened
from .. import background, own_guests, probes, rearm, scratch_pool, units
from ..canary import Canary
from ..options import CleanupOptions


def _result(names: list[str]) -> Result:
    return {
        "changed": bool(names),
        "changes": [wording.item("remove", name) for name in names],
        "diff": {"before": {"left": names}, "after": {"left": []}},
    }


def _of_node(machine: Machine, check_mode: bool) -> list[str]:
    found = [*units.active(machine), *(f"the {name}" for name in background.names(machine))]
    if not check_mode:
        units.undo_now(machine)
        units.stop(machine)
        for name in background.names(machine):
            background.Background(machine, name).discard()
    if machine.lstat(path := probes.probe_file(machine)):
        found.append(path)
        if not check_mode:
            machine.path(path).unlink(missing_ok=True)
    if rearm.is_needless(machine):
        found.append(f"{rearm.UNIT}.timer")
        if not check_mode:
            rearm.remove(machine)
    return found


class AcceptCleanup(OnCluster):
    module = "accept_cleanup"
    options = CleanupOptions

    def converge(self, module: AnsibleModule) -> Result:
        if read_options(CleanupOptions, module.params).scope != "node":
            return super().converge(module)
        # without the API, which may be what a fault has cut off
        require_root()
        return _result(_of_node(Machine(), module.check_mode))

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        if read_options(CleanupOptions, module.params).scope == "pool":
            if not (ceph and scratch_pool.exists(ceph)):
                return _result([])
            if not module.check_mode:
                with held(machine, "acceptance"):
                    scratch_pool.remove(ceph)
            return _result([f"the Ceph pool {scratch_pool.NAME}"])
        if (record := own_guests.CANARY.find(machine)) is None:
            return _result([])
        # opening it removes the copy of an interrupted restore
        with opened(module, api, machine, "acceptance"):
            if not module.check_mode:
                Canary(api, machine).remove()
        return _result([f"the canary {record.vmid}"])

    documentation = """
short_description: Remove what the acceptance tests have left
description: Also after a run that was killed. It removes nothing that the tests have not made.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Clean up on each node
  baremetal.proxmox.accept_cleanup:
"""
    returns = """
changes:
  description: What was removed.
  returned: success
  type: list
  elements: dict
"""
