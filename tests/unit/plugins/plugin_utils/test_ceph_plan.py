# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.layout import Daemons, Layout, Networks, Source
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.members import Members
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.plan import plan_ceph
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import member

FSID = "11111111-2222-3333-4444-555555555555"
NETWORK = "10.99.0.0/24"
HOSTS = ["a", "b", "c"]
MONITORS, NETWORKS = Daemons(HOSTS), Networks(NETWORK, None)


def nodes(*unread: str) -> dict[str, Any]:
    found = {host: member(number) for number, host in enumerate(HOSTS, 1)}
    return {host: {} if host in unread else node for host, node in found.items()}


def none(**changes: Any) -> dict[str, Any]:
    """What a machine without Ceph tells."""
    return {
        "initialized": False,
        "answers": False,
        "fsid": None,
        "mons": [],
        "mgrs": [],
        "mds": [],
        "rgw": [],
        **changes,
    }


def ceph(mons: str = "", out: str = "", mgrs: str = "", mds: str = "", **changes: Any) -> dict[str, Any]:
    """What a member of a Ceph tells: numbers of the nodes with daemons, and of monitors that are out of quorum."""
    return none(
        initialized=True,
        answers=changes.pop("answers", bool(mons)),
        fsid=FSID,
        mons=[{"name": f"pve{number}", "in_quorum": number not in out} for number in mons],
        mgrs=[{"name": f"pve{number}", "host": f"pve{number}"} for number in mgrs],
        mds=[{"name": f"pve{number}", "host": f"pve{number}"} for number in mds],
        **changes,
    )


def known(*entries: dict[str, Any]) -> dict[str, Any]:
    return dict(zip(HOSTS, entries * 3 if len(entries) == 1 else entries, strict=False))


def plan(ceph, machines=None, daemons=MONITORS, networks=NETWORKS, hosts=None, early=False, **layout):
    machines = machines or nodes()
    return plan_ceph(Members(machines, ceph), Layout(daemons, networks, **layout), hosts or list(machines), early=early)


def texts(findings):
    return list(map(str, findings))


def test_the_first_monitors_host_begins_and_the_others_follow_in_order():
    found = plan(known(none()), daemons=Daemons(HOSTS, mgrs=["a", "b"], mds=["c"]))
    assert (found.new, found.first, found.create.mons) == (True, "a", HOSTS)
    assert (found.create.mgrs, found.create.mds, texts(found.findings), texts(found.notes)) == (
        ["a", "b"],
        ["c"],
        [],
        [],
    )


def test_the_order_of_the_monitors_is_that_of_the_variable():
    assert plan(known(none()), daemons=Daemons(["c", "a", "b"])).create.mons == ["c", "a", "b"]


def test_a_running_ceph_has_no_monitor_to_make():
    found = plan(known(ceph(mons="123")))
    assert (found.new, found.first, found.create.mons, texts(found.findings)) == (False, "a", [], [])


def test_a_monitor_that_is_out_of_quorum_is_due_and_another_host_administers():
    found = plan(known(ceph(mons="123", out="1")))
    assert (found.first, found.create.mons) == ("b", ["a"])


def test_whoever_gets_an_answer_knows_more_than_ceph_conf():
    cut_off = ceph(mons="123", out="123", answers=False)
    found = plan(known(cut_off, ceph(mons="123", out="1"), ceph(mons="123", out="1")))
    assert (found.first, found.create.mons) == ("b", ["a"])


def test_a_monitor_that_was_begun_is_finished_first():
    begun = known(ceph(), ceph(incomplete={"mon": [{"name": "pve2"}]}), ceph())
    found = plan(begun)
    assert (found.new, found.first, found.create.mons) == (False, "b", ["b", "a", "c"])


def test_a_monitor_in_quorum_that_lacks_something_is_due():
    whole, lacking = (
        ceph(mons="123"),
        ceph(mons="123", incomplete={"mon": [{"name": "pve2", "missing": ["enabled unit"]}]}),
    )
    found = plan(known(whole, lacking, whole))
    assert (found.first, found.create.mons) == ("a", ["b"])


def test_managers_and_metadata_servers_that_run_are_left_alone():
    whole = ceph(mons="123", mgrs="12", mds="1")
    lacking = {**whole, "incomplete": {"mgr": [{"name": "pve2", "missing": ["enabled unit"]}]}}
    found = plan(known(whole, lacking, whole), daemons=Daemons(HOSTS, mgrs=HOSTS, mds=["a", "b"]))
    assert (found.create.mgrs, found.create.mds) == (["b", "c"], ["b"])


def test_what_was_only_initialized_goes_on_with_the_first_monitors_host():
    assert plan(known(ceph())).first == "a"


def test_a_limited_run_administers_through_a_host_outside_of_it_if_need_be():
    found = plan(known(ceph(mons="12")), hosts=["c"], daemons=Daemons(HOSTS, mgrs=HOSTS, mds=["a"]))
    assert (found.first, found.create.mons, found.create.mgrs, found.create.mds) == ("a", ["c"], ["c"], [])
    assert plan(known(ceph(mons="123")), hosts=["b"]).first == "b"


UNMOUNTED = (
    "b: /etc/pve is not mounted, so an existing Ceph cluster cannot be detected. Start pve-cluster on this node, or run"
    " the playbook cluster.yml"
)


@pytest.mark.parametrize("others", [none(), ceph(mons="123")])
def test_a_node_without_its_cluster_file_system_tells_nothing(others):
    found = plan(known(others, none(initialized=None), others), early=True)
    assert texts(found.findings) == [UNMOUNTED]
    # outside the run it matters only while nobody else knows of a Ceph
    limited = plan(known(others, none(initialized=None), others), hosts=["a"])
    assert texts(limited.findings) == ([UNMOUNTED] if limited.new else [])


def test_a_limited_run_does_not_begin():
    found = plan(known(none()), hosts=["b", "c"])
    assert texts(found.findings) == [
        "pve_ceph_mons: Ceph has to be initialized on a, but this run has only b, c. See --limit"
    ]


def test_a_member_that_is_down_stops_the_beginning_and_nothing_else():
    found = plan({**known(none()), "c": {}}, nodes("c"), hosts=["a", "b"])
    assert texts(found.findings) == [
        "pve_ceph_mons: no answer from c. All members must be reachable when Ceph is initialized"
    ]
    found = plan({**known(ceph(mons="123", out="3")), "c": {}}, nodes("c"), hosts=["a", "b"])
    assert (found.first, found.create.mons, texts(found.findings), found.silent) == ("a", [], [], ["c"])
    assert texts(found.notes) == ["c: no answer, so the run does not wait for a healthy Ceph"]


def test_two_cephs_are_no_ceph():
    other = ceph(mons="3") | {"fsid": "other"}
    found = plan(known(ceph(mons="12"), ceph(mons="12"), other))
    assert texts(found.findings) == [
        f"pve_ceph_mons: the hosts belong to 2 Ceph clusters: {FSID} on a, b and other on c"
    ]


def test_networks_come_from_what_is_declared():
    networks = {
        "one": {"cidr": "10.99.0.0/24", "purposes": ["ceph_public"]},
        "two": {"cidr": "10.98.0.0/24", "purposes": ["ceph_cluster"]},
    }
    assert Networks.choose(None, None, networks) == Networks("10.99.0.0/24", "10.98.0.0/24")
    both = {"one": {"cidr": "10.99.0.0/24", "purposes": ["ceph_public", "ceph_cluster"]}}
    assert Networks.choose(None, None, both).cluster is None


def test_no_network_is_a_finding():
    assert texts(plan(known(none()), networks=Networks.choose(None, None, {})).findings) == [
        "pve_ceph_network: required, unless a network in pve_networks has the purpose ceph_public"
    ]


def test_every_host_with_a_daemon_has_an_address_in_the_network():
    disks = {"c": [{"device": "/dev/disk/by-id/x"}]}
    options = {"networks": Networks("10.1.0.0/16", None), "daemons": Daemons(["a"]), "osds": disks}
    assert texts(plan(known(none()), **options).findings) == [
        "a: pve_ceph_network: expected an address in 10.1.0.0/16, found 10.99.0.11",
        "c: pve_ceph_network: expected an address in 10.1.0.0/16, found 10.99.0.13",
    ]
    assert texts(plan(known(none()), early=True, **options).findings) == []
    assert texts(plan(known(none()), networks=Networks(NETWORK, "10.1.0.0/16"), osds=disks).findings) == [
        "c: pve_ceph_cluster_network: expected an address in 10.1.0.0/16, found 10.99.0.13"
    ]


@pytest.mark.parametrize(
    "release, repository, expected",
    [("squid", "enterprise", 0), ("reef", "no-subscription", 3), ("reef", "manual", 0), (None, None, 0)],
)
def test_a_release_is_one_that_proxmox_offers(release, repository, expected):
    findings = texts(plan(known(none()), source=Source(release, repository)).findings)
    assert len(findings) == expected
    assert all("pve_ceph_release: expected one of squid, tentacle" in finding for finding in findings)


def test_object_gateways_on_nodes_and_elsewhere():
    machines = {**nodes(), "s3": {**member(9), "hostname": "gateway"}}
    found = plan(
        {**known(ceph(mons="123")), "s3": none()},
        machines,
        daemons=Daemons(HOSTS, rgw=["a", "s3"]),
        leaving=Daemons(rgw=["b"]),
    )
    assert found.gateways == {"a": "pve1", "s3": "gateway"}
    assert found.remove.rgw == ["b"]
    assert texts(found.findings) == []


def test_what_nobody_names_is_left_and_told():
    found = plan(known(ceph(mons="123", mds="2")), daemons=Daemons(["a", "b"], mds=["a"]))
    assert texts(found.notes) == [
        "c: pve_ceph_mons: the host has a monitor but is not listed. To remove it, add the host to pve_ceph_mons_remove",
        "b: pve_ceph_mds: the host has a metadata server but is not listed."
        " To remove it, add the host to pve_ceph_mds_remove",
    ]


def test_a_daemon_is_taken_away_where_there_is_one():
    found = plan(known(ceph(mons="123", mgrs="13")), daemons=Daemons(["a", "b"]), leaving=Daemons(["c"], ["b", "c"]))
    assert found.remove == Daemons(mons=["c"], mgrs=["c"], mds=[], rgw=[])
    assert texts(found.notes) == []


def test_disks_that_go_are_given_to_the_module():
    found = plan(known(ceph(mons="123")), leaving_osds={"a": ["/dev/x", "/dev/y"], "c": ["/dev/z"]}, hosts=["a", "b"])
    assert found.remove_osds == {"a": ["/dev/x", "/dev/y"], "b": []}


def test_nobody_answers_who_could_administer():
    found = plan({"a": ceph(mons="123", out="123"), "b": {}, "c": {}}, nodes("b", "c"), hosts=["a"])
    assert (found.first, texts(found.findings)) == ("a", [])


@pytest.mark.parametrize(("release", "expected"), [("squid", 3), ("tentacle", 0)])
def test_arm64_has_no_squid(release, expected):
    machines = {name: {**node, "architecture": "aarch64"} for name, node in nodes().items()}
    findings = texts(plan(known(none()), machines, source=Source(release)).findings)
    assert ["expected tentacle or later on arm64" in finding for finding in findings] == [True] * expected
