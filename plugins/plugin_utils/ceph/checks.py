# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which of Ceph's health checks concern a run."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ...module_utils.ceph.health import counts
from ...module_utils.machine.answer import CephCheckInfo, CephInfo

_OF_DATA = (
    "OSD_DOWN", "OSD_HOST_DOWN", "OSD_ORPHAN", "TOO_FEW_OSDS", "PG_AVAILABILITY", "PG_DEGRADED", "OBJECT_MISPLACED",
)  # fmt: skip
_OF_FILES = ("FS_DEGRADED", "FS_WITH_FAILED_MDS", "MDS_ALL_DOWN", "MDS_UP_LESS_THAN_MAX", "MDS_INSUFFICIENT_STANDBY")
# What a change of each kind is to cure, or causes for a while
BEARING = {
    "mons": ("MON_DOWN",),
    "mgrs": ("MGR_DOWN",),
    "mds": _OF_FILES,
    "osds": _OF_DATA,
    "data": ("PG_AVAILABILITY", *_OF_FILES),
}


def _checks(ceph: CephInfo) -> list[CephCheckInfo]:
    return list((ceph.get("health") or {}).get("checks", ()))


def reported(ceph: CephInfo, accept: Collection[str]) -> list[str]:
    return [check["check"] for check in _checks(ceph) if counts(check, accept)]


def unrelated(before: CephInfo, changed: Iterable[str]) -> list[str]:
    """Return the checks that were there before a run, and that do not bear on the kinds of things that it has changed."""
    found = set(reported(before, ()))
    # placement groups follow an OSD that is down after some seconds
    found |= set(_OF_DATA) if "OSD_DOWN" in found else set()
    return sorted(found.difference(*(BEARING[kind] for kind in changed)))
