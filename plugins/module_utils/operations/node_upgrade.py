# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_upgrade)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..core.operation import Operation, Result
from ..maintenance.upgrade import ARGUMENTS, converge


class NodeUpgrade(Operation):
    module = "node_upgrade"
    arguments = ARGUMENTS
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Upgrade all packages of a node
description:
  - Downloads the package lists, and upgrades all packages, as C(apt-get dist-upgrade) does. Modified configuration files are
    kept.
  - With O(release), also upgrades Debian and Proxmox to their next release.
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
options:
  release:
    description:
      - Code name of the Debian release to upgrade to.
      - Before that, the module runs Proxmox's own check (C(pve8to9 --full) or C(pbs3to4 --full)), and tries whether the new
        repositories have all packages. Failures end it before anything is changed, apart from updates within the old release.
      - All enabled repositories of the old release are switched, and network cards keep their names.
  accept:
    description:
      - Findings of Proxmox's check that do not matter. Each entry is a part of their text.
      - Besides failures, those warnings end the module after which the machine may not boot, or a guest may not start or have
        no network.
  kernel:
    description:
      - The kernel that has to be pinned, or V(latest) for none. Otherwise, the module fails before it changes anything.
      - With a pin, whoever has set it, a newer kernel is installed, but is no reason for a reboot.
    version_added: 0.3.0
  download_only:
    description:
      - Only download the packages, and return only RV(downloaded). With O(release), the sources of the node stay as they are.
    version_added: 0.5.0
  timeout:
    description: Seconds to wait for other installations.
"""
    examples = """
- name: Upgrade the node
  baremetal.proxmox.node_upgrade:
  register: upgrade

- name: Reboot the node if necessary
  ansible.builtin.reboot:
  when: upgrade.reboot_required | length > 0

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
removed:
  description: Removed packages.
  returned: success
  type: list
  elements: str
unfinished:
  description: Whether an interrupted installation or upgrade was found.
  returned: success
  type: bool
reboot_required:
  description:
    - Why the node has to be rebooted, such as a kernel or microcode that was installed after the last boot, or programs that
      still use replaced libraries.
    - In check mode, also what the upgrade would install.
  returned: success
  type: list
  elements: str
  sample: [proxmox-kernel-6.17.13-2-pve-signed was installed after the last boot]
"""
