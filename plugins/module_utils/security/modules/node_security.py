# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_security)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...machine.machine import Machine, require_root
from ..converge import converge
from ..options import ARGUMENTS


class NodeSecurity(Operation):
    module = "node_security"
    arguments = ARGUMENTS
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        return converge(Machine(), module.params, check=module.check_mode, warn=module.warn)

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
options:
  ssh_keys:
    description:
      - Public keys that may log in as root, as lines of C(authorized_keys).
      - >-
        A key that this module has added and that is no longer listed is removed. If another of root's key files has it, it is
        revoked for root, unless it is a node's.
  exclusive:
    description: Whether O(ssh_keys) is complete. With V(false), the keys of earlier runs stay.
    version_added: 0.8.0
  revoked_ssh_keys:
    description: Public keys that no user can log in with, in whichever file they are.
  hardening:
    description:
      - V(true) refuses root's password in SSH, has fail2ban watch SSH and the web login, and sets the TLS options of pveproxy.
      - V(false) takes that back. The package fail2ban stays, and is turned off if it came with the profile.
  trusted:
    description:
      - Addresses and networks that fail2ban never bans. It also spares those that have logged in with a key within a week.
  tls_minimum:
    description: Oldest version of TLS that pveproxy accepts, with O(hardening).
  tls_ciphers:
    description: Its ciphers for TLS 1.2, with O(hardening).
  confirm_timeout:
    description: Seconds after which an unconfirmed change to the SSH configuration is rolled back.
  confirm:
    description: Only confirm the last change. The task sets this itself for its second login.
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
