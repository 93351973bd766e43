# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lines in its notes by which the next run recognizes a guest whose creation was interrupted.

A creation takes several calls. Apart from the name, the notes are the only setting that the call for a clone takes (clone_vm in
PVE/API2/Qemu.pm and PVE/API2/LXC.pm).
"""

from __future__ import annotations

import re

from ...guest_config.options import GuestOptions

_UNFINISHED = "baremetal.proxmox has not finished creating"
_IN_TRANSIT = "baremetal.proxmox has not finished moving"


def mark_unfinished(notes: str | None, name: str | None) -> str:
    """The line has the name, so that a copy of this guest does not count as unfinished."""
    return "\n\n".join(filter(None, [remove_marks(notes), f"{_UNFINISHED} {name or 'this guest'}."]))


def mark_in_transit(notes: str | None, name: str | None) -> str:
    """Return the notes of a clone that has yet to reach its node and storage."""
    return f"{mark_unfinished(notes, name)}\n{_IN_TRANSIT} it to its node."


def remove_marks(notes: str | None) -> str | None:
    return _remove_line(_UNFINISHED, remove_transit_mark(notes))


def remove_transit_mark(notes: str | None) -> str | None:
    return _remove_line(_IN_TRANSIT, notes)


def is_marked(notes: str | None, name: str | None) -> bool:
    return mark_unfinished(None, name) in (notes or "").splitlines()


def is_in_transit(notes: str | None, name: str | None) -> bool:
    return mark_in_transit(None, name) in (notes or "")


def is_unfinished(wanted: GuestOptions, notes: str | None) -> bool:
    takes_several_calls = bool(wanted.create_only or wanted.clone)
    return takes_several_calls and is_marked(notes, wanted.name)


def _remove_line(beginning: str, notes: str | None) -> str | None:
    return re.sub(rf"\n*^{re.escape(beginning)} .*$", "", notes or "", flags=re.MULTILINE).rstrip() or None
