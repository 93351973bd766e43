# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Paths inside an installed collection. ansible-galaxy replaces that directory as a whole."""

from __future__ import annotations

import os
from pathlib import Path

INSIDE = "inside the installed collection, which an update deletes"
HINT = "Use a path that starts with inventory_dir or ~"


def is_inside(path: str | Path) -> bool:
    """A Git clone in the place of a collection is the user's own directory, apart from its playbooks."""
    expanded = os.path.expanduser(path)
    for file in (Path(os.path.abspath(expanded)), Path(os.path.realpath(expanded))):
        for root in (file, *file.parents):
            if root.parent.parent.name != "ansible_collections":
                continue
            if file.is_relative_to(root / "playbooks") or not os.path.exists(root / ".git"):
                return True
    return False


def refusal(path: str | Path) -> str | None:
    """Say why a file or directory is not created. One that exists stays in use."""
    if is_inside(path) and not os.path.exists(path):
        return f"{path} is {INSIDE}. {HINT}"
    return None
