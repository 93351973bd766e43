# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which services the phase host enables at boot."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run

ENABLE = [{"name": "corosync", "enabled": True}]


@pytest.mark.parametrize(
    ("member", "declared", "calls"),
    [(False, {}, []), (False, {"pve_cluster_name": "lab"}, ENABLE), (True, {}, ENABLE)],
    ids=["stays alone", "will be a member", "is a member"],
)
def test_a_disabled_corosync_is_enabled_for_a_cluster(member, declared, calls):
    """A member without it has no quorum after its next boot."""
    node = {
        "proxmox": {"installed": True},
        "unfinished": {"install": False},
        "cluster": {"member": member},
        "disabled": ["corosync"],
    }
    variables = {"inventory_hostname": "pve1", "ansible_play_hosts": ["pve1"], "__pve_read": {"node": node}, **declared}
    assert [call.arguments for call in task(Run(variables, DataLoader()), "host.boot").calls] == calls
