# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Given settings that an existing pool or OSD lacks, and that only its creation could have applied."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import Any

from ..core.errors import ProxmoxError
from .running_module import RunningModule

ARGUMENTS: dict[str, dict[str, Any]] = {"on_mismatch": {"type": "str", "choices": ["fail", "warn"], "default": "fail"}}


@dataclass(frozen=True)
class Mismatch:
    """C(subject): the name of the pool or OSD. C(problem) names it, too."""

    subject: str
    option: str
    problem: str
    hint: str

    def __str__(self) -> str:
        return f"{self.problem}. {self.hint}."


def report_mismatches(module: RunningModule, mismatches: Sequence[Mismatch], result: dict[str, Any]) -> dict[str, Any]:
    """Return the result with them, or fail. The module has made its changes, so none of them keeps a disk from being replaced."""
    if not mismatches:
        return result
    result = {**result, "mismatches": list(map(asdict, mismatches))}
    if module.params["on_mismatch"] == "fail" and not module.params.get("take_back_from"):
        raise ProxmoxError("\n".join(map(str, mismatches)), **result)
    for mismatch in mismatches:
        module.warn(str(mismatch))
    return result
