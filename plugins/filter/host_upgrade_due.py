# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: host_upgrade_due
short_description: Decide whether to upgrade a fresh node before it uses Ceph
version_added: 0.2.0
description:
  - The packages of the ISO reject the keys of a current Ceph.
  - A node is not fresh if it is in a cluster, or has guests, Ceph, a backup server or a QDevice server.
options:
  _input:
    description:
      - RV(baremetal.proxmox.node_info#module:node) of the host, with the packages C(ceph-base), C(corosync-qnetd),
        C(libpve-storage-perl) and C(proxmox-backup-server).
    type: dict
    required: true
  mons:
    description: Ceph monitors (variable C(pve_ceph_mons)).
    type: list
    elements: str
    required: true
  external:
    description: Number of storages on external Ceph clusters.
    type: int
    required: true
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
due: "{{ machine.node | baremetal.proxmox.host_upgrade_due(mons=['pve1'], external=0) }}"
"""

RETURN = r"""
_value:
  description: Whether to upgrade all packages.
  type: bool
"""

from collections.abc import Callable, Sequence

from ..module_utils.node.answer import NodeInfo
from ..plugin_utils.host.upgrade import upgrade_due


def host_upgrade_due(node: NodeInfo, mons: Sequence[str], external: int) -> bool:
    return upgrade_due(node, own_ceph=bool(mons), external_ceph=bool(external))


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"host_upgrade_due": host_upgrade_due}
