# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(subscription)."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import closing

from ansible.module_utils.basic import AnsibleModule

from ...api.client import CONNECTION_SPEC, Client
from ...api.subscription import set_key
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..options import SubscriptionOptions


class Subscription(Operation):
    module = "subscription"
    options = SubscriptionOptions
    connection = CONNECTION_SPEC
    planned = True
    api = True

    def __init__(self, connect: Callable[[AnsibleModule], Client] = Client.from_module) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(SubscriptionOptions, module.params)
        with closing(self.connect(module)) as client:
            return set_key(module, client, options.key)

    documentation = """
short_description: Set the subscription key of a Proxmox VE node
description:
  - Sets the subscription key if the node has another one or none. The node then validates it with the Proxmox shop.
  - If the subscription is not active afterwards, the module returns a warning.
extends_documentation_fragment:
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
  baremetal.proxmox.subscription:
    key: "{{ vault_subscription_key }}"
"""
    returns = """
subscription:
  description: Status of the subscription, without key and server ID.
  returned: success
  type: dict
  sample: {status: active, level: c, nextduedate: '2027-01-01', productname: Proxmox VE Community Subscription}
"""
