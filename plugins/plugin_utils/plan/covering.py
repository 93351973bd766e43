# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether one approved line includes a current line with the same subject."""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils.core.effects import INTERRUPTS, MOVES_DATA
from ...module_utils.definitions.changes import HIDDEN
from ...module_utils.guests.options.notes import is_marked, remove_marks
from ..catalog.registry import STEPS
from .lines import Line

_CREATING = ("create", "recreate", "join", "add")


def covers(approved: Line, now: Line) -> bool:
    if approved["kind"] != now["kind"] or not _is_same_target(approved, now):
        return False
    if _adds_effects(approved, now) or _is_of_another_module(approved, now):
        return False
    if not approved["action"]:
        # a remark, or a line of an earlier release, has only its text
        return approved["change"] == now["change"]
    if approved["name"] != now["name"]:
        return False
    if "node" in approved and now.get("node", approved["node"]) != approved["node"]:
        return False
    if approved["action"] in _CREATING and now["action"] == "update":
        return _completes_creation(approved, now)
    if approved["action"] != now["action"]:
        return False
    if now["action"] == "rebuild" and now["new"] and not _is_same_creation(approved, now):
        return False
    if now["action"] in _CREATING:
        return _is_same_creation(approved, now)
    return _is_part_of_change(approved, now) and _has_approved_parts(approved, now)


def _is_same_target(approved: Line, now: Line) -> bool:
    """The host has to be the same, except that any node may speak for the cluster."""
    if approved["host"] == now["host"]:
        return True
    step = STEPS[now["id"]]
    for_cluster = step.anywhere or (step.once and not step.delegates)
    return for_cluster and approved["id"] == now["id"]


def _adds_effects(approved: Line, now: Line) -> bool:
    """The plan of a release before 0.8.0 names no migrations by HA, and covers those that its settings cause."""
    effects, migrated = set(now["effects"]), set(now.get("migrates", ()))
    if migrated and "migrates" not in approved:
        effects -= {MOVES_DATA, INTERRUPTS}
    return not (effects <= set(approved["effects"]) and migrated <= set(approved.get("migrates", migrated)))


def _is_of_another_module(approved: Line, now: Line) -> bool:
    """Several modules apply or set different things in the same words."""
    if now["action"] not in ("apply", "set") or approved["id"] not in STEPS:
        return False
    return STEPS[approved["id"]].module != STEPS[now["id"]].module


def _completes_creation(approved: Line, now: Line) -> bool:
    """An interrupted creation leaves an update, which sets approved values and unsets nothing."""
    now = _without_mark(now)
    unset = now["old"].keys() - now["new"].keys()
    return not unset and _within(now["new"], approved["new"])


def _is_same_creation(approved: Line, now: Line) -> bool:
    """A creation needs all approved values, because one that is left out would get a default that nobody has seen."""
    values = dict(now["new"])
    if now["id"] == "backup.storages" and "fingerprint" not in approved["new"]:
        # a new backup server had no certificate when the plan was made
        values.pop("fingerprint", None)
    return values == approved["new"]


def _is_part_of_change(approved: Line, now: Line) -> bool:
    """A resumed run may change fewer settings, but each from its approved old value to its approved new one."""
    unset = now["old"].keys() - now["new"].keys()
    may_unset = approved["old"].keys() - approved["new"].keys()
    return unset <= may_unset and _within(now["new"], approved["new"]) and _within(known_values(now), approved["old"])


def _has_approved_parts(approved: Line, now: Line) -> bool:
    """The lines of a file do not tell which interface they belong to. The plan of an earlier release has nothing else."""
    if "parts" not in approved:
        return True
    allowed = [(part["name"], part["old"], part["new"]) for part in approved["parts"]]
    return all((part["name"], part["old"], part["new"]) in allowed for part in now.get("parts", ()))


def known_values(now: Line) -> dict[str, object]:
    """Return the old values without replaced secrets, which the plan of an earlier release does not mention."""
    return {key: value for key, value in now["old"].items() if now["new"].get(key) != HIDDEN}


def _without_mark(one: Line) -> Line:
    """The last step of a guest's creation takes a line out of its notes."""
    notes = one["old"].get("description")
    if not isinstance(notes, str) or not is_marked(notes, one["name"]):
        return one
    old, new = dict(one["old"]), dict(one["new"])
    del old["description"]
    if new.get("description") == remove_marks(notes):
        new.pop("description", None)
    return {**one, "old": old, "new": new}


def _within(part: Mapping[str, object], whole: Mapping[str, object]) -> bool:
    return all(key in whole and whole[key] == value for key, value in part.items())
