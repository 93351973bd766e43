# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a task gets when it names a phase, a step or a decision."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ansible.errors import AnsibleLookupError
from ansible.parsing.dataloader import DataLoader

from ...module_utils.core.errors import InputError, ProxmoxError
from ...module_utils.core.findings import missing
from ...module_utils.definitions.changes import refuse
from ..catalog import registry
from ..inventory.removed import find_removed
from ..steps import selection
from ..steps.context import Data, Run
from ..steps.model import Call, Note, Phase, Problem, Step
from . import approval, catalog, comparison
from .schedule import SITE, Schedule

_CHECKS = ("preflight", "server_preflight", "verify", "verify_servers", "report")


@dataclass(frozen=True)
class Task:
    step: Step
    calls: list[Call]
    problems: list[str]
    notes: list[str]


def is_of_site(step: Step, variables: Data) -> bool:
    """Return whether site.yml runs the step. plan.yml has the same comparison and checks."""
    return bool(variables.get(SITE) or step.phase is comparison.PHASE) and not variables.get("__pve_planning")


def _is_left_out(run: Run, phase: Phase) -> bool:
    """By a run of site.yml or guest.yml that is limited to guests. Other playbooks must not skip their steps."""
    if not selection.excludes(run.own, phase):
        return False
    of_site = phase.name in _CHECKS or any(name in registry.STEPS for name in phase.steps)
    return of_site and bool(run.variables.get(SITE) or phase.title == "hooks")


def _refuse_removed_variables(run: Run) -> None:
    """A role in the user's own playbook runs without the validation of the inventory."""
    refuse(list(find_removed(run.own.name, run.variables)))


def task(run: Run, name: str) -> Task:
    _refuse_removed_variables(run)
    steps = catalog.load_for(name).steps
    if name not in steps:
        raise InputError(missing("step", name, steps))
    step, schedule = steps[name], Schedule(run)
    run.current, run.idle, run.settled = schedule.current(step), schedule.idle, schedule.settled
    run.keeps_readings = schedule.keeps_readings
    run.planned_nodes, run.are_nodes_approved = schedule.nodes, schedule.approved
    if _is_left_out(run, step.phase) or schedule.skips_hooks(step):
        return Task(step, [], [], [])
    work = step.work(run.own)
    calls = [one for one in work if isinstance(one, Call)]
    if step.planned and not schedule.runs(step, run.own.name):
        # the comparison has just made these calls in check mode
        calls = [one for one in calls if one.changes is not None]
    if calls and not step.reads and selection.excludes(run.own, step.phase):
        raise selection.misplaced(run.own)
    changes = calls and name in registry.STEPS and not (step.reads or run.check_mode)
    if changes and not schedule.approved and approval.required(run.own):
        hint = "Run site.yml, with --tags for single phases, and do not skip the tag compare."
        raise InputError(f"{run.own.name}: pve_plan_approved: this run has not been compared with the plan.", hint=hint)
    if step.opaque and schedule.approved:
        # the variable or the file may have changed during the run
        texts = [str(change) for call in calls for change in call.changes or ()]
        if extra := [text for text in texts if not schedule.lists(run.own.name, text)]:
            hint = "Run plan.yml again, and approve the new plan."
            raise InputError(
                f"{run.own.name}: pve_plan_approved: the approved plan does not have: {extra[0]}.", hint=hint
            )
    problems, notes = ([str(one) for one in work if isinstance(one, kind)] for kind in (Problem, Note))
    return Task(step, calls, problems, notes)


def decided(run: Run, name: str) -> object:
    """Whether a phase runs, the items of a step's calls, or the value of a decision."""
    _refuse_removed_variables(run)
    schedule, known = Schedule(run), catalog.load_for(name)
    if name in known.phases:
        if _is_left_out(run, known.phases[name]):
            return False
        return schedule.enters(known.phases[name]) and known.phases[name].applies(run.own)
    if name in known.decisions:
        if _is_left_out(run, known.phases[name.partition(".")[0]]):
            return []
        run.idle, run.settled = schedule.idle, schedule.settled
        run.keeps_readings = schedule.keeps_readings
        return known.decisions[name](run.own)
    found = task(run, name)
    if found.step.opaque and found.problems:
        # its task only includes files, and could not report them
        raise InputError(" ".join(f"{text}." for text in found.problems))
    return [call.key for call in found.calls]


def looked_up(names: Sequence[str], variables: Data, loader: DataLoader) -> Iterator[object]:
    run = Run(variables, loader, check_mode=bool(variables.get("ansible_check_mode")))
    try:
        yield from (decided(run, str(name)) for name in names)
    except ProxmoxError as error:
        raise AnsibleLookupError(str(error)) from None
