# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether site.yml would fail. plan.yml makes the checks that site.yml would make, and adds what they find to the plan."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..common import awx
from ..health.phases import verify
from ..pbs.phases import server_preflight
from ..preflight.phases import preflight
from ..steps import selection
from ..steps.context import SEEN, Host, Run
from ..steps.model import Call, Phase, Work
from . import artifacts, comparison, pending, undeclared
from .lines import Line, remark
from .page import for_approval, page
from .schedule import PLAN

PHASE = Phase("outlook", run_by="playbooks/plan.yml")
_PREFLIGHT, _HEALTH = "__pve_preflight_verdict", "__pve_plan_health"


def _includes(run: Run, tag: str) -> bool:
    wanted, skipped = (set(run.variables.get(f"ansible_{kind}_tags") or ()) for kind in ("run", "skip"))
    return bool({"all", tag} & wanted) and tag not in skipped and not selection.active(run.own)


@PHASE.decision
def checks_hosts(host: Host) -> bool:
    """Preflight would install Python on a host that has not answered, and a plan changes nothing."""
    run = host.run
    answered = all(run.host(name).seen for name in comparison.taking_part(run))
    due = comparison.hosts_change(host) or host.values["pve_preflight_artifact"]
    return bool(answered and due and _includes(run, "preflight"))


@PHASE.decision
def checks_servers(host: Host) -> bool:
    return comparison.hosts_change(host) and _includes(host.run, "preflight")


@PHASE.decision
def checks_health(host: Host) -> bool:
    """A run with changes may repair what is wrong now."""
    return host.run.idle and _includes(host.run, "verify")


def _registered(run: Run, variable: str) -> dict[str, object]:
    return next((dict(found) for name in run.nodes if (found := run.host(name).result(variable))), {})


def _failed_checks(run: Run) -> Iterator[Line]:
    failures = _registered(run, _PREFLIGHT).get("problems")
    for failure in failures if isinstance(failures, list) else ():
        yield remark(preflight.PHASE.steps["preflight.verdict"], failure["host"], failure["sentence"], "problem")
    step = server_preflight.PHASE.steps["server_preflight.verdict"]
    for name in run.servers:
        yield from (remark(step, name, text, "problem") for text in run.host(name).answer(step.id).get("refusals", ()))


def _health_problems(run: Run) -> Iterator[Line]:
    findings = _registered(run, _HEALTH).get("findings")
    for text in findings if isinstance(findings, list) else ():
        name = next((one for one in run.nodes if text.startswith(f"{one}: ")), run.nodes[0])
        yield remark(verify.PHASE.steps["verify.verdict"], name, text, "problem")


def _count(number: int, noun: str) -> str:
    return f"{number} {noun}{'s' * (number != 1)}"


def last_line(lines: Sequence[Line], unread: Sequence[str], *, verified: bool, dropped: int = 0) -> str:
    """C(unread): hosts that answer, but cannot be compared. site.yml may get further, for example by installing Python.

    C(verified): whether the health of the cluster was checked. C(dropped): the objects that have left the inventory, and stay.
    """
    problems = sum(one["kind"] == "problem" and one["host"] not in unread for one in lines)
    changes = sum(one["kind"] == "change" for one in lines)
    open_ = sum(one["kind"] == "unknown" and one["action"] != "note" for one in lines)
    if later := [one["host"] for one in lines if one["action"] == comparison.POSTPONE]:
        rest = _count(problems, "problem") if problems else _count(changes, "change")
        return f"site.yml would fail, because it has to postpone {', '.join(later)}. Besides: {rest}."
    if problems:
        return f"site.yml would fail: {_count(problems, 'problem')}, marked with x."
    if unread:
        return f"site.yml may fail: {', '.join(unread)} cannot be compared."
    if doubts := sum(map(pending.is_uncertain, lines)):
        return f"site.yml may fail: {_count(doubts, 'problem')}, marked with ?, that an earlier change has to solve."
    if any(one["id"] == "ceph_end.health" for one in lines):
        return f"site.yml may fail at its end, because Ceph is not healthy. Before that: {_count(changes, 'change')}."
    if dropped and not (changes or open_):
        return f"site.yml would change nothing, and leave {_count(dropped, 'object')} that the inventory no longer has."
    if verified and not (changes or open_):
        return "Nothing to do. site.yml would not fail."
    if not (changes or open_):
        return "Nothing to do. site.yml would not fail, as far as the plan can tell."
    return f"site.yml would not fail, as far as the plan can tell: {_count(changes, 'change')}."


@PHASE.step(reads=True)
def plan(host: Host) -> Work:
    run = host.run
    lines = [*_failed_checks(run), *host.result(PLAN)["lines"], *_health_problems(run)]
    unread = [name for name in comparison.silent(run) if not run.host(name).result(SEEN).get("unreachable")]
    verified = "findings" in _registered(run, _HEALTH)
    verdict = last_line(lines, unread, verified=verified, dropped=comparison.count_dropped(run))
    yield Call(returns={"lines": lines, "last_line": verdict})


@PHASE.decision
def messages(host: Host) -> list[dict[str, object]]:
    """The page of the plan. A terminal shows the end of a message, and AWX only its beginning."""
    result = host.result(PLAN)
    notes = undeclared.notes(host.run, comparison.undeclared(host.run), comparison.list_missing_commits(host.run))
    if awx.has_events(host.run.variables):
        parts = awx.events([*for_approval(result["lines"], result["last_line"]), *notes])
    else:
        parts = [[*page(result["lines"]), *notes, result["last_line"]]]
    return [{"label": f"{number} of {len(parts)}", "lines": part} for number, part in enumerate(parts, 1)]


@PHASE.decision
def returned(host: Host) -> dict[str, object]:
    return artifacts.of(host.result(PLAN)["lines"], host.run.variables)
