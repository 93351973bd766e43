# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells each cause once, with what follows from it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from ...module_utils.health.check import Severity
from ...module_utils.health.problem import Problem, sentences
from ...module_utils.health.rows import cluster


@dataclass
class Outcome:
    """Sentences, and the IDs of failures and warnings. C(offline): the failure of each node that is offline."""

    failures: list[str]
    warnings: list[str]
    accepted: list[str]
    ids: list[str]
    warning_ids: list[str]
    offline: dict[str, str]
    notes: list[str]


def outcome_of(found: Sequence[Problem], *, has_quorum: bool) -> Outcome:
    """C(has_quorum): any node has."""
    problems = _one_view(found, has_quorum=has_quorum)
    consequences: dict[Problem, list[Problem]] = {}
    for one in problems:
        root = _root(one, problems)
        consequences.setdefault(root, [])
        if root is not one:
            consequences[root].append(one)
    failures, warnings, notes, accepted = [], [], [], []
    for root, following in _merged(consequences).items():
        told = _with_consequences(root, following)
        if root.accepted:
            accepted.append(told.as_accepted())
        elif root.fails:
            failures.append(told)
        elif root.severity is Severity.NOTE:
            notes.append(told)
        else:
            warnings.append(told)
    failing = [root for root in consequences if root.fails]
    warning = [root for root in consequences if root.severity is Severity.WARNING and not root.accepted]
    offline = {one.node: str(one) for one in failures if one.check is cluster.offline}
    return Outcome(
        sentences(failures), sentences(warnings), accepted, _ids(failing), _ids(warning), offline, sentences(notes)
    )


def _merged(consequences: Mapping[Problem, list[Problem]]) -> dict[Problem, list[Problem]]:
    """Join the causes that several machines have in common, such as a storage whose server is away."""
    groups: dict[object, list[Problem]] = {}
    for root in consequences:
        groups.setdefault(
            (root.fault.text, root.severity) if root.fault.common and not root.accepted else root, []
        ).append(root)
    found = {}
    for roots in groups.values():
        hosts = ", ".join(dict.fromkeys(filter(None, (root.host for root in roots))))
        found[replace(roots[0], host=hosts)] = [one for root in roots for one in consequences[root]]
    return found


def _ids(problems: Sequence[Problem]) -> list[str]:
    return list(dict.fromkeys(one.id for one in problems))


def _one_view(problems: Sequence[Problem], *, has_quorum: bool) -> list[Problem]:
    """Keep one problem for each offline node. To a node that is cut off, the majority only seems to be offline."""
    cut_off = {one.host for one in problems if has_quorum and one.check is cluster.quorum}
    found, seen = [], set()
    for one in problems:
        if one.check is not cluster.offline:
            found.append(one)
        elif one.host not in cut_off and one.key not in seen:
            seen.add(one.key)
            found.append(replace(one, host=""))
    return found


def _root(problem: Problem, problems: Sequence[Problem]) -> Problem:
    """Follow the causes, which form no cycle. A failure does not disappear behind a warning."""
    if problem.accepted:
        return problem
    for other in problems:
        if other.key.startswith(problem.causes) and (other.fails or other.accepted or not problem.fails):
            return _root(other, problems)
    return problem


def _with_consequences(root: Problem, following: Sequence[Problem]) -> Problem:
    if not following:
        return root
    ordered = sorted(following, key=lambda one: not one.check.names_guests)
    briefs = dict.fromkeys(one.fault.brief or f"{one.fault.text} {one.fault.item}".strip() for one in ordered)
    text = f"{root.fault.text} {root.fault.item}".strip()
    hint = root.fault.hint or (ordered[0].fault.hint if ordered[0].check.names_guests else "")
    return replace(
        root, fault=replace(root.fault, text=f"{text}. As a result: {'; '.join(briefs)}", item="", hint=hint)
    )
