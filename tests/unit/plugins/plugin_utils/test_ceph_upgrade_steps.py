# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What ceph_upgrade.yml refuses before it asks Ceph."""

from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run


def test_all_nodes_are_required():
    variables = {
        "inventory_hostname": "pve1",
        "ansible_play_hosts": ["pve1"],
        "pve_ceph_members": ["pve1", "pve2", "pve3"],
        "pve_ceph_release": "squid",
    }
    assert task(Run(variables, DataLoader()), "ceph_upgrade.check").problems == [
        "pve2, pve3: unreachable, not joined, or outside --limit. A Ceph upgrade needs all nodes and object gateways."
    ]
