# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide whether to upgrade a fresh node before it uses Ceph."""

from __future__ import annotations

from ...module_utils.apt import ceph_keys
from ...module_utils.machine.answer import NodeInfo

_SERVERS = ("ceph-base", "corosync-qnetd", "proxmox-backup-server")


def upgrade_due(node: NodeInfo, *, own_ceph: bool, external_ceph: bool) -> bool:
    """C(node): from node_info. The switches tell which kind of Ceph cluster the inventory has."""
    # the installation upgrades all packages itself
    if not node["proxmox"]["installed"] or node["unfinished"]["install"]:
        return False
    if node["cluster"]["member"] or node["guests"] != 0 or any(map(node["packages"].get, _SERVERS)):
        return False
    return own_ceph or bool(external_ceph and ceph_keys.outdated(node["packages"].get(ceph_keys.LIBRARY)))
