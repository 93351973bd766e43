# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..plugin_utils.install import progress
from ..plugin_utils.inventory.raw import plain

SPEC = {
    "hosts": {"type": "list", "elements": "str", "required": True},
    "booted": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "host": {"type": "str", "required": True},
            "boot_timeout": {"type": "int", "required": True},
            "timeout": {"type": "int", "required": True},
        },
    },
    "directory": {"type": "path", "required": True},
    "timeout": {"type": "int", "default": 3600},
}


class ActionModule(ActionBase):
    """Runs on the controller, without connecting to any machine."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        given = plain(self.validate_argument_spec(SPEC)[1])
        directory = Path(given["directory"])
        booted = {one["host"]: progress.Limits(one["boot_timeout"], one["timeout"]) for one in given["booted"]}
        if self._task.check_mode:
            found = progress.read(directory, [*given["hosts"], *booted])
        else:
            found = progress.Watch(directory, given["hosts"], given["timeout"], booted, self._display.display).follow()
        return {"changed": False, **asdict(found)}
