# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_upgrade)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..options import UpgradeOptions
from ..upgrade import upgrade_node


class NodeUpgrade(Operation):
    module = "node_upgrade"
    options = UpgradeOptions
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        return upgrade_node(module, read_options(UpgradeOptions, module.params))

    documentation = """
short_description: Upgrade all packages of a node
description:
  - Downloads the package lists, and upgrades all packages, as C(apt-get dist-upgrade) does. Modified configuration files are
    kept.
  - With O(release), also upgrades Debian and Proxmox to their next release.
  - With O(versions), installs the versions that an earlier call has returned, whatever has been published since.
  - Returns why the node has to be rebooted, if so. The module does not reboot it.
  - If an earlier installation was interrupted, or is still running, the module finishes it first.
  - Before a new kernel or udev, and if a reboot is due, it pins the names of the NICs as M(baremetal.proxmox.packages) does.
  - With Secure Boot, it refuses to remove C(proxmox-secure-boot-support), and fails after the upgrade if the shim that the
    firmware starts does not fit the kernel.
notes:
  - The module is refused while another run holds the cluster, see M(baremetal.proxmox.cluster_gate).
  - In check mode, it downloads the package lists, and changes nothing else.
  - Use M(baremetal.proxmox.node_maintenance) before, so that no guest is running on the node.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Upgrade the node
  baremetal.proxmox.node_upgrade:
  register: upgrade

- name: Reboot the node if necessary
  ansible.builtin.reboot:
  when: upgrade.reboot_required | length > 0

- name: Preview the upgrade
  baremetal.proxmox.node_upgrade:
  check_mode: true
  register: preview

- name: Install exactly what was previewed
  baremetal.proxmox.node_upgrade:
    versions: "{{ preview.versions }}"

- name: Tell what stands against Proxmox VE 9
  baremetal.proxmox.node_upgrade:
    release: trixie
    accept: [VM.Monitor]
  check_mode: true
"""
    returns = """
packages:
  description: Upgraded and new packages. C(from) is null for new ones.
  returned: success
  type: list
  elements: dict
  sample: [{name: pve-manager, from: 9.2.10, to: 9.2.11}]
downloaded:
  description: The files that were not in the cache of apt.
  returned: with O(download_only)
  type: list
  elements: str
  version_added: 0.5.0
cached:
  description: Whether the files stay on the node. They do not if Proxmox's check asks for their space, or after an interruption.
  returned: with O(download_only)
  type: bool
  version_added: 0.6.0
versions:
  description: All packages after the upgrade, in the format of O(versions).
  returned: success
  type: list
  elements: dict
  sample: [{release: trixie, packages: {jq: 1.7.1-6, pve-manager: 9.2.11}, previous: {pve-manager: 9.2.10}}]
  version_added: 0.6.0
removed:
  description: Removed packages.
  returned: success
  type: list
  elements: str
unfinished:
  description: Whether an interrupted installation or upgrade was found.
  returned: success
  type: bool
reboot_obstacle:
  description: Why the host must not be rebooted yet, and what to do.
  returned: if a reboot is required, and C(networking.service) is disabled or masked
  type: str
  version_added: 0.7.0
reboot_required:
  description:
    - Why the node has to be rebooted, such as a kernel or microcode that was installed after the last boot, or programs that
      still use replaced libraries.
    - In check mode, also what the upgrade would install.
  returned: success
  type: list
  elements: str
  sample: [proxmox-kernel-6.17.13-2-pve-signed was installed after the last boot]
running_kernel:
  description: The release of the kernel that runs.
  returned: if a kernel is among the reasons in RV(reboot_required), except in a container
  type: str
  sample: 6.17.9-1-pve
  version_added: 0.8.0
"""
