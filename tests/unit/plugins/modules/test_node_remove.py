# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The dead node pve3 leaves the cluster of test_guest_migrate."""

from __future__ import annotations

import functools
import json
import os
import time
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import on_cluster as flow
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.identity import VARIABLE, Run
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.record import Holder, Record
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.leaving import removal, signs_of_life
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.leaving.removal import Removal
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.modules.node_remove import NodeRemove
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade import answers
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.guests import Guests
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph, Then
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import conf
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import (
    fixture_api,  # noqa: F401
)
from pvestandin import cluster

FILES = {
    "corosync.conf": conf(1, 1, 2, 3),
    "nodes/pve3/lrm_status": "{}",
    "storage.cfg": "dir: nas\n\tpath /var/lib/vz\n\tshared 1\n\tcontent images\n\tnodes pve1,pve3\n",
    "priv/authorized_keys": "ssh-rsa AAAA root@pve1\nssh-rsa BBBB root@pve3\n",
    "priv/known_hosts": "pve3 ssh-rsa BBBB\npve33 ssh-rsa CCCC\n",
    "replication.cfg": "local: 110-0\n\ttarget pve3\n\tsource pve1\n",
}
GUEST = "nodes/pve3/qemu-server/130.conf", "name: shop\nscsi0: nas:130/vm-130-disk-0.raw,size=8G\n"
PLACES = "ha/rules.cfg", "node-affinity: near\n\tnodes pve1:2,pve3\n\tresources vm:110\n"


@pytest.fixture(autouse=True)
def _machine(api: StandIn, tmp_path: Path, monkeypatch: Any) -> None:
    with_dead_node(api, tmp_path, monkeypatch)


def with_dead_node(api: StandIn, tmp_path: Path, monkeypatch: Any) -> None:
    machine = Machine(tmp_path / "node")
    machine.hostname = "pve1"
    monkeypatch.setattr(flow, "Machine", lambda: machine)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(removal, "corosync_status", lambda _machine: ([], {"quorate": True, "qdevice": None}))
    monkeypatch.setattr(answers, "probe", lambda _machine, _addresses: {})
    monkeypatch.setattr(cluster, "run", lambda *_words: "")
    for name, text in FILES.items():
        api.write(name, text)


def run(api: StandIn, fake: FakeCeph | None = None, **arguments: Any) -> dict[str, Any]:
    def start(connect: Any) -> None:
        NodeRemove(connect, lambda _module: fake).run()

    return api.run(start, **{"name": "pve3", **arguments})


def test_nothing_names_it_afterwards(api: StandIn) -> None:
    api.write(*PLACES)
    api.write("ha/resources.cfg", "vm: 110\n")
    predicted = run(api, check=True)
    assert api.writes == []
    result = run(api)
    assert result["changes"] == predicted["changes"]
    assert [one["item"] for one in result["changes"]] == [
        "storage nas",
        "HA rule near",
        "replication job 110-0",
        "node pve3",
    ]
    left = {
        str(path.relative_to(api.pve))
        for path in api.pve.rglob("*")
        if "pve3" in path.name or (path.is_file() and "pve3" in path.read_text().replace("pve33", ""))
    }
    # Proxmox writes it itself
    assert left <= {".members"}
    assert not run(api)["changed"]


def test_what_depends_on_it_is_told_first(api: StandIn) -> None:
    api.write(*GUEST)
    members = json.loads(api.read(".members"))
    members["nodelist"]["pve3"]["online"] = 1
    api.write(".members", json.dumps(members))
    api.write("storage.cfg", FILES["storage.cfg"].replace("pve1,", ""))
    api.write("jobs.cfg", "vzdump: night\n\tall 1\n\tnode pve3\n\tschedule daily\n\tstorage nas\n")
    result = run(api)
    assert api.writes == []
    assert sorted(result["problems"]) == [
        "VM 130 shop is still on pve3. Migrate it before the node is shut down."
        " If the node is dead: Run 'ansible-playbook playbooks/recover.yml -e pve_recover_node=pve3 --check'",
        "name: pve3 is online. Shut it down, and make sure that it never starts again as it is",
        "the backup job night only runs on pve3. Change or remove it first",
        "the storage nas only names pve3. Change or remove it first",
    ]


def test_one_of_two_nodes_has_no_quorum(api: StandIn, monkeypatch: Any) -> None:
    quorum = {"quorate": False, "total": 1, "qdevice": None}
    monkeypatch.setattr(removal, "corosync_status", lambda _machine: ([], quorum))
    assert "If they are dead, run 'pvecm expected 1' on this one" in run(api)["msg"]


def test_directory_mappings_and_sdn(api: StandIn) -> None:
    version = api.root / "usr/share/pve-standin/version.json"
    version.write_text(version.read_text().replace("9.2", "8.4"))
    api.write("mapping/directory.cfg", "data\n\tmap node=pve1,path=/usr\n\tmap node=pve3,path=/usr\n")
    api.write("sdn/zones.cfg", "simple: lab\n\tnodes pve1,pve3\n\nsimple: web\n\tnodes pve1\n")
    api.write("sdn/controllers.cfg", "bgp: bgppve3\n\tasn 65000\n\tnode pve3\n\tpeers 192.0.2.1\n")
    result = run(api)
    assert {"action": "update", "item": "dir mapping data"} in result["changes"]
    assert api.read("mapping/directory.cfg") == "data\n\tmap node=pve1,path=/usr\n\n"
    assert result["warnings"] == [
        f"the SDN {item} names pve3. Change it afterwards, in the inventory if it is there."
        for item in ("zone lab", "controller bgppve3")
    ]


def test_fabric_that_names_the_node_is_reported(api: StandIn) -> None:
    api.write("sdn/fabrics.cfg", "wireguard_fabric: vpn\n\nwireguard_node: vpn_pve3\n\trole internal\n")
    assert run(api, check=True)["warnings"] == [
        "the SDN fabric vpn names pve3. Remove it from there afterwards, in the inventory if it is there."
    ]


def test_dead_node_with_a_guest_needs_a_recovery(api):
    api.write(*GUEST)
    assert "playbooks/recover.yml -e pve_recover_node=pve3 --check" in run(api)["msg"]
    assert (api.writes, api.read(GUEST[0])) == ([], GUEST[1])


@pytest.mark.parametrize(
    ("is_new", "text"), [(False, "pve3 is not off: 192.0.2.3 of pve3 answers a ping"), (True, "installed anew")]
)
def test_node_that_answers_is_reported(api, monkeypatch, is_new, text):
    monkeypatch.setattr(answers, "probe", lambda _machine, addresses: dict.fromkeys(addresses, "answers a ping"))
    monkeypatch.setattr(signs_of_life, "is_installed_anew", lambda *_arguments: is_new)
    warnings = run(api, check=True)["warnings"]
    assert any(text in warning for warning in warnings)


def test_ceph_without_the_node(api: StandIn) -> None:
    api.write("ceph.conf", "[global]\n\tfsid = a\n\tmon_host = 192.0.2.1 192.0.2.2 192.0.2.3\n\n[mon.pve3]\n\tx = 1\n")
    mons = [{"name": f"pve{number}", "public_addr": f"192.0.2.{number}:6789/0"} for number in (1, 2, 3)]
    answers = {
        "osd tree": {"nodes": [{"type": "host", "name": "pve3", "children": [4]}]},
        "osd metadata": [],
        "mon dump": {"mons": mons},
        "osd dump": {"osds": [{"osd": 4, "up": 0}]},
        "health detail=detail": {"status": "HEALTH_WARN", "checks": {}},
        "status": {"pgmap": {"num_pgs": 9, "pgs_by_state": [{"state_name": "undersized+peered", "count": 9}]}},
        "quorum_status": {"quorum_names": ["pve1", "pve2"], "monmap": {"mons": mons}},
        "osd purge-actual id=4 yes_i_really_mean_it=true": None,
        "osd crush rm name=pve3": None,
        "mon remove name=pve3": None,
        "auth rm entity=mgr.pve3": None,
        "auth rm entity=mds.pve3": None,
        "auth rm entity=client.rgw.pve3": None,
    }
    assert "ceph: Ceph has osd.4, the monitor pve3 on pve3" in run(api, FakeCeph(answers))["msg"]
    refused = run(api, FakeCeph(answers), ceph=True)
    assert "ceph: data would be lost: 9 undersized+peered" in refused["msg"]
    answers["status"] = {"pgmap": {"num_pgs": 9, "pgs_by_state": [{"state_name": "active+undersized", "count": 9}]}}
    assert run(api, FakeCeph(answers), ceph=True)["changed"]
    assert api.read("ceph.conf") == "[global]\n\tfsid = a\n\tmon_host = 192.0.2.1 192.0.2.2\n\n"


@pytest.mark.parametrize(
    ("up", "quorum", "problem"),
    [(1, ["pve1", "pve2"], "osd.4 of pve3 is running"), (0, ["pve1", "pve3"], "the monitors have no quorum")],
    ids=["osd", "monitor"],
)
def test_daemons_that_ceph_still_uses_are_kept(api, up, quorum, problem):
    mons = [{"name": f"pve{number}"} for number in (1, 2, 3)]
    answers = {
        "osd tree": {"nodes": [{"type": "host", "name": "pve3", "children": [4]}]},
        "osd metadata": [],
        "mon dump": {"mons": mons},
        "osd dump": {"osds": [{"osd": 4, "up": up}]},
        "health detail=detail": {"status": "HEALTH_WARN", "checks": {}},
        "status": {"pgmap": {"num_pgs": 9, "pgs_by_state": [{"state_name": "active+clean", "count": 9}]}},
        "quorum_status": {"quorum_names": quorum, "monmap": {"mons": mons}},
    }
    (found,) = run(api, FakeCeph(answers), ceph=True)["problems"]
    assert problem in found
    assert api.writes == []


def with_pools(state: str) -> FakeCeph:
    """One OSD on each of pve1 and pve3. The monitor of pve3 has left the map."""
    hosts = [{"type": "host", "name": f"pve{number}", "children": [number]} for number in (1, 3)]
    pools = [
        {"pool_name": "vms", "type": 1, "size": 3, "min_size": 2, "crush_rule": 0},
        {"pool_name": "lab", "type": 1, "size": 2, "min_size": 1, "crush_rule": 1},
        {"pool_name": "bulk", "type": 3, "size": 3, "min_size": 2, "crush_rule": 0, "erasure_code_profile": "ec"},
    ]
    rules = [
        {"rule_id": number, "steps": [{"op": "take"}, {"op": "chooseleaf_firstn", "type": domain}]}
        for number, domain in enumerate(["host", "osd"])
    ]
    mons = [{"name": "pve1", "public_addr": "192.0.2.1:6789/0"}]
    answers = {
        "osd tree": {"nodes": hosts},
        "osd metadata": [],
        "mon dump": {"mons": mons},
        "osd dump": {"osds": [{"osd": 3, "up": 0}], "pools": pools},
        "osd crush rule dump": rules,
        "osd erasure-code-profile get name=ec": {"k": "2"},
        "health detail=detail": {"status": "HEALTH_WARN", "checks": {}},
        "status": {"pgmap": {"num_pgs": 9, "pgs_by_state": [{"state_name": state, "count": 9}]}},
        "quorum_status": {"quorum_names": ["pve1"], "monmap": {"mons": mons}},
        "osd purge-actual id=3 yes_i_really_mean_it=true": None,
        "osd crush rm name=pve3": None,
    }
    return FakeCeph(answers | {f"auth rm entity={kind}.pve3": None for kind in ("mgr", "mds", "client.rgw")})


def test_osd_whose_disk_is_in_another_node_is_not_purged(api):
    api.write("ceph.conf", "[global]\n\tfsid = a\n\tmon_host = 192.0.2.1\n")
    fake = with_pools("active+undersized")
    fake.answers["osd metadata"] = [{"id": 3, "hostname": "pve2"}]
    assert "osd.3 would be purged, because the CRUSH map has it on pve3" in run(api, fake, ceph=True)["msg"]
    assert api.writes == []
    assert [call for call in fake.calls if "purge" in call] == []


def test_preview_names_the_pools_that_stay_degraded(api: StandIn) -> None:
    (warning,) = run(api, with_pools("active+undersized"), ceph=True, check=True)["warnings"]
    assert "the pools vms, bulk cannot regain their copies until 3 nodes have OSDs" in warning


def test_refusal_names_the_blocked_pools_and_the_command(api: StandIn) -> None:
    refusal = run(api, with_pools("undersized+peered"), ceph=True)["msg"]
    assert "run: ceph osd pool set vms min_size 1. The pool bulk needs the OSDs of 2 nodes" in refusal


def test_placement_groups_that_are_peering_are_awaited(api: StandIn, monkeypatch: Any) -> None:
    """As after the removal of another node. Ceph's health only shows them after a minute."""
    monkeypatch.setattr(removal, "Deadline", functools.partial(removal.Deadline, sleep=lambda _seconds: None))
    fake = with_pools("remapped+peering")
    active = with_pools("active+undersized").answers["status"]
    fake.answers["status"] = Then(fake.answers["status"], active, active)
    assert not run(api, fake, ceph=True, check=True)["failed"]


def test_mon_host_loses_a_monitor_that_has_left_the_map(api: StandIn) -> None:
    """That of pve2 goes with its own node."""
    other = "[mon.pve2]\n\tpublic_addr = 192.0.2.2\n\n"
    common = "[global]\n\tfsid = a\n\tmon_host = 192.0.2.1 192.0.2.2{}\n\n"
    api.write("ceph.conf", common.format(" 192.0.2.3 2001:db8::3") + other + "[mon.pve3]\n\tpublic_addr = 192.0.2.3\n")
    assert run(api, with_pools("active+undersized"), ceph=True)["changed"]
    assert api.read("ceph.conf") == common.format("") + other


def test_node_does_not_remove_itself(api):
    assert "a node cannot remove itself" in run(api, name="pve1")["msg"]
    assert api.writes == []


def test_removal_needs_the_lock(api, monkeypatch):
    monkeypatch.setenv(VARIABLE, Run("ours", "bob", "desk").encode())
    with Record(flow.Machine()).edit() as state:
        state.holder = Holder("theirs", "alice", "upgrade", time.time(), time.time(), "desk")
    assert "held by alice" in run(api)["msg"]
    assert (api.writes, api.read("nodes/pve3/lrm_status")) == ([], "{}")


def test_ceph_forgets_a_node_whose_daemons_are_gone(api: StandIn) -> None:
    """The empty host would stay in the CRUSH map."""
    api.write("ceph.conf", "[global]\n\tfsid = a\n")
    fake = FakeCeph(
        {
            "osd tree": {"nodes": [{"type": "host", "name": "pve3", "children": []}]},
            "osd metadata": [],
            "mon dump": {"mons": []},
            "osd crush rm name=pve3": None,
            "auth rm entity=mgr.pve3": None,
            "auth rm entity=mds.pve3": None,
            "auth rm entity=client.rgw.pve3": None,
        }
    )
    assert run(api, fake)["changed"]
    assert "osd crush rm name=pve3" in fake.calls


def test_guest_that_the_api_does_not_list_is_kept(api, monkeypatch):
    api.write(*GUEST)
    monkeypatch.setattr(Guests, "by_vmid", {})
    assert "/etc/pve/nodes/pve3/qemu-server/130.conf is the configuration of a guest" in run(api)["msg"]
    assert api.writes == []


def test_guest_that_arrives_during_the_removal_is_kept(api, monkeypatch):
    monkeypatch.setattr(removal, "_remove_lines", lambda *_arguments: api.write("nodes/pve3/lxc/140.conf", "a: 1"))
    assert "/etc/pve/nodes/pve3 was kept" in run(api)["msg"]
    assert api.read("nodes/pve3/lxc/140.conf") == "a: 1"


def test_no_node_is_removed_without_a_controller(api, lose_controller_after):
    lose_controller_after(Removal, "findings")
    assert "no longer connected" in run(api)["msg"]
    assert api.writes == [] and api.read("nodes/pve3/lrm_status")
