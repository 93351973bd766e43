# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_datasets)."""

from __future__ import annotations

from dataclasses import replace

from ansible.module_utils.basic import AnsibleModule

from ...core import variables
from ...core.errors import ProxmoxError
from ...definitions.changes import judge
from ...definitions.operation import Operation, Result
from ...definitions.option import as_arguments, read_options
from ...machine.machine import Machine
from .. import outcome
from ..datasets import declared, needs
from ..datasets.options import DatasetOptions
from ..datasets.planning import Expectations, plan_datasets


class NodeDatasets(Operation):
    module = "node_datasets"
    options = DatasetOptions
    planned = True

    def __init__(self, machine: Machine | None = None) -> None:
        self.machine = machine

    def converge(self, module: AnsibleModule) -> Result:
        options, machine = read_options(DatasetOptions, module.params), self.machine or Machine()
        items, findings = declared.parse(map(as_arguments, options.config))
        judge(module, [one.inside(variables.name("config")) for one in findings])
        expected = Expectations(imported_pools=options.imported_pools)
        if module.check_mode:
            expected = Expectations(options.new_pools, options.imported_pools, options.removed_storages)
        plan = plan_datasets(machine, items, options.allow_remove, expected)
        findings = [one.inside(variables.name("config")) for one in plan.findings]
        if module.check_mode:
            findings += needs.check_storages(machine, plan, options.storages, expected.imported_pools)
            findings += needs.check_bind_mounts(machine, plan, options.bind_mounts)
        else:
            # only the pools that were to be imported are pending without naming what is absent
            findings = [replace(one, warning=True) if one.pending and not one.absent else one for one in findings]
        judge(module, findings)

        result = outcome.describe_result(plan.steps)
        if plan.steps and not module.check_mode:
            outcome.run_steps(machine, plan.steps)
            for step in plan_datasets(machine, items, options.allow_remove, expected).steps:
                (change,) = step.summary().changes
                place = f"{variables.name('config')}[{step.item.name}]"
                problem = f"{place}: ZFS has accepted the change, but still reports {dict(change.old)}"
                hint = "Declare the value as 'zfs get' shows it."
                raise ProxmoxError(problem, hint=hint, changed=True, changes=result["changes"])
        return result

    documentation = """
short_description: Manage ZFS datasets and their properties
version_added: 0.6.0
description:
  - Creates file systems and volumes in the imported ZFS pools of a host, sets their properties, and destroys them on request.
  - Datasets and properties that are not listed stay as they are. All items are checked before the first change.
notes:
  - A dataset is not mounted on a directory that contains files or other mounts.
  - A dataset is neither moved nor destroyed while it holds volumes of guests, or while a storage, a datastore, a directory
    mapping or a guest of this host uses it.
  - Requires OpenZFS 2.2 or later.
extends_documentation_fragment: [baremetal.proxmox.node]
"""
    examples = """
- name: Create datasets for media and for a database
  baremetal.proxmox.node_datasets:
    config:
      - name: tank/media
        properties: {recordsize: 1M, quota: 2T, mountpoint: /srv/media}
      - name: tank/db
        properties: {recordsize: 16K, "com.sun:auto-snapshot": "false"}

- name: Destroy a dataset with its snapshots
  baremetal.proxmox.node_datasets:
    config:
      - {name: tank/scratch, state: absent}
    allow_remove: [tank/scratch]
"""
    returns = """
changes:
  description: The datasets that were created, updated or destroyed.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: update, item: tank/media, set: [quota]}
"""
