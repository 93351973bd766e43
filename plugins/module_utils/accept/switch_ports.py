# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The switch port of each NIC, from lldpd."""

from __future__ import annotations

import contextlib
from collections.abc import Sequence
from typing import Any

from ..core.errors import Timeout
from ..core.wait import Deadline
from ..hardware import nics
from ..machine.machine import Machine
from . import units


def begin(machine: Machine, seconds: int) -> None:
    """A service that somebody has turned off stays off. Ours only listens."""
    if machine.services(["lldpd"])["lldpd"] not in ("active", "activating", "missing"):
        units.serve(machine, "lldpd", ["lldpd", "-d", "-r"], seconds)


def read(machine: Machine, wanted: Sequence[str], patience: float) -> dict[str, Any]:
    """Switches announce themselves every 30 seconds, if at all."""

    def known() -> dict[str, Any]:
        found = nics.nics(machine, nics.links(machine), machine.container())
        return {one["name"]: one["lldp"] for one in found if one["name"] in wanted and one["carrier"]}

    if machine.services(["lldpd"])["lldpd"] != "missing":
        with contextlib.suppress(Timeout):
            Deadline(patience).until("LLDP", lambda: (all(known().values()), None), interval=2)
    found = {name: one for name, one in known().items() if one}
    units.stop(machine, "lldpd")
    return found
