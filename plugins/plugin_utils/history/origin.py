# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who runs which playbook, from where, and at which commit."""

from __future__ import annotations

import json
import socket
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import context

from ...module_utils.history.events import Origin
from ..common import ledger, project, runs
from ..common.checkout import read_head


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
        values |= read_head(Path(variables.get("inventory_dir") or project.directory()))
    origin = Origin.of(values)
    ledger.put(ledger.ORIGIN, origin.line())
    return origin


def is_whole_run(module: str) -> bool:
    """Return whether the run is an ad hoc command with this module. One with C(include_role) has further tasks."""
    return str(context.CLIARGS.get("module_name", "")).rpartition(".")[2] == module


def _playbook() -> str:
    names = context.CLIARGS.get("args")
    if not isinstance(names, (list, tuple)):
        return "ad hoc command"
    return " ".join(Path(name).name for name in names)
