# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The memory of one machine."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ...core.findings import listed
from ..check import OFTEN, Context, Fault, Faults, Rows, Severity
from ..memory import HOST, KILL_HOURS

ROWS = Rows()
_STALLED_PERCENT = 10
# With more than this, what stalls is a container or a service at its own limit
_AMPLE_PERCENT = 25
_LASTING_SECONDS = 600


@dataclass
class Memory:
    """None for what the machine does not tell."""

    free_percent: float | None
    stalled_percent: float | None


@dataclass
class Kills:
    scope: str
    programs: Sequence[str]


@ROWS.add(
    "low-memory/{node}",
    Memory,
    title=f"Less than {{limit}}% of the memory is free, or tasks waited for it for {_STALLED_PERCENT}% of five minutes",
    advice="Move or shrink guests, or add memory",
    severity=Severity.WARNING,
    limit=5,
)
def memory(reading: Memory, context: Context) -> Faults:
    free, stalled = reading.free_percent, reading.stalled_percent or 0
    reasons = []
    if free is not None and free < context.check.limit:
        reasons.append(f"only {free:.1f}% is free, including caches")
    if stalled >= _STALLED_PERCENT and (free is None or free < _AMPLE_PERCENT):
        reasons.append(f"tasks waited for it for {stalled:.0f}% of the last five minutes")
    if reasons:
        yield Fault(f"memory is short: {', and '.join(reasons)}", hint=context.check.advice, patience=_LASTING_SECONDS)


@ROWS.add(
    "oom/{node}/{scope}",
    Kills,
    title="The kernel has killed a process in the last {limit} hours, because the `host` or a `limit` ran out of memory",
    advice="Read 'journalctl -k'. Move or shrink guests, or raise the limit",
    severity=Severity.WARNING,
    limit=KILL_HOURS,
    rounds=OFTEN,
)
def kills(reading: Kills, context: Context) -> Faults:
    cause = "the host ran out of memory" if reading.scope == HOST else "a container or service reached its memory limit"
    text = f"{cause} in the last {KILL_HOURS} hours, and the kernel killed {listed(sorted(set(reading.programs)))}"
    yield Fault(text, {"scope": reading.scope}, context.check.advice)
