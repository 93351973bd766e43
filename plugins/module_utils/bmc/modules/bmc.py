# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(bmc)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..machines import ARGUMENTS, RELATIONS, converge


class Bmc(Operation):
    module = "bmc"
    arguments = ARGUMENTS
    relations = RELATIONS

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Control power, virtual media and boot device of a machine
description:
  - Talks Redfish or IPMI to the machine's BMC, such as iDRAC, iLO or XClarity. Run it on the controller.
  - Waits for O(wait_for), turns the machine off, changes the medium, sets the boot device, and turns the machine on, in this
    order and as far as requested.
  - If the BMC lacks the virtual drive or the boot device, the module fails before its first change, also in check mode.
  - Power and network boot also work if virtual media is missing, forbidden or broken.
options:
  address:
    description: Host name or IP address of the BMC, optionally with a port.
  protocol:
    description:
      - Protocol of the BMC. The default port is 443 for V(redfish), and UDP 623 for V(ipmi).
      - V(ipmi) refuses O(media) and O(boot=http), has nothing to O(eject), and cannot show O(mac). It compares O(serial) with
        the numbers of product and board in the FRU data.
    version_added: 0.4.0
  username:
    description: User name. The account needs permission to change power and virtual media.
  password:
    description: Password.
  validate_certs:
    description: Whether to validate the certificate of the BMC.
  ca_path:
    description: File with the CA certificates to trust, instead of those of the system.
  serial:
    description:
      - Expected serial number, or Dell service tag, of the machine. The module fails without changing anything if it differs.
      - Required if the BMC manages several machines.
  mac:
    description: MAC address of one of the machine's NICs, for RV(identified).
    version_added: 0.4.0
  require_identity:
    description: Fail without changing anything unless the machine is off or RV(identified).
    version_added: 0.4.0
  wait_for:
    description: >-
      Wait until the machine is on or off before any other step, for example for an installer that turns it off at the end.
      Ignored in check mode.
  power:
    description: Power state. V(off) does not shut down the operating system.
  reset:
    description: Restart the machine as the last step, without shutting down the operating system. This is always a change.
    version_added: 0.3.0
  media:
    description: >-
      URL of an ISO image for the virtual CD drive. The BMC has to reach it. Any other image is ejected. The module waits until
      the drive has the image.
  eject:
    description: Whether to eject the image.
  boot:
    description:
      - Device for the next boot only. V(http) is UEFI HTTP boot.
      - iDRAC 8, iDRAC 9 before firmware 6.0, and iDRAC 10 get V(cd) through an action of Dell. The module does not read that
        setting back, so it always reports a change. It waits for running jobs of the iDRAC regardless of O(timeout).
  boot_mode:
    description:
      - Firmware mode for O(boot), and ignored without it. Some machines keep it for later boots.
      - By default, Redfish leaves the mode as it is. IPMI cannot do that, and asks for V(uefi).
    version_added: 0.4.0
  boot_url:
    description: URL for O(boot=http). Without it, the machine asks the DHCP server. Few BMCs take a URL.
  timeout:
    description: Total time limit for all steps in seconds.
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
