#!/usr/bin/python
# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: apt_repositories
short_description: Manage Proxmox package repositories
version_added: 0.1.0
description:
  - Ensures that each repository in O(config) has exactly one enabled entry in C(/etc/apt).
  - Existing entries count, whatever their file and format (deb822 or one line). Missing ones are written in deb822 format to
    C(/etc/apt/sources.list.d/NAME.sources).
  - Other entries that match O(disable) are disabled in place, with C(Enabled) in deb822 files and as comments in one-line
    files. Nothing is deleted.
  - Package lists are not updated.
options:
  config:
    description: The required repositories.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the file to create, without suffix. Only used if no entry exists.
        type: str
        required: true
      uri:
        description: URI of the repository.
        type: str
        required: true
      suite:
        description: Suite of the repository. For Proxmox VE, this is the code name of the Debian release.
        type: str
        required: true
      components:
        description: Components of the repository.
        type: list
        elements: str
        required: true
      signed_by:
        description: Absolute path of the keyring on the node.
        type: path
        required: true
      keyring_url:
        description: URL to download the keyring from, if the node has none or one with another O(config[].checksum).
        type: str
      checksum:
        description: Checksum of the keyring, such as V(sha256:…).
        type: str
  disable:
    description: Regular expressions for entries to disable, matched against C(URI SUITE COMPONENT …).
    type: list
    elements: str
    default: []
  debian:
    description:
      - Additional components for Debian's own repositories, such as V(non-free-firmware).
      - These are the enabled entries with the component C(main) and the suite O(debian_release), its updates or its security
        updates, on any mirror.
      - Repositories of others are left alone. They are recognized by their C(Release) file, or else by their key and file name.
    type: list
    elements: str
    default: []
  debian_release:
    description: Code name of the Debian release, required for O(debian).
    type: str
extends_documentation_fragment:
  - baremetal.proxmox.node
notes:
  - See sources.list(5) and the chapter Package Repositories of the Proxmox VE manual.
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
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

RETURN = r"""
files:
  description: Changed files, including keyrings.
  type: list
  elements: str
  returned: always
  sample: [/etc/apt/sources.list.d/proxmox.sources]
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.core.errors import run
from ..module_utils.node.repositories import ARGUMENTS, converge


def main() -> None:
    run(AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True), converge)


if __name__ == "__main__":
    main()
