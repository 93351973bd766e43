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
from ...machine.machine import Machine
from ..recovery.run import ARGUMENTS, converge


def _local(module: AnsibleModule) -> Client:
    # listing a large datastore takes minutes
    return Client.local(BACKUP_SERVER, reads=module.check_mode, timeout=600)


class PbsRecovery(Operation):
    module = "pbs_recovery"
    arguments = ARGUMENTS
    api = True

    def __init__(self, connect: Callable[[AnsibleModule], Client] = _local, machine: Machine | None = None) -> None:
        self.connect, self.machine = connect, machine or Machine()

    def converge(self, module: AnsibleModule) -> Result:
        with closing(Api(self.connect(module))) as api:
            return converge(api, self.machine, module.params, check=module.check_mode)

    documentation = """
short_description: Copy the backups of a lost backup server back from their copies
description:
  - The steps of C(playbooks/backup_server_recovery.yml). Runs on the recovered server and on those that have copies.
  - Each step can be repeated after an interruption. C(/var/lib/baremetal-proxmox/recovery) records what has to be put back.
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  server:
    description: Name of the recovered server. A server takes part in one recovery at a time.
  state:
    description:
      - V(held) stops the sync and prune jobs of O(datastores) and O(copies), and waits for their running tasks. For
        O(datastores), it also stops garbage collection, and removes the ACL entries on and below them that allow writing.
      - V(shared) lets the token C(baremetal-recovery@pbs!copy) read O(copies). Its secret is in
        C(/var/lib/baremetal-proxmox/recovery.token).
      - V(copied) pulls from O(sources), fails unless this server then has all their snapshots, and sets the O(owners).
      - V(released) undoes V(held) and V(shared). Jobs with C(remove_vanished) then remove whatever was not copied back.
  datastores:
    description: The datastores that are recovered on this server.
  copies:
    description: The places on this server that have copies.
    suboptions:
      store:
        description: Name of the datastore.
      ns:
        description: Namespace at which the copy begins. The root namespace if empty.
      max_depth:
        description: Levels of namespaces below it. All if unset.
  sources:
    description: The copies to pull from.
    suboptions:
      store:
        description: Datastore on this server.
      ns:
        description: Namespace on this server. The root namespace if empty.
      host:
        description: Address of the server with the copy.
      port:
        description: Its port.
      fingerprint:
        description: SHA-256 fingerprint of its certificate.
      secret:
        description: Secret of the token that V(shared) has created there.
      remote_store:
        description: Datastore with the copy.
      remote_ns:
        description: Namespace at which the copy begins.
      max_depth:
        description: Levels of namespaces below it. All if unset.
      snapshots:
        description: Number of snapshots in RV(copies). The module fails if the token sees fewer.
  owners:
    description: Owners of the groups. Other groups keep theirs, which is C(root@pam) for new ones.
    suboptions:
      store:
        description: Name of the datastore.
      ns:
        description: Namespace of the groups, without those below it. The root namespace if empty.
      group:
        description: A single group, such as V(vm/100).
      prefixes:
        description: Only the groups whose names begin with one of these, such as V(vm/), and only if they had no owner but root.
      owner:
        description: User or API token.
      comment:
        description: Create the token with this comment if it does not exist. Its secret is discarded.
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
