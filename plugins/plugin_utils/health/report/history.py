# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The runs that history_info returns, in words."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils.core.findings import one_line
from ....module_utils.core.words.readable import describe_line
from ....module_utils.history.events import BEGUN, FAILED, Origin
from ....module_utils.lease.record import moment

Row = Mapping[str, Any]
CLAIM = "Names and commits are what each controller has claimed. The cluster does not verify them."
UNFINISHED = "An unfinished run is still at work, was interrupted, or could not record its end."
_MARKS = {BEGUN: " [begun, outcome unknown]", FAILED: " [failed, may be partly done]"}


def heading(run: Row) -> str:
    return one_line(f"{moment(run['time'])}, {Origin.of(run)}: {run['result']}")


def _change(change: Row) -> str:
    return one_line(f"{describe_line(change['change'])}{_MARKS.get(change['state'], '')}")


def summary(run: Row) -> str:
    """Return one line for the report."""
    changes = [_change(one) for one in run["changes"]]
    if more := run["count"] - len(changes):
        changes.append(f"{more} more")
    return f"{heading(run)} ({'; '.join(changes)})"


def page(found: Row, wanted: str) -> Iterator[str]:
    """The latest run comes last, next to the prompt."""
    runs = found["runs"]
    if older := found["total"] - len(runs):
        yield f"Earlier runs: {older}. To see them, raise pve_history_runs."
    elif found["trimmed"]:
        yield "The oldest records have been removed, so runs or their first changes may be missing."
    for run in reversed(runs):
        yield heading(run)
        for change in run["changes"]:
            yield f"  {moment(change['time']).split()[1]} {one_line(change['host'])}: {_change(change)}"
        if run["failure"]:
            host, colon, change = one_line(run["failure"]).partition(": ")
            yield f"  Failed on {host}{colon}{describe_line(change)}"
    if any(run["result"] == "unfinished" for run in runs):
        yield UNFINISHED
    if not found["quorate"]:
        yield "No node with quorum has answered, so the latest runs may be missing."
    if runs:
        yield CLAIM
    elif wanted:
        yield f"The history has no change of '{one_line(wanted)}'."
    else:
        yield "The history has no runs."
