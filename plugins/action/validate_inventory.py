# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

from ansible import constants as C
from ansible import context
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars

from ..plugin_utils.common import awx, ip
from ..plugin_utils.validation.validate import PREFIXES, Source, validate

SPEC = {
    "pattern": {"type": "str", "required": True},
    "hosts": {"type": "list", "elements": "str", "required": True},
    "prefixes": {"type": "list", "elements": "str", "default": list(PREFIXES)},
    "fail": {"type": "bool", "default": False},
    "partial": {"type": "bool", "default": False},
}

display = Display()


class ActionModule(ActionBase):
    """Reads variables only, without connecting to any machine."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        _result, arguments = self.validate_argument_spec(SPEC)
        partial = arguments["partial"]
        if not (ip.HAS_NETADDR or partial):
            raise AnsibleActionFail("The Python library netaddr is missing on the controller. See requirements.txt.")
        variables = task_vars or {}
        hostvars = variables["hostvars"]
        extra = load_extra_vars(self._loader)
        imported = {name: variables[name] for name in self._task.get_play().vars}
        of_play = imported if partial else {}
        limited = "ansible_limit" in variables and bool(extra)
        verdict = validate(
            Source(
                pattern=arguments["pattern"],
                hosts=arguments["hosts"],
                variables={name: {**hostvars.raw_get(name), **of_play} for name in variables["groups"]["all"]},
                groups=variables["groups"],
                hostvars=hostvars,
                loader=self._loader,
                extra={*extra, *of_play},
                partial=partial,
                imported={} if partial else imported,
                left_out=set(arguments["hosts"]) - set(variables["ansible_play_hosts_all"]) if limited else (),
                arguments=context.CLIARGS.get("extra_vars") or (),
                skipped=variables.get("ansible_skip_tags") or (),
                prefixes=arguments["prefixes"],
            )
        )
        if awx.ignores_host_keys(hostvars[name] for name in (*arguments["hosts"], *variables["groups"].get("pbs", ()))):
            verdict.errors.append(awx.UNCHECKED_HOST_KEYS)
        for sentence in verdict.errors:
            # one line each, whatever the callback plugin does with results
            display.error(sentence, wrap_text=False)
        if C.INJECT_FACTS_AS_VARS and not partial:
            verdict.warnings.append(
                "inject_facts_as_vars is enabled, so a compromised host can override variables. Set it to false in ansible.cfg"
                " (or ANSIBLE_INJECT_FACT_VARS=False)."
            )
        result.update(
            changed=False,
            findings=[finding.as_dict() for finding in verdict.findings],
            errors=verdict.errors,
            warnings=verdict.warnings,
            checked=verdict.checked,
        )
        if arguments["fail"] and verdict.errors:
            problem = f"Errors in the inventory: {len(verdict.errors)} (listed above). No host was contacted."
            result.update(failed=True, msg=problem)
        elif arguments["fail"] and not partial:
            note = "The inventory is valid: {variables} variables on {hosts} hosts".format(**verdict.checked)
            result.update(notes=[note], _ansible_verbose_always=True)
        return result
