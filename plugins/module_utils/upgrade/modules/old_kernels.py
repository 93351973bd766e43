# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(old_kernels)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..updates.kernels import ARGUMENTS, converge


class OldKernels(Operation):
    module = "old_kernels"
    arguments = ARGUMENTS
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Remove old Proxmox kernels
description:
  - Purges old Proxmox kernels with their headers, and the meta packages of old series, such as C(proxmox-kernel-6.5).
  - The running kernel, the two newest ones, and the newest one of each of the two latest series always stay.
  - So do kernels that are pinned, pinned for the next boot, added with C(proxmox-boot-tool kernel add), held, or required by
    another package. Debian's kernels are never removed.
notes:
  - The module is refused while another run holds the cluster, see M(baremetal.proxmox.cluster_gate).
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  only:
    description: Remove no other packages than these, such as the keys of RV(removed) from an earlier call in check mode.
  versions:
    description: In check mode, predict the removal after an upgrade to RV(baremetal.proxmox.node_upgrade#module:versions).
    suboptions:
      release:
        description: Code name of the Debian release.
      packages:
        description: The version of each package after the upgrade.
      previous:
        description: The earlier version of each package that changes.
  rebooted:
    description: In check mode, predict the removal after a reboot into the pinned or the newest kernel.
  timeout:
    description: Seconds to wait for other installations.
"""
    examples = """
- name: Remove old kernels
  baremetal.proxmox.old_kernels:
"""
    returns = """
removed:
  description: The removed packages with their versions.
  returned: success
  type: dict
  sample: {proxmox-kernel-6.14.8-2-pve-signed: 6.14.8-2}
"""
