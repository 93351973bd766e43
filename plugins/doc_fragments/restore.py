# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  backup_storage:
    description: The only storage on which to look for backups. By default, all storages for backups have to answer.
    type: str
  storages:
    description: New storages for the volumes, by the names of the old ones. The key C(*) stands for all others.
    type: dict
    default: {}
  check_space:
    description:
      - Require that the storages have room. A storage that compresses may need less than the module reckons.
      - A backup server does not tell how much of a VM's disk is used. If the whole disk does not fit on a thin storage, a restore
        only warns, but a drill fails.
    type: bool
    default: true
  spare_vmid:
    description:
      - Temporary copies get the first VMID from this one on that has no guest and no volume.
      - If the datacenter option C(next-id) enforces a range without this VMID, they get the last free VMID of that range.
    type: int
    default: 9000000
notes:
  - The module is refused while another run holds the cluster, see M(baremetal.proxmox.cluster_gate).
  - It first removes or completes what an interrupted restore or drill has left, and nothing else.
"""
