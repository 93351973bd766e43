#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: subscription
short_description: Set the subscription key of a Proxmox VE node
version_added: 0.1.0
description:
  - Sets the subscription key if the node has another one or none. The node then validates it with the Proxmox shop.
  - If the subscription is not active afterwards, the module returns a warning.
extends_documentation_fragment:
  - baremetal.proxmox.connection
options:
  key:
    description: Subscription key, such as C(pve2c-0123456789).
    type: str
    required: true
attributes:
  check_mode:
    description: Returns what would change, without changing anything.
    support: full
  diff_mode:
    description: Returns the status, but no keys.
    support: full
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Set the subscription key
  baremetal.proxmox.subscription:
    key: "{{ vault_subscription_key }}"
"""

RETURN = r"""
subscription:
  description: Status of the subscription, without key and server ID.
  returned: success
  type: dict
  sample: {status: active, level: c, nextduedate: '2027-01-01', productname: Proxmox VE Community Subscription}
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.api.client import CONNECTION_SPEC, Client
from ..module_utils.api.subscription import ARGUMENTS, converge
from ..module_utils.core import errors
from ..module_utils.core.masking import Module


def run(connect: Callable[[Any], Client] = Client.from_module) -> None:
    module = Module(argument_spec={**ARGUMENTS, **CONNECTION_SPEC}, supports_check_mode=True, no_log=True)
    errors.run(module, lambda module: converge(module, connect))


def main() -> None:
    run()


if __name__ == "__main__":
    main()
