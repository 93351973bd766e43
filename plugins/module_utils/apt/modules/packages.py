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
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from .. import ceph_kernel, ceph_keys, networking_repair
from ..options import PackageOptions
from ..packages import Apt, ensure, read_ceph_versions


class Packages(Operation):
    module = "packages"
    options = PackageOptions
    relations = {"required_if": [("background", True, ["record"])]}

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        options, machine = read_options(PackageOptions, module.params), Machine()
        # no error, because the same run may upgrade the node first
        if module.check_mode and options.ceph and (problem := ceph_keys.obstacle(machine, read_ceph_versions(machine))):
            module.warn(f"{problem} If the node is in service, run the playbook upgrade.yml first.")
        result = ensure(machine, options, check=module.check_mode)
        is_limited = options.ceph and ceph_kernel.limitation(machine)
        if is_limited and (problem := ceph_keys.kernel_problem(machine, read_ceph_versions(machine))):
            module.warn(f"{problem} {ceph_kernel.HINT}")
        if not options.networking or options.background:
            return result
        apt = Apt(machine, Deadline(options.timeout))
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
