# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_datasets)."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ...core.errors import ProxmoxError
from ...definitions.changes import judge
from ...machine.machine import Machine
from .. import outcome
from . import declared, needs
from .planning import Expectations, plan_datasets

if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

_NAMES = {"type": "list", "elements": "str", "default": []}
_ITEMS = {"type": "list", "elements": "dict", "default": []}
ARGUMENTS = {
    "config": {"type": "list", "elements": "dict", "required": True, "options": declared.OPTIONS},
    "allow_remove": _NAMES,
    "new_pools": _NAMES,
    "imported_pools": _NAMES,
    "removed_storages": _NAMES,
    "storages": {**_ITEMS, "options": needs.STORAGE},
    "bind_mounts": {**_ITEMS, "options": needs.BIND_MOUNT},
}


def converge(module: AnsibleModule, machine: Machine) -> dict[str, Any]:
    params = module.params
    items, findings = declared.parse(params["config"])
    judge(module, [one.inside("config") for one in findings])
    expected = Expectations(imported_pools=params["imported_pools"])
    if module.check_mode:
        expected = Expectations(params["new_pools"], params["imported_pools"], params["removed_storages"])
    plan = plan_datasets(machine, items, params["allow_remove"], expected)
    findings = [one.inside("config") for one in plan.findings]
    if module.check_mode:
        findings += needs.check_storages(machine, plan, params["storages"], expected.imported_pools)
        findings += needs.check_bind_mounts(machine, plan, params["bind_mounts"])
    else:
        # only the pools that were to be imported are pending without naming what is absent
        findings = [replace(one, warning=True) if one.pending and not one.absent else one for one in findings]
    judge(module, findings)

    result = outcome.describe_result(plan.steps)
    if plan.steps and not module.check_mode:
        outcome.run_steps(machine, plan.steps)
        for step in plan_datasets(machine, items, params["allow_remove"], expected).steps:
            (change,) = step.summary().changes
            problem = f"config[{step.item.name}]: ZFS has accepted the change, but still reports {dict(change.old)}"
            hint = "Declare the value as 'zfs get' shows it."
            raise ProxmoxError(problem, hint=hint, changed=True, changes=result["changes"])
    return result
