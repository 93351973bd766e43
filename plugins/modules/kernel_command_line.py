#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kernel_command_line
short_description: Manage kernel parameters (deprecated)
version_added: 0.1.0
description:
  - Deprecated, use C(cmdline) and C(cmdline_absent) of M(baremetal.proxmox.node_settings).
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  words:
    description: Parameters to set. Each replaces those with the same key.
    type: list
    elements: str
    default: []
  absent:
    description: Parameters to remove. A key alone stands for all its values.
    type: list
    elements: str
    default: []
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Enable the IOMMU
  baremetal.proxmox.kernel_command_line:
    words: [intel_iommu=on, iommu=pt]
    absent: [quiet]
"""

RETURN = r"""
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

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.core import errors
from ..module_utils.node import settings


def converge(module: AnsibleModule) -> dict[str, object]:
    module.warn("The module kernel_command_line is deprecated. Use node_settings.")
    config = {"cmdline": module.params["words"], "cmdline_absent": module.params["absent"]}
    return settings.ensure(config, check=module.check_mode)


def main() -> None:
    words = {"type": "list", "elements": "str", "default": []}
    errors.run(AnsibleModule(argument_spec={"words": words, "absent": words}, supports_check_mode=True), converge)


if __name__ == "__main__":
    main()
