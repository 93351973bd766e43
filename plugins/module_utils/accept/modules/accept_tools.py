# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_tools)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from .. import tools
from ..options import ToolsOptions


class AcceptTools(Operation):
    module = "accept_tools"
    options = ToolsOptions

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        return tools.install(Machine(), read_options(ToolsOptions, module.params).name, check=module.check_mode)

    documentation = """
short_description: Install the tools of the acceptance tests
description: Installs them as M(baremetal.proxmox.packages) does, but neither starts nor enables their services.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Install what the stage cabling needs
  baremetal.proxmox.accept_tools:
    name: [lldpd]
"""
    returns = """
installed:
  description: Packages that were not installed before.
  returned: success
  type: list
  elements: str
"""
