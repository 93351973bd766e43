# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The broader words that an approved plan may have for a change: those of 0.3.0, or of the work that a killed run has begun."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.core.effects import DESTROYS, INTERRUPTS
from ...module_utils.core.wording import RUNNING_SYSTEM
from ..phases.registry import STEPS
from .lines import Line

# 0.3.0 only said "change" and the name of the module
_OF_MODULE = (RUNNING_SYSTEM, "the object gateway", "manager modules", "the subscription key")
_RENAMED = {"the SDN configuration": ("change", "sdn"), "the configuration of Ceph": ("initialize", "Ceph")}
_DAEMONS = ("ceph_mon", "ceph_mgr", "ceph_mds")
# Each includes those after it
_OF_DAEMON = ("create", "repair", "start", "enable")
_OF_GATEWAY = ("restart", "start", "repair")
# Up to 0.6.0, only the values named the new class of an OSD
_NEW_CLASS = ": device class "
# The removal of a member (up to 0.6.0) and a disabled user (0.7.0) had no mark. The approved values name them all the same.
_UNMARKED = ("user ", "pbs_user ", "firewall_ipset ", "guest_firewall ")
_REMOVING = ("delete", "recreate")
# Up to 0.7.0, their removal always had the mark "destroys", which included that it interrupts
_ONLY_SETTINGS = ("group ", "role ", "pool ", "realm ", "pbs_realm ", "multipath_lun ", "firewall_ipset ", "sdn ")


def wordings(one: Line) -> Iterator[Line]:
    """Yield the line, and the same with other words. Host and values stay, and so do all effects that are not new marks."""
    yield one
    if one["action"] == "update" and one["subject"].startswith(_UNMARKED):
        yield {**one, "effects": [effect for effect in one["effects"] if effect != INTERRUPTS]}
    if one["action"] in _REMOVING and one["subject"].startswith(_ONLY_SETTINGS):
        yield {**one, "effects": [DESTROYS]}
    if one["kind"] == "change":
        for action, subject in _words(STEPS[one["id"]].module, one["action"], one["subject"]):
            yield {**one, "action": action, "subject": subject, "change": f"{action} {subject}"}


def had_mark(one: Line) -> bool:
    """Return whether 0.7.0 had the mark "destroys" on such a line, wherever it was. It needs an approval of its own."""
    new = one["new"]
    if one["subject"].startswith("pbs_prune_job ") and not new.get("disable"):
        return one["action"] != "update" or bool({*one["old"], *new} - {"comment", "schedule"})
    if one["subject"].startswith("pbs_sync_job ") and new.get("remove_vanished"):
        return True
    return one["action"] in _REMOVING or one["change"] == "remove the QDevice"


def _words(module: str, action: str, subject: str) -> Iterator[tuple[str, str]]:
    if subject in _OF_MODULE:
        yield "change", module.replace("_", " ")
    if subject in _RENAMED:
        yield _RENAMED[subject]
    if module == "ceph_osd" and _NEW_CLASS in subject:
        yield action, subject.partition(_NEW_CLASS)[0]
    if action == "remove" and subject.startswith("/"):
        yield "change", subject
    for modules, verbs in ((_DAEMONS, _OF_DAEMON), (("ceph_rgw",), _OF_GATEWAY)):
        if module in modules and action in verbs:
            yield from ((verb, subject) for verb in verbs[: verbs.index(action)])
