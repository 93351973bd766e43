# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the module of the same name, and confirms a change of SSH over a new connection."""

from __future__ import annotations

import time
from typing import Any

from ansible.errors import AnsibleConnectionFailure

from ..module_utils.security.options import SecurityOptions
from ..plugin_utils.common.untrusted_results import WithoutFacts
from ..plugin_utils.history.actions import Recorded

MODULE = "baremetal.proxmox.node_security"
# Seconds for the rollback after the time limit
GRACE = 120
# Since OpenSSH 9.8, an address that fails more often than every five seconds is locked out for a while
PAUSE = 8


class ActionModule(WithoutFacts, Recorded):
    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        variables = task_vars or {}
        result = {**super().run(tmp, task_vars), **self._execute_module(module_name=MODULE, task_vars=variables)}
        if result.get("failed") or result.get("state") != "unconfirmed":
            return result
        timeout = int(self._task.args.get("confirm_timeout") or SecurityOptions().confirm_timeout)
        state, refusal = self._confirm(variables, time.monotonic() + timeout + GRACE)
        if state == "confirmed":
            return {**result, "state": state}
        host = variables.get("inventory_hostname", "the host")
        if state == "rolled_back":
            message = (
                f"{host}: the change of the SSH logins was rolled back, because it locks this controller out: {refusal}."
                " Add the controller's key to the list, and do not revoke it."
            )
        else:
            message = (
                f"{host}: no login after the change of the SSH logins and its rollback: {refusal}. Use the console."
            )
        return {"failed": True, "changed": True, "state": state, "msg": message}

    def _confirm(self, variables: dict[str, Any], deadline: float) -> tuple[str, str]:
        """The state on the host, and why the first login has failed."""
        refusal = ""
        while True:
            try:
                self._connection.reset()
                arguments = {**self._task.args, "confirm": True}
                answer = self._execute_module(module_name=MODULE, module_args=arguments, task_vars=variables)
            except AnsibleConnectionFailure as error:
                answer = {"msg": str(error)}
            if "state" in answer:
                return str(answer["state"]), refusal or "it was not confirmed in time"
            refusal = refusal or " ".join(str(answer.get("msg")).split()).rstrip(".")[:300]
            if time.monotonic() > deadline:
                return "lost", refusal
            time.sleep(PAUSE)
