# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backups that jobs would remove or fail to make, and which of these losses a change causes.

A module refuses a change that adds a cause. A loss that exists already is only a warning there, and fails the verification.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ...api.connection import Api
from ...core.findings import Finding
from ...definitions.changes import Change

# A forecast over several years takes up to a second
_MOST_FORECASTS = 3

OPTIONS: Mapping[str, Mapping[str, Any]] = {
    "conflicts": {
        "description": "By job ID, why a job would lose backups together with the settings of another host. The module"
        " refuses to create such a job, or to change which backups it removes. The playbooks set this option.",
        "type": "dict",
        "default": {},
        "version_added": "0.8.0",
    },
    "recovering": {
        "description": "The call brings back the jobs of a lost cluster or server, so their conflicts are only warnings."
        " The playbooks set this option.",
        "type": "bool",
        "default": False,
        "version_added": "0.8.0",
    },
}


@dataclass(frozen=True)
class Loss:
    """C(jobs): the IDs of those that take part. C(causes): comparable between two states. C(option): of the first job.

    C(forecast) returns a sentence about the backups that remain, or nothing.
    """

    jobs: Sequence[str]
    causes: frozenset[Hashable]
    problem: str
    hint: str
    option: str = ""
    forecast: Callable[[], str] | None = None


def list_new(before: Iterable[Loss], after: Iterable[Loss]) -> list[Loss]:
    known: set[Hashable] = set()
    for loss in before:
        known |= loss.causes
    return [loss for loss in after if not loss.causes <= known]


def add_forecasts(losses: Iterable[Loss]) -> Iterator[Loss]:
    """Yield the losses, the first few with their forecast as a part of the problem."""
    left = _MOST_FORECASTS
    for loss in losses:
        sentence = ""
        if loss.forecast and left:
            sentence = loss.forecast()
            left -= 1
        if sentence:
            yield replace(loss, problem=f"{loss.problem}. {sentence}")
        else:
            yield loss


def as_findings(losses: Iterable[Loss], places: Mapping[str, str], *, warning: bool) -> Iterator[Finding]:
    """Yield a finding for each loss in which a job of C(places) takes part."""
    own = (loss for loss in losses if places.keys() & loss.jobs)
    for loss in add_forecasts(own):
        jobs = [job for job in loss.jobs if job in places]
        yield Finding(loss.option, loss.problem, loss.hint, warning=warning).inside(places[jobs[0]])


def refuse_new(api: Api, changes: Sequence[Change], before: Iterable[Loss], after: Iterable[Loss]) -> Iterator[Finding]:
    """In a recovery, C(Resource.cautions) still warns of them."""
    if not api.options["recovering"]:
        places = {change.key: change.where for change in changes if change.action != "delete"}
        yield from as_findings(list_new(before, after), places, warning=False)


def refuse_conflicts(api: Api, changes: Sequence[Change], settings: Collection[str]) -> Iterator[Finding]:
    """Apply the option C(conflicts). C(settings): Proxmox's names of those that decide which backups a job removes."""
    if api.options["recovering"]:
        return
    for change in changes:
        reason = api.options["conflicts"].get(change.key)
        is_affected = any(name in settings for name in (*change.to_set, *change.to_unset))
        if reason and is_affected:
            yield change.finding("", str(reason))
