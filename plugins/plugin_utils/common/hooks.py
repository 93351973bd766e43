# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The user's own task files in C(pve_task_hooks)."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path

from . import project

VARIABLE = "pve_task_hooks"
MOMENTS = ("before", "after")


def path(hook: Mapping[str, str], inventory_dir: object) -> Path:
    """A host that is named on the command line has no C(inventory_dir)."""
    name = Path(hook["tasks"]).expanduser()
    usual = (Path(str(inventory_dir or "")) / name).absolute()
    if os.path.lexists(usual):
        return usual
    return project.find(name, Path(str(inventory_dir or ""))) or usual
