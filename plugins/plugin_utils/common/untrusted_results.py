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

from typing import Any

from ansible.plugins.action import ActionBase


class WithoutFacts(ActionBase):
    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        result = super()._execute_module(*args, **kwargs)
        result.pop("ansible_stats", None)
        facts = result.pop("ansible_facts", None) or {}
        # the controller itself has discovered the Python interpreter of the host
        if (interpreter := self._discovered_interpreter_key) in facts:
            result["ansible_facts"] = {interpreter: facts[interpreter]}
        parts = result.get("modules")
        if any(
            isinstance(one, dict) and one.get("secrets")
            for one in (result, *(parts.values() if isinstance(parts, dict) else ()))
        ):
            # since ansible-core 2.17.6; before, only no_log of the task counts
            result["_ansible_no_log"] = True
        return result
