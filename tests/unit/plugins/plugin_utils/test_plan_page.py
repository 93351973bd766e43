# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each line of a plan says what will happen to what."""

import os
import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import wording
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.words.details import describe_change
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions import changes
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Resource
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.host.phases import guest_system
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import line
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.page import page
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.undeclared import notes
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network.test_change import World
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_planned_changes import compared

from . import week
from .test_plan import run

LISTS = [one for one in RESOURCES if not one.single and one.fields]
COROSYNC = (
    "nodelist {\n node {\n  name: %s\n  nodeid: 1\n  ring0_addr: 10.99.1.11\n }\n}\ntotem {\n cluster_name: a\n}\n"
)
ENS19 = {"name": "ens19", "addresses": ["10.99.1.11/24"], "mtu": 1500}


def shown(lines):
    return " ".join(" ".join(page(lines)).split())


def network(root, config, **more):
    world = World(root)
    world.write("etc/network/interfaces", week.INTERFACES)
    return world.change(config, check_mode=True, **more)


def on(hosts, result):
    return [line(STEPS["network.change"], host, change) for host in hosts for change in wording.changes_in(result)]


def test_network_has_a_line_for_each_interface_with_what_it_carries(tmp_path, monkeypatch):
    machine = World(tmp_path).node.machine
    monkeypatch.setattr(type(machine), "addresses", lambda _self: ["10.99.0.11", "10.99.1.11", "10.99.2.11"])
    monkeypatch.setenv("SSH_CONNECTION", "10.99.0.7 40000 10.99.0.11 22")
    World(tmp_path).write("etc/corosync/corosync.conf", COROSYNC % machine.hostname)
    World(tmp_path).write("etc/pve/ceph.conf", "[global]\ncluster_network = 10.99.1.0/24\n")
    assert page(week.plan_network(tmp_path)) == [
        "network on pve1:",
        "! ens18: 10.99.0.11/24 moves to vmbr0, gateway 10.99.0.1 moves to vmbr0",
        "    (interrupts)",
        "      carries the controller's connection",
        "! ens19: mtu 1500 → 9000  (interrupts)",
        "      carries Ceph's cluster network, corosync link 0",
        "! vmbr0: new bridge on ens18, takes over 10.99.0.11/24, takes over gateway",
        "    10.99.0.1  (interrupts)",
        "      carries the controller's connection",
        "! interrupts or destroys",
    ]


def test_what_hosts_have_in_common_appears_once(tmp_path):
    lines = []
    for number in (1, 2):
        World(tmp_path).write("usr/lib/systemd/network/99-default.link", "")
        bridge = {"name": "vmbr1", "type": "bridge", "addresses": [f"10.5.0.{number}/24"]}
        lines += on([f"pve{number}"], network(tmp_path, [{**ENS19, "mtu": 9000}, bridge]))
    assert shown(lines) == (
        "network on pve1, pve2: ! ens19: mtu 1500 → 9000 (interrupts)"
        " /etc/systemd/network/98-baremetal-vmbr1.link: lets vmbr1 keep the MAC address of its port"
        " network on pve1: vmbr1: new bridge, address 10.5.0.1/24"
        " network on pve2: vmbr1: new bridge, address 10.5.0.2/24 ! interrupts or destroys"
    )


@pytest.mark.parametrize(
    ("item", "words", "interrupts"),
    [
        ({"name": "ens19.30", "addresses": ["10.30.0.1/24"]}, "ens19.30: new VLAN 30 on ens19, address 10.30", False),
        ({**ENS19, "comments": "corosync"}, "ens19: comments or other lines + # corosync", False),
        ({**ENS19, "post_up": ["ethtool -K ens19 tso off"]}, "+ post_up ethtool -K ens19 tso off", True),
        ({**ENS19, "routes": [{"to": "10.8.0.0/16", "via": "10.99.1.1"}]}, "routes +10.8.0.0/16 via 10.99.1.1", True),
        ({"name": "ens18", "addresses": ["10.99.0.11/24"], "gateway": None}, "gateway 10.99.0.1 → unset", True),
        ({"name": "ens19", "state": "absent"}, "network on pve1: ! remove the configuration of ens19", True),
    ],
)
def test_only_what_touches_traffic_interrupts(tmp_path, item, words, interrupts):
    lines = on(["pve1"], network(tmp_path, [item]))
    assert words in shown(lines)
    assert ("!" in shown(lines), bool(lines[0]["effects"])) == (interrupts, interrupts)


def test_connection_is_known_behind_sudo(tmp_path, monkeypatch):
    monkeypatch.delenv("SSH_CONNECTION", raising=False)
    monkeypatch.setattr(os, "getppid", lambda: 30)
    World(tmp_path).write("proc/30/environ", "SSH_CONNECTION=10.99.1.7 40000 10.99.1.11 22\0")
    with pytest.raises(InputError, match=r"cannot remove 10\.99\.1\.11, to which Ansible is connected"):
        network(tmp_path, [{"name": "ens19", "state": "absent"}])


def test_run_has_the_words_of_each_interface_but_no_command(tmp_path):
    result = network(tmp_path, [{**ENS19, "mtu": 9000, "post_up": ["login hunter2"]}])
    done = wording.with_done(result, describe_change)["done"]
    assert done == ["change the network: ens19: mtu 1500 → 9000, comments or other lines"]


def test_approval_of_one_interface_is_none_of_another(tmp_path):
    ens20 = {"name": "ens20", "addresses": ["10.99.2.11/24"]}
    approved, other = (on(["pve1"], network(tmp_path, [{**nic, "mtu": 9000}])) for nic in (ens20, ENS19))
    assert (approved[0]["old"], approved[0]["new"]) == (other[0]["old"], other[0]["new"])
    assert (approval.unapproved(approved, approved), approval.unapproved(other, approved)) == ([], other)


def test_new_objects_have_summaries(tmp_path, monkeypatch):
    text = shown(week.plan_resources(tmp_path, monkeypatch))
    for words in (
        "create user bob@pve member of ops, with password",
        "create token bob@pve!laptop limited to its own ACL entries, never expires",
        "create ACL entry / ops PVEAuditor ops gets the role PVEAuditor on / and below",
        "create vm 102 (app2) on pve1, memory 1 GiB, scsi0 2G on local, net0 on vmbr0 VLAN 30",
        "create backup job nightly all guests, to local, schedule 02:00, retention of the storage",
    ):
        assert words in text
    assert "correct-horse" not in text
    assert guest_system.summarize({"packages": ["unbound", "jq"]}) == "installs unbound, jq"


@pytest.mark.parametrize("definition", LISTS, ids=lambda one: one.__name__)
def test_every_resource_says_what_matters_and_no_secret(definition):
    secrets = {one.name for one in definition.fields if one.secret}
    if definition.essentials is None:
        assert definition.summary is not Resource.summary
        return
    options = {one.option for one in definition.fields if not one.secret}
    assert definition.essentials.keys() <= options
    assert definition.essentials or not options
    for label, variant in definition.variants.items():
        given = dict.fromkeys(secrets.intersection(variant.names), "hunter2")
        given |= dict.fromkeys({"url", "body"}.intersection(variant.names), "https://admin:hunter2@example.org/")
        key = definition().identity(label, "1", ["1"] * len(definition.scope))
        (change,) = changes.declared(
            definition(), changes.Change("create", key, changes.Wanted(key, "", label, {}), None, given)
        ).changes
        assert change.summary and "hunter2" not in change.summary


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (
            Change(
                "update", "container 1", (), {"rootfs": {"size": "2G"}}, {"rootfs": {"size": "6G"}}, ("rootfs",), "a"
            ),
            "container 1 (a) rootfs.size 2G → 6G",
        ),
        (Change("update", "vm 1", (), {"memory": 512}, {"memory": 1024}, ("memory",)), "vm 1 memory 512 MiB → 1 GiB"),
        (
            Change("update", "user a@pve", (), {"groups": ["a"]}, {"groups": ["b"]}, ("groups",)),
            "user a@pve groups -a +b",
        ),
        (Change("create", "vm 1", name="a", summary="on hv3", node="hv3"), "create vm 1 (a) on hv3"),
        (
            Change("restart", "pve-cluster", (), {"address": "10.0.0.1"}, {"address": "10.0.0.2"}, ("address",)),
            "restart pve-cluster address 10.0.0.1 → 10.0.0.2",
        ),
    ],
)
def test_plan_and_run_have_the_same_words(change, words):
    assert shown([line(STEPS["resources.cluster"], "pve1", change)]) == f"resources on pve1: {words}"
    assert re.sub("^update |:", "", describe_change(change)) == words


def test_new_file_shows_its_first_settings():
    change = Change(
        "change", "/etc/a.sources", new={"/etc/a.sources": ["# Managed", "Types: deb", "", "Suites: trixie"]}
    )
    assert shown([line(STEPS["host.repositories"], "pve1", change)]).endswith("new file: Types: deb; Suites: trixie")


def test_run_names_the_node_that_it_has_chosen(tmp_path, monkeypatch):
    api = StandIn(tmp_path, monkeypatch, "9.2")
    (definition,) = (one for one in RESOURCES if one.module == "vm")
    assert api.module(definition, config=[{"vmid": 102, "name": "app2"}])["done"] == ["create vm 102 (app2) on pve1"]


@pytest.mark.parametrize("state", ["new", "empty", "reused", "filled", "on an adopted disk"])
def test_prune_job_only_destroys_where_backups_may_be(tmp_path, monkeypatch, state):
    api = BackupStandIn(tmp_path, monkeypatch, "4.0.11")
    store = {"name": "store1", "path": "/srv/store1", **({"reuse_datastore": True} if state == "reused" else {})}
    job = {"id": "tiers", "store": "store1", "schedule": "daily", "keep_daily": 7}
    steps = [{"step": "server", "modules": {"pbs_datastore": {"config": [store]}, "pbs_prune_job": {"config": [job]}}}]
    if state in ("empty", "filled"):
        api.call("POST", "/config/datastore", **store)
    if state == "filled":
        send = api.send

        def with_group(method, path, *rest):
            return [{"backup-id": "1"}] if path.endswith("/groups") else send(method, path, *rest)

        monkeypatch.setattr(api, "send", with_group)
    if state == "on an adopted disk":
        adoption = planned_changes.Line(Change("import", "ZFS pool backups"))
        monkeypatch.setattr(planned_changes, "_on_node", lambda *_arguments, **_options: [adoption])
        steps.insert(0, {"step": "disks", "modules": {"pbs_disk": {}}})
    planned = compared(api, monkeypatch, *steps)["planned"][-1]
    assert planned["summary"] == "prunes store1, schedule daily, keep_daily 7"
    assert planned["effects"] == ([] if state in ("new", "empty") else ["destroys"])


def test_installation_approves_no_removal_that_destroys_nothing():
    approved = [line(STEPS["host.install"], "pve1", Change("install", "Proxmox VE"))]
    now = [line(STEPS["host.settings"], "pve1", Change("delete", "pbs_verify_job weekly"))]
    assert approval.unapproved(now, approved) == now


@pytest.mark.parametrize(
    ("variables", "advice"),
    [
        ({"pve_guests": []}, "pve_guests: - {name: app4, kind: container, vmid: 30014, state: absent}"),
        ({}, "pve_guests: - {name: app4, kind: container, vmid: 30014, state: absent}"),
        ({"pve_guest_containers": []}, "pve_guest_containers: - {vmid: 30014, state: absent}"),
    ],
)
def test_advice_names_the_variable_of_the_inventory(variables, advice):
    guest = {
        "kind": "container",
        "id": "30014",
        "name": "app4",
        "keys": {"vmid": 30014},
        "former": True,
        "shared": False,
    }
    text = " ".join(" ".join(notes(run(**variables), {"pve1": [guest]})).split())
    assert f"add to {advice} and add to pve_guest_remove: [30014 app4]" in text


@pytest.mark.parametrize("character", ["\n", "\x1b", "\u2028", "\u202e"])
def test_separator_in_a_comment_starts_no_line(character):
    change = Change("create", "group ops", summary=f"comment: a{character}x delete vm 100")
    assert "comment: a x delete vm 100" in page([line(STEPS["resources.cluster"], "pve1", change)])[1]
