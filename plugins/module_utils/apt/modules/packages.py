# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(packages)."""

from __future__ import annotations

from typing import cast

from ansible.module_utils.basic import AnsibleModule

from ...core.effects import Declared
from ...core.wait import Deadline
from ...definitions.operation import Operation, Result
from ...machine.machine import Machine
from .. import networking_repair
from ..packages import ARGUMENTS, REQUIRED_IF, Apt, converge


class Packages(Operation):
    module = "packages"
    arguments = {**ARGUMENTS, "networking": {"type": "bool", "default": False}}
    relations = {"required_if": REQUIRED_IF}

    def converge(self, module: AnsibleModule) -> Result:
        result = converge(module)
        if not module.params["networking"] or module.params["background"]:
            return result
        apt = Apt(Machine(), Deadline(module.params["timeout"]))
        return networking_repair.repair(apt, cast(Declared, result), check=module.check_mode)

    documentation = """
short_description: Install Debian packages and finish interrupted installations
description:
  - Finishes what an interrupted installation left behind. If packages are missing, downloads the package lists and installs them.
  - If another process is installing packages, such as an earlier run, the module waits for it.
  - An installation continues if the run is interrupted, or the connection to the host.
  - Installed packages are only upgraded with O(upgrade) or O(ceph). Modified configuration files are kept.
  - If the packages bring ifupdown2 to a host that uses DHCP, C(isc-dhcp-client) is installed first.
  - Before it installs a kernel or upgrades all packages, the module pins the present names of the NICs with files in
    C(/usr/local/lib/systemd/network). NICs that already have a link file or a udev rule are left alone.
options:
  name:
    description: Packages to install, as for C(apt-get install).
  update:
    description: Download the package lists even if no package is missing.
  upgrade:
    description: Upgrade all installed packages before new ones are installed, as with C(apt-get dist-upgrade).
  recommends:
    description: Install recommended packages, too.
  answers:
    description: Answers to the questions of new packages, as for C(debconf-set-selections).
  reload:
    description: Services to reload after the installation.
  record:
    description:
      - File in C(/var/lib/baremetal-proxmox) that exists until the module has succeeded. M(baremetal.proxmox.node_info) returns
        it as C(unfinished).
  background:
    description:
      - Return once the installation has started. The next call waits until it has ended, and repeats it if it failed.
      - Requires O(record).
  subscribed:
    description: With V(false), it is no error if the package lists of Proxmox's enterprise repositories cannot be downloaded.
  ceph:
    description:
      - O(name) lists the packages of Ceph. Fail if the storage library of Proxmox VE rejects the keys of this Ceph version.
        Check mode only warns.
      - Warn if the running or the pinned kernel is too old for those keys. From Proxmox VE 9 on, fail if Ceph has no monitor yet.
      - On a node without Ceph, also fail if the library has a pending update, and upgrade the installed packages in O(name).
  bootable:
    description:
      - Prepare the host for a reboot. Pin the names of the NICs, even if no package is missing.
      - With Secure Boot, fail after the installation if the shim that the firmware starts does not fit the kernel.
    version_added: 0.3.0
  networking:
    description:
      - Afterwards, purge the remains of ifupdown if ifupdown2 has replaced it. A later purge would disable C(networking.service).
      - Unmask and enable that service, unless another program, such as systemd-networkd, runs the network.
    version_added: 0.7.0
  timeout:
    description: Seconds to wait for other installations.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Install a mail server for local delivery
  baremetal.proxmox.packages:
    name: [postfix]
    answers: [postfix postfix/main_mailer_type select Local only]
"""
    returns = """
installed:
  description: Packages that were not installed before.
  returned: success
  type: list
  elements: str
  sample: [postfix]
pinned:
  description: NICs whose names were pinned.
  returned: success
  type: list
  elements: str
  sample: [eno1, enp65s0f0]
  version_added: 0.3.0
upgraded:
  description: Whether O(upgrade) changed any package. In check mode, whether it is set.
  returned: success
  type: bool
"""
