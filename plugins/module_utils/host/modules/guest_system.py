# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_system)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..guest_system import ARGUMENTS, converge


class GuestSystem(Operation):
    module = "guest_system"
    arguments = ARGUMENTS
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Configure the system inside a guest
description:
  - Installs packages, sets the time zone, shares addresses with other guests, and prepares a template.
  - Runs in the guest itself, with Debian or Ubuntu.
options:
  packages:
    description: Packages to install.
  timezone:
    description: Time zone, such as V(Europe/Vienna).
  locale:
    description: Default locale, such as V(en_US.UTF-8). It is generated if necessary.
  pairs:
    description:
      - Addresses that the guest shares with others. keepalived gives each of them to one guest, and to another one if that fails.
      - The module replaces C(/etc/keepalived/keepalived.conf), and waits until each address is in use.
    suboptions:
      address:
        description: The shared IPv4 or IPv6 address. Its last byte is the VRRP router ID.
      guests:
        description: >-
          Addresses of all guests that share the address, in the order in which they take over. All addresses must have the
          same IP version.
      check:
        description: A guest only has the address while all of these succeed in it.
        version_added: 0.3.0
        suboptions:
          service:
            description: A systemd unit that has to be active.
          port:
            description: A TCP port that has to accept connections.
          command:
            description: A shell command that has to succeed within five seconds. It runs as root.
  template:
    description: Prepare the guest for cloning, so that each clone gets its own machine ID and SSH host keys.
  port:
    description: TCP port on which a shared address is tested. It does not matter whether it is open.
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
