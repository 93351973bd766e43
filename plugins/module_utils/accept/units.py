# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Transient systemd units of the acceptance tests. Each ends by itself, whatever happens to the run."""

from __future__ import annotations

import json
from collections.abc import Sequence

from ..machine.commands import SYSTEMCTL, Command, value
from ..machine.machine import Machine

PREFIX = "baremetal-proxmox-accept"
_UNDO = f"{PREFIX}-undo"
_RUN = ("systemd-run", "--quiet", "--collect")
_SERVICE = Command(_RUN, (), {"unit": value("--unit"), "limit": value("--property")}, rest="program")
_TIMER = Command(
    (*_RUN, "--timer-property=AccuracySec=100ms"),
    (),
    {"unit": value("--unit"), "seconds": value("--on-active")},
    rest="program",
)
_LIST = Command(("systemctl", "list-units", "--output=json", "--state=active,activating", f"{PREFIX}-*"))


def active(machine: Machine) -> list[str]:
    return sorted(row["unit"] for row in json.loads(machine.cli.run(_LIST).stdout or "[]"))


def serve(machine: Machine, name: str, program: Sequence[str], seconds: int) -> None:
    """Replaces a service of this name."""
    stop(machine, name)
    machine.cli.run(_SERVICE, unit=f"{PREFIX}-{name}", limit=f"RuntimeMaxSec={seconds}", program=program)


def schedule(machine: Machine, name: str, program: Sequence[str], seconds: int) -> None:
    machine.cli.run(_TIMER, unit=f"{PREFIX}-{name}", seconds=seconds, program=program)


def stop(machine: Machine, name: str = "") -> None:
    """All units whose name begins like that."""
    if found := [unit for unit in active(machine) if unit.startswith(f"{PREFIX}-{name}")]:
        machine.cli.run(SYSTEMCTL, verb="stop", units=found)


def undo_later(machine: Machine, program: Sequence[str], seconds: int) -> None:
    """Has to precede each fault."""
    machine.cli.run(_TIMER, unit=_UNDO, seconds=seconds, program=["--service-type=oneshot", *program])


def undo_now(machine: Machine) -> None:
    """The timer stays if that fails."""
    if f"{_UNDO}.timer" in active(machine):
        machine.cli.run(SYSTEMCTL, verb="start", units=[f"{_UNDO}.service"])
        stop(machine, "undo")
