# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the callback C(hooks) and Ansible's workers tell each other about the tasks of hooks that have C(plan: true).

Only a callback sees the results of the user's tasks, and only a worker has their variables.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from urllib.parse import quote

from ...module_utils.machine.private_paths import PrivatePaths
from ..common import ledger

CHANGED, UNPREDICTED, FAILED = "changed", "unpredicted", "failed"
# For C(mark_changed), in place of a step
PREVIEW = "preview"
# Kinds of variables: made of facts, different with --check, and not set because their task was held back
PROVIDED, DEPENDENT, UNKNOWN = "provided", "dependent", "unknown"
_OBSERVED, _TASK, _OUTCOMES = "hooks-observed", "hook-task", "hook-outcomes"


@dataclass(frozen=True)
class Definition:
    """The task that is starting, before templating.

    C(number) counts the tasks of a run. C(texts): all in which its values can come from a template. C(sources): the files that it
    names, which may be templates. C(secret_names): the variables that earlier tasks have derived from a secret.
    C(has_templates): its sources are. C(paths): the arguments that name files or their mode.
    C(made_private): the paths that earlier tasks have made private.
    C(controls): the texts that decide whether and how it runs. C(tolerance): its own C(ignore_errors). C(sets): its variables.
    C(verdicts): the conditions that judge its result. C(looks_up_sources): their content becomes a value.
    C(changed_hosts): those on which an earlier task may change something.
    """

    number: int = 0
    texts: Sequence[str] = ()
    sources: Sequence[str] = ()
    secret_names: Sequence[str] = ()
    module: str = ""
    delegate: str = ""
    has_templates: bool = False
    looks_up_sources: bool = False
    paths: Mapping[str, object] = field(default_factory=dict)
    made_private: Sequence[str] = ()
    controls: Sequence[str] = ()
    tolerance: str = ""
    leaves_check_mode: bool = False
    sets: Sequence[str] = ()
    verdicts: Sequence[str] = ()
    changed_hosts: Sequence[str] = ()


@dataclass(frozen=True)
class Inputs:
    """What the task C(number) reads on one host. C(secret_names): the variables in its encrypted files.

    C(names): all that it refers to. C(values): checksums of those that are no secrets. C(held): why it does not run.
    """

    number: int = 0
    secret: bool = False
    files: Sequence[str] = ()
    secret_names: Sequence[str] = ()
    names: Sequence[str] = ()
    values: Sequence[str] = ()
    public_keys: Sequence[str] = ()
    held: str = ""

    def merge(self, other: Inputs) -> Inputs:
        """Return the inputs of two items of a loop."""
        names = ("files", "secret_names", "names", "values", "public_keys")
        lists = [sorted({*getattr(self, name), *getattr(other, name)}) for name in names]
        files, secret_names, used, values, keys = lists
        secret, held = self.secret or other.secret, self.held or other.held
        return Inputs(self.number, secret, files, secret_names, used, values, keys, held)


@dataclass
class Outcome:
    """A task that has changed a host, would change it, has failed or cannot predict.

    C(hook): the hook's own line in a plan. C(old) and C(new): the lines that differ, by path. C(checksums) stand for the rest of
    the task. C(fatal): the hook handles no such failure. C(hidden): it has no_log or uses a secret.
    C(private): its C(paths) have content that is not for all users. C(values): the checksum of its variables.
    C(needs_values): neither its diff nor its arguments tell them.
    C(has_run): the preview has really run it. C(ends_hook): the later tasks of its hook were not previewed.
    C(lacks_fact): it has failed for a fact that no change can define.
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
    private: bool = False
    paths: list[str] = field(default_factory=list)
    values: str = ""
    needs_values: bool = False
    public_keys: list[str] = field(default_factory=list)
    has_run: bool = False
    ends_hook: bool = False
    lacks_fact: bool = False


def announce_observer() -> None:
    ledger.put(_OBSERVED)


def is_observed() -> bool:
    return bool(ledger.get(_OBSERVED))


def put_definition(definition: Definition) -> None:
    ledger.put(_TASK, json.dumps(asdict(definition), default=str))


def get_definition() -> Definition:
    return Definition(**json.loads(ledger.get(_TASK) or "{}"))


def _of_host(subject: str, host: str) -> str:
    return f"hook-{subject}-{quote(host, safe='')}-"


def add_inputs(host: str, inputs: Inputs) -> Inputs:
    """Return those of all items so far."""
    if earlier := get_inputs(host, inputs.number):
        inputs = inputs.merge(earlier)
    ledger.put(_of_host("inputs", host), json.dumps(asdict(inputs)))
    return inputs


def get_inputs(host: str, number: int) -> Inputs | None:
    """Return None if no worker has traced this task."""
    inputs = Inputs(**json.loads(ledger.get(_of_host("inputs", host)) or "{}"))
    return inputs if inputs.number == number else None


def put_private_paths(host: str, private: PrivatePaths) -> None:
    ledger.put(_of_host("private", host), json.dumps(asdict(private)))


def get_private_paths(host: str, further: Iterable[str] = ()) -> PrivatePaths:
    """On a host that was not searched, all files count as private."""
    stored = PrivatePaths(**json.loads(ledger.get(_of_host("private", host)) or "{}"))
    return PrivatePaths({*stored.paths, *further}, stored.links)


def add_names(host: str, kind: str, names: Iterable[str]) -> None:
    ledger.put(_of_host(kind, host), json.dumps(sorted({*get_names(host, kind), *names})))


def get_names(host: str, kind: str) -> set[str]:
    return set(json.loads(ledger.get(_of_host(kind, host)) or "[]"))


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


def describe_changes() -> str:
    """Return the last sentence of a refusal."""
    if has_changed(PREVIEW):
        return "Only the preview of the hooks has changed something, in tasks that have check_mode: false."
    return "Nothing was changed."
