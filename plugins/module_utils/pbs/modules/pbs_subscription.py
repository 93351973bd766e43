# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(pbs_subscription)."""

from __future__ import annotations

from contextlib import closing

from ansible.module_utils.basic import AnsibleModule

from ...api.client import BACKUP_CONNECTION_SPEC, Client
from ...api.subscription import set_key
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...host.options import SubscriptionOptions


class PbsSubscription(Operation):
    module = "pbs_subscription"
    options = SubscriptionOptions
    connection = BACKUP_CONNECTION_SPEC
    planned = True
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(SubscriptionOptions, module.params)
        with closing(Client.backup_server(module)) as client:
            return set_key(module, client, options.key)

    documentation = """
short_description: Set the subscription key of a Proxmox Backup Server
description:
  - Sets the subscription key if the server has another one or none. The server then validates it with the Proxmox shop.
  - If the subscription is not active afterwards, the module returns a warning.
extends_documentation_fragment:
  - baremetal.proxmox.connection.backup_server
  - baremetal.proxmox.connection
attributes:
  check_mode:
    description: Returns what would change, without changing anything.
    support: full
  diff_mode:
    description: Returns the status, but no keys.
    support: full
"""
    examples = """
- name: Set the subscription key
  baremetal.proxmox.pbs_subscription:
    key: "{{ vault_subscription_key }}"
"""
    returns = """
subscription:
  description: Status of the subscription, without key and server ID.
  returned: success
  type: dict
  sample: {status: active, nextduedate: '2027-01-01'}
"""
