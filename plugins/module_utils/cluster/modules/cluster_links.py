# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster_links)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...lease.lock import held
from ...machine.machine import Machine, require_root
from ..links import change_links
from ..options import LinksOptions


class ClusterLinks(Operation):
    module = "cluster_links"
    options = LinksOptions
    planned = True
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(LinksOptions, module.params)
        require_root()
        machine = Machine()
        predicted = change_links(module, machine, options, predict=True)
        if module.check_mode or not predicted["changed"]:
            return predicted
        # plans again, because the module of a killed run may have been at work until now
        with held(machine, "change of the corosync links", alone=True):
            return change_links(module, machine, options, predict=False)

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
