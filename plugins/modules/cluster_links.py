#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_links
short_description: Change the corosync links of a running cluster
version_added: 0.2.0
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
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the node.
        type: str
        required: true
      links:
        description: All links of the node. Others are removed. An empty list asks for no change.
        type: list
        elements: dict
        default: []
        suboptions:
          number:
            description: Number of the link.
            type: int
            required: true
            choices: [0, 1, 2, 3, 4, 5, 6, 7]
          address:
            description: Address of the node on the link, which one of its interfaces must have.
            type: str
            required: true
          priority:
            description: Priority of the link in the whole cluster, from 0 to 255. If omitted, the link keeps its priority.
            type: int
  timeout:
    description: Seconds to wait for each reload of corosync, and for each link to come up.
    type: int
    default: 60
  variable:
    description: Name of the variable with O(nodes[].links) for error messages.
    type: str
    default: links
seealso:
  - module: baremetal.proxmox.cluster
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Give the cluster a second link
  baremetal.proxmox.cluster_links:
    nodes:
      - name: pve1
        links: [{number: 0, address: 198.51.100.11}, {number: 1, address: 192.0.2.11}]
      - name: pve2
        links: [{number: 0, address: 198.51.100.12}, {number: 1, address: 192.0.2.12}]
  run_once: true
"""

RETURN = r"""
changes:
  description:
    - One entry for each link that changes, with the C(action) V(create), V(update) or V(remove).
    - V(finish) means that an interrupted change only had to be verified.
  returned: success
  type: list
  elements: dict
  sample: [{action: update, item: link 0, set: [addresses]}]
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.cluster.links import ARGUMENTS, converge
from ..module_utils.core import errors


def main() -> None:
    errors.run(AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True), converge)


if __name__ == "__main__":
    main()
