# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_iscsi)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...core import variables
from ...core.errors import NotInstalled
from ...definitions.changes import judge, refuse
from ...definitions.operation import Operation, Result
from ...definitions.option import as_arguments, read_options
from ...machine.machine import Machine
from .. import outcome
from ..iscsi import declared, service
from ..iscsi.options import IscsiOptions
from ..iscsi.planning import plan_logins

# The package creates it
_INSTALLED = "/etc/iscsi/iscsid.conf"


class NodeIscsi(Operation):
    module = "node_iscsi"
    options = IscsiOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        options, machine = read_options(IscsiOptions, module.params), Machine()
        logins, findings = declared.parse(map(as_arguments, options.config))
        refuse([one.inside(variables.name("config")) for one in findings])
        plan = plan_logins(machine, logins, options.removed_storages if module.check_mode else ())
        judge(module, [one.inside(variables.name("config")) for one in plan.findings])
        if plan.steps and not module.check_mode:
            if not machine.lstat(_INSTALLED):
                raise NotInstalled(
                    "open-iscsi is not installed on this host.", hint="Install it first (role pve_host)."
                )
            outcome.run_steps(machine, plan.steps)
            if plan.has_gaps:
                service.keep_trying(machine)
        return {**outcome.describe_result(plan.steps), "reboot_required": plan.reboot_required}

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
