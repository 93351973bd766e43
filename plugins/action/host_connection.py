# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import re
import time
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from ..module_utils.core.errors import Timeout
from ..module_utils.core.wait import Deadline
from ..plugin_utils.common import login
from ..plugin_utils.install import new_host_key, progress
from ..plugin_utils.install.host_keys import Connection, Undecided

SPEC = {
    "wait_for": {"type": "str", "choices": ["up", "down"]},
    "timeout": {"type": "int", "default": 900},
    "hint": {"type": "str"},
    "fail_if_denied": {"type": "bool", "default": False},
    "host_keys": {"type": "list", "elements": "str"},
}
_BOOT = Path("/proc/sys/kernel/random/boot_id")
_DENIED = re.compile(r"Permission denied \(|Too many authentication failures")
# in a row
_DENIALS = 3


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _supports_check_mode = True

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        given = self.validate_argument_spec(SPEC)[1]
        wanted = None if self._task.check_mode else given["wait_for"]
        found: dict[str, Any] = {}
        name = (task_vars or {}).get("inventory_hostname")
        deadline, reminded, denials = Deadline(given["timeout"]), time.monotonic(), 0

        def probe() -> tuple[bool, str | None]:
            nonlocal reminded, denials
            found.clear()
            found.update(self._login())
            error = found.get("error", "")
            is_denied = given["fail_if_denied"] and (_DENIED.search(error) or new_host_key.is_about_host_key(error))
            denials = denials + 1 if is_denied else 0
            if time.monotonic() - reminded >= progress.REMINDER_SECONDS:
                seen = error or "it answers"
                self._display.display(f"{name}: waiting up to {deadline.left:.0f} s more until it is {wanted}: {seen}")
                reminded = time.monotonic()
            return denials >= _DENIALS or wanted in (None, "up" if found["up"] else "down"), found.get("error")

        try:
            deadline.until(f"{name} to be {wanted}", probe, interval=2)
        except Timeout as error:
            error.hint = given["hint"]
            return {"failed": True, "changed": False, "msg": str(error)}
        if denials >= _DENIALS:
            problem = f"{name}: the login is denied: {found['error']} {given['hint'] or ''}"
            return {"failed": True, "changed": False, "msg": problem.strip()}
        if given["host_keys"] is not None and new_host_key.is_about_host_key(found.get("error", "")):
            try:
                return self._replace_host_key(given["host_keys"], found)
            except Undecided as error:
                return {"failed": True, "changed": False, "msg": f"{name}: {error}."}
        return {"changed": False, **found}

    def _replace_host_key(self, fingerprints: list[str], refused: dict[str, Any]) -> dict[str, Any]:
        connection = Connection.of(self._connection)
        key = new_host_key.fetch(connection)
        is_listed = any(map(key.matches, fingerprints))
        result = {
            "changed": is_listed,
            "host_key": {"fingerprint": key.fingerprint, "file": key.file, "listed": is_listed},
        }
        if self._task.check_mode or not is_listed:
            return {**result, **refused}
        new_host_key.accept(connection, key)
        return {**result, **self._login(), "done": [f"accept the SSH host key {key.fingerprint}"]}

    def _login(self) -> dict[str, Any]:
        try:
            answer = login.shell(self._connection, f"echo host $(uname -n) $(cat {_BOOT})")
        except AnsibleConnectionFailure as error:
            return {"up": False, "error": _last_line(str(error))}
        found = re.search(r"^host ([\w-]+)\S* ([0-9a-f-]+)\s*$", answer.stdout, re.MULTILINE)
        if not found:
            return {"up": False, "error": _last_line(answer.stderr)}
        # a container shares it with the machine that runs it
        own = _BOOT.read_text().strip() if _BOOT.exists() else None
        return {"up": True, "hostname": found[1], "controller": found[2] == own}


def _last_line(text: str) -> str:
    return text.strip().rpartition("\n")[2]
