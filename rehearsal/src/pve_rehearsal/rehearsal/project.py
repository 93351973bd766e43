# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The user's Ansible project: its directory and its configuration."""

from __future__ import annotations

import os
from pathlib import Path

CONFIG = "ansible.cfg"


def project_of(inventory: Path) -> tuple[Path, Path | None]:
    """The directory to run Ansible in, and its configuration. An inventory's own comes before the current directory's."""
    here = Path.cwd()
    if given := os.environ.get("ANSIBLE_CONFIG"):
        file = here / os.path.expanduser(given)
        return here, file / CONFIG if file.is_dir() else file
    for directory in (inventory, *inventory.parents, here):
        if (directory / CONFIG).is_file():
            return directory, directory / CONFIG
    own = Path.home() / f".{CONFIG}"
    return here, own if own.is_file() else None
