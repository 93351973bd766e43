# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What site.yml postpones, and which of Ceph's health checks it waits for."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.health import ceph as ceph_health
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph import checks as ceph_checks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.phases import ceph as ceph_phase
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.phases import guest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ha.phases import ha
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import postponement
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import POSTPONED, SEEN, Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import member

NODES, OFF = ["pve1", "pve2", "pve3"], {"unreachable": True, "msg": "No route to host"}
NETBOX = {"url": "https://netbox.example.org", "token": "x"}


class Hosts(dict):
    raw_get = dict.get


def node(number, offline=(), **cluster):
    found = member(number)
    listed = [{"name": name, "online": name not in offline} for name in NODES]
    return {"node": {**found, "cluster": {**found["cluster"], "nodes": listed, **cluster}}}


def run(answers, own="pve1", **variables):
    seen = {"pbs1": {"node": {}}, **answers}
    groups = {"groups": {"pve": NODES, "pbs": ["pbs1"]}, "ansible_run_tags": ["all"], "pve_cluster_name": "rack"}
    hosts = Hosts(
        {
            name: {"inventory_hostname": name, "pve_host_name": name, SEEN: one, **groups, **variables}
            for name, one in seen.items()
        }
    )
    left = [name for name in NODES if name not in variables.get(POSTPONED, {}).get("hosts", ())]
    play = {"ansible_play_hosts": left, "ansible_play_hosts_all": list(seen), "hostvars": hosts}
    return Run({**hosts[own], **play}, DataLoader())


WITHOUT_PVE3 = {"pve1": node(1, ["pve3"]), "pve2": node(2, ["pve3"]), "pve3": OFF}
WELL = {name: node(number) for number, name in enumerate(NODES, 1)}


@pytest.mark.parametrize(
    ("answers", "postponed"),
    [
        (WELL, []),
        (WITHOUT_PVE3, ["pve3"]),
        (WELL | {"pbs1": OFF}, ["pbs1"]),
        (WITHOUT_PVE3 | {"pbs1": OFF}, ["pbs1", "pve3"]),
        # only the controller cannot reach it
        (WELL | {"pve3": OFF}, []),
        (WITHOUT_PVE3 | {"pve2": node(2)}, []),
        ({"pve1": node(1, ["pve2", "pve3"], quorate=False), "pve2": OFF, "pve3": OFF}, []),
        # a first installation
        (WITHOUT_PVE3 | {"pve2": node(2, member=False, nodes=[])}, []),
        ({name: node(1, member=False, nodes=[]) for name in NODES} | {"pbs1": OFF}, []),
        (WITHOUT_PVE3 | {"pve2": {"failed": True}}, []),
        (dict.fromkeys(NODES, OFF), []),
    ],
)
def test_only_a_cluster_in_service_goes_on_without_a_host(answers, postponed):
    assert postponement.hosts(run(answers)) == postponed


def test_only_the_host_that_is_off_leaves_the_run():
    (stays,) = task(run(WITHOUT_PVE3), "compare.postpone").calls
    (leaves,) = task(run(WITHOUT_PVE3, "pve3"), "compare.postpone").calls
    assert stays.returns == {"hosts": ["pve3"]}
    assert leaves.returns["unreachable"] and "No route to host" in leaves.returns["msg"]


@pytest.mark.parametrize("answer", [{"changed": False}, {"hosts": ["pbs1"]}])
def test_a_guest_learns_from_the_nodes_what_is_postponed(answer):
    nodes = run(WELL, **{POSTPONED: answer}).variables
    own = {"inventory_hostname": "dns-120", "group_names": ["guest_system"]}
    of_guest = Run({**own, "groups": nodes["groups"], "hostvars": nodes["hostvars"]}, DataLoader())
    assert of_guest.postponed == answer.get("hosts", [])


def test_no_step_asks_a_postponed_host_again():
    members = {"pve_cluster_members": NODES, "pve_ceph_members": NODES}
    later = run(WITHOUT_PVE3, **members, **{POSTPONED: {"hosts": ["pve3"]}})
    assert [decided(later, step) for step in ("compare.others", "cluster.others", "ceph.others")] == [[], [], []]


def test_a_backup_server_that_is_off_keeps_its_storage_and_its_vote():
    variables = {
        "pve_backup_storages": [{"storage": "pbs", "host": "pbs1", "datastore": "store1"}],
        "pve_cluster_qdevice": "pbs1",
    }
    later = run(WELL | {"pbs1": OFF}, **variables, **{POSTPONED: {"hosts": ["pbs1"]}})
    for step in ("backup.servers", "backup.check", "backup.accounts", "backup.storages", "qdevice.vote"):
        assert (task(later, step).calls, task(later, step).problems) == ([], []), step


@pytest.mark.parametrize(
    ("variables", "options"),
    [
        ({}, {}),
        ({POSTPONED: {"hosts": ["pve3"]}}, {"offline": "skip"}),
        ({POSTPONED: {"hosts": ["pbs1"]}}, {"offline": "skip", "missing": "skip"}),
        ({POSTPONED: {"hosts": ["pbs1"]}, "pve_guest_protect_backups": False}, {"offline": "skip"}),
        ({"ansible_limit": "!pve3", "__pve_site": True}, {"offline": "skip"}),
        ({"ansible_limit": "!pve3", "__pve_site": True, "ansible_skip_tags": ["verify"]}, {}),
        ({"ansible_limit": "!pve3"}, {}),
    ],
)
def test_guests_are_only_skipped_by_a_run_that_says_so(variables, options):
    storages = [{"storage": "pbs", "host": "pbs1", "datastore": "store1"}]
    given = guest.modules(run(WELL, pve_backup_storages=storages, **variables).own)["vm"]
    assert {name: given[name] for name in ("offline", "missing") if name in given} == options
    (call,) = ha.resources(run(WELL, pve_ha_guests=[{"sid": "vm:110"}], **variables).own)
    assert call.arguments["config"]["ha"].get("missing") == ("skip" if POSTPONED in variables else None)


def test_no_address_is_released_while_a_node_is_off():
    unused = {"__pve_guest_reserved": {"unused": [{"vmid": 130, "name": "old"}]}, "pve_guest_netbox": NETBOX}
    for step in ("release.remaining", "release.addresses"):
        assert task(run(WELL, **unused), step).calls
        assert task(run(WITHOUT_PVE3, **unused, **{POSTPONED: {"hosts": ["pve3"]}}), step).calls == []


def test_tokens_wait_for_the_node_that_has_their_files():
    tokens = {
        "pve_access_tokens": [{"tokenid": "a@pve!b", "secret_file": "/root/b"}],
        "pve_access_members": NODES[::-1],
    }
    later = run(WITHOUT_PVE3, **tokens, **{POSTPONED: {"hosts": ["pve3"]}})
    later.only = ["access"]
    (call,) = task(later, "resources.cluster").calls
    assert decided(later, "resources.keeper") == "pve1"
    assert "user" in call.arguments["config"] and "token" not in call.arguments["config"]


def test_the_run_fails_at_its_end():
    verdict = {"__pve_verdict": {"passed": False, "findings": ["pve1: pve3 is offline"]}}
    first, second = task(run(WITHOUT_PVE3, **verdict, **{POSTPONED: {"hosts": ["pve3"]}}), "verify.result").problems
    assert first.startswith("pve3 is offline: all that concerns it is postponed") and second == "pve1: pve3 is offline"
    assert task(run(WELL, __pve_verdict={"passed": True, "findings": []}), "verify.result").problems == []


def ceph(*checks, summary="", detail=()):
    rows = [{"check": name, "muted": False, "summary": summary, "detail": list(detail)} for name in checks]
    return {"health": {"checks": rows}, "osds": [{"host": "pve3", "bucket": "shelf3"}]}


@pytest.mark.parametrize(
    ("state", "flags", "maintenance", "own"),
    [
        (ceph("OSD_FLAGS", detail=["host pve3 has flags noout"]), {}, ["pve3"], True),
        (ceph("OSD_FLAGS", detail=["host shelf3 has flags noout"]), {}, ["pve3"], True),
        (ceph("OSD_FLAGS", detail=["host pve3 has flags noout"]), {}, [], False),
        (ceph("OSD_FLAGS", detail=["host pve3 has flags noout", "osd.1 has flags noout"]), {}, ["pve3"], False),
        (ceph("OSD_FLAGS", detail=["host pve3 has flags noin,noout"]), {}, ["pve3"], False),
        (ceph("OSDMAP_FLAGS", summary="noout flag(s) set"), {"noout": True}, [], True),
        (ceph("OSDMAP_FLAGS", summary="pauserd,pausewr flag(s) set"), {"pause": True}, [], True),
        (ceph("OSDMAP_FLAGS", summary="noout,noscrub flag(s) set"), {"noout": True, "noscrub": False}, [], False),
    ],
)
def test_own_flags(state, flags, maintenance, own):
    assert bool(ceph_health.own(state, flags, maintenance)) is own


@pytest.mark.parametrize(
    ("changed", "awaited"),
    [([], set()), (["mons"], {"MON_DOWN"}), (["osds"], {"OSD_DOWN", "PG_DEGRADED"}), (["mgrs", "mds"], set())],
)
def test_a_run_waits_for_what_bears_on_its_changes(changed, awaited):
    before = ceph("MON_DOWN", "OSD_DOWN", "RECENT_CRASH")
    later = {"MON_DOWN", "OSD_DOWN", "RECENT_CRASH", "PG_DEGRADED", "MGR_MODULE_ERROR"}
    assert later - set(ceph_checks.unrelated(before, changed)) == {*awaited, "MGR_MODULE_ERROR"}


@pytest.mark.parametrize(("more", "waits"), [({"revived": [2]}, False), ({}, True)])
def test_the_recovery_of_a_revived_osd_is_not_awaited(more, waits):
    result = {"changed": True, "changes": [{"action": "start", "osd": 2}], **more}
    assert ceph_phase._needs_health(result) is waits


def test_no_later_step_depends_on_the_start_of_an_osd():
    assert [STEPS["ceph.osds"].prepares(action) for action in ("start", "create")] == [False, True]


@pytest.mark.parametrize(
    ("release", "turn", "required"), [("umbrella", "mgr", False), ("umbrella", "osd", True), ("squid", "mon", True)]
)
def test_the_gate_does_without_a_manager_only_on_the_way_to_umbrella(release, turn, required):
    given = run(WELL, pve_ceph_release=release, __pve_turn={"step": turn}, __pve_ceph_upgrade={"accept": []})
    for step in ("ceph_upgrade.enter", "ceph_upgrade.leave"):
        assert task(given, step).calls[0].arguments.get("require_manager", True) is required
