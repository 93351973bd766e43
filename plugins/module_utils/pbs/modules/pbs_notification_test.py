# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(pbs_notification_test)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...alerts import proof
from ...alerts.modules.notification_test import NotificationTest
from ...alerts.options import NotificationTestOptions
from ...api.client import BACKUP_CONNECTION_SPEC, Client
from ...definitions.operation import Operation, Result


class PbsNotificationTest(Operation):
    module = "pbs_notification_test"
    options = NotificationTestOptions
    connection = BACKUP_CONNECTION_SPEC
    planned = True
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        return proof.send_tests(module, Client.backup_server)

    documentation = """
short_description: Send a test message to the notification targets of a Proxmox Backup Server
description:
  - Has a backup server send its test message. For a target of the type C(sendmail), it waits until Postfix has
    delivered it to the next server.
  - A target that has passed is only tested again when its settings or the relay of Postfix have changed. Disabled targets
    are skipped.
extends_documentation_fragment:
  - baremetal.proxmox.connection.backup_server
  - baremetal.proxmox.connection
notes:
  - With O(api_host), each run tests all targets, and does not wait for Postfix.
attributes:
  check_mode:
    description: Returns the targets that are due, without sending anything.
    support: full
  diff_mode:
    description: Has no differences to return.
    support: none
"""
    examples = """
- name: Test all targets
  baremetal.proxmox.pbs_notification_test:
    force: true
"""
    returns = NotificationTest.returns
