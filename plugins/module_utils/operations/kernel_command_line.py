# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(kernel_command_line)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..core.operation import Operation, Result
from ..node import settings

_WORDS = {"type": "list", "elements": "str", "default": []}


class KernelCommandLine(Operation):
    module = "kernel_command_line"
    arguments = {"words": _WORDS, "absent": _WORDS}

    def converge(self, module: AnsibleModule) -> Result:
        module.warn("The module kernel_command_line is deprecated. Use node_settings.")
        config = {"cmdline": module.params["words"], "cmdline_absent": module.params["absent"]}
        return settings.ensure(config, check=module.check_mode)

    documentation = """
short_description: Manage kernel parameters (deprecated)
description:
  - Deprecated, use C(cmdline) and C(cmdline_absent) of M(baremetal.proxmox.node_settings).
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  words:
    description: Parameters to set. Each replaces those with the same key.
  absent:
    description: Parameters to remove. A key alone stands for all its values.
"""
    examples = """
- name: Enable the IOMMU
  baremetal.proxmox.kernel_command_line:
    words: [intel_iommu=on, iommu=pt]
    absent: [quiet]
"""
    returns = """
files:
  description: The changed files.
  returned: success
  type: list
  elements: str
reboot_required:
  description: Settings that take effect with the next reboot.
  returned: success
  type: list
  elements: str
not_in_force:
  description: Settings that have no effect although the host was rebooted.
  returned: success
  type: list
  elements: str
"""
