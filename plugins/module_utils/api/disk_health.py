# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Health of a node's disks, ZFS pools and LVM-thin pools."""

from __future__ import annotations

import json
from typing import Any

from ..core.errors import ProxmoxError
from ..machine import hangs
from ..machine.commands import Command
from ..machine.machine import Machine
from .client import Client

# With --readonly, LVM does not ask the kernel how full a pool is
THIN_POOLS = Command(
    (
        "lvs",
        "--reportformat",
        "json",
        "--select",
        "segtype=thin-pool",
        "-o",
        "vg_name,lv_name,data_percent,metadata_percent",
    )
)
ZFS_STATES = Command(("zpool", "list", "-H", "-o", "name,health"))
# Without the kernel module there are no pools, and asking for them would load it
ZFS = ("/dev/zfs", "/usr/sbin/zpool")


def read(machine: Machine, client: Client, node: str) -> dict[str, Any]:
    """Return the part C(disks) of node_info. If the API fails, the rest is returned with its C(error)."""
    found = {"zfs": [], **without_api(machine)}
    if has_zfs(machine):
        try:
            found["zfs"] = zfs_pools(client, node)
        except ProxmoxError as error:
            found["error"] = str(error)
    return found


def without_api(machine: Machine) -> dict[str, Any]:
    found = {"thin_pools": [], **smart(machine)}
    try:
        found["thin_pools"] = thin_pools(machine)
    except ProxmoxError as error:
        found.setdefault("unread", {})["thin-pools"] = str(error)
    return found


def smart(machine: Machine) -> dict[str, Any]:
    """Return C(failing_disks), and any C(damaged_disks), C(silent_disks) and C(unread) of node_info."""
    # Not at the top: most rounds of the watch do not need them
    from ..hardware import disks
    from ..hardware.devices import Devices
    from ..hardware.smart import damage

    found: dict[str, Any] = {"failing_disks": []}
    hung = []
    for name, health in disks.smart_survey(machine, Devices(machine)).items():
        if isinstance(health, hangs.Hung):
            hung.append(str(health))
        elif health is None:
            found.setdefault("silent_disks", []).append(name)
        elif health["passed"] is False:
            found["failing_disks"].append(name)
        elif signs := damage(health):
            found.setdefault("damaged_disks", {})[name] = [one.problem for one in signs]
    if hung:
        found["unread"] = {"smart": "; ".join(hung)}
    return found


def has_zfs(machine: Machine) -> bool:
    return all(machine.path(path).exists() for path in ZFS)


def zfs_pools(client: Client, node: str) -> list[dict[str, Any]]:
    from ..hardware import zfs

    path = f"/nodes/{node}/disks/zfs"
    return [zfs.health(client.get(f"{path}/{row['name']}")) for row in client.get(path)]


def zfs_states(machine: Machine) -> list[dict[str, Any]]:
    """Return each C(pool) with its C(state), without Proxmox VE."""
    if not has_zfs(machine):
        return []
    found = []
    has_pools = any(machine.path("/proc/spl/kstat/zfs").glob("*/state"))
    for line in (hangs.output(machine, ZFS_STATES, required=has_pools) or "").splitlines():
        pool, _tab, state = line.partition("\t")
        found.append({"pool": pool, "state": state})
    return found


def thin_pools(machine: Machine) -> list[dict[str, Any]]:
    """An inactive pool has no percentages."""
    has_pools = any(machine.path("/dev/mapper").glob("*_tmeta"))
    reports = json.loads(hangs.output(machine, THIN_POOLS, required=has_pools) or "{}").get("report", [])
    return [
        {
            "pool": f"{row['vg_name']}/{row['lv_name']}",
            "data_percent": float(row["data_percent"] or 0),
            "metadata_percent": float(row["metadata_percent"] or 0),
        }
        for report in reports
        for row in report["lv"]
    ]
