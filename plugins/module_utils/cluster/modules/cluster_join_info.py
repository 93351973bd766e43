# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module C(cluster_join_info)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.session import local_ticket
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from ..membership import read_membership
from ..options import JoinInfoOptions
from ..peer import join_info


class ClusterJoinInfo(Operation):
    module = "cluster_join_info"
    options = JoinInfoOptions

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine = Machine()
        if module.check_mode and not read_membership(machine).listed:
            module.warn(f"{machine.hostname}: not in a cluster yet.")
            empty = dict.fromkeys(("name", "address", "fingerprint", "ticket"))
            return {"changed": False, "join": {**empty, "node": machine.hostname}}
        join = join_info(machine, read_options(JoinInfoOptions, module.params).joining)
        ticket = None if module.check_mode else local_ticket()[0]
        return {"changed": False, "join": {**join, "ticket": ticket}}

    documentation = """
short_description: Get the information that a node needs to join a cluster
description:
  - Runs on a member of the cluster, and returns the value for O(baremetal.proxmox.cluster#module:peer).
  - The result contains a ticket of C(root@pam), which is valid for two hours. A join therefore needs neither the root password
    nor SSH keys between the nodes.
notes:
  - The result is secret. Set C(no_log=true) on the task.
  - In check mode, there is no ticket. If the node is not in a cluster yet, RV(join.name) is null.
extends_documentation_fragment:
  - baremetal.proxmox.node.read_only
seealso:
  - module: baremetal.proxmox.cluster
"""
    examples = """
- name: Get the join information from the first node
  baremetal.proxmox.cluster_join_info:
    joining: [pve2]
  delegate_to: pve1
  register: info
  no_log: true

- name: Join the cluster
  baremetal.proxmox.cluster:
    name: prod
    peer: "{{ info.join }}"
"""
    returns = """
join:
  description: Value for O(baremetal.proxmox.cluster#module:peer).
  returned: success
  type: dict
  contains:
    name:
      description: Name of the cluster.
      type: str
    node:
      description: Name of this node.
      type: str
    address:
      description: Address of this node's API.
      type: str
    fingerprint:
      description: SHA-256 fingerprint of this node's API certificate.
      type: str
    ticket:
      description: Ticket of C(root@pam).
      type: str
    authkey_sha256:
      description: SHA-256 checksum of corosync's key, which distinguishes clusters with the same name.
      type: str
    corosync_conf:
      description: Content of C(corosync.conf).
      type: str
    corosync_authkey:
      description: Base64-encoded key of corosync. Null unless the join of one of O(joining) was interrupted.
      type: str
    online:
      description: Names of the online nodes.
      type: list
      elements: str
    certificates:
      description: Names of the nodes with a certificate of the cluster, which have completed their join.
      type: list
      elements: str
"""
