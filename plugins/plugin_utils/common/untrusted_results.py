# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Module results without facts, so that a compromised host cannot set variables; those with new secrets are not shown.

With Ansible's default C(inject_facts_as_vars), C(ansible_facts) in a result override the inventory, for all hosts of the play if
the task runs once. C(ansible_stats) become variables of the next job in an AWX workflow. No module of this collection returns
either.

Proxmox reveals the secret of a new API token only once, so C(secrets) in the result has it.
"""

from __future__ import annotations

import re
from typing import Any

from ansible.plugins.action import ActionBase

from ...module_utils.core import wording
from ...module_utils.core.secrecy.masking import masked
from ...module_utils.core.words.readable import describe_line


class WithoutFacts(ActionBase):
    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        result = super()._execute_module(*args, **kwargs)
        result.pop("ansible_stats", None)
        facts = result.pop("ansible_facts", None) or {}
        # the controller itself has discovered the Python interpreter of the host
        if (interpreter := self._discovered_interpreter_key) in facts:
            result["ansible_facts"] = {interpreter: facts[interpreter]}
        parts = result.get("modules")
        results = [
            one for one in (result, *(parts.values() if isinstance(parts, dict) else ())) if isinstance(one, dict)
        ]
        if secrets := [one["secrets"] for one in results if one.get("secrets")]:
            result["_ansible_no_log"] = True
            if not self._task.no_log:
                self._show_outcome((kwargs.get("task_vars") or {}).get("inventory_hostname", ""), result, secrets)
        return result

    def _show_outcome(self, host: str, result: dict[str, Any], secrets: list[Any]) -> None:
        """Ansible can only hide a result as a whole, with the reason of a failure and the changes that were made."""
        lines = str(result.get("msg", "")).splitlines() if result.get("failed") else []
        lines += [f"Done: {describe_line(line)}" for line in wording.done(result)]
        hidden = [str(secret) for one in secrets if isinstance(one, dict) for secret in one.values()]
        # what a host says must not control the terminal
        shown = [re.sub(r"[\x00-\x1f\x7f-\x9f]", " ", masked(line, hidden, "********")) for line in lines]
        heading = f"The result of {host} is hidden, because it has the secret of a new API token."
        self._display.display("\n    ".join([heading, *shown]), stderr=True)
