# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Purges the remains of ifupdown, and enables networking.service."""

from __future__ import annotations

from collections.abc import Sequence

from ..core.effects import Change, Declared
from ..interfaces import networking
from ..machine.commands import Command
from .packages import Apt

_ENABLE = "systemctl unmask networking.service && systemctl enable networking.service"
ENABLE = Command(("sh", "-c", _ENABLE))
# The purge disables the service. One process does both, because it survives the end of the run.
_PURGE = f"dpkg --purge ifupdown; status=$?; {_ENABLE} && exit $status"
PURGE = Command(("env", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", _PURGE))
_SUBJECTS = {networking.PURGE: "the remains of ifupdown", networking.ENABLE: "networking at boot"}


def describe(repairs: Sequence[str]) -> list[Change]:
    return [Change(repair, _SUBJECTS[repair]) for repair in repairs]


def repair(apt: Apt, installation: Declared, *, check: bool) -> Declared:
    """Return the result of the installation, with the repairs that followed it."""
    repairs = networking.list_repairs(apt.machine)
    if not repairs:
        return installation
    if not check and networking.PURGE in repairs:
        apt.check("cannot purge ifupdown and enable networking.service", PURGE)
    elif not check:
        apt.cli.run(ENABLE)
    installation["diff"]["after"]["networking"] = repairs
    return Declared({**installation, "changed": True}, *installation.changes, *describe(repairs))
