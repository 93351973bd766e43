# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sustained load that checks its data: stress-ng on memory, fio on empty disks."""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Sequence
from typing import Any

from ..core.errors import ProxmoxError
from ..hardware import disks, sysfs
from ..machine.machine import Machine
from .disk_latency import BROKEN, FIO
from .disk_targets import MARGIN, Target, reserved
from .load import Guard, document, last_line

_EDAC = "/sys/devices/system/edac/mc"
# stress-ng(1): a stressor has failed. Other codes mean that it could not run.
_FAILED = 2


def ecc_errors(machine: Machine) -> dict[str, int]:
    """Return the C(corrected) and C(uncorrected) errors since the boot. Empty if no memory controller counts them."""
    found: dict[str, int] = {}
    for name in sysfs.names(machine, _EDAC):
        if name.startswith("mc"):
            for kind, file in (("corrected", "ce_count"), ("uncorrected", "ue_count")):
                found[kind] = found.get(kind, 0) + (sysfs.number(machine, f"{_EDAC}/{name}/{file}") or 0)
    return found


def _errors(machine: Machine) -> int:
    return sum(ecc_errors(machine).values())


def of_memory(machine: Machine, guard: Guard, share: float, seconds: int) -> dict[str, Any]:
    available = re.search(r"(?m)^MemAvailable:\s*(\d+) kB", machine.read("/proc/meminfo") or "")
    if available is None:
        raise ProxmoxError("/proc/meminfo does not tell how much memory is available.")
    size, before = int(int(available[1]) * share) << 10, _errors(machine)
    # one processor stays free for corosync
    workers = max((os.cpu_count() or 1) - 1, 1)
    load = ["--vm", workers, "--vm-bytes", size, "--vm-keep", "--verify", "--timeout", seconds, "--temp-path", "/run"]
    output = guard.run(["stress-ng", *load], seconds)
    if output.rc not in (0, _FAILED):
        raise ProxmoxError(f"stress-ng: {last_line(output)}")
    return {"bytes": size, "corrupted": output.rc == _FAILED, "ecc_errors": _errors(machine) - before}


def of_disks(machine: Machine, guard: Guard, targets: Sequence[Target], seconds: int) -> list[dict[str, Any]]:
    """All empty ones at once."""
    empty = [one for one in targets if one.method == "raw"]
    if not empty:
        return []
    options = ["--rw=randwrite", "--bs=256k", "--direct=1", "--ioengine=psync", f"--runtime={seconds}"]
    options += ["--verify=crc32c", "--verify_backlog=64", "--verify_fatal=1", "--verify_state_save=0"]
    with contextlib.ExitStack() as stack:
        for one in empty:
            path = stack.enter_context(reserved(machine, one))
            options += [f"--name={one.name}", f"--filename={path}", f"--offset={MARGIN}"]
            options += [f"--size={one.disk['size'] - 2 * MARGIN}"]
        jobs = {job["jobname"]: job for job in document(guard.run([*FIO, *options], seconds), "fio")["jobs"]}
    for name, job in jobs.items():
        if job["error"] and job["error"] not in BROKEN:
            raise ProxmoxError(f"fio cannot test {name}: {os.strerror(job['error'])}.")
    return [
        {
            "name": one.name,
            "serial": one.disk["serial"],
            "bytes": jobs[one.name]["write"]["io_bytes"],
            "verified": jobs[one.name]["read"]["io_bytes"],
            "error": os.strerror(jobs[one.name]["error"]) if jobs[one.name]["error"] else None,
            "smart": disks.smart_health(machine, one.path),
        }
        for one in empty
    ]
