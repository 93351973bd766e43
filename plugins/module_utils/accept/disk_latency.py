# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The latency of single writes with their flush, with fio."""

from __future__ import annotations

import errno
import os
import tempfile
from typing import Any

from ..core.errors import ProxmoxError
from ..machine.machine import Machine
from .disk_targets import MARGIN, Target, medium, reserved
from .load import Guard, Suffering, document

# With threads, all of it ends with the module
FIO = ("fio", "--thread", "--output-format=json", "--time_based", "--randrepeat=0", "--allow_file_create=0")
# What a disk is to blame for. fio reports wrong data as EILSEQ.
BROKEN = (errno.EIO, errno.ENXIO, errno.ENODATA, errno.EILSEQ, errno.ETIMEDOUT, errno.EREMOTEIO)
_FILE = 16 << 20
_AREA = 1 << 30


def measure(machine: Machine, guard: Guard, target: Target, seconds: int) -> dict[str, Any]:
    """C(ms) is the median, and C(worst_ms) the slowest request. A disk that fails has an C(error) instead."""
    found = {"name": target.name, "method": target.method, "kind": target.kind, "serial": target.disk["serial"]}
    found["medium"] = medium(target.disk)
    try:
        return found | _by_method(machine, guard, target, seconds)
    except Suffering:
        raise
    except (ProxmoxError, OSError) as error:
        return found | {"error": str(error)}


def _by_method(machine: Machine, guard: Guard, target: Target, seconds: int) -> dict[str, Any]:
    if target.method == "read":
        # fio takes colons for separators, which kernel names of disks do not have
        return _fio(guard, "read", ["--readonly", f"--filename={target.path}", "--direct=1"], seconds)
    if target.method == "raw":
        area = [f"--offset={MARGIN}", f"--size={min(target.disk['size'] - 2 * MARGIN, _AREA)}"]
        with reserved(machine, target) as path:
            return _fio(guard, "write", [f"--filename={path}", "--direct=1", "--fdatasync=1", *area], seconds)
    with tempfile.TemporaryFile(dir=machine.path(target.path), buffering=0) as file:
        file.write(os.urandom(_FILE))
        os.fsync(file.fileno())
        path = f"/proc/{os.getpid()}/fd/{file.fileno()}"
        return _fio(guard, "write", [f"--filename={path}", "--fdatasync=1", f"--size={_FILE}"], seconds)


def _fio(guard: Guard, direction: str, options: list[str], seconds: int) -> dict[str, Any]:
    job = ["--name=latency", f"--rw=rand{direction}", "--bs=4k", "--ioengine=psync", f"--runtime={seconds}"]
    answer = document(guard.run([*FIO, *job, *options], seconds), "fio")["jobs"][0]
    if error := answer.get("error"):
        return {"error": f"fio: {os.strerror(error)}", "broken": error in BROKEN}
    if not answer[direction]["total_ios"]:
        return {"error": "fio: no request has ended", "broken": True}
    parts = [answer[direction]["clat_ns"]]
    if "percentile" not in parts[0]:
        return {"error": "fio has reported no latency"}
    # fio never flushes if the first write outlasts the test
    flushes = answer.get("sync", {}).get("lat_ns", {})
    if direction == "write" and "percentile" in flushes:
        parts.append(flushes)
    median = sum(one["percentile"]["50.000000"] for one in parts)
    worst = max(one.get("max", median) for one in parts)
    return {"ms": round(median / 1e6, 3), "worst_ms": round(worst / 1e6, 3)}
