# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_alerts)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...machine.machine import Machine, require_root
from .. import syslog
from ..converge import converge
from ..options import ARGUMENTS


class NodeAlerts(Operation):
    module = "node_alerts"
    arguments = ARGUMENTS
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine, given = Machine(), dict(module.params)
        if given["syslog"]:
            given["syslog"] = syslog.with_present_framing(machine, given["syslog"], module.warn)
        return converge(machine, given, check=module.check_mode)

    documentation = """
short_description: Set up mail, log forwarding and the health monitor on a machine
description:
  - Configures how a node or a backup server gets its messages out, and installs the packages for that.
  - What an option that is not set stands for stays as it is. Notification targets and matchers have modules of their own.
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  relay:
    description: The server through which Postfix sends all mail. Postfix replaces any other mail server on the machine.
    suboptions:
      server:
        description: Host name or address.
      port:
        description: Defaults to 587 for V(starttls), 465 for V(tls) and 25 for V(none).
      security:
        description: Encryption of the connection.
      verify:
        description: Verify the certificate of the server against the machine's authorities and O(relay.server).
      username:
        description: User name for the relay.
      password:
        description: SMTP password. Can be omitted if it is already set and the server, port and user name are unchanged.
      sender:
        description: Address that replaces the sender of all mail.
  root_mail:
    description: Pass root's mail on to Proxmox's notifications, and install the command C(mail) that smartd and ZED use.
  syslog:
    description: Servers that rsyslog forwards the logs to. An empty list ends that.
    suboptions:
      server:
        description: Host name or address. With V(tls), this must match the name in the server's certificate.
      port:
        description: Defaults to 514, and to 6514 for V(tls).
      protocol:
        description: Transport.
      framing:
        description: How messages are separated. A new server gets V(octet-counted) for V(tls), and V(newline) for V(tcp).
        version_added: 0.4.0
      severity:
        description: The lowest severity to forward.
  watch:
    description: The health monitor, which reports problems of a cluster or a backup server through Proxmox's notifications.
    suboptions:
      enabled:
        description: V(false) removes the health monitor.
      backup_server:
        description:
          - Monitor the Proxmox Backup Server on this machine, which may also be a node.
          - If omitted, the present value is kept as long as the server is installed.
        version_added: 0.4.0
      interval:
        description: Seconds between two checks. A problem is reported when it has lasted for two of them.
      full_percent:
        description: Usage from which a storage counts as full.
      backup_max_age:
        description: Age from which the latest backup of a guest in a backup job is too old.
      heartbeat:
        description: URL that one node requests after each check. An empty text removes it. If omitted, the present one is kept.
      known:
        description: Accepted problems, which are not sent. Maps each ID to a reason.
        version_added: 0.4.0
      services:
        description: Services that have to run on a node. If omitted, those of Proxmox VE.
        version_added: 0.4.0
      ceph_accept:
        description: Health checks of Ceph to ignore.
      ceph_flags:
        description: Flags of Ceph that are set on purpose.
      reporting_storages:
        description:
          - Storages whose backup server sends its own message when a verification job finds a damaged backup.
          - If omitted, the present list is kept.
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
