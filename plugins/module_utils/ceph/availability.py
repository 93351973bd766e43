# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether Ceph serves its data. After an outage, that is the case hours before it is healthy."""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Any

from .health import CephWait, checks, counts
from .verdicts import inactive

# Health checks that pass by themselves, once Ceph has copied what some OSDs have missed
RECOVERING = ("OBJECT_MISPLACED", "PG_DEGRADED")
_OF_PLACEMENT_GROUPS = "PG_AVAILABILITY"
_OF_FILE_SYSTEMS = ("FS_DEGRADED", "MDS_ALL_DOWN")


def await_data(waits: CephWait, accept: Collection[str], warn: Callable[[str], None]) -> None:
    """Wait until guests can use their disks, and warn of the health checks that remain. Raises Timeout."""

    def list_checks() -> list[dict[str, Any]]:
        return [check for check in checks(waits.ceph.command("health", detail="detail")) if counts(check, accept)]

    def describe_outage() -> str | None:
        # the health check leaves out placement groups that have been inactive for less than a minute
        if _OF_PLACEMENT_GROUPS not in accept and (states := inactive(waits.ceph.command("status"))):
            return states
        return _summarize([check for check in list_checks() if check["check"] in _OF_FILE_SYSTEMS]) or None

    waits.until("Ceph's data to be available", describe_outage)
    if remaining := list_checks():
        is_recovering = any(check["check"] in RECOVERING for check in remaining)
        state = "is still recovering" if is_recovering else "is not healthy"
        warn(f"Ceph {state}, but its data is available: {_summarize(remaining)}. See 'ceph status'.")


def _summarize(found: list[dict[str, Any]]) -> str:
    return "; ".join(f"{check['check']}: {check['summary']}" for check in found)
