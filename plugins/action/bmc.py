# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import math
import time
from typing import Any

from ansible.plugins.action.normal import ActionModule as Normal

from ..module_utils.core.errors import Timeout
from ..module_utils.core.wait import Deadline
from ..plugin_utils.install import progress
from ..plugin_utils.shipping.action import RunsOwnModule

# What the module does once its wait has ended
_CHANGES = ("power", "reset", "media", "eject", "boot", "boot_url")


class ActionModule(RunsOwnModule, Normal):
    """A module can say nothing before it ends, so a long wait for the power state takes several runs of it."""

    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        task = self._task
        seconds = str(task.args.get("timeout", ""))
        is_long = seconds.isdecimal() and int(seconds) > progress.REMINDER_SECONDS
        if task.args.get("wait_for") and is_long and not (task.check_mode or task.async_val):
            result = self._wait(Deadline(int(seconds)), kwargs["task_vars"])
            if result.get("failed"):
                return result
        return dict(super()._execute_module(*args, **kwargs))

    def _wait(self, deadline: Deadline, variables: dict[str, Any]) -> dict[str, Any]:
        options = {name: value for name, value in self._task.args.items() if name not in _CHANGES}
        execute, what = super()._execute_module, f"the machine to be {options['wait_for']}"
        result: dict[str, Any] = {}
        reminded = time.monotonic()

        def probe() -> tuple[bool, str | None]:
            nonlocal result, reminded
            is_first, timeout = not result, math.ceil(min(deadline.left, progress.REMINDER_SECONDS))
            result = dict(execute(module_args=options | {"timeout": timeout}, task_vars=variables))
            # A port that the BMC shares with the machine loses its link when the power changes
            is_away = "silent" in result and not is_first
            if not (result.get("failed") and ("last_seen" in result or is_away)):
                return True, None
            seen = result.get("last_seen") or result["msg"]
            if deadline.left and time.monotonic() - reminded >= progress.REMINDER_SECONDS:
                wait = f"waiting up to {deadline.left:.0f} s more for {what}"
                self._display.display(f"{variables.get('inventory_hostname')}: {wait}. Last seen by its BMC: {seen}")
                reminded = time.monotonic()
            return False, seen

        try:
            deadline.until(f"the machine of {options.get('address')} to be {options['wait_for']}", probe, interval=2)
        except Timeout as error:
            return result | error.fields | {"msg": str(error)}
        return result
