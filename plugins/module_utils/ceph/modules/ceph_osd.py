# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_osd)."""

from __future__ import annotations

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..osd.options import ARGUMENTS
from ..osd.run import OsdRun, converge, local


class CephOsd(Operation):
    module = "ceph_osd"
    arguments = ARGUMENTS
    planned = True
    api = True
    lock = True

    def __init__(self, connect: Callable[[AnsibleModule], OsdRun] = local) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module, self.connect)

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
options:
  config:
    description:
      - Disks, each with its OSDs.
    suboptions:
      device:
        description:
          - Whole disk, by a persistent name such as C(/dev/disk/by-id/…) or C(/dev/disk/by-path/…).
      db_device:
        description:
          - Disk for the database (DB) of the OSD. Several OSDs can share it. It must be empty or hold only DBs and WALs of this
            Ceph cluster. It is only wiped if it belongs to a cluster in O(config[].wipe_fsids).
          - Cannot be changed once the OSD exists.
      db_size:
        description: Size of the DB in GiB. The default is Ceph's C(bluestore_block_db_size), or else 10 % of the OSD.
      wal_device:
        description: Disk for the write-ahead log (WAL), as O(config[].db_device). By default, the WAL is stored with the DB.
      wal_size:
        description: Size of the WAL in GiB. The default is Ceph's C(bluestore_block_wal_size), or else 1 % of the OSD.
      device_class:
        description:
          - CRUSH device class, such as V(hdd), V(ssd) or V(nvme). Detected by Ceph unless set.
          - Also changes the class of existing OSDs.
      encrypted:
        description: Whether the OSD is encrypted. Cannot be changed once the OSD exists.
      osds_per_device:
        description: Number of OSDs on the disk. Cannot be combined with O(config[].db_device) or O(config[].wal_device).
      crush_location:
        description:
          - "Location in the CRUSH tree, such as V({rack: r1}) or V({root: fast}). Bucket types that are not given stay."
          - Types above C(host) move the node with all its OSDs. Missing buckets are created.
          - A C(host) other than this node moves only the OSD, permanently. It can only be combined with C(root).
      wipe:
        description:
          - Consent to wipe this disk, effective only together with O(allow_wipe). Without effect on an OSD of this cluster.
      wipe_fsids:
        description:
          - FSIDs of other Ceph clusters whose data on the disks of this entry is given up, including its DB and WAL devices.
          - Effective only together with O(config[].wipe) and O(allow_wipe). The FSID of this cluster is refused.
        version_added: 0.7.0
      replaces:
        description:
          - Numbers of dead OSDs of this node that the new OSD replaces. They are removed first, provided that they are down,
            their data disks are gone, and all placement groups are active without them.
          - Their DBs and WALs are removed from other disks. Those of other OSDs on the same disks stay.
          - Without effect if the disk already has its OSD.
  state:
    description:
      - V(present) creates missing OSDs, starts stopped ones, and sets device class and CRUSH location.
      - V(absent) drains and removes the OSDs on the listed disks and in O(osds).
      - V(gathered) changes nothing and returns the OSDs of the node as O(config) takes them.
  allow_wipe:
    description: Consent of the run to wipe the disks with O(config[].wipe=true).
  osds:
    description:
      - With O(state=absent), numbers of dead OSDs of this node whose data disks are gone. Their DBs and WALs are removed from
        other disks. Name other OSDs by their disk.
  cleanup:
    description:
      - With O(state=absent), whether the disks of the removed OSDs are wiped for other uses. This also applies to a disk whose
        OSD an interrupted run has removed already.
      - Without it, the volumes of the OSD stay, but Proxmox overwrites the beginning of their contents.
  force:
    description:
      - Numbers of OSDs to remove even if Ceph does not call it safe. Data may be lost.
  timeout:
    description: Time limit in seconds for OSDs to come up and in, and for other tasks on the disks of the node to finish.
  start_failed:
    description:
      - Start OSDs whose systemd unit has failed, and wait for all OSDs.
      - If V(false), only warn about them. A stopped OSD is still started, and gets a warning if it is not up within a minute.
  take_back_from:
    description:
      - The name of this node, if it has been reinstalled. The OSDs on its disks start with their numbers and their data, and are
        marked in if Ceph has marked them out by itself.
      - Refuses an OSD that ran on another host. No disk is wiped, despite O(allow_wipe).
    version_added: 0.6.0
  on_mismatch:
    description:
      - What to do if an existing OSD lacks the encryption, DB or WAL device of its entry, which only its creation can apply.
      - V(fail) fails after all other changes, unless O(take_back_from) is set.
    version_added: 0.8.0
  drain_timeout:
    description:
      - Time limit in seconds until Ceph calls each of the removed OSDs safe to destroy, and all placement groups are clean.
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
