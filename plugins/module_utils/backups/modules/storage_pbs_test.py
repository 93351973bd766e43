# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(storage_pbs_test)."""

from __future__ import annotations

from contextlib import closing

from ansible.module_utils.basic import AnsibleModule

from ...api.backup_proof import prove
from ...api.client import Client
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine
from ..options import StorageTestOptions


class StoragePbsTest(Operation):
    module = "storage_pbs_test"
    options = StorageTestOptions
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(StorageTestOptions, module.params)
        with closing(Client.local(reads=True)) as client:
            names = list(dict.fromkeys(options.storages))
            return prove(client, Machine(), names, force=options.force, check=module.check_mode)

    documentation = """
short_description: Test storages on a backup server with a small backup
version_added: 0.3.0
description:
  - Backs up 4 KiB through each storage, with its address, namespace, secret, encryption key and master key. Then restores and
    compares them.
  - The cluster records the result in C(/etc/pve/priv/baremetal-proxmox-backup-tests.json). A storage is only tested again
    when one of these settings has changed.
  - Run it on a node that uses the storages. It configures nothing, so it never reports a change.
notes:
  - The backup stays on the server as C(host/baremetal-proxmox-test-RANDOM), because a cluster should not be allowed to remove
    backups. M(baremetal.proxmox.pbs_test_cleanup) removes it.
extends_documentation_fragment:
  - baremetal.proxmox.node
attributes:
  diff_mode:
    support: none
"""
    examples = """
- name: Test a storage
  baremetal.proxmox.storage_pbs_test:
    storages: [pbs]
  run_once: true
"""
    returns = """
tested:
  description: The storages that this run has tested, or would test in check mode.
  returned: success
  type: list
  elements: str
"""
