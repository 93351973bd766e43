# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The network is the first thing that site.yml changes, so its phase has to refuse a member of another cluster."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import POSITION, STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run


def problems(member_of, *, due=True, **inventory):
    variables = {
        "inventory_hostname": "pve1",
        "ansible_play_hosts": ["pve1"],
        "__pve_network_plan": {"due": due},
        "__pve_read": {"node": {"cluster": {"name": member_of}}} if due else {"skipped": True},
        **inventory,
    }
    return task(Run(variables, DataLoader()), "network.check").problems


@pytest.mark.parametrize("check", [False, True])
def test_member_of_another_cluster_is_refused(check):
    assert problems("lab", pve_cluster_name="prod", ansible_check_mode=check) == [
        "pve1: pve_cluster_name: this node is in the cluster 'lab', not 'prod'"
    ]


@pytest.mark.parametrize("member_of", ["prod", None])
def test_own_members_and_new_nodes_pass(member_of):
    assert problems(member_of, pve_cluster_name="prod") == []


def test_inventory_for_the_network_alone_needs_no_cluster_name():
    assert problems("lab") == problems("lab", pve_cluster_name=None) == []


def test_hosts_are_not_read_without_a_change():
    assert problems("lab", due=False, pve_cluster_name="prod") == []


def test_no_step_changes_a_host_before_the_check():
    """The phase base has the same check."""
    steps = list(STEPS.values())
    assert [step.id for step in steps[: POSITION["base.check"]] if not step.reads] == ["before_base.tasks"]
    between = steps[POSITION["base.check"] : POSITION["network.check"]]
    assert [step.id for step in between if not step.reads] == [
        "base.machine",
        "after_base.tasks",
        "before_network.tasks",
    ]
