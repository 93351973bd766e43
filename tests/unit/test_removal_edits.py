# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The edits that the removal of a node prints lead to an inventory that is valid."""

import pytest
import yaml
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.recover.phases.removal_edits import list_edits
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from validate_in_process import judge

from inventories import corpus

BASIC = [
    "remove the host pve1 from all groups",
    "pve_ceph_mons: remove the node",
    "pve_storage_definitions[nas].nodes: remove the node",
]
WAIVER = "pve_ceph_health_accept: add PG_DEGRADED and TOO_FEW_OSDS, until another node has OSDs"


@pytest.fixture(name="inventory")
def fixture_inventory():
    found = yaml.safe_load((corpus.HERE / "base.yml").read_text())["all"]["children"]["pve"]
    kept = ("pve_cluster_name", "pve_networks", "pve_ceph_mons", "pve_ceph_osds", "pve_storage_definitions")
    return {**found, "vars": {name: found["vars"][name] for name in kept} | {"pve_ceph_pools": [{"name": "vms"}]}}


def write(inventory, tmp_path):
    path = tmp_path / "hosts.yml"
    path.write_text(yaml.safe_dump({"pve": inventory}))
    return path


def edits(inventory, tmp_path, **result):
    loader = DataLoader()
    manager = InventoryManager(loader, [str(write(inventory, tmp_path))])
    hostvars = HostVars(manager, VariableManager(loader, manager), loader)
    run = Run({**hostvars.raw_get("pve2"), "hostvars": hostvars}, loader)
    return [edit.partition(". ")[0] for edit in list_edits(run.own, ["pve1"], ["pve1"], result)]


def test_three_nodes_with_ceph_need_a_waiver(inventory, tmp_path):
    assert edits(inventory, tmp_path) == [*BASIC, WAIVER]
    del inventory["hosts"]["pve1"]
    inventory["vars"]["pve_ceph_mons"].remove("pve1")
    inventory["vars"]["pve_storage_definitions"][0]["nodes"].remove("pve1")
    inventory["vars"]["pve_ceph_health_accept"] = ["PG_DEGRADED", "TOO_FEW_OSDS"]
    assert judge(write(inventory, tmp_path)).errors == []


def test_variables_of_the_node_have_to_go(inventory, tmp_path):
    (tmp_path / "host_vars").mkdir()
    (tmp_path / "host_vars/pve1.yml").write_text("pve_host_swappiness: 1")
    assert any(edit.startswith("host_vars/pve1.yml: ignored") for edit in edits(inventory, tmp_path))


def test_four_nodes_need_none(inventory, tmp_path):
    inventory["hosts"]["pve4"] = {"ansible_host": "192.0.2.14"}
    assert edits(inventory, tmp_path) == BASIC


@pytest.mark.parametrize(
    ("common", "of_pve3", "found"),
    [
        ({"pve_ceph_pools": [{"name": "vms", "min_size": 3}]}, {}, "pve_ceph_pools[vms].min_size: 3 would block"),
        ({"pve_ceph_mds": ["pve1", "pve2"], "pve_ceph_filesystems": [{"name": "fs"}]}, {}, "pve_ceph_mds: expected"),
        ({"pve_ceph_mgrs": "{{ managers }}", "managers": ["pve1", "pve2"]}, {}, "pve_ceph_mgrs[0]: "),
        ({}, {"pve_cluster_first_node": "pve1"}, "pve_cluster_first_node: "),
    ],
)
def test_what_the_validation_would_refuse_is_an_edit(inventory, tmp_path, common, of_pve3, found):
    inventory["vars"] |= common
    inventory["hosts"]["pve3"] |= of_pve3
    assert [edit for edit in edits(inventory, tmp_path) if edit.startswith(found)]


def test_edits_that_are_printed_leave_no_error(inventory, tmp_path):
    inventory["vars"] |= {
        "pve_guest_vms": [{"vmid": vmid, "name": f"vm{vmid}", "node": "pve1"} for vmid in (110, 111)],
        "pve_ha_guests": [{"sid": "vm:110"}, {"sid": "vm:111"}],
        "pve_ha_placement": [{"name": "front", "how": "prefer", "guests": ["vm:110"], "nodes": "pve1:2,pve2"}],
        "pve_mapping_resources": [
            {"id": "media", "type": "dir", "map": [{"node": node, "path": "/srv"} for node in ("pve1", "pve2")]}
        ],
    }
    result = {
        "locations": [{"vmid": 110, "name": "vm110", "node": "pve3"}],
        "changes": [{"action": "give up", "vmid": 111, "name": "vm111"}],
    }
    assert [edit for edit in edits(inventory, tmp_path, **result) if edit not in (*BASIC, WAIVER)] == [
        "pve_guest_vms[vm110].node: set it to pve3",
        "pve_guest_vms[vm111]: restore its data or remove it",
        "pve_ha_guests[vm:111]: remove it, because its guest is lost",
        "pve_ha_placement[front].nodes: remove the node",
        "pve_mapping_resources[media].map.node: remove the node",
    ]
