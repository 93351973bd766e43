# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks of the disks that a node brings along. The phases that use them would only refuse them after the join."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ...module_utils.core.findings import Finding, listed
from .limits import Machine
from .machine import OSD_DEVICES, Check, find, may_wipe, wipe_hint


def local_storage(machine: Machine) -> Iterator[Finding]:
    """What M(node_storage) has refused in check mode. A hook may still prepare the disks."""
    for problem in machine.declared.get("storage_problems", ()):
        yield machine.finding("storage_device_usable", problem, warning=bool(machine.declared.get("hooks")))
    if failure := machine.declared.get("storage_failure"):
        problem = f"pve_storage_local: the disks could not be checked: {failure}"
        yield machine.finding("storage_device_usable", problem, "They are checked again after the join", warning=True)


def old_osds(machine: Machine) -> Iterator[Finding]:
    """An OSD keeps the ID of its cluster when it is purged."""
    known = machine.ceph_osds
    if known is None:
        return
    for osd in machine.osds:
        name, own = osd.get("device"), _osds_on(machine, osd.get("device"))
        existing = {uuid: title for uuid, title in own.items() if uuid in known}
        for uuid, title in existing.items():
            host, node = known[uuid].partition(".")[0], machine.declared["name"]
            if machine.declared.get("rejoining") and host not in ("", node):
                problem = f"pve_ceph_osds: {name} holds {title}, which ran on {host}, not on {node}"
                yield machine.finding("osd_device_empty", problem, "Take the disk out of the list for now")
        if existing:
            continue
        if own and not may_wipe(machine, osd):
            yield _purged(machine, name, list(own.values()), wipe_hint(machine))
        for other in (osd.get(key) for key in OSD_DEVICES[1:]):
            if purged := [title for uuid, title in _osds_on(machine, other).items() if uuid not in known]:
                yield _purged(
                    machine, other, purged, "A disk for DBs and WALs is never wiped. Remove these parts first"
                )


def _osds_on(machine: Machine, name: str | None) -> dict[str, str]:
    """The names of the OSDs by their UUIDs. The check C(osds) refuses those of other clusters."""
    disk: dict[str, Any] = find(machine, name) or {"contents": []}
    return {
        entry["osd_fsid"].lower(): f"osd.{entry['osd_id']}"
        for entry in disk["contents"]
        if entry["what"] == "ceph_osd"
        and entry.get("osd_fsid")
        and (entry["cluster_fsid"] or "").lower() == machine.ceph_fsid
    }


def _purged(machine: Machine, name: str | None, osds: list[str], hint: str) -> Finding:
    problem = f"pve_ceph_osds: {name} is not empty: it holds {listed(osds)}, which the cluster no longer has"
    return machine.finding("osd_device_empty", problem, hint)


CHECKS: tuple[Check, ...] = (local_storage, old_osds)
