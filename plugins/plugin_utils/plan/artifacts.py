# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan as artifacts of a job, which AWX passes to the later jobs of a workflow."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any

from ..common import awx
from ..inventory import handover
from ..inventory.raw import plain
from .lines import Line
from .stored import FORMAT

LIST = "proxmox_plan"
# The same as one text, which arrives unchanged
TEXT = "proxmox_plan_text"
# Without it, the next job would read the text as a list
_PREFIX = "json:"
COMMIT = "proxmox_plan_commit"
_TEXT_KEYS = ("step", "id", "host", "change", "action", "subject", "name")


def of(lines: Sequence[Line], variables: Mapping[str, object]) -> dict[str, object]:
    stored = [FORMAT.stamp(line) for line in lines]
    listed = handover.readable(stored) if awx.in_workflow(variables) else stored
    found: dict[str, object] = {LIST: listed, TEXT: _PREFIX + json.dumps(stored)}
    if commit := _commit(variables):
        found[COMMIT] = commit
    return found


def is_of_another_commit(variables: Mapping[str, object]) -> bool:
    return COMMIT in variables and str(plain(variables[COMMIT])) != _commit(variables)


def _commit(variables: Mapping[str, object]) -> str:
    return str(plain(variables.get("awx_project_revision") or ""))


def read(variables: Mapping[str, object], now: Sequence[Line]) -> object:
    """Return the plan of an earlier job. C(now): the lines of this run.

    The list counts. The text only tells its exact values, unless somebody has replaced the list since.
    """
    listed = plain(variables[LIST])
    exact = _from_text(str(plain(variables.get(TEXT))))
    sent = handover.readable(exact)
    if handover.restored(listed, sent) == sent:
        return exact
    if not isinstance(listed, list) or not all(isinstance(one, dict) for one in listed):
        return listed
    by_subject: dict[str, list[Line]] = {}
    for one in now:
        by_subject.setdefault(str(handover.received(one["subject"])), []).append(one)
    return [_restored(one, by_subject.get(str(one.get("subject")), ())) for one in listed]


def _from_text(text: str) -> object:
    try:
        return json.loads(text.removeprefix(_PREFIX))
    except ValueError:
        return None


def _restored(line: dict[str, Any], similar: Sequence[Line]) -> dict[str, Any]:
    """Return a line with texts where YAML has made other types of them. Those of its own host are tried first."""
    host = line.get("host")
    for other in sorted(similar, key=lambda one: one["host"] != host):
        line = handover.restored(line, other)
    for key in line.keys() & _TEXT_KEYS:
        if line[key] is None:
            line[key] = ""
        elif isinstance(line[key], (int, float)):
            line[key] = str(line[key])
    return line
