# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_upgrade)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..upgrade.run import ARGUMENTS, converge


class CephUpgrade(Operation):
    module = "ceph_upgrade"
    arguments = ARGUMENTS
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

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
options:
  release:
    description: Ceph release to upgrade to.
  step:
    description:
      - V(check) fails if the upgrade is not possible, and changes nothing.
      - V(download) downloads the packages, and V(packages) installs them. Run both on every host.
      - V(begin) records the upgrade in the cluster, sets C(noout), and reduces each file system to one metadata server.
        Run it on one node.
      - V(mon), V(mgr), V(osd), V(mds) and V(rgw) restart the daemons of this host and wait for them. See RV(turns).
      - V(finish) sets C(require-osd-release), and restores C(noout), C(max_mds) and C(allow_standby_replay). Run it on one node.
  hosts:
    description:
      - Inventory names of the hosts that take part, by their short host names.
      - An old daemon on any other host is an error, or a warning if it is an object gateway.
  repository_url:
    description: URL of the repository that will be used. It is refused if it names another release.
  accept:
    description: Health checks that do not stop the upgrade.
  timeout:
    description: Time limit in seconds for each wait. Check mode does not wait.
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
