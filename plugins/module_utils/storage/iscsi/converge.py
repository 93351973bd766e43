# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_iscsi)."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ...core.errors import NotInstalled
from ...definitions.changes import judge, refuse
from ...machine.machine import Machine
from .. import outcome
from . import declared, service
from .planning import plan_logins

if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

ARGUMENTS = {
    "config": {"type": "list", "elements": "dict", "required": True, "options": declared.OPTIONS},
    "removed_storages": {"type": "list", "elements": "str", "default": []},
}
# The package creates it
_INSTALLED = "/etc/iscsi/iscsid.conf"


def converge(module: AnsibleModule, machine: Machine) -> dict[str, Any]:
    logins, findings = declared.parse(module.params["config"])
    refuse([one.inside("config") for one in findings])
    plan = plan_logins(machine, logins, module.params["removed_storages"] if module.check_mode else ())
    judge(module, [one.inside("config") for one in plan.findings])
    if plan.steps and not module.check_mode:
        if not machine.lstat(_INSTALLED):
            raise NotInstalled("open-iscsi is not installed on this host.", hint="Install it first (role pve_host).")
        outcome.run_steps(machine, plan.steps)
        if plan.has_gaps:
            service.keep_trying(machine)
    return {**outcome.describe_result(plan.steps), "reboot_required": plan.reboot_required}
