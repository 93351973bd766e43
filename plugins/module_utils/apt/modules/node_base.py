# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_base)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.changes import refuse
from ...definitions.operation import Operation, Result
from ...definitions.option import as_arguments, read_options
from ...machine.configuration import Configuration
from ...machine.machine import Machine, require_root
from .. import base
from ..options import BaseOptions


class NodeBase(Operation):
    module = "node_base"
    options = BaseOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        options, machine = read_options(BaseOptions, module.params), Machine()
        refuse(list(base.check(as_arguments(options))))
        return Configuration(machine, list(base.list_settings(machine, options))).result(check=module.check_mode)

    documentation = """
short_description: Set the APT proxy and the CA certificates of a machine
description:
  - Configures what a Debian machine needs before it can install a package. The module itself installs nothing.
  - M(baremetal.proxmox.apt_repositories) downloads keyrings through the same proxy.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Use the proxy and the CA of the site
  baremetal.proxmox.node_base:
    proxy: http://proxy.example.org:3128
    proxy_exceptions: [mirror.example.org]
    ca_certificates: ["{{ lookup('ansible.builtin.file', 'site-ca.pem') }}"]
"""
    returns = """
files:
  description: Changed and removed files.
  returned: success
  type: list
  elements: str
"""
