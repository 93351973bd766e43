# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide whether to upgrade a fresh node before it uses Ceph. The filter host_upgrade_due documents the arguments."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils.node import ceph_keys

_SERVERS = ("ceph-base", "corosync-qnetd", "proxmox-backup-server")


def host_upgrade_due(node: Mapping[str, Any], mons: Sequence[str], external: int) -> bool:
    # the installation upgrades all packages itself
    if not node["proxmox"]["installed"] or node["unfinished"]["install"]:
        return False
    if node["cluster"]["member"] or node["guests"] != 0 or any(map(node["packages"].get, _SERVERS)):
        return False
    return bool(mons or (external and ceph_keys.outdated(node["packages"].get(ceph_keys.LIBRARY))))
