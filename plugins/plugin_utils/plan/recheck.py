# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares one call with the approved plan again, after another run has changed the cluster."""

from __future__ import annotations

from ..steps.context import Data, Run
from ..steps.model import Call, Step
from . import approval, comparison
from .lines import complete

STEP = comparison.PHASE.steps["compare.check"]


def call_for(run: Run, step: Step, call: Call) -> Call:
    # the record is only read
    requests = [{**request, "unapproved": True} for request in call.arguments.get("tracking", ())]
    return Call(
        {
            "steps": [comparison.entry_for(step, call)],
            "host": call.on or run.own.name,
            "return_warnings": True,
            "wait": True,
            "tracking": requests,
        }
    )


def refusal(run: Run, step: Step, call: Call, answer: Data) -> list[str]:
    """Return the lines of the error, if the call would now do more than was approved."""
    lines = [complete({**one, "id": step.id, "host": call.on or run.own.name}) for one in answer["planned"]]
    extra = approval.beyond(run.own, lines)
    if not extra:
        return []
    heading = f"{approval.VARIABLE}: the approved plan does not have the following, so the run stops here."
    return [heading, *approval.explained(run.own, extra, lines), approval.PLAN_AGAIN]
