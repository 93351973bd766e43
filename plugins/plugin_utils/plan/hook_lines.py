# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lines of a plan for the tasks of previewed hooks. They replace the one line that says that the hook will run."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...module_utils.core.effects import Change
from ..catalog.registry import POSITION, STEPS
from ..hooks import results
from ..hooks.journal import CHANGED, FAILED, Outcome
from ..steps.context import Run
from .lines import Kind, Line, line

# In the new values of a task's line: the text of the line that it replaces
HOOK = "hook"
_HIDDEN = "Details are hidden, because the task has no_log or uses a secret."
_PRIVATE = "The content is hidden, because not all users of the host may read that file."
_HAS_RUN = "It has run already, because it has check_mode: false."
# In the new values of the line for the tasks that a failure has kept from the preview
_REST = "checksum of the rest"


def is_task(one: Line) -> bool:
    return one["step"] == "hooks" and HOOK in one["new"]


def is_unfinished(one: Line) -> bool:
    return is_task(one) and _REST in one["new"]


def has_failed(run: Run, lines: Sequence[Line]) -> bool:
    """Return whether a preview has ended early. After C(meta: end_host), its results are not even collected."""
    for host in map(run.host, run.play):
        if host.answer("hook_facts.search").get("node") and not host.answer("hook_preview.outcomes"):
            return True
    return any(map(is_unfinished, lines))


def previewed(run: Run, hosts: Sequence[str]) -> list[dict[str, str]]:
    """Return the host, step and text of each hook that has run in check mode."""
    found = []
    for name in hosts:
        found += [{**hook, "host": name} for hook in run.host(name).answer("hook_preview.outcomes").get("hooks", ())]
    return found


def with_tasks(run: Run, hosts: Sequence[str], lines: Sequence[Line]) -> list[Line]:
    replaced = {(hook["host"], hook["change"]) for hook in previewed(run, hosts)}
    if not replaced:
        return list(lines)
    outcomes = [
        Outcome(**row) for name in hosts for row in run.host(name).answer("hook_preview.outcomes").get("outcomes", ())
    ]
    kept = [one for one in lines if (one["host"], one["change"]) not in replaced]
    # after any of these, a task that fails now may succeed
    steps = [one["id"] for one in kept if one["action"] != "note"]
    steps += [outcome.step for outcome in outcomes if not outcome.fatal]
    first_change = min((POSITION[step] for step in steps), default=len(POSITION))
    # the network is the only part of the facts that a run extends
    has_facts = not any(step.startswith("network.") for step in steps)
    found: list[Line] = []
    for one in lines:
        if (one["host"], one["change"]) in replaced:
            found += _of_hook(one, outcomes, certain=POSITION[one["id"]] < first_change, has_facts=has_facts)
        else:
            found.append(one)
    return found


def _of_hook(whole: Line, outcomes: Sequence[Outcome], *, certain: bool, has_facts: bool) -> Iterator[Line]:
    """C(certain): nothing changes before it. C(has_facts): nothing before it defines a fact."""
    for outcome in outcomes:
        if (outcome.host, outcome.hook) != (whole["host"], whole["change"]):
            continue
        yield _of_task(outcome, certain=certain or (has_facts and outcome.lacks_fact))
        if outcome.ends_hook:
            identity = {HOOK: outcome.hook, _REST: outcome.checksums["checksum"]}
            text = f'run the tasks after "{outcome.task}" with checksum {results.checksum(identity)}'
            change = Change("", text, new=identity, name=outcome.file, summary="That failure has ended the preview.")
            yield line(STEPS[outcome.step], outcome.host, change, "unknown")


def _of_task(outcome: Outcome, *, certain: bool) -> Line:
    step, subject = STEPS[outcome.step], f'"{outcome.task}"'
    identity = {HOOK: outcome.hook, **outcome.checksums}
    if outcome.needs_values:
        identity["checksum of the values"] = outcome.values
    summary = _summarize(outcome)
    if outcome.state == CHANGED:
        old, new = dict(outcome.old), {**outcome.new, **identity}
        if outcome.needs_values and outcome.public_keys:
            old["public keys"], new["public keys"] = [], outcome.public_keys
        return line(step, outcome.host, Change("run", subject, (), old, new, name=outcome.file, summary=summary))
    kind: Kind = "problem" if certain and outcome.fatal else "unknown"
    if outcome.public_keys:
        summary = f"{summary.rstrip('.')}. Public keys: {', '.join(outcome.public_keys)}"
    # an approval of a line without an action covers its text
    text = f"run {subject} with checksum {results.checksum(identity)}"
    return line(step, outcome.host, Change("", text, new=identity, name=outcome.file, summary=summary), kind)


def _summarize(outcome: Outcome) -> str:
    reason = outcome.reason or (_HIDDEN if outcome.hidden else "")
    if outcome.state == FAILED:
        return f"It fails in check mode: {reason}"
    if outcome.state != CHANGED:
        return outcome.reason or "It has no check mode."
    if outcome.has_run:
        return _HAS_RUN
    return reason or (_PRIVATE if outcome.private else "")
