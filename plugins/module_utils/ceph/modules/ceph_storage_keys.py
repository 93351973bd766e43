# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_storage_keys)."""

from __future__ import annotations

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...core import wording
from ...core.errors import InputError, ProxmoxError
from ...core.findings import listed
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine
from .. import storage_keys
from ..connection import Ceph, asking
from ..options import StorageKeyOptions


class CephStorageKeys(Operation):
    module = "ceph_storage_keys"
    options = StorageKeyOptions

    def __init__(
        self, connect: Callable[[AnsibleModule], Ceph | None] = Ceph.from_module, machine: Machine | None = None
    ) -> None:
        self.connect = connect
        self.machine = machine or Machine()

    def converge(self, module: AnsibleModule) -> Result:
        return asking(module, self.connect, self._renew)

    def _renew(self, module: AnsibleModule, ceph: Ceph | None) -> dict[str, object]:
        if ceph is None:
            return {"changed": False, "changes": []}
        machine, names = self.machine, read_options(StorageKeyOptions, module.params).storages
        renewable = {copy.storage for copy in storage_keys.list_copies(machine) if copy.is_renewable}
        if others := sorted(set(names) - renewable):
            problem = (
                f"storages: no storage {listed(others)} has a copy of the key of client.admin on this cluster's Ceph."
            )
            raise InputError(problem, hint="For another Ceph user or cluster, set keyring with the module storage.")
        stale = [copy for copy in storage_keys.list_stale(machine, ceph) if copy.storage in names]
        if stale and not storage_keys.has_valid_admin_keyring(machine, ceph):
            problem = "/etc/pve/priv/ceph.client.admin.keyring does not have the key of client.admin either."
            raise ProxmoxError(problem, hint="Write the output of 'ceph auth get client.admin' to that file first.")
        if stale and not module.check_mode:
            for copy in stale:
                copy.renew(machine)
            module.warn(
                f"Running guests and mounts on {listed(copy.storage for copy in stale)} keep the old key, and lose access when"
                " they have to log in to Ceph again. Migrate or restart the guests, and mount CephFS again."
            )
        changes = [wording.item("renew", f"the Ceph key of storage {copy.storage}") for copy in stale]
        return {"changed": bool(stale), "changes": changes}

    documentation = """
short_description: Renew the copies of Ceph's admin key that storages use
version_added: 0.8.0
description:
  - Proxmox VE copies the key of C(client.admin) to C(/etc/pve/priv/ceph) when it creates a storage on its own Ceph. After that
    user has got a new key, the storage is inactive.
  - Replaces each copy that Ceph no longer accepts with the key in C(/etc/pve/priv/ceph.client.admin.keyring).
notes:
  - The keys stay on the node. No key is created or rotated.
  - Running guests and mounts keep the key that they were started with.
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
    details: The files are secret.
  platform:
    platforms: debian
    support: full
requirements:
  - python3-rados
seealso:
  - module: baremetal.proxmox.storage
"""
    examples = """
- name: Give two storages the new key of client.admin
  baremetal.proxmox.ceph_storage_keys:
    storages: [vm, cephfs]
"""
    returns = """
changes:
  description: One entry for each key that was renewed.
  returned: success
  type: list
  elements: dict
"""
