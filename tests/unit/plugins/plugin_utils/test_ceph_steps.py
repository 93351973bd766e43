# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What ceph.yml refuses before it adds Ceph's repository."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import SEEN, Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import member
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_ceph_plan import NETWORK, none

HOSTS = ["pve1", "pve2", "pve3"]


class Hosts(dict):
    raw_get = dict.get


def problems(bare, play=HOSTS, check_mode=False, planning=False):
    hosts = Hosts()
    for number, name in enumerate(HOSTS, 1):
        node = {**member(number), "ceph": none()}
        node["proxmox"] = {**node["proxmox"], "installed": name not in bare}
        hosts[name] = {
            "inventory_hostname": name,
            "pve_ceph_members": HOSTS,
            "pve_ceph_mons": HOSTS,
            "pve_ceph_network": NETWORK,
            SEEN: {"node": node},
        }
    others = [{"item": name, **hosts[name][SEEN]} for name in HOSTS if name not in play]
    hosts["pve1"]["__pve_others"] = {"results": others}
    run = Run({**hosts["pve1"], "ansible_play_hosts": play, "hostvars": hosts}, DataLoader(), check_mode=check_mode)
    run.planning = planning
    return task(run, "ceph.check").problems


def test_a_machine_without_proxmox_is_refused():
    assert problems([]) == []
    assert problems(["pve2"]) == ["pve2: Proxmox VE is not installed. Run the playbook site.yml"]


@pytest.mark.parametrize("mode", ["check_mode", "planning"])
def test_a_prediction_assumes_that_proxmox_is_installed_first(mode):
    assert problems(HOSTS, **{mode: True}) == []


def test_a_machine_outside_the_limit_does_not_count():
    assert problems(["pve3"], play=["pve1", "pve2"]) == []
