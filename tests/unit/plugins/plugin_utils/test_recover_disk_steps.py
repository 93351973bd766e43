# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What recover.yml and the preflight checks ask of the disks and of Ceph's monitors."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.phases import ceph
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.preflight.phases import preflight
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.recover.phases import recover, recover_ceph
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.shipping import subjects
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.storage.phases import storage

from .test_storage_steps import without_empty_lists

NODES = ["pve1", "pve2", "pve3"]
POOL = {"name": "tank", "type": "zfs", "devices": ["/dev/disk/by-id/a"]}
REJOINING = {"__pve_recover_situation": {"nodes": {"pve3": recover.BACK}, "rejoining": ["pve3"]}}


class HostVariables(dict):
    def raw_get(self, name):
        return self[name]


def calls(step, name="pve3", others=None, **variables):
    common = {"groups": {"pve": NODES}, "ansible_play_hosts": NODES, **variables}
    hosts = HostVariables(
        {
            one: {**common, "inventory_hostname": one, "pve_host_name": one, **(others or {}).get(one, {})}
            for one in NODES
        }
    )
    return list(step(Run({**hosts[name], "hostvars": hosts}, DataLoader()).own))


def arguments(*given, **variables):
    return [without_empty_lists(call) for call in calls(*given, **variables)]


def test_only_the_rejoining_node_takes_its_disks_back():
    assert arguments(storage.survey, **REJOINING) == [{"config": [], "take_back_from": "pve3", "on_mismatch": "warn"}]
    assert arguments(storage.survey, "pve2", **REJOINING) == []
    assert "take_back_from" not in arguments(storage.survey, pve_storage_local=[POOL])[0]


@pytest.mark.parametrize("cluster, more, checked", [(None, {}, True), ("prod", {}, False), ("prod", REJOINING, True)])
def test_disks_are_checked_before_the_join(cluster, more, checked):
    facts = {"__pve_preflight_facts": {"facts": {"cluster_name": cluster}}}
    assert bool(calls(preflight.disks, pve_cluster_name="prod", pve_storage_local=[POOL], **facts, **more)) is checked


@pytest.mark.parametrize(
    "answer, failure",
    [
        ({"msg": "lsblk timed out"}, "lsblk timed out"),
        ({"msg": "refused", "problems": ["config[tank]: in use"]}, ""),
        ({"msg": "would create tank", "differs": True}, ""),
        ({"skipped": True}, ""),
    ],
)
def test_a_failed_check_of_the_disks_reaches_the_verdict(answer, failure):
    (found,) = calls(lambda host: [preflight.disk_results(host)], __pve_preflight_disks=answer)
    assert found == {"storage_problems": answer.get("problems", []), "storage_failure": failure}


def test_pools_are_checked_again_once_zfs_is_installed():
    assert arguments(preflight.pools, pve_storage_local=[POOL], **REJOINING) == [
        {"config": [POOL], "take_back_from": "pve3", "on_mismatch": "warn"}
    ]
    assert arguments(preflight.pools, pve_storage_local=[POOL]) == []


@pytest.mark.parametrize("contents, asked", [([], []), ([{"what": "ceph_osd"}], ["pve1"])])
def test_a_member_is_asked_about_the_osds_of_a_new_node(contents, asked):
    def facts(fsid):
        return {"__pve_preflight_facts": {"facts": {"ceph": {"fsid": fsid}, "disks": [{"contents": contents}]}}}

    variables = {"pve_preflight_members": NODES, "pve_preflight_rack": NODES, "pve_ceph_osds": [{"device": "/dev/sdb"}]}
    found = calls(preflight.others, others={"pve3": facts(None)}, **facts("1234"), **variables)
    assert [call.on for call in found] == asked


@pytest.mark.parametrize(
    "name, removed, calls_it", [("pve1", ["pve3"], True), ("pve3", ["pve3"], False), ("pve1", [], False)]
)
def test_quorum_is_only_restored_without_nodes_that_never_return(name, removed, calls_it):
    variables = {
        "pve_recover_node": ["pve3"],
        "pve_recover_remove": removed,
        "__pve_read": {"node": {"hostname": name}},
    }
    found = arguments(recover_ceph.ceph_quorum, name, **variables)
    assert [one["without"] for one in found] == ([["pve3"]] if calls_it else [])


@pytest.mark.parametrize(
    "name, situation, mons, recreated",
    [
        ("pve3", recover.BACK, NODES, [["pve3"]]),
        ("pve2", recover.BACK, NODES, []),
        ("pve3", recover.OFF, NODES, []),
        ("pve3", recover.BACK, ["pve1"], []),
    ],
)
def test_only_the_monitor_of_the_named_node_is_recreated(name, situation, mons, recreated):
    variables = {"__pve_recover_situation": {"nodes": {"pve3": situation}}, "pve_ceph_mons": mons}
    assert [one["recreate"] for one in arguments(recover_ceph.ceph_monitor, name, **variables)] == recreated


@pytest.mark.parametrize("module, file", [("node_storage", "storage.take_back"), ("ceph_osd", "ceph.osd.take_back")])
@pytest.mark.parametrize("options", [{}, {"take_back_from": "pve3"}])
def test_comparison_gets_the_code_for_its_option(module, file, options):
    files = subjects.code("planned_changes", {"steps": [{"modules": {module: options}}]})
    assert (f"module_utils.{file}" in files) is bool(options)


def test_the_guests_of_a_rejoining_node_do_not_wait_for_a_healthy_ceph():
    (options,) = arguments(ceph.health, "pve1", pve_ceph_members=NODES, pve_ceph_mons=NODES, **REJOINING)
    assert options["until"] == "available"
