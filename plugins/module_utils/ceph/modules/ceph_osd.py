# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_osd)."""

from __future__ import annotations

import contextlib
from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..osd.options import OsdOptions
from ..osd.run import OsdRun, local


class CephOsd(Operation):
    module = "ceph_osd"
    options = OsdOptions
    planned = True
    api = True
    lock = True

    def __init__(self, connect: Callable[[AnsibleModule], OsdRun] = local) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        with contextlib.closing(self.connect(module)) as run:
            return run.result()

    documentation = """
short_description: Manage the Ceph OSDs on the disks of a node
description:
  - Creates OSDs on a list of disks through Proxmox's API, and waits until they are up and in.
  - "Disks are sacred. The module refuses a disk that is not empty and says what is on it, before anything is changed. It wipes
    a disk only with both O(config[].wipe=true) on its entry and O(allow_wipe=true) for the run. It never wipes the boot disk, a
    disk that is mounted, used as swap, part of an active RAID or ZFS pool or of a Proxmox VE storage, a disk with an OSD of
    an unknown Ceph cluster, or one that cannot be read. A disk of another Ceph cluster also needs O(config[].wipe_fsids)."
  - Identifies an OSD by the tags of its volume or by its label, not by the kernel name of the disk.
  - Creates OSDs again whose creation was interrupted. An OSD that was ever up is never touched for that.
  - Runs on the node itself, as root.
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
    details:
      - Where Ceph is not installed yet, the disks are checked and the plan assumes a new cluster.
  diff_mode:
    support: full
    details:
      - Shows each disk and OSD that changes, including the contents of a disk that is wiped.
  platform:
    platforms: debian
    support: full
requirements:
  - python3-rados (installed together with Ceph)
  - python3-proxmoxer
  - python3-requests
notes:
  - Proxmox locks the disks of a node and creates its OSDs one after the other. Nodes work in parallel.
  - An OSD that is out stays out, with a warning. Somebody may be draining it.
seealso:
  - module: baremetal.proxmox.node_facts
    description: Lists the contents of each disk.
"""
    examples = """
- name: Create two OSDs with their DBs on one NVMe, and two OSDs on another NVMe
  baremetal.proxmox.ceph_osd:
    config:
      - device: /dev/disk/by-id/ata-ST8000_A1
        db_device: /dev/disk/by-id/nvme-P4800_X
        db_size: 200
      - device: /dev/disk/by-id/ata-ST8000_A2
        db_device: /dev/disk/by-id/nvme-P4800_X
        db_size: 200
      - {device: /dev/disk/by-id/nvme-PM1733_Y, osds_per_device: 2, device_class: nvme}

- name: Wipe a used disk and create an OSD on it
  baremetal.proxmox.ceph_osd:
    config:
      - {device: /dev/disk/by-id/ata-ST8000_B7, wipe: true}
    allow_wipe: "{{ ceph_allow_wipe | default(false) }}"

- name: Replace the dead disk of osd.3
  baremetal.proxmox.ceph_osd:
    config:
      - {device: /dev/disk/by-id/ata-ST8000_C9, replaces: [3]}

- name: Drain and remove the OSD on a disk
  baremetal.proxmox.ceph_osd:
    config:
      - device: /dev/disk/by-id/ata-ST8000_A1
    state: absent
    cleanup: true
    drain_timeout: 86400
"""
    returns = """
mismatches:
  description: The settings of O(on_mismatch), each with C(subject), C(option), C(problem) and C(hint).
  returned: if there are any
  type: list
  elements: dict
  version_added: 0.8.0
osds:
  description: OSDs of this node, in check mode as they are now.
  returned: success
  type: list
  elements: dict
  sample:
    - id: 0
      uuid: 11111111-2222-4333-8444-555555555555
      device: /dev/disk/by-id/ata-ST8000_A1
      path: /dev/sdb
      up: true
      in: true
      device_class: hdd
      location: {host: pve1, root: default}
changes:
  description:
    - Steps in their order, in check mode those that would be taken. V(purge) and V(clean) remove what an interrupted run has
      left, V(forget) removes an unused volume, V(complete) creates the remaining OSDs on a disk, and V(configure) sets device
      class or CRUSH location.
  returned: unless O(state=gathered)
  type: list
  elements: dict
  sample: [{action: create, device: /dev/disk/by-id/ata-ST8000_A1}]
gathered:
  description: OSDs on the disks of this node as O(config) takes them.
  returned: with O(state=gathered)
  type: list
  elements: dict
  sample: [{device: /dev/disk/by-id/ata-ST8000_A1, device_class: hdd}]
revived:
  description: Numbers of the stopped OSDs that were started with O(start_failed=false).
  returned: if there are any
  type: list
  elements: int
problems:
  description: Reasons why nothing was changed.
  returned: when the module refuses to change anything
  type: list
  elements: str
  sample:
    - "config[0] (/dev/disk/by-id/ata-ST8000_B7): the disk is not empty, found filesystem ext4 (data). To wipe it, set wipe: true
      on this entry and allow_wipe: true for the run."
"""
