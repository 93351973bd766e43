# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_base)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...machine.machine import Machine, require_root
from ..base import ARGUMENTS, converge


class NodeBase(Operation):
    module = "node_base"
    arguments = ARGUMENTS
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        return converge(Machine(), module.params, check_mode=module.check_mode)

    documentation = """
short_description: Set the APT proxy and the CA certificates of a machine
description:
  - Configures what a Debian machine needs before it can install a package. The module itself installs nothing.
  - M(baremetal.proxmox.apt_repositories) downloads keyrings through the same proxy.
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  proxy:
    description: URL of the proxy for HTTP and HTTPS, without a login. An empty text removes it. If unset, it stays as it is.
  proxy_username:
    description: User name for the proxy.
  proxy_password:
    description: Password for the proxy. With a login, only root can read the file.
  proxy_exceptions:
    description: Hosts that APT connects to directly, as they stand in the URLs of their repositories.
  ca_certificates:
    description:
      - PEM certificates of authorities that the whole machine trusts.
      - Those that this module has added and that are no longer listed are removed. Others are left alone.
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
