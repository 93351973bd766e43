# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Confirms a new firewall with a new connection, which only the controller can open."""

from __future__ import annotations

import time
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..plugin_utils.common.untrusted_results import WithoutFacts

MODULE = "baremetal.proxmox.firewall_confirm"
PAUSE = 1


class ActionModule(WithoutFacts):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        if self._task.check_mode:
            return {**result, "changed": False, "skipped": True, "msg": "no change to confirm"}
        timeout = int(self._task.args.get("timeout", 45))
        # The key invocation tells a refusal from a broken connection. Ansible returns it only on request.
        variables = {**(task_vars or {}), "ansible_inject_invocation": True}
        host = variables.get("inventory_hostname", "the node")
        return {**result, **self._reconnect(variables, host, timeout)}

    def _reconnect(self, task_vars: dict[str, Any], host: str, timeout: int) -> dict[str, Any]:
        deadline = time.monotonic() + timeout
        while True:
            try:
                self._connection.reset()
                answer = self._execute_module(
                    module_name=MODULE, module_args=dict(self._task.args), task_vars=task_vars
                )
            except (AnsibleConnectionFailure, AnsibleError, OSError) as error:
                answer, found = {}, f"no new connection: {' '.join(str(error).split())[:300]}"
            else:
                if answer.get("failed") and "invocation" in answer:
                    return answer
                found = str(answer.get("status") or answer.get("msg") or "no answer")
            late = time.monotonic() > deadline
            if answer.get("ready") and not late:
                return answer
            if late:
                # Proxmox may have disabled the firewall by now, so a connection proves nothing
                return {"failed": True, "changed": False, "msg": failure(host, timeout, found)}
            time.sleep(PAUSE)


def failure(host: str, timeout: int, found: str) -> str:
    advice = (
        "The node cannot load the rules. See 'journalctl -u pve-firewall' there."
        if "pending changes" in found
        else "Check whether pve_firewall_rules or the IP set management allow this controller."
    )
    return f"{host}: cannot confirm the firewall within {timeout} s: {found}. Proxmox VE disables it again after 60 s. {advice}"
