# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Shows the progress of a module that works on many guests (see core/progress.py)."""

from __future__ import annotations

import copy
import re
import threading
import uuid
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ...module_utils.core.progress import VARIABLE

_REPORTING = {"vm", "container", "guest_image", "guest_migrate", "node_maintenance"}
# They start a process for each command, so two commands can run at once
_TRANSPORTS = ("ssh", "local")
_TEXT = re.compile(rb"\d+ of \d+ (guests|images)")
SECONDS = 10.0


class ShowsProgress(ActionBase):
    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        if not self._may_take_long():
            return dict(super()._execute_module(*args, **kwargs))
        path = f"/tmp/baremetal-proxmox-progress-{uuid.uuid4().hex}"
        environment = self._task.environment
        others = environment if isinstance(environment, list) else [environment]
        host = (kwargs.get("task_vars") or {}).get("inventory_hostname", "")
        ended = threading.Event()
        connection = copy.copy(self._connection)
        connection.become = None
        threading.Thread(target=self._watch, args=(connection, host, path, ended), daemon=True).start()
        self._task.environment = [*others, {VARIABLE: path}]
        try:
            return dict(super()._execute_module(*args, **kwargs))
        finally:
            self._task.environment = environment
            ended.set()

    def _may_take_long(self) -> bool:
        task = self._task
        if task.check_mode or task.async_val or self._connection.transport not in _TRANSPORTS:
            return False
        module, parts = task.action.rpartition(".")[2], task.args.get("config")
        if module == "resources" and isinstance(parts, dict):
            return not _REPORTING.isdisjoint(parts)
        return module in _REPORTING

    def _watch(self, connection: Any, host: str, path: str, ended: threading.Event) -> None:
        shown = b""
        while not ended.wait(SECONDS):
            try:
                _code, output, _errors = connection.exec_command(f"cat {path}", sudoable=False)
            except AnsibleError, OSError:
                # the module's own connection reports it
                return
            found = _TEXT.search(output)
            if found and found[0] != shown and b" of 1 " not in found[0] and not ended.is_set():
                shown = found[0]
                self._display.display(f"  {shown.decode()} ({host})", stderr=True)
