# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All stages, which of them run, and the result as a whole."""

from __future__ import annotations

import fnmatch
import math
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import asdict, dataclass
from typing import Any

from ...module_utils.core.formats import Format
from . import disks, failure, function, network, sameness
from .cables import cabling
from .model import Answers, Data, Finding, Outcome, Plan, Rack

FORMAT = Format()
PASSED, FAILED, INCOMPLETE, REFUSED, NOT_RUN = "passed", "failed", "incomplete", "refused", "not run"


@dataclass(frozen=True)
class Stage:
    plan: Callable[[Rack], Plan]
    judge: Callable[[Rack, Answers], Outcome]


STAGES = {
    "cabling": Stage(cabling.plan, cabling.judge),
    "sameness": Stage(sameness.plan, sameness.judge),
    "network": Stage(network.plan, network.judge),
    "disks": Stage(disks.plan, disks.judge),
    "function": Stage(function.plan, function.judge),
    "failure": Stage(failure.plan, failure.judge),
}


def selected(tags: Collection[str], skipped: Collection[str]) -> list[str]:
    return [name for name in STAGES if (name in tags or "all" in tags) and name not in skipped]


def problems(rack: Rack, names: Collection[str]) -> Iterator[str]:
    """Of the variables, as far as only the cluster can tell."""
    if {"function", "failure"} & set(names):
        yield from function.problems(rack)
    if "failure" in names:
        yield from failure.problems(rack)


def plan(rack: Rack, names: Collection[str], asked: Collection[str]) -> dict[str, Data]:
    """C(state) is empty for a stage that runs. C(asked): the tags. Without its tag, failure is no more than left out."""
    found: dict[str, Data] = {}
    for name, stage in STAGES.items():
        one = stage.plan(rack) if name in names else Plan(refusal="not selected")
        optional = name not in names or (name == "failure" and name not in asked and not rack.settings.confirm)
        state = "" if not one.refusal else NOT_RUN if optional else REFUSED
        found[name] = {**asdict(one), "state": state, **({"calls": {}, "tools": []} if state else {})}
    return found


def _minutes(seconds: float) -> str:
    return f"about {max(math.ceil(seconds / 60), 1)} min"


def describe(plans: Mapping[str, Data]) -> Iterator[str]:
    for name, one in plans.items():
        if one["state"]:
            yield f"{name}: {one['state']}: {one['refusal']}."
        elif one["seconds"]:
            yield f"{name}, {_minutes(one['seconds'])}:"
        else:
            yield f"{name}:"
        yield from (f"  {name}: {'would otherwise ' if one['state'] else ''}{line}" for line in one["lines"])
    yield f"In all, {_minutes(sum(one['seconds'] for one in plans.values() if not one['state']))}."


def _entry(finding: Finding, known: Mapping[str, str]) -> Data:
    reason = next((text for pattern, text in known.items() if fnmatch.fnmatchcase(finding.id, pattern)), None)
    return {**asdict(finding), "text": str(finding), "known": reason}


def _stage(name: str, planned: Data, rack: Rack, answers: Answers, known: Mapping[str, str]) -> Data:
    outcome = Outcome() if planned["state"] else STAGES[name].judge(rack, answers)
    for node, why in rack.absent.items() if not planned["state"] else ():
        outcome.gaps.append(Finding(f"{node}/absent", node, f"not tested: {why}"))
    findings, gaps = ([_entry(one, known) for one in some] for some in (outcome.findings, outcome.gaps))
    if planned["state"]:
        status = planned["state"]
    elif any(one["known"] is None for one in findings):
        status = FAILED
    else:
        status = INCOMPLETE if gaps else PASSED if outcome.checks else NOT_RUN
    reason = planned["refusal"] or ("there was nothing to judge" if status == NOT_RUN else "")
    return {**asdict(outcome), "name": name, "status": status, "reason": reason, "findings": findings, "gaps": gaps}


def result(
    rack: Rack, plans: Mapping[str, Data], answers: Answers, known: Mapping[str, str], leftovers: list[str], now: float
) -> dict[str, Any]:
    """The JSON of a run. C(leftovers): what could not be cleared up."""
    stages = [_stage(name, planned, rack, answers, known) for name, planned in plans.items()]
    errors = [
        *(f"{one['name']}: refused: {one['reason']}." for one in stages if one["status"] == REFUSED),
        *(
            f"{stage['name']}: {one['text']} [{one['id']}]"
            for stage in stages
            for one in (*stage["findings"], *stage["gaps"])
            if one["known"] is None
        ),
        *leftovers,
    ]
    if not errors and all(one["status"] == NOT_RUN for one in stages):
        errors = ["No stage has tested anything."]
    return {
        "format": FORMAT.number,
        "accepted": not errors,
        "time": int(now),
        "cluster": rack.cluster_name,
        "nodes": rack.names,
        "stages": stages,
        "leftovers": leftovers,
        "problems": [],
        "errors": errors,
    }


def with_health(found: Data, problems: list[str]) -> dict[str, Any]:
    """Add the problems that verify.yml fails for to a result."""
    errors = [*found["errors"], *(f"verify: {text}" for text in problems)]
    return {**found, "accepted": not errors, "problems": problems, "errors": errors}


def summary(found: Data) -> Iterator[str]:
    for stage in found["stages"]:
        accepted = sum(one["known"] is not None for one in (*stage["findings"], *stage["gaps"]))
        detail = stage["reason"] or f"{stage['checks']} checks" + (f", {accepted} known" if accepted else "")
        yield f"{stage['name']}: {stage['status']} ({detail})"
    if found["problems"]:
        yield f"verify: {FAILED}"
    yield from (f"Worse than before: {line}" for line in (found.get("since") or {}).get("worse", ()))
