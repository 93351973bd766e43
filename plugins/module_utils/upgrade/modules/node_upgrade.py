# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_upgrade)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..upgrade import ARGUMENTS, converge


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
      - Only download the packages, and return only RV(downloaded) and RV(cached). With O(release), the sources of the node stay
        as they are.
      - With O(versions), the packages and their lists are also kept in C(/var/cache/baremetal-proxmox-upgrade) until they are
        installed, so the installation needs no mirror.
    version_added: 0.5.0
  finish_only:
    description: Only finish an interrupted installation. With O(versions), its missing dependencies get these versions.
    version_added: 0.6.0
  versions:
    description:
      - The versions to install, as RV(versions) has them. By default, the latest ones.
      - The module fails before it installs anything if a version is not available, if apt would keep it back, or if apt would
        install or remove anything else.
      - A package that is held, pinned to an older version, or already newer keeps its version, with a warning.
      - A listed package that is not installed is only installed if another one needs it.
    version_added: 0.6.0
    suboptions:
      release:
        description: Code name of the Debian release. An upgrade with O(release) has one entry for each of the two releases.
      packages:
        description: The version of each package after the upgrade.
      previous:
        description:
          - The earlier version of each package that changes, or null for a new one, which then has to be available.
          - A package that is not in O(versions[].packages) may be removed.
  unlisted:
    description: With V(upgrade), packages that O(versions) does not list get their latest version, and may be added or removed.
    version_added: 0.6.0
  only:
    description: Install or upgrade only these packages and what they need. RV(reboot_required) is then empty.
    version_added: 0.6.0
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
