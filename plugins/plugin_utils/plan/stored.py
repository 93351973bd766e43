# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lines of a plan in a file or an artifact, and the migration of those that earlier releases have written."""

from __future__ import annotations

from typing import Any

from ...module_utils.core.effects import DESTROYS, INTERRUPTS
from ...module_utils.core.formats import Data, Format
from ...module_utils.core.secrecy.url_secrets import mask_values
from ...module_utils.core.wording import RUNNING_SYSTEM
from ..catalog.registry import STEPS
from .lines import REMOVING, Line, complete, reworded

# In a migrated line whose words were vague: by action, the subjects that it also approves
_MEANINGS = "meanings"
_OF_PART = {"name", "old", "new"}
# 0.3.0 only said "change" and the name of the module. Of any other module, that meant to apply its settings.
_OF_MODULE = {
    "ceph_mgr_module": dict.fromkeys(("enable", "disable"), "manager modules"),
    "ceph_rgw": dict.fromkeys(("restart", "start", "repair", "remove"), "the object gateway"),
    "pbs_subscription": {"set": "the subscription key"},
    "subscription": {"set": "the subscription key"},
    "sdn": {"apply": "the SDN configuration"},
}
# The removal of a member (up to 0.6.0) and a disabled user (0.7.0) had no mark. The approved values name them all the same.
_UNMARKED = ("user ", "pbs_user ", "firewall_ipset ", "guest_firewall ")
# Up to 0.7.0, their removal always had the mark "destroys", which included that it interrupts
_ONLY_SETTINGS = ("group ", "role ", "pool ", "realm ", "pbs_realm ", "multipath_lun ", "firewall_ipset ", "sdn ")


def _from_format_1(stored: Data) -> Data:
    """It also had the secrets of URLs and headers in clear."""
    line = _parse(stored)
    is_webhook = "notification_target webhook:" in line["subject"]
    return {
        **line,
        "old": mask_values(line["old"], webhook=is_webhook),
        "new": mask_values(line["new"], webhook=is_webhook),
        "effects": _list_effects(line),
        _MEANINGS: _find_meanings(line),
    }


def _split(line: Line) -> tuple[str, str]:
    """Return the action and the subject. A line of 0.1.0 has only its text."""
    if line["action"]:
        return line["action"], line["subject"]
    action, _space, subject = line["change"].partition(" ")
    return action, subject


def _list_effects(line: Line) -> list[str]:
    action, subject = _split(line)
    is_unmarked = action == "update" and subject.startswith(_UNMARKED)
    removes_settings = action in REMOVING and subject.startswith(_ONLY_SETTINGS) and DESTROYS in line["effects"]
    if (is_unmarked or removes_settings) and INTERRUPTS not in line["effects"]:
        return [*line["effects"], INTERRUPTS]
    return line["effects"]


def _find_meanings(line: Line) -> dict[str, str]:
    action, subject = _split(line)
    if (line["kind"], action) != ("change", "change"):
        return {}
    if subject.startswith("/"):
        return {"remove": subject}
    module = subject.replace(" ", "_")
    if module in _OF_MODULE:
        return _OF_MODULE[module]
    if line["id"] in STEPS and STEPS[line["id"]].module == module:
        return {"apply": RUNNING_SYSTEM}
    return {}


# Of each line
FORMAT = Format([_from_format_1])


def read(stored: object, source: str) -> list[Line]:
    """Return the lines in today's words. Raise C(NewerFormat), or C(ValueError) for what is not a plan."""
    lines = []
    for entry in FORMAT.migrate_each(stored, source):
        line = _parse(entry)
        lines.append(line)
        for action, subject in entry.get(_MEANINGS, {}).items():
            text = f"{action} {subject}"
            lines.append(
                reworded(line, action, subject) if line["action"] else {**line, "subject": text, "change": text}
            )
    return lines


def _parse(entry: Data) -> Line:
    texts = dict.fromkeys(("id", "host", "change", "subject", "action"), str)
    kinds = {"effects": list, "old": dict, "new": dict, "parts": list, _MEANINGS: dict, **texts}
    is_complete = {"host", "change", "kind", "effects"} <= entry.keys()
    has_kinds = all(isinstance(entry[key], kind) for key, kind in kinds.items() if key in entry)
    if not (is_complete and has_kinds and all(map(_is_part, entry.get("parts", ())))):
        raise ValueError("not a line of a plan")
    return complete({key: value for key, value in entry.items() if key != _MEANINGS})


def _is_part(part: Any) -> bool:
    return isinstance(part, dict) and part.keys() >= _OF_PART
