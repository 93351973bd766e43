# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..module_utils.machine.files import write
from ..plugin_utils.inventory.raw import plain
from ..plugin_utils.preflight import report, verdict

SPEC = {
    "members": {"type": "list", "elements": "str", "required": True},
    "rack": {"type": "list", "elements": "str", "default": []},
    "facts": {"type": "str", "required": True},
    "probe": {"type": "str", "required": True},
    "ceph_fsids": {"type": "list", "elements": "str", "default": []},
    "ceph_osds": {"type": "dict"},
    "brief": {"type": "bool", "default": False},
    "in_service": {"type": "list", "elements": "str", "default": []},
    "artifact": {"type": "str", "default": ""},
}
# for a host that could not be read
FALLBACK = {"requirements": "pve_preflight_requirements", "overrides": "pve_preflight_overrides"}


class ActionModule(ActionBase):
    """Evaluates what was registered on all hosts, without a connection to any of them."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        _result, arguments = self.validate_argument_spec(SPEC)
        hostvars = (task_vars or {})["hostvars"]
        results = {}
        for name in arguments["members"]:
            own = hostvars[name]
            results[name] = {
                "facts": plain(own.get(arguments["facts"], {})),
                "probe": plain(own.get(arguments["probe"], {})),
                "declared": {key: plain(own.get(variable, {})) for key, variable in FALLBACK.items()},
            }
        ceph_hosts = [name for name in arguments["rack"] if hostvars[name].get("pve_ceph_osds")]
        machines = verdict.machines(results, ceph_hosts, arguments["ceph_fsids"], arguments.get("ceph_osds"))
        outcome = verdict.judge(machines, arguments["in_service"])
        summaries = {machine.name: report.summary(machine) for machine in machines}
        answer = {**outcome.as_dict(), "machines": summaries}
        if arguments["artifact"]:
            facts = {machine.name: machine.facts for machine in machines}
            _write(arguments["artifact"], {**answer, "facts": facts})
        result |= {
            "changed": False,
            "lines": report.lines(machines, outcome, brief=arguments["brief"]),
            "refusals": [str(finding) for finding in (*outcome.errors, *outcome.failures)],
            "problems": verdict.shortened(outcome).as_dict()["failures"],
            "preflight": answer,
            # like set_stats; AWX stores it as job artifacts
            "ansible_stats": {"data": {"proxmox_preflight": answer}, "per_host": False, "aggregate": False},
        }
        return result


def _write(path: str, content: dict[str, Any]) -> None:
    target = Path(path).expanduser()
    try:
        target.parent.mkdir(parents=True, exist_ok=True)
        write(target, json.dumps(content, indent=2, sort_keys=True) + "\n", 0o600)
    except OSError as error:
        raise AnsibleActionFail(f"pve_preflight_artifact: {path} cannot be written: {error.strerror}.") from error
