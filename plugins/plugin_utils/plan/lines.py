# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lines of a plan. Their dictionaries are its JSON."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Literal, NotRequired, TypedDict, cast

from ...module_utils.core.effects import Change
from ..steps.model import Step

Kind = Literal["change", "problem", "unknown"]
REMOVING = ("delete", "recreate")


class Part(TypedDict):
    """See C(Part) in core/effects.py."""

    name: str
    text: str
    remark: str
    lines: list[str]
    old: list[str]
    new: list[str]
    effects: list[str]


class Line(TypedDict):
    """See RV(baremetal.proxmox.planned_changes#module:planned). A line of the kind unknown with an action changes nothing."""

    step: str
    id: str
    host: str
    kind: Kind
    change: str
    action: str
    subject: str
    name: str
    old: dict[str, object]
    new: dict[str, object]
    effects: list[str]
    node: NotRequired[str]
    migrates: NotRequired[list[str]]
    summary: NotRequired[str]
    parts: NotRequired[list[Part]]


def line(step: Step, host: str, change: Change, kind: Kind = "change") -> Line:
    place = {"step": step.phase.title or step.phase.name, "id": step.id, "host": host}
    return cast("Line", {**place, **change.as_dict(), "kind": kind})


def remark(step: Step, host: str, text: str, kind: Kind, action: str = "") -> Line:
    found = line(step, host, Change("", text.removeprefix(f"{host}: ")), kind)
    found["action"] = action
    return found


def reworded(one: Line, action: str, subject: str) -> Line:
    return {**one, "action": action, "subject": subject, "change": f"{action} {subject}"}


def list_nodes(lines: Iterable[Mapping[str, object]]) -> dict[str, str]:
    """Return the nodes of the new guests by VMID. The plan of a release before 0.8.0 has none."""
    return {str(one["subject"]).rpartition(" ")[2]: str(one["node"]) for one in lines if one.get("node")}


def complete(one: Mapping[str, object]) -> Line:
    """A line of an earlier release has only step, host, change, kind and effects."""
    return cast("Line", {"id": "", **Change("", str(one["change"])).as_dict(), **one})
