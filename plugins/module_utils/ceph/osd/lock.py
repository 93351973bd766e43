# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One change of OSDs at a time on a node. The next run waits for one that continues after Ansible has gone."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from typing import Any

from ...api.client import Client
from ...api.product import ACTIVE_TASKS
from ...core.wait import Deadline
from ...hardware.sysfs import names
from ...machine.files import try_lock
from ...machine.machine import Machine, Unreadable

LOCK = "/run/baremetal-proxmox-ceph-osd.lock"
TASKS = ("cephcreateosd", "cephdestroyosd", "wipedisk")


@contextlib.contextmanager
def exclusive(machine: Machine, deadline: Deadline) -> Iterator[None]:
    """Holds this node's lock. Raises Timeout while another run has it."""
    path = machine.path(LOCK)
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a") as file:
        what = "another run of ceph_osd on this node to finish"
        deadline.until(what, lambda: (try_lock(file.fileno()), "still running"))
        yield


def settle(client: Client, machine: Machine, deadline: Deadline) -> None:
    """Waits until nothing creates or removes OSDs here. It may outlive the run that started it."""

    def probe() -> tuple[bool, Any]:
        rows = client.get(f"/nodes/{client.node}/tasks", **ACTIVE_TASKS)
        found = [
            f"task {row['type']} {row.get('id', '')}".strip()
            for row in rows
            if row["type"] in TASKS and not row.get("endtime")
        ]
        for name in names(machine, "/proc"):
            if name.isdigit() and _creates_osds(command := _command(machine, name)):
                found.append(f"process {name} ({' '.join(command[:4])})")
        return not found, ", ".join(found)

    deadline.until("tasks that create or remove OSDs on this node to finish", probe, interval=1.0)


def _command(machine: Machine, process: str) -> list[str]:
    try:
        raw = machine.read_bytes(f"/proc/{process}/cmdline") or b""
    except Unreadable:
        return []
    return raw.decode(errors="replace").rstrip("\0").split("\0")


def _creates_osds(command: list[str]) -> bool:
    programs = [word.rpartition("/")[2] for word in command[:2]]
    return "ceph-volume" in programs or (programs[:1] == ["ceph-osd"] and "--mkfs" in command)
