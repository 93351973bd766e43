# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ZFS pools of a backup server.

Its API describes a pool as that of a node does, but fails on a spare that has failed or is in use: the parser expects
numbers after the state (src/tools/disks/zpool_status.rs). Then, and while the API is down, zpool itself is asked.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, cast

from ..api import disk_health
from ..core.errors import ProxmoxError
from ..hardware import zfs
from ..machine import hangs
from ..machine.commands import Command
from ..machine.machine import Machine
from .check import Data

if TYPE_CHECKING:
    from ..machine.answer import ZfsPoolInfo

STATUS = Command(("zpool", "status", "-p", "-P"), ("pool",))
_FIELD = re.compile(r"^ *([a-z]+):", re.MULTILINE)
# A class such as "logs" only has a name, and a spare has no counters
_VDEV = re.compile(
    r"\t(?P<indent> *)(?P<name>\S+)\s*(?P<state>[A-Z]+)?(?: +(?P<read>\d+) +(?P<write>\d+) +(?P<cksum>\d+))?(?P<msg>.*)"
)


@dataclass
class Pools:
    """C(pools): as in node_info. C(errors): why some of them only have their state."""

    pools: list[ZfsPoolInfo] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)


def read(machine: Machine, ask_api: Callable[[str], Data]) -> Pools:
    found = Pools()
    # zpool first: if it hangs, it would also block a worker of the API
    for listed in disk_health.zfs_states(machine):
        try:
            details = zfs.health(read_tree(machine, ask_api, listed["pool"]))
        except ProxmoxError as error:
            details = {}
            found.errors.append(str(error))
        if details.get("disks") == []:
            # a degraded pool without a failed disk would pass for one that is resilvering
            del details["disks"]
        found.pools.append(cast("ZfsPoolInfo", details | listed))
    return found


def read_tree(machine: Machine, ask_api: Callable[[str], Data], pool: str) -> Data:
    try:
        return ask_api(f"/nodes/localhost/disks/zfs/{pool}")
    except ProxmoxError:
        return _parse(pool, hangs.output(machine, STATUS, required=True, pool=pool) or "")


def _parse(pool: str, status: str) -> Data:
    """Return the output of C(zpool status) in the form of the API."""
    parts = _FIELD.split(status)
    fields = dict(zip(parts[1::2], parts[2::2], strict=True))
    if "config" not in fields:
        raise ProxmoxError(f"'zpool status {pool}' lists no disks.")
    _heading, *lines = fields.pop("config").strip().splitlines()
    tree: dict[str, Any] = {key: " ".join(text.split()) for key, text in fields.items()}
    tree["name"] = pool
    parents = [tree]
    for line in lines:
        if match := _VDEV.match(line):
            vdev = match.groupdict()
            depth = len(vdev.pop("indent")) // 2
            del parents[depth + 1 :]
            parents[-1].setdefault("children", []).append(vdev)
            parents.append(vdev)
    return tree
