# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the callback C(hooks) and Ansible's workers tell each other about the tasks of hooks that have C(plan: true).

Only a callback sees the results of the user's tasks, and only a worker has their variables.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from urllib.parse import quote

from ..common import ledger

CHANGED, UNPREDICTED, FAILED = "changed", "unpredicted", "failed"
_OBSERVED, _TASK, _OUTCOMES = "hooks-observed", "hook-task", "hook-outcomes"


@dataclass(frozen=True)
class Definition:
    """The task that is starting, before templating.

    C(number) counts the tasks of a run. C(texts): all in which its values can come from a template. C(sources): the files that it
    names, which may be templates. C(secret_names): the variables that earlier tasks have derived from a secret.
    """

    number: int = 0
    texts: Sequence[str] = ()
    sources: Sequence[str] = ()
    secret_names: Sequence[str] = ()


@dataclass(frozen=True)
class Inputs:
    """What the task C(number) reads on one host. C(secret_names): the variables in its encrypted files."""

    number: int = 0
    secret: bool = False
    files: Sequence[str] = ()
    secret_names: Sequence[str] = ()


@dataclass
class Outcome:
    """A task that has changed a host, would change it, has failed or cannot predict.

    C(hook): the hook's own line in a plan. C(old) and C(new): the lines that differ, by path. C(checksums) stand for the rest of
    the task. C(fatal): the hook handles no such failure. C(hidden): it has no_log or uses a secret.
    """

    host: str
    step: str
    hook: str
    file: str
    task: str
    state: str
    time: int = 0
    reason: str = ""
    fatal: bool = False
    hidden: bool = False
    old: dict[str, list[str]] = field(default_factory=dict)
    new: dict[str, list[str]] = field(default_factory=dict)
    checksums: dict[str, str] = field(default_factory=dict)


def announce_observer() -> None:
    ledger.put(_OBSERVED)


def is_observed() -> bool:
    return bool(ledger.get(_OBSERVED))


def put_definition(definition: Definition) -> None:
    ledger.put(_TASK, json.dumps(asdict(definition)))


def get_definition() -> Definition:
    return Definition(**json.loads(ledger.get(_TASK) or "{}"))


def _inputs_name(host: str) -> str:
    return f"hook-inputs-{quote(host, safe='')}-"


def put_inputs(host: str, inputs: Inputs) -> None:
    ledger.put(_inputs_name(host), json.dumps(asdict(inputs)))


def get_inputs(host: str, number: int) -> Inputs | None:
    """Return None if no worker has traced this task."""
    inputs = Inputs(**json.loads(ledger.get(_inputs_name(host)) or "{}"))
    return inputs if inputs.number == number else None


def put_outcomes(outcomes: Sequence[Outcome]) -> None:
    ledger.put(_OUTCOMES, json.dumps([asdict(outcome) for outcome in outcomes]))


def get_outcomes(host: str) -> list[Outcome] | None:
    """Return None if the callback has left nothing, so that a full disk does not look like a host without changes."""
    text = ledger.get(_OUTCOMES)
    if not text:
        return None
    return [Outcome(**row) for row in json.loads(text) if row["host"] == host]


def mark_changed(step: str) -> None:
    ledger.put(f"hook-changed-{step}")


def has_changed(step: str) -> bool:
    """Return whether a hook of this step has really changed a host."""
    return bool(ledger.get(f"hook-changed-{step}"))
