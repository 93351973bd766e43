"""Checks that the playbooks run every step."""

from __future__ import annotations

import importlib
from collections.abc import Iterator, Sequence
from pathlib import Path

from generated import PLUGINS, ROOT
from site_order import StepTask, step_tasks, steps

PLAYBOOKS, ROLES = ROOT / "playbooks", ROOT / "roles"
RESOURCES = PLAYBOOKS / "resources.yml"


def problems() -> list[str]:
    """Return a message for each step that lacks a task, and for each task that lacks its step."""
    known = importlib.import_module(f"{PLUGINS}.plugin_utils.plan.catalog").load_all().steps
    tasks = _all_tasks()
    found = []
    for name, step in known.items():
        if name not in steps(ROOT / step.run_by):
            found.append(_describe_missing_task(name, ROOT / step.run_by, tasks))
    for task in tasks:
        if task.step not in known:
            hint = "Define it, and list the file of a new phase in catalog/registry.py or plan/other_playbooks.py."
            found.append(f"{_relative(task.file)}: there is no step {task.step}. {hint}")
    return [*found, *_differences_from_resources()]


def _all_tasks() -> list[StepTask]:
    tasks = []
    for file in sorted([*PLAYBOOKS.glob("*.yml"), *ROLES.glob("*/tasks/*.yml")]):
        tasks += [task for task in step_tasks(file) if task.file == file]
    return tasks


def _describe_missing_task(step: str, start: Path, tasks: Sequence[StepTask]) -> str:
    """C(start): the file that should run the step."""
    phase = step.partition(".")[0]
    neighbors = [task for task in step_tasks(start) if task.step.startswith(f"{phase}.")]
    files = [task.file for task in tasks if task.step == step]
    if not files:
        file = neighbors[-1].file if neighbors else start
        return f"{_relative(file)}: the step {step} has no task. Add one here, or to another file of its phase."
    if not neighbors and files[0].is_relative_to(ROLES):
        neighbors = [task for task in step_tasks(start) if task.file.parent == files[0].parent]
    playbook = _innermost_playbook(neighbors[-1]) if neighbors else start
    return (
        f"{_relative(playbook)}: the step {step} has no task, so {start.name} would not run it."
        f" Its task in {_relative(files[0])} is not included. Add the task here, or move it to a file that is included."
        " If the step belongs to another playbook, set its run_by."
    )


def _innermost_playbook(task: StepTask) -> Path:
    for file in reversed(task.route):
        if file.is_relative_to(PLAYBOOKS):
            return file
    return task.route[0]


def _differences_from_resources() -> Iterator[str]:
    """resources.yml interleaves the tasks of several roles, and so repeats the main.yml of each."""
    phases = importlib.import_module(f"{PLUGINS}.plugin_utils.resources.phases.resources").OF_CLUSTER
    combined = list(dict.fromkeys(steps(RESOURCES)))
    covered = set()
    for phase in phases:
        shared = [step for step in dict.fromkeys(steps(PLAYBOOKS / f"{phase}.yml")) if step in combined]
        covered.update(shared)
        expected = [step for step in combined if step in shared]
        for step, other in zip(shared, expected, strict=True):
            if step != other:
                yield f"roles/pve_{phase}/tasks/main.yml: {step} runs before {other}, but after it in {_relative(RESOURCES)}."
                break
    for step in combined:
        if step not in covered:
            problem = f"the playbook of no single phase runs the step {step}"
            yield f"{_relative(RESOURCES)}: {problem}. Add its task to tasks/main.yml of its role, too."


def _relative(file: Path) -> Path:
    return file.relative_to(ROOT)
