# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_system)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..guest_options import GuestSystemOptions
from ..guest_system import configure_guest


class GuestSystem(Operation):
    module = "guest_system"
    options = GuestSystemOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        return configure_guest(module, read_options(GuestSystemOptions, module.params))

    documentation = """
short_description: Configure the system inside a guest
description:
  - Installs packages, sets the time zone, shares addresses with other guests, and prepares a template.
  - Runs in the guest itself, with Debian or Ubuntu.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Share an address between two DNS servers
  baremetal.proxmox.guest_system:
    packages: [unbound]
    timezone: Europe/Vienna
    pairs:
      - {address: 10.0.10.110, guests: [10.0.10.111, 10.0.10.112]}
"""
    returns = """
installed:
  description: Packages that were not installed before.
  returned: success
  type: list
  elements: str
  sample: [unbound, keepalived]
files:
  description: Changed files.
  returned: success
  type: list
  elements: str
  sample: [/etc/keepalived/keepalived.conf]
shared:
  description: Shared addresses that this guest has. Empty in check mode.
  returned: success
  type: list
  elements: str
  sample: [10.0.10.110]
"""
