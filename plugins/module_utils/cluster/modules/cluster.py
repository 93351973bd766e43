# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..converge import ARGUMENTS, converge


class Cluster(Operation):
    module = "cluster"
    arguments = ARGUMENTS
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Create a Proxmox VE cluster or join a node to it
description:
  - Without O(peer), creates the cluster with this node as its first member. With O(peer), joins this node to the cluster of that
    member.
  - Returns when the node is operational. C(/etc/pve) is writable, the cluster has quorum, the API accepts new tickets and
    presents its new certificate, and all online members see this node online.
  - Existing members are not changed. If corosync or the cluster file system is stopped, the module starts it.
  - The next run completes a create or join that was interrupted, even by a power failure.
  - Join one node at a time. Proxmox VE 8.4 and 9 can lose nodes if several join in parallel.
notes:
  - Before any change, the module verifies the identity of the cluster. It fails if this node or the peer belongs to another
    cluster, by name or by corosync's key, if the cluster has removed this node, or if this node has guests, whose configuration
    a join would replace.
  - If the cluster lists an offline node of the same name, the module has to tell whether it is this machine. It accepts a join
    that this machine has started (recorded in C(/var/lib/baremetal-proxmox)), the cluster's key, or a node that never completed
    a join. Otherwise it fails, and the old node has to be removed manually.
  - Links, votes and node IDs of a running cluster are not changed. If they differ from the options, the module fails.
    M(baremetal.proxmox.cluster_links) changes the links.
  - C(pvecm) continues if the module is killed or times out. The next run waits for it.
options:
  name:
    description: Name of the cluster, at most 15 letters, digits and hyphens.
  links:
    description:
      - Corosync links with the addresses of this node. All nodes of a cluster have the same link numbers.
      - The default is a single link on the address of the host name.
    suboptions:
      number:
        description: Number of the link.
      address:
        description: Address of this node on the link, which one of its interfaces must have.
      priority:
        description: Priority of the link in the whole cluster, from 0 to 255. It is set when the cluster is created.
  votes:
    description: Number of votes of this node. The default of Proxmox VE is 1.
  nodeid:
    description: Corosync node ID. The default is the lowest free one.
  peer:
    description:
      - A member of the cluster to join, as returned by M(baremetal.proxmox.cluster_join_info).
      - Alternatively, set O(peer.address) and either O(peer.use_ssh), or O(peer.fingerprint) and O(peer.password).
    suboptions:
      address:
        description: Address of its API.
      fingerprint:
        description: SHA-256 fingerprint of its API certificate.
      ticket:
        description: Ticket of C(root@pam).
      password:
        description: Password of C(root@pam). C(pvecm) reads it from stdin.
      use_ssh:
        description: Join over SSH. This requires root's key on the peer, and the peer's host key on this node.
      name:
        description: Name of its cluster.
      node:
        description: Its node name.
      authkey_sha256:
        description: SHA-256 checksum of corosync's key.
      corosync_conf:
        description: Content of C(corosync.conf). By default, it is read from the peer.
      corosync_authkey:
        description: Base64-encoded key of corosync, to complete an interrupted join.
      online:
        description: Names of the online nodes.
      certificates:
        description: Names of the nodes that have completed a join.
  rejoin:
    description:
      - Let a newly installed machine take the place of the offline node with its name, with that node's ID and guests.
      - Run M(baremetal.proxmox.node_recover) with C(state=rejoining) first, as C(playbooks/recover.yml) does.
    version_added: 0.6.0
  members:
    description: Names of all nodes that belong in the cluster. The module returns a warning about any others.
  timeout:
    description: Time limit for the whole module in seconds.
extends_documentation_fragment:
  - baremetal.proxmox.node
seealso:
  - module: baremetal.proxmox.cluster_join_info
  - module: baremetal.proxmox.node_info
"""
    examples = """
- name: Create a cluster with two links
  baremetal.proxmox.cluster:
    name: prod
    links:
      - {number: 0, address: 10.98.0.11}
      - {number: 1, address: 10.99.0.11}

- name: Join the cluster with the result of cluster_join_info
  baremetal.proxmox.cluster:
    name: prod
    links:
      - {number: 0, address: 10.98.0.12}
      - {number: 1, address: 10.99.0.12}
    peer: "{{ info.join }}"

- name: Join with the root password
  baremetal.proxmox.cluster:
    name: prod
    peer:
      address: 10.99.0.11
      fingerprint: "{{ fingerprint }}"
      password: "{{ root_password }}"
"""
    returns = """
cluster:
  description: The resulting state of the cluster, as seen by this node.
  returned: success
  type: dict
  contains:
    name:
      description: Name of the cluster.
      type: str
    node:
      description: Name of this node.
      type: str
    nodeid:
      description: Corosync node ID of this node, null if unknown.
      type: int
    action:
      description:
        - The action, V(none), V(create), V(join), V(enter) (the last part of an interrupted join), or V(finish) (completed an
          interrupted operation, or started a stopped member).
      type: str
    nodes:
      description: Names of all nodes.
      type: list
      elements: str
    quorate:
      description: Whether the cluster has quorum.
      type: bool
"""
