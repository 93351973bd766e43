# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(apt_repositories)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..repositories import configure
from ..repository_options import RepositoryOptions


class AptRepositories(Operation):
    module = "apt_repositories"
    options = RepositoryOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        return configure(read_options(RepositoryOptions, module.params), check=module.check_mode)

    documentation = """
short_description: Manage Proxmox package repositories
description:
  - Ensures that each repository in O(config) has exactly one enabled entry in C(/etc/apt).
  - Existing entries count, whatever their file and format (deb822 or one line). Missing ones are written in deb822 format to
    C(/etc/apt/sources.list.d/NAME.sources).
  - Other entries that match O(disable) are disabled in place, with C(Enabled) in deb822 files and as comments in one-line
    files. Nothing is deleted.
  - Package lists are not updated.
extends_documentation_fragment:
  - baremetal.proxmox.node
notes:
  - See sources.list(5) and the chapter Package Repositories of the Proxmox VE manual.
"""
    examples = r"""
- name: Use the no-subscription repository of Proxmox VE 9
  baremetal.proxmox.apt_repositories:
    config:
      - name: proxmox
        uri: http://download.proxmox.com/debian/pve
        suite: trixie
        components: [pve-no-subscription]
        signed_by: /usr/share/keyrings/proxmox-archive-keyring.gpg
        keyring_url: https://enterprise.proxmox.com/debian/proxmox-archive-keyring-trixie.gpg
        checksum: sha256:136673be77aba35dcce385b28737689ad64fd785a797e57897589aed08db6e45
    disable:
      - '\bpve-(enterprise|test)\b'
      - '^https://enterprise\.proxmox\.com/'
"""
    returns = """
files:
  description: Changed files, including keyrings.
  type: list
  elements: str
  returned: always
  sample: [/etc/apt/sources.list.d/proxmox.sources]
"""
