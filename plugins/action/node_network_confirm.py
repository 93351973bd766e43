# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reconnects to a node whose network is changing. The module of the same name does the rest on the node.

Only the controller can test new connections, and report what happened if there is none.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..plugin_utils.common.untrusted_results import WithoutFacts

MODULE = "baremetal.proxmox.node_network_confirm"
# seconds for the rollback after the time limit
GRACE = 300
PAUSE = 1


class ActionModule(WithoutFacts):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        if self._task.check_mode:
            return {**result, "changed": False, "skipped": True, "msg": "no change to confirm"}
        transaction = self._task.args.get("transaction") or {}
        timeout = int(transaction.get("timeout", 60))
        # The key invocation tells a refusal from a broken connection. Ansible returns it only on request.
        variables = {**(task_vars or {}), "ansible_inject_invocation": True}
        deadline = time.monotonic() + timeout + GRACE
        answer = self._reconnect(lambda: self._ask(variables, look=True), deadline)
        if answer["state"] == "applied":
            # over a new connection, because one from before the change proves nothing
            answer = self._reconnect(lambda: self._ask(variables, look=False), deadline, answer["lost"])
        return {**result, **verdict(answer, variables.get("inventory_hostname", "the node"), timeout)}

    def _ask(self, task_vars: dict[str, Any], *, look: bool) -> dict[str, Any]:
        self._connection.reset()
        arguments = {**self._task.args, "look": look}
        return self._execute_module(module_name=MODULE, module_args=arguments, task_vars=task_vars)

    def _reconnect(self, ask: Callable[[], dict[str, Any]], deadline: float, lost: str = "") -> dict[str, Any]:
        """The node's answer after the change, with the error of the last failed attempt in C(lost)."""
        while True:
            try:
                answer = ask()
                if answer.get("state") not in (None, "armed", "applying"):
                    return {**answer, "lost": lost}
                if answer.get("failed") and "invocation" in answer:
                    return {"state": None, **answer, "lost": lost}
                # an interrupted module returns no state
                lost = lost if "state" in answer else str(answer.get("msg") or "").strip()
            except (AnsibleConnectionFailure, AnsibleError, OSError) as error:
                lost = str(error).strip()
            if time.monotonic() > deadline:
                return {"state": "lost", "lost": lost}
            time.sleep(PAUSE)


def verdict(answer: dict[str, Any], host: str, timeout: int) -> dict[str, Any]:
    """The result of the task from the node's last answer."""
    state, lost = answer.get("state"), answer.pop("lost", "")
    if state == "confirmed":
        return {**answer, "changed": False}
    if state == "lost":
        message = (
            f"{host}: unreachable after the network change and its rollback {timeout} s later: {lost}. Use the console: the"
            " previous configuration is in /etc/network/interfaces."
        )
        return {"failed": True, "state": state, "msg": message}
    if state != "rolled_back":
        return {**answer, "failed": True}
    reason = str(answer.get("reason") or "unknown reason")
    if reason == "it was not confirmed in time" and lost:
        reason = f"no new connection within {timeout} s ({' '.join(lost.split())[:300]})"
    if answer.get("without_carrier"):
        reason += f"; no carrier on {', '.join(answer['without_carrier'])}"
    message = f"{host}: the network change was rolled back: {reason}."
    return {**answer, "failed": True, "reason": reason, "msg": message}
