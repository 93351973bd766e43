# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_remove)."""

from __future__ import annotations

import contextlib

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...core.errors import InputError
from ...definitions.changes import judge
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...gate.on_cluster import OnCluster
from ...history import recording
from ...lease.lock import held
from ...machine.machine import Machine
from ..leaving.removal import Removal
from ..options import RemoveOptions


class NodeRemove(OnCluster):
    module = "node_remove"
    options = RemoveOptions

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        options = read_options(RemoveOptions, module.params)
        if options.name == machine.hostname:
            raise InputError(f"name: a node cannot remove itself. Run the module on another node than {options.name}.")
        with contextlib.nullcontext() if module.check_mode else held(machine, f"removal of {options.name}", alone=True):
            removal = Removal(api, machine, ceph, options.name, options.ceph)
            if not removal.is_due:
                return {"changed": False, "changes": []}
            judge(module, removal.findings())
            if not module.check_mode:
                recording.announce(f"remove node {removal.node}")
                removal.apply()
        return {"changed": True, "changes": removal.summary()}

    documentation = """
short_description: Remove a node from its cluster
description:
  - Removes a node that is off, such as a dead one, from the cluster of the host on which the module runs.
  - Also removes it from storages, HA rules and hardware mappings that name it, and deletes its replication jobs, its SSH keys and
    its directory in C(/etc/pve). After that, a machine of the same name can join.
  - SDN zones and controllers that name it are reported in a warning, and not changed.
  - The directory is never deleted while it has the configuration of a guest.
  - If the module was interrupted, it continues.
notes:
  - Make sure that the node never starts again with its old installation in this network.
  - Before the first change, the module checks that the node is offline, that the others have quorum, and that no guest, no Ceph
    daemon and no backup job depends on it.
  - For a dead node, C(playbooks/recover.yml) does more. It recovers the guests first, and can keep the node's OSDs.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Remove a dead node that has no guests, with its Ceph daemons
  baremetal.proxmox.node_remove:
    name: pve3
    ceph: true
"""
    returns = """
changes:
  description: What was removed and changed.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: remove, osd: 4}
    - {action: update, item: storage nas}
    - {action: remove, item: node pve3}
"""
