# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How to ask for what only the command line sets, or what has no variable, in a task and in an inventory."""

from __future__ import annotations

from ...core import variables


def allow_wipe(verb: str = "") -> str:
    """C(verb): for a task, unless the sentence has one."""
    return (
        "run with -e ceph_allow_wipe=true" if variables.are_known() else f"{verb} allow_wipe: true for the run".lstrip()
    )


def force() -> str:
    return "call the module ceph_osd with its option force" if variables.are_known() else "see the option force"
