# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(pbs_disk)."""

from __future__ import annotations

import contextlib
from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...api.product import BACKUP_SERVER
from ...definitions.operation import Operation, Result
from ...definitions.option import as_arguments, read_options
from ...storage.converge import set_up_disks
from ...storage.file_systems import FileSystem
from ..options import DatastoreDiskOptions


class PbsDisk(Operation):
    module = "pbs_disk"
    options = DatastoreDiskOptions
    planned = True
    api = True

    def __init__(self, connect: Callable[..., Client] = Client.local) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(DatastoreDiskOptions, module.params)
        wanted = [FileSystem.from_config(as_arguments(item)) for item in options.config]
        with contextlib.closing(self.connect(BACKUP_SERVER, reads=module.check_mode)) as client:
            return set_up_disks(module, client, wanted, on_mismatch=options.on_mismatch)

    documentation = """
short_description: Create file systems for datastores on Proxmox Backup Server
description:
  - Creates file systems or ZFS pools on empty disks and mounts them below C(/mnt/datastore).
    M(baremetal.proxmox.pbs_datastore) creates datastores in them.
  - Takes over a local disk or ZFS pool that holds a datastore, as after a reinstallation. To find out, it mounts or imports it
    read-only for a moment, also in check mode.
  - Starts the stopped mount unit of a listed file system, unless the mount would hide files.
  - The module checks all disks before it changes any, and fails if one of them holds anything else. It never wipes a disk.
  - Replaces disks of ZFS pools that have failed. In O(config), put the new disk in the place of the old one. The module starts
    the resilver and does not wait for it.
  - A disk without partitions, file systems or other signatures counts as empty, even if it has encrypted data without a header.
  - Run it on the backup server, as root.
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
    details:
      - Also checks the disks if Proxmox Backup Server is not installed yet.
  diff_mode:
    support: full
  platform:
    platforms: debian
    support: full
"""
    examples = """
- name: Create a file system for a datastore
  baremetal.proxmox.pbs_disk:
    config:
      - {name: store1, devices: [/dev/disk/by-id/ata-SAMSUNG_S5Y1NX0], filesystem: xfs}
"""
    returns = """
mismatches:
  description: The settings of O(on_mismatch), each with C(subject), C(option), C(problem) and C(hint).
  returned: if there are any
  type: list
  elements: dict
  version_added: 0.8.0
changes:
  description: The file systems that were created, and the disks that were taken over or replaced, in this order.
  returned: success
  type: list
  elements: dict
  sample:
    - {name: store1, path: /mnt/datastore/store1, devices: [/dev/disk/by-id/ata-SAMSUNG_S5Y1NX0], filesystem: xfs}
"""
