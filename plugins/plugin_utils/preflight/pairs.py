# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Findings about pairs of hosts. A fault of the network itself has one for each pair, so these are merged."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from ...module_utils.core.findings import Finding
from ..common.repeats import FEW, in_order
from .limits import number


@dataclass(frozen=True)
class Between(Finding):
    """C(common): the problem without hosts and measurements."""

    common: str = ""
    peers: tuple[str, ...] = ()
    milliseconds: float = 0.0


def merged(findings: Iterable[Finding]) -> list[Finding]:
    """Take findings of one level, because each host may have its own limits and overrides."""
    found: list[Finding] = []
    groups: dict[tuple[str, str, bool], list[Between]] = {}
    for one in findings:
        if isinstance(one, Between):
            groups.setdefault((one.path, one.common, one.warning), []).append(one)
        else:
            found.append(one)
    for group in groups.values():
        found += group if len(group) <= FEW else [_as_one(group)]
    return found


def _as_one(group: Sequence[Between]) -> Finding:
    worst = max(group, key=lambda one: one.milliseconds)
    problem = f"{worst.common} {_hosts(group)}"
    if worst.milliseconds:
        problem += f", found up to {number(round(worst.milliseconds, 1))} ms (to {worst.peers[0]})"
    return Finding(worst.path, problem, worst.hint, worst.host, worst.warning)


def _hosts(group: Sequence[Between]) -> str:
    pairs = [(one.host, peer) for one in group for peer in one.peers]
    counts = Counter(host for pair in pairs for host in pair)
    if len(pairs) == len(counts) * (len(counts) - 1) // 2:
        return f"between any two of {', '.join(in_order(counts))}"
    # one bad host, or two rooms
    first = counts.most_common(1)[0][0]
    far = {host for pair in pairs if first in pair for host in pair} - {first}
    near = counts.keys() - far
    if len(pairs) == len(near) * len(far) and all(len(far.intersection(pair)) == 1 for pair in pairs):
        return f"from {', '.join(in_order(near))} to {', '.join(in_order(far))}"
    return f"for {len(pairs)} pairs of {', '.join(in_order(counts))}"
