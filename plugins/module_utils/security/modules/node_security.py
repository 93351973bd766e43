# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_security)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from ..options import SecurityOptions
from ..securing import secure_machine


class NodeSecurity(Operation):
    module = "node_security"
    options = SecurityOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(SecurityOptions, module.params)
        require_root()
        return secure_machine(Machine(), options, check=module.check_mode, warn=module.warn)

    documentation = """
short_description: Manage root's SSH keys and a hardening profile that a cluster survives
description:
  - Sets who logs in as root on a node or a backup server, and protects its logins. What an option that is not set stands
    for stays as it is.
  - After a change of SSH, the task logs in again. If that fails, the machine takes the change back by itself, also after a
    reboot, and the task fails.
notes:
  - The module leaves C(/root/.ssh/authorized_keys) alone, with which the nodes of a cluster log in to each other.
  - It lets root in nowhere that sshd's own configuration keeps root out, and warns of C(Match) blocks that win over its settings.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Let the administrators in, by key only
  baremetal.proxmox.node_security:
    ssh_keys: ["{{ lookup('ansible.builtin.file', 'keys/admin.pub') }}"]
    hardening: true
    trusted: [192.0.2.0/24]
"""
    returns = """
state:
  description: V(unchanged), V(confirmed) or V(rolled_back), for the settings of SSH.
  returned: always
  type: str
installed:
  description: The packages that were installed.
  returned: success
  type: list
  elements: str
files:
  description: Changed and removed files.
  returned: success
  type: list
  elements: str
"""
