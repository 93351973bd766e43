# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(bmc)."""

from __future__ import annotations

import contextlib

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..client import NoAnswer
from ..ipmi import Ipmi
from ..machines import control_machine
from ..options import BmcOptions
from ..redfish import Redfish


class Bmc(Operation):
    module = "bmc"
    options = BmcOptions
    relations = {"mutually_exclusive": [("media", "eject"), ("power", "reset")], "required_by": {"boot_url": ["boot"]}}

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(BmcOptions, module.params)
        bmc = Ipmi(options) if options.protocol == "ipmi" else Redfish(options)
        with contextlib.closing(bmc):
            try:
                bmc.open()
            except NoAnswer as error:
                error.fields["silent"] = not bmc.has_answered()
                raise
            return control_machine(module, bmc)

    documentation = """
short_description: Control power, virtual media and boot device of a machine
description:
  - Talks Redfish or IPMI to the machine's BMC, such as iDRAC, iLO or XClarity. Run it on the controller.
  - Waits for O(wait_for), turns the machine off, changes the medium, sets the boot device, and turns the machine on, in this
    order and as far as requested.
  - If the BMC lacks the virtual drive or the boot device, the module fails before its first change, also in check mode.
  - Power and network boot also work if virtual media is missing, forbidden or broken.
requirements:
  - sushy >= 5.11, for Redfish
  - pyghmi >= 1.6, for IPMI
attributes:
  check_mode:
    description: Returns what would change, without changing anything.
    support: full
  diff_mode:
    description: Returns the state before and after.
    support: full
  platform:
    description: Runs on the controller.
    platforms: all
    support: full
"""
    examples = """
- name: Boot from an image once
  baremetal.proxmox.bmc:
    address: 192.0.2.111
    username: admin
    password: "{{ vault_bmc_password }}"
    serial: 4XKJ9Z3
    media: https://192.0.2.5/rescue.iso
    boot: cd
    power: 'on'
  delegate_to: localhost

- name: Eject the image when the machine has turned itself off
  baremetal.proxmox.bmc:
    address: 192.0.2.111
    username: admin
    password: "{{ vault_bmc_password }}"
    wait_for: 'off'
    eject: true
    timeout: 1800
  delegate_to: localhost
"""
    returns = """
silent:
  description: Whether the BMC has given no sign of life at all, as if the machine had no mains power.
  returned: if the BMC does not answer
  type: bool
  version_added: 0.8.0
already_inserted:
  description: Whether the drive had the image with exactly the URL O(media) before.
  returned: success
  type: bool
identified:
  description: Whether the BMC shows O(serial) or O(mac). A factory default such as V(0123456789) does not count.
  returned: success
  type: bool
  version_added: 0.4.0
machine:
  description:
    - The machine with its C(serial), C(manufacturer), C(model), C(power) state, the file name of the inserted C(media), and the
      C(boot) device for the next boot only.
  returned: success
  type: dict
"""
