# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The user's own repository. In our playbooks, C(playbook_dir) does not lead there, and in AWX, neither does C(inventory_dir)."""

from __future__ import annotations

import os
from pathlib import Path

from ansible import constants, context

from . import awx


def directory() -> Path:
    """Return the directory of its ansible.cfg. Without one, that is the current directory, as in a job of AWX."""
    config = Path(constants.CONFIG_FILE or "")
    if config.name == "ansible.cfg" and config.parent != Path("/etc/ansible"):
        return config.parent
    return Path.cwd()


def playbook_directories() -> list[Path]:
    """Return the directories of the playbooks that the command line names by their paths."""
    names = context.CLIARGS.get("args")
    if not isinstance(names, (list, tuple)):
        return []
    return sorted({Path(name).resolve().parent for name in names if os.path.isfile(name)})


def find(name: Path, inventory: Path) -> Path | None:
    """Look for a file that is not beside the inventory. If that is a copy that AWX has made, also beside the original."""
    top = directory()
    if awx.disposable() and not inventory.resolve().is_relative_to(top.resolve()):
        inventories = {path.parent for pattern in ("hosts*", "group_vars") for path in _below(top, pattern)}
        found = {(one / name).resolve() for one in inventories if os.path.isfile(one / name)}
        if found and os.path.isfile(top / name):
            found.add((top / name).resolve())
        if found:
            # With several, the tasks of another cluster could run
            return found.pop() if len(found) == 1 else None
    return top / name if os.path.isfile(top / name) else None


def _below(top: Path, pattern: str) -> list[Path]:
    return [*top.glob(f"*/{pattern}"), *top.glob(f"*/*/{pattern}")]
