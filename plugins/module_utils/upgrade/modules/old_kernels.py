# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(old_kernels)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..options import KernelOptions
from ..updates.kernels import remove_old_kernels


class OldKernels(Operation):
    module = "old_kernels"
    options = KernelOptions
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        return remove_old_kernels(module, read_options(KernelOptions, module.params))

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
