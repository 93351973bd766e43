# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The packages that the tests need. None of them leaves a service running."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, get_args

from ..apt import packages
from ..apt.options import PackageOptions
from ..machine.files import write
from ..machine.machine import Machine
from .options import Tool
from .units import PREFIX

TOOLS = get_args(Tool)
# Debian starts the services of a new package unless a preset disables them. lldpd would announce the node, even to guests.
PRESET = f"/run/systemd/system-preset/00-{PREFIX}.preset"


def install(machine: Machine, names: Sequence[str], *, check: bool) -> dict[str, Any]:
    wanted, preset = PackageOptions(name=list(names), recommends=False), machine.path(PRESET)
    if check:
        return packages.ensure(machine, wanted, check=True)
    preset.parent.mkdir(parents=True, exist_ok=True)
    write(preset, "".join(f"disable {name}.*\n" for name in names))
    try:
        return packages.ensure(machine, wanted, check=False)
    finally:
        preset.unlink(missing_ok=True)
