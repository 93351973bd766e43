# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The broader words that an approved plan may have for a change: those of 0.3.0, or of the work that a killed run has begun."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.core.effects import INTERRUPTS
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
# Up to 0.6.0, the removal of a member had no mark. The approved values name it all the same.
_UNMARKED = ("user ", "firewall_ipset ", "guest_firewall ")


def wordings(one: Line) -> Iterator[Line]:
    """Yield the line, and the same with other words. Host and values stay, and so do all effects that are not new marks."""
    yield one
    if one["action"] == "update" and one["subject"].startswith(_UNMARKED):
        yield {**one, "effects": [effect for effect in one["effects"] if effect != INTERRUPTS]}
    if one["kind"] == "change":
        for action, subject in _words(STEPS[one["id"]].module, one["action"], one["subject"]):
            yield {**one, "action": action, "subject": subject, "change": f"{action} {subject}"}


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
