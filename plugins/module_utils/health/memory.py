# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How short of memory a machine is.

Facts: the kernel's Documentation/accounting/psi.rst, and its message in mm/oom_kill.c.
"""

from __future__ import annotations

import re

from ..machine import hangs
from ..machine.commands import Command
from ..machine.machine import Machine, Unreadable

KILL_HOURS = 24
# Whose memory has run out: that of the machine, or the limit of a container or a service
HOST, LIMIT = "host", "limit"
KERNEL_ERRORS = Command(
    ("journalctl", "--dmesg", "--priority=err", f"--since=-{KILL_HOURS}h", "--output=cat", "--quiet", "--no-pager")
)
_KILL = re.compile(r"^(.*)Killed process \d+ \((.*?)\) total-vm", re.MULTILINE)


def _number(text: str | None, pattern: str) -> float | None:
    found = re.search(rf"^{pattern}([\d.]+)", text or "", re.MULTILINE)
    return float(found[1]) if found else None


def read_free_percent(machine: Machine) -> float | None:
    """MemAvailable lacks ZFS's cache, which shrinks on demand. Huge pages are set aside, and do not count at all."""
    text = machine.read("/proc/meminfo")
    total, available, huge = (_number(text, rf"{name}:\s+") for name in ("MemTotal", "MemAvailable", "Hugetlb"))
    if not total or available is None:
        return None
    cache_bytes = _number(machine.read("/proc/spl/kstat/zfs/arcstats"), r"size\s+\d+\s+") or 0
    return 100 * (available + cache_bytes / 1024) / max(total - (huge or 0), 1)


def read_stalled_percent(machine: Machine) -> float | None:
    """The share of the last five minutes in which tasks waited for memory. A container would see that of its host."""
    try:
        text = None if machine.container() else machine.read("/proc/pressure/memory")
    except Unreadable:
        # with psi=0 on the kernel's command line
        return None
    return _number(text, "some .*avg300=")


def list_kills(machine: Machine) -> dict[str, list[str]]:
    """Return the recently killed programs by C(HOST) or C(LIMIT). The counter spares most machines the journal."""
    if not _number(machine.read("/proc/vmstat"), "oom_kill "):
        return {}
    found: dict[str, list[str]] = {}
    for reason, program in _KILL.findall(hangs.output(machine, KERNEL_ERRORS) or ""):
        found.setdefault(LIMIT if "cgroup" in reason else HOST, []).append(program)
    return found
