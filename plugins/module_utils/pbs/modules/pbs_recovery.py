# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(pbs_recovery)."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import closing

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...api.connection import Api
from ...api.product import BACKUP_SERVER
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine
from ..recovery.options import RecoveryOptions
from ..recovery.run import advance


def _local(module: AnsibleModule) -> Client:
    # listing a large datastore takes minutes
    return Client.local(BACKUP_SERVER, reads=module.check_mode, timeout=600)


class PbsRecovery(Operation):
    module = "pbs_recovery"
    options = RecoveryOptions
    api = True

    def __init__(self, connect: Callable[[AnsibleModule], Client] = _local, machine: Machine | None = None) -> None:
        self.connect, self.machine = connect, machine or Machine()

    def converge(self, module: AnsibleModule) -> Result:
        with closing(Api(self.connect(module))) as api:
            return advance(api, self.machine, read_options(RecoveryOptions, module.params), check=module.check_mode)

    documentation = """
short_description: Copy the backups of a lost backup server back from their copies
description:
  - The steps of C(playbooks/backup_server_recovery.yml). Runs on the recovered server and on those that have copies.
  - Each step can be repeated after an interruption. C(/var/lib/baremetal-proxmox/recovery) records what has to be put back.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Hold the jobs that could remove the copy
  baremetal.proxmox.pbs_recovery:
    server: pbs1
    state: held
    copies:
      - {store: offsite, ns: pbs1}
"""
    returns = """
changes:
  description: What was changed, each with C(action) and C(item).
  returned: success
  type: list
  elements: dict
copies:
  description: The items of O(copies), each with its number of C(snapshots), and its C(namespaces) relative to C(ns).
  returned: with O(state=shared)
  type: list
  elements: dict
compared:
  description: This server has every snapshot of O(sources).
  returned: with O(state=copied), except in check mode
  type: bool
notes:
  description: The result of the comparison, and the namespaces with groups that no client owns.
  returned: with O(state=copied), except in check mode
  type: list
  elements: str
"""
