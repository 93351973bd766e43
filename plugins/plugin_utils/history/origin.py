# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who runs which playbook, from where, and at which commit."""

from __future__ import annotations

import json
import socket
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import context

from ...module_utils.core.history.events import Origin
from ..common import project, runs
from . import ledger


def of_run(variables: Mapping[str, Any]) -> Origin:
    if known := ledger.get(ledger.ORIGIN):
        return Origin.of(json.loads(known))
    values = {"run": runs.this_run(variables).id, "controller": socket.gethostname(), "playbook": _playbook()}
    if "awx_job_id" in variables:
        values["user"] = variables.get("awx_user_name") or "schedule"
        values["job"] = variables["awx_job_id"]
        values["commit"] = variables.get("awx_project_revision") or ""
    else:
        values["user"] = runs.login()
        values |= checkout(Path(variables.get("inventory_dir") or project.directory()))
    origin = Origin.of(values)
    ledger.put(ledger.ORIGIN, origin.line())
    return origin


def _playbook() -> str:
    names = context.CLIARGS.get("args")
    if not isinstance(names, (list, tuple)):
        return "ad hoc command"
    return " ".join(Path(name).name for name in names)


def checkout(directory: Path) -> dict[str, str]:
    """Return C(commit) and C(tree). Untracked files count only in the directory of the inventory, where Ansible reads them."""
    found = {}
    try:
        found["commit"] = _git(directory, "rev-parse", "HEAD")
        edited = _git(directory, "status", "--porcelain", "--untracked-files=no")
        added = _git(directory, "ls-files", "--others", "--exclude-standard")
    except (OSError, subprocess.SubprocessError):
        return found
    return {**found, "tree": "dirty" if edited or added else "clean"}


def _git(directory: Path, *arguments: str) -> str:
    command = ["git", "--no-optional-locks", "-C", str(directory), *arguments]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=5, check=True)
    return done.stdout.decode(errors="replace").strip()
