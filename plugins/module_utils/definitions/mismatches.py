# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Given settings that an existing pool or OSD lacks, and that only its creation could have applied."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import Any, Literal

from ..core.errors import ProxmoxError
from .option import option
from .running_module import RunningModule


@dataclass(frozen=True, kw_only=True)
class MismatchOptions:
    on_mismatch: Literal["fail", "warn"] = option("fail", added="0.8.0")
    """What to do if an existing OSD or ZFS pool lacks a setting of its item that only its creation can apply. For an OSD, these
    are encryption and the DB and WAL devices, and for a pool, the RAID level and C(ashift).

    V(fail) fails after all other changes, unless the module takes back the disks of a reinstalled node."""


@dataclass(frozen=True)
class Mismatch:
    """C(subject): the name of the pool or OSD. C(problem) names it, too."""

    subject: str
    option: str
    problem: str
    hint: str

    def __str__(self) -> str:
        return f"{self.problem}. {self.hint}."


def report_mismatches(
    module: RunningModule, mismatches: Sequence[Mismatch], result: dict[str, Any], *, fails: bool
) -> dict[str, Any]:
    """Return the result with them, or fail. The module has made its changes, so none of them keeps a disk from being replaced."""
    if not mismatches:
        return result
    result = {**result, "mismatches": list(map(asdict, mismatches))}
    if fails:
        raise ProxmoxError("\n".join(map(str, mismatches)), **result)
    for mismatch in mismatches:
        module.warn(str(mismatch))
    return result
