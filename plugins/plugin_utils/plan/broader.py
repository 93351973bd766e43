# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The broader words that an approved plan may have for a change, such as those of the work that a killed run has begun."""

from __future__ import annotations

from collections.abc import Iterator

from ..catalog.registry import STEPS
from .lines import Line, reworded

_DAEMONS = ("ceph_mon", "ceph_mgr", "ceph_mds")
# Each includes those after it
_OF_DAEMON = ("create", "repair", "start", "enable")
_OF_GATEWAY = ("restart", "start", "repair")
# The values of the line name the new class, too
_NEW_CLASS = ": device class "


def wordings(one: Line) -> Iterator[Line]:
    """Yield the line, and the same with other words. Host, values and effects stay."""
    yield one
    if one["kind"] == "change":
        for action, subject in _words(STEPS[one["id"]].module, one["action"], one["subject"]):
            yield reworded(one, action, subject)


def _words(module: str, action: str, subject: str) -> Iterator[tuple[str, str]]:
    if subject == "the configuration of Ceph":
        yield "initialize", "Ceph"
    if module == "ceph_osd" and _NEW_CLASS in subject:
        yield action, subject.partition(_NEW_CLASS)[0]
    for modules, verbs in ((_DAEMONS, _OF_DAEMON), (("ceph_rgw",), _OF_GATEWAY)):
        if module in modules and action in verbs:
            yield from ((verb, subject) for verb in verbs[: verbs.index(action)])
