# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_alerts)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from ..installing import install_alerts
from ..options import AlertsOptions


class NodeAlerts(Operation):
    module = "node_alerts"
    options = AlertsOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(AlertsOptions, module.params)
        require_root()
        return install_alerts(Machine(), options, check=module.check_mode, warn=module.warn)

    documentation = """
short_description: Set up mail, log forwarding and the health monitor on a machine
description:
  - Configures how a node or a backup server gets its messages out, and installs the packages for that.
  - What an option that is not set stands for stays as it is. Notification targets and matchers have modules of their own.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Send mail through the relay, and monitor the cluster
  baremetal.proxmox.node_alerts:
    relay:
      server: smtp.example.org
      username: rack
      password: "{{ vault_smtp_password }}"
      sender: rack@example.org
    root_mail: true
    syslog: [{server: logs.example.org}]
    watch: {enabled: true}
"""
    returns = """
installed:
  description: The packages that were installed.
  returned: success
  type: list
  elements: str
files:
  description: Changed and removed files, without the code of the health monitor.
  returned: success
  type: list
  elements: str
"""
