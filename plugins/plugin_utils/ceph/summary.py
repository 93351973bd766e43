# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lines on Ceph in the summary of a verification."""

from __future__ import annotations

from ...module_utils.machine.answer import CephInfo
from .status import active_managers, good_osds, unmuted_checks


def _standbys(count: int) -> str:
    return "1 standby" if count == 1 else f"{count} standbys"


def ceph_summary(ceph: CephInfo) -> list[str]:
    checks = [check["check"] for check in unmuted_checks(ceph)]
    quorum = sum(1 for mon in ceph["mons"] if mon["in_quorum"])
    active = active_managers(ceph)
    lines = [
        f"Ceph     {ceph['health']['status']}{' (' + ', '.join(checks) + ')' if checks else ''}",
        f"Ceph     {quorum} of {len(ceph['mons'])} monitors in quorum, manager {', '.join(active) or 'NONE'} and"
        f" {_standbys(len(ceph['mgrs']) - len(active))}",
        f"Ceph     {good_osds(ceph)} of {len(ceph['osds'])} OSDs up and in",
    ]
    for pool in ceph["pools"]:
        lines.append(f"Pool     {pool['name']}: {pool['type']}, {pool['size']}/{pool['min_size']}")
    spare = sum(1 for mds in ceph["mds"] if mds["state"] == "up:standby")
    for one in ceph["filesystems"]:
        lines.append(f"CephFS   {one['name']}: active on {', '.join(one['active']) or 'NONE'}, {_standbys(spare)}")
    if ceph["rgw"]:
        lines.append(f"S3       object gateways on {', '.join(sorted(str(one['host']) for one in ceph['rgw']))}")
    return lines
