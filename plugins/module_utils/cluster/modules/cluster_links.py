# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster_links)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..links import ARGUMENTS, converge


class ClusterLinks(Operation):
    module = "cluster_links"
    arguments = ARGUMENTS
    planned = True
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Change the corosync links of a running cluster
description:
  - Adds, changes and removes corosync links one at a time, without restarting corosync. Run it on one member.
  - A new link has to connect every pair of nodes, or it is removed again. A link is only removed while another one connects them.
  - Corosync cannot change the addresses of a link, so the module removes the link and adds it again. Meanwhile, a spare link with
    the lowest free number uses the new addresses. Each node needs both its old and its new address.
  - Everything else in C(corosync.conf) is kept, including comments. A host name equals the address that it resolves to.
  - The next run completes an interrupted change.
notes:
  - All nodes must be online, and root must be able to log in to them from this node over SSH, as Proxmox VE sets it up. Check
    mode tests neither that nor whether the addresses exist.
  - The module does not disarm HA. The role C(baremetal.proxmox.pve_cluster) does that with M(baremetal.proxmox.cluster_gate).
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  nodes:
    description: The members with their links. If the links of any of them differ, all members have to be listed with links.
    suboptions:
      name:
        description: Name of the node.
      links:
        description: All links of the node. Others are removed. An empty list asks for no change.
        suboptions:
          number:
            description: Number of the link.
          address:
            description: Address of the node on the link, which one of its interfaces must have.
          priority:
            description: Priority of the link in the whole cluster, from 0 to 255. If omitted, the link keeps its priority.
  timeout:
    description: Seconds to wait for each reload of corosync, and for each link to come up.
  variable:
    description: Name of the variable with O(nodes[].links) for error messages.
seealso:
  - module: baremetal.proxmox.cluster
"""
    examples = """
- name: Give the cluster a second link
  baremetal.proxmox.cluster_links:
    nodes:
      - name: pve1
        links: [{number: 0, address: 198.51.100.11}, {number: 1, address: 192.0.2.11}]
      - name: pve2
        links: [{number: 0, address: 198.51.100.12}, {number: 1, address: 192.0.2.12}]
  run_once: true
"""
    returns = """
changes:
  description:
    - One entry for each link that changes, with the C(action) V(create), V(update) or V(remove).
    - V(finish) means that an interrupted change only had to be verified.
  returned: success
  type: list
  elements: dict
  sample: [{action: update, item: link 0, set: [addresses]}]
"""
