# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(storage_shared_lvm)."""

from __future__ import annotations

import contextlib
from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...api.connection import Api
from ...core import variables
from ...core.errors import NotInstalled
from ...definitions.changes import refuse
from ...definitions.operation import Operation, Result
from ...definitions.option import as_arguments, read_options
from ...hardware.devices import Devices
from ...machine.machine import Machine
from ..options import SharedStorageOptions
from ..shared_lvm import Group, Survey, await_luns, check, create_exclusively


class StorageSharedLvm(Operation):
    module = "storage_shared_lvm"
    options = SharedStorageOptions
    planned = True
    api = True

    def __init__(
        self,
        connect: Callable[..., Client] = Client.local,
        machine: Machine | None = None,
        devices: Devices | None = None,
    ) -> None:
        self.connect, self.machine, self.devices = connect, machine, devices

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(SharedStorageOptions, module.params)
        wanted = [Group.from_config(as_arguments(one)) for one in options.config]
        refuse([one.inside(variables.name("config")) for one in check(wanted)])
        machine = self.machine or Machine()
        devices = self.devices or Devices(machine)
        with contextlib.closing(self.connect(reads=module.check_mode)) as client:
            if not client.installed and not module.check_mode:
                raise NotInstalled(
                    "Proxmox VE is not installed on this host.", hint="Install it first (role pve_host)."
                )
            api = Api(client) if client.installed else None
            survey = Survey(api, machine, devices, early=module.check_mode)
            if not module.check_mode:
                await_luns(machine, [one for one in wanted if one.name not in survey.storages])
            work, warnings = survey.plan(wanted)
            if api and not module.check_mode:
                work = [done for one in work for done in create_exclusively(api, machine, devices, one.group)]
        for warning in warnings:
            module.warn(f"{warning}.")
        changes = [summary for one in work for summary in one.summaries()]
        return {"changed": bool(changes), "changes": changes, "diff": {"before": [], "after": changes}}

    documentation = """
short_description: Create shared LVM storage on the LUNs of a SAN
description:
  - Creates a volume group on an empty LUN, or adopts the one that is on it, and defines it as a shared storage for all nodes.
  - Run it on one node of the cluster. It takes a cluster-wide lock and reads the LUN again before it writes.
  - A LUN is empty if it has no signature, and only zeros in its first and last 2 MiB. The module never wipes a LUN.
  - An existing storage is not changed. Use M(baremetal.proxmox.storage) for its options.
notes:
  - The node has to be connected to the SAN. For a new storage, the module waits up to a minute for the LUN.
  - Check mode assumes that a LUN is empty if the node does not see it yet.
  - A LUN with several paths needs a multipath device, see M(baremetal.proxmox.node_settings).
  - Only one cluster may use a volume group. The module cannot tell whether another one does.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Store guests on a LUN of the SAN
  baremetal.proxmox.storage_shared_lvm:
    config:
      - {name: guests, wwid: 3600144f028f88a0000005037a95d0001}
  run_once: true
"""
    returns = """
changes:
  description: The volume groups and storages that were created.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: create, item: storage guests}
"""
