# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state of a running Ceph cluster, from the part C(ceph) of the result of node_info."""

from __future__ import annotations

from collections.abc import Iterable

from ...module_utils.ceph.health import osd_problem
from ...module_utils.machine.answer import CephCheckInfo, CephInfo


def first_answer(cephs: Iterable[CephInfo | None]) -> CephInfo | None:
    """Return the view of the first node that Ceph answers."""
    return next((one for one in cephs if one and one["answers"]), None)


def unmuted_checks(ceph: CephInfo) -> list[CephCheckInfo]:
    """Return the health checks to show, including those that do not fail a run."""
    return [check for check in ceph["health"]["checks"] if not check["muted"]]


def active_managers(ceph: CephInfo) -> list[str]:
    return [mgr["name"] for mgr in ceph["mgrs"] if mgr["state"] == "active"]


def good_osds(ceph: CephInfo) -> int:
    """Return the number of OSDs that are up and in."""
    return sum(osd_problem(osd["id"], osd) is None for osd in ceph["osds"])
