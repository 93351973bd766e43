# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_upgrade)."""

from __future__ import annotations

import contextlib
from collections.abc import Collection

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client, local_session
from ...api.connection import Api
from ...definitions.operation import Operation, Result
from ...machine.machine import Machine, require_root
from ...view.cluster import ClusterView
from ..connection import Ceph
from ..upgrade.options import CephUpgradeOptions
from ..upgrade.run import Upgrade


def _list_in_maintenance() -> Collection[str]:
    with contextlib.closing(Client(local_session(), local=True)) as client:
        return list(ClusterView(Api(client)).maintenance)


class CephUpgrade(Operation):
    module = "ceph_upgrade"
    options = CephUpgradeOptions
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        ceph = Ceph.from_module(module)
        with ceph or contextlib.nullcontext():
            return Upgrade(module, Machine(), ceph, _list_in_maintenance).result()

    documentation = """
short_description: Run one step of a Ceph release upgrade
description:
  - The playbook C(baremetal.proxmox.ceph_upgrade) runs all steps in order. A step that has nothing left to do changes nothing.
  - Refuses downgrades, jumps of more than two releases, releases that this Proxmox VE does not offer, and restarts out of order.
notes:
  - The repository of the new release has to be configured before the step V(download). Check mode does not look at it.
  - A machine outside of the cluster cannot ask Ceph, so the module does not check the order there.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Check whether Ceph can be upgraded to Tentacle
  baremetal.proxmox.ceph_upgrade:
    release: tentacle
"""
    returns = """
changes:
  description: What the step changed.
  returned: success
  type: list
  elements: str
  sample: ["restart osd.0, osd.3"]
due:
  description: Whether any part of the upgrade was left before this step.
  returned: success
  type: bool
turns:
  description: The restarts that were left before this step, in order.
  returned: success
  type: list
  elements: dict
  sample: [{step: mon, host: pve1}]
accept:
  description: O(accept), and the health checks that the upgrade itself raises.
  returned: success
  type: list
  elements: str
"""
