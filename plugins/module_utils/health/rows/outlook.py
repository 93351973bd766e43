# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a healthy cluster has to plan for."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ..check import Consumer, Context, Fault, Faults, Rows, Severity

ROWS = Rows()
_PLANNING = dict.fromkeys((Consumer.VERIFY, Consumer.WATCH), "This is planning advice")


@dataclass
class Support:
    """The C(end) of a release's support and the C(days) until then, None if it has not been announced."""

    name: str
    end: str | None
    days: int | None


@dataclass
class Memory:
    """The memory of each node, and what all guests together are promised, in bytes."""

    sizes: Sequence[int]
    promised: int


@ROWS.add(
    "support/{release}",
    Support,
    title="Support for a release, such as `ceph-squid`, ends within {limit} days",
    advice="Plan the upgrade to the next release",
    severity=Severity.WARNING,
    limit=90,
    left_out=_PLANNING,
)
def support(reading: Support, context: Context) -> Faults:
    if reading.days is not None and reading.days < context.check.limit:
        verb = "ended" if reading.days < 0 else "ends"
        names = {"release": reading.name.lower().replace(" ", "-")}
        yield Fault(f"support {verb} on {reading.end}", names, context.check.advice, host=reading.name)


@ROWS.add(
    "memory",
    Memory,
    title="The remaining nodes would not have enough memory for all guests if the largest node failed",
    advice="Add memory or a node",
    severity=Severity.WARNING,
    left_out=_PLANNING,
)
def memory(reading: Memory, context: Context) -> Faults:
    if len(reading.sizes) > 1 and reading.promised > sum(reading.sizes) - max(reading.sizes):
        yield Fault("If a node fails, the others do not have enough memory for all guests", hint=context.check.advice)
