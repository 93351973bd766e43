# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values in which a refused line differs from the approved line about the same change."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence

from ...module_utils.core.words.readable import describe_subject
from .approval_rules import ApprovedPlan
from .covering import known_values
from .lines import Line

_MOST = 20


def describe(refused: Sequence[Line], plan: ApprovedPlan) -> list[str]:
    """Return a heading and a sentence for each value, or nothing if the plan has no similar lines."""
    sentences: dict[str, None] = {}
    for now in refused:
        similar = [one for one in plan.lines_about(now) if one["action"] and one["action"] == now["action"]]
        on_host = [one for one in similar if one["host"] == now["host"]]
        for approved in (on_host or similar)[:1]:
            for text in _compare_lines(approved, now):
                sentences[f"  {describe_subject(now['subject'])}: {text}"] = None
    if not sentences:
        return []
    shown = list(sentences)[:_MOST]
    if len(sentences) > _MOST:
        shown.append(f"  and {len(sentences) - _MOST} more")
    return ["Values that differ from the approved plan:", *shown]


def _compare_lines(approved: Line, now: Line) -> Iterator[str]:
    old = known_values(now)
    keys = [*now["new"], *old]
    if now["action"] not in ("update", "change"):
        # only a change may do less than was approved
        keys += approved["new"]
    for key in dict.fromkeys(keys):
        for path, planned, value in _compare_values(key, approved["new"].get(key), now["new"].get(key)):
            yield f"{path} would be {value} (approved: {planned})"
    for key, current in old.items():
        if key in approved["old"] or key in approved["new"]:
            for path, planned, value in _compare_values(key, approved["old"].get(key), current):
                yield f"{path} is now {value} (when it was planned: {planned})"
    for effect in now["effects"]:
        if effect not in approved["effects"]:
            yield f"it now {effect}"


def _compare_values(path: str, approved: object, now: object) -> Iterator[tuple[str, str, str]]:
    if isinstance(approved, Mapping) and isinstance(now, Mapping):
        for key in {**approved, **now}:
            yield from _compare_values(f"{path}.{key}", approved.get(key), now.get(key))
    elif approved != now:
        yield _spell(path).strip('"'), _spell(approved), _spell(now)


def _spell(value: object) -> str:
    """JSON escapes the characters with which a host could control the terminal."""
    return "unset" if value is None else json.dumps(value, default=str)
