# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_mgr_module)."""

from __future__ import annotations

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..connection import Ceph, asking
from ..mgr_modules import ARGUMENTS, REQUIRED_IF, converge


class CephMgrModule(Operation):
    module = "ceph_mgr_module"
    arguments = ARGUMENTS
    relations = {"required_if": REQUIRED_IF}
    planned = True
    api = True
    lock = True

    def __init__(self, connect: Callable[[AnsibleModule], Ceph | None] = Ceph.from_module) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        return asking(module, self.connect, converge)

    documentation = """
short_description: Enable and disable Ceph manager modules
description:
  - Enables and disables modules such as C(dashboard), C(prometheus) or C(telemetry).
  - A change restarts the active manager. The module waits until a manager is active again.
notes:
  - Modules such as C(balancer) are always on. To configure the balancer, set C(mgr/balancer/active) and C(mgr/balancer/mode)
    with M(baremetal.proxmox.ceph_config).
  - Proxmox has no API for this, so the module runs on a node, as root.
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  platform:
    platforms: debian
    support: full
options:
  config:
    description: Manager modules. Required unless O(state=gathered).
    suboptions:
      name:
        description: Name of the manager module.
      enabled:
        description: Whether the manager module is enabled.
      force:
        description: Enable the manager module even if the active manager reports that it cannot run.
  state:
    description:
      - V(merged) leaves manager modules alone that are not listed.
      - V(overridden) disables them, including those that Ceph enables in a new cluster (C(iostat), C(nfs), C(restful)).
      - V(gathered) changes nothing and returns the enabled manager modules as O(config) takes them.
  timeout:
    description: Time limit in seconds for the wait for an active manager, before and after a change.
requirements:
  - python3-rados
seealso:
  - module: baremetal.proxmox.ceph_mgr
"""
    examples = """
- name: Enable metrics and disable the old REST interface
  baremetal.proxmox.ceph_mgr_module:
    config:
      - name: prometheus
      - name: restful
        enabled: false
"""
    returns = """
modules:
  description: Names of the enabled manager modules, without those that are always on.
  returned: success
  type: list
  elements: str
  sample: [iostat, nfs, prometheus]
config:
  description: The enabled manager modules as O(config) takes them.
  returned: when O(state=gathered)
  type: list
  elements: dict
  sample: [{name: iostat, enabled: true}]
"""
