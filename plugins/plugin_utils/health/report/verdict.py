# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The verdict with which the page of accept.yml begins."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Verdict:
    """C(color): a class of the page's style sheet."""

    title: str
    color: str
    reasons: list[str]


def of_acceptance(result: Mapping[str, Any]) -> Verdict:
    if result["errors"]:
        return Verdict("Has not passed the acceptance tests", "bad", result["errors"])
    by_status: dict[str, list[str]] = {"passed": []}
    known = set()
    for stage in result["stages"]:
        by_status.setdefault(stage["status"], []).append(stage["name"])
        known |= {one["id"] for one in (*stage["findings"], *stage["gaps"])}
    reasons = [f"{status.capitalize()}: {', '.join(names)}." for status, names in by_status.items() if names]
    if known:
        reasons.append(f"Accepted as known: {', '.join(sorted(known))}.")
    reasons.append("The checks of verify.yml find no problem.")
    if len(by_status) > 1:
        return Verdict("Has passed the acceptance tests that have run", "warn", reasons)
    return Verdict("Has passed the acceptance tests", "good", reasons)
