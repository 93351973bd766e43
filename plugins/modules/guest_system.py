#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: guest_system
short_description: Configure the system inside a guest
version_added: 0.1.0
description:
  - Installs packages, sets the time zone, shares addresses with other guests, and prepares a template.
  - Runs in the guest itself, with Debian or Ubuntu.
options:
  packages:
    description: Packages to install.
    type: list
    elements: str
    default: []
  timezone:
    description: Time zone, such as V(Europe/Vienna).
    type: str
  locale:
    description: Default locale, such as V(en_US.UTF-8). It is generated if necessary.
    type: str
  pairs:
    description:
      - Addresses that the guest shares with others. keepalived gives each of them to one guest, and to another one if that fails.
      - The module replaces C(/etc/keepalived/keepalived.conf), and waits until each address is in use.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: The shared IPv4 or IPv6 address. Its last byte is the VRRP router ID.
        type: str
        required: true
      guests:
        description: Addresses of all guests that share it, of the same IP version and in the order in which they take over.
        type: list
        elements: str
        required: true
  template:
    description: Prepare the guest for clones, which get a machine ID and SSH host keys of their own.
    type: bool
    default: false
  port:
    description: TCP port on which a shared address is tested. It does not matter whether it is open.
    type: int
    default: 22
extends_documentation_fragment:
  - baremetal.proxmox.node
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Share an address between two DNS servers
  baremetal.proxmox.guest_system:
    packages: [unbound]
    timezone: Europe/Vienna
    pairs:
      - {address: 10.0.10.110, guests: [10.0.10.111, 10.0.10.112]}
"""

RETURN = r"""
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

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.core import errors
from ..module_utils.node.guest_system import ARGUMENTS, converge


def main() -> None:
    errors.run(AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True), converge)


if __name__ == "__main__":
    main()
