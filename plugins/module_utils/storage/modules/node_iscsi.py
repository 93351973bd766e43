# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_iscsi)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...machine.machine import Machine
from ..iscsi.converge import ARGUMENTS, converge


class NodeIscsi(Operation):
    module = "node_iscsi"
    arguments = ARGUMENTS
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module, Machine())

    documentation = """
short_description: Manage iSCSI logins with CHAP
version_added: 0.6.0
description:
  - Logs a host in to iSCSI targets with open-iscsi, now and at every boot. Targets that are not listed stay as they are.
  - The discovery of Proxmox VE erases the credentials in the records of open-iscsi. The module therefore keeps them in
    C(/etc/iscsi/baremetal-proxmox.json), which only root can read. The unit C(baremetal-iscsi-login.service) logs in at boot,
    and tries again every 30 seconds until each portal has a session.
notes:
  - New credentials replace an idle session. If the target refuses them, the module logs in with the former ones again, and fails.
  - A session whose disks are in use is never ended. It keeps its credentials until the host reboots.
  - Check mode only tests whether a portal answers, not whether it accepts the credentials.
extends_documentation_fragment: [baremetal.proxmox.node]
options:
  config:
    description: List of targets.
    suboptions:
      target:
        description: Name of the target, such as V(iqn.2026-01.org.example:san).
      portals:
        description: IP addresses of the target, each with an optional port. Required unless the login is absent.
      username:
        description: CHAP user of this host. Without it, credentials that this module has not set are left alone.
      password:
        description: CHAP secret of this host. If omitted, the host keeps the secret that it has for that user.
      target_username:
        description: CHAP user with which the target has to authenticate itself (mutual CHAP).
      target_password:
        description: CHAP secret of the target. If omitted, the host keeps the secret that it has for that user.
      state:
        description: V(absent) logs out of all portals and deletes their records, unless a storage or a disk is in use.
  removed_storages:
    description: Storages that an earlier task removes. Check mode ignores them.
"""
    examples = """
- name: Log in to both portals of the SAN
  baremetal.proxmox.node_iscsi:
    config:
      - target: iqn.2026-01.org.example:san
        portals: [192.0.2.30, 198.51.100.30]
        username: pve1
        password: "{{ vault_chap_secret }}"
"""
    returns = """
changes:
  description: The logins that were created, updated or removed, and the changes to their unit.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: update, item: "iqn.2026-01.org.example:san", set: [log_in, password]}
reboot_required:
  description: The credentials that only take effect with the next boot, because their session is in use.
  returned: success
  type: list
  elements: str
"""
