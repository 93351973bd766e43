# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lists of members to which other people add, and guests that name their pool."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.pools import Pool
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.users import User
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import BackupJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.mappings import HardwareMapping
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.guest import GuestFirewall
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.objects import IpSet
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaRule
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes, resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval, comparison, recheck, stored
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources import tracking
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import STEP, Team, vms
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_absent_items import (  # noqa: F401
    errors,
)

LOSSES = "loses the backup job prod, the role PVEVMAdmin of robot@pve"


def prod(*vmids, **more):
    return {
        "pve_guest_vms": vms(120, 130),
        "pve_access_users": [{"userid": "robot@pve"}],
        "pve_access_pools": [{"poolid": "prod", "vms": list(vmids)}],
        "pve_access_acls": [{"path": "/pool/prod", "ugid": "robot@pve", "roleid": "PVEVMAdmin"}],
        "pve_backup_jobs": [{"id": "prod", "storage": "local", "pool": "prod", "schedule": "12:00"}],
        **more,
    }


@pytest.fixture
def team(tmp_path, monkeypatch):
    return Team(tmp_path, monkeypatch)


@pytest.fixture
def shared(team):
    team.site(prod(120, 130))
    team.create_by_hand(200, pool="prod")
    return team


def as_written_by_0_5_0(file):
    data = json.loads(file.read_text())
    file.write_text(json.dumps({key: data[key] for key in ("name", "sources", "declared", "former")}))


def test_guest_of_somebody_else_stays(shared):
    assert (shared.site(prod(120, 130), check=True), shared.site(prod(120, 130))) == ([], [])
    assert "does not list" not in shared.warned
    assert shared.site(prod()) == ["update pool prod: vms -120 -130"]
    assert shared.pools() == {120: None, 130: None, 200: "prod"}


def test_guest_that_was_listed_leaves_once(shared):
    assert f"! pool prod vms -130 (interrupts) guest 130 {LOSSES}" in shared.plan(prod(120))
    shared.site(prod(120), only=["guest"])
    assert shared.site(prod(120)) == ["update pool prod: vms -130"]
    assert f"guest 130 {LOSSES}" in shared.warned
    shared.call("PUT", "/pools", poolid="prod", vms="130")
    assert shared.site(prod(120)) == []


@pytest.mark.parametrize("state", ["replaced", "overridden"])
def test_other_states_remove_it_with_a_mark(shared, state):
    inventory = prod(120, 130, pve_access_state=state)
    assert f"(interrupts) guest 200 {LOSSES}" in shared.plan(inventory)
    assert shared.site(inventory) == ["update pool prod: vms -200"]


def test_record_of_0_5_0_only_lets_own_guests_leave(shared):
    as_written_by_0_5_0(shared.record)
    shared.site(prod(120), only=["guest"])
    assert shared.site(prod(120)) == ["update pool prod: vms -130"]
    assert "does not list 200, but that is kept" in shared.warned


def test_nothing_leaves_without_a_record(shared):
    shared.record.write_text('{"name": "", "sources": [], "declared": {}, "former": {}, "members": 1}')
    assert shared.site(prod(120)) == []
    assert "does not list 130, 200, but that is kept" in shared.warned


def test_member_that_another_inventory_lists_stays(shared):
    shared.site({"pve_inventory_name": "lab", "pve_access_pools": [{"poolid": "prod", "vms": [130]}]})
    assert shared.site(prod(120)) == []


def test_guest_moves_to_the_only_pool_that_lists_it(shared):
    pools = [{"poolid": "prod", "vms": [120, 130]}, {"poolid": "test", "vms": [200]}]
    shared.site(prod(pve_access_pools=pools))
    assert shared.pools()[200] == "test"


def test_move_out_of_an_unlisted_pool_is_marked(shared):
    inventory = prod(pve_access_pools=[{"poolid": "test", "vms": [200], "allow_move": True}])
    assert f"! create pool test guests 200, allow_move yes; guest 200 {LOSSES}" in shared.plan(inventory)
    assert shared.site(inventory) == ["create pool test: vms +200"]


def test_removal_of_a_pool_names_its_guests(shared):
    inventory = prod(pve_access_pools=[{"poolid": "prod", "state": "absent"}], pve_backup_jobs=[])
    assert f"guest 120, guest 130, guest 200 {LOSSES.replace('loses', 'lose')}" in shared.plan(inventory)
    assert shared.site(inventory) == ["delete pool prod: vms -120 -130 -200"]


def test_guest_that_is_added_during_the_run_stays(shared, monkeypatch):
    shared.create_by_hand(201)
    monkeypatch.setattr(Pool, "ready", lambda *_arguments: shared.call("PUT", "/pools", poolid="prod", vms="201"))
    shared.site(prod(120))
    assert shared.pools()[201] == "prod"


def test_second_comparison_of_an_approved_run_keeps_members(shared):
    host, call = shared.describe(prod(120, 130))
    again = recheck.call_for(host.run, STEP, tracking.recorded(host, STEP, call))
    planned = shared.run_module(planned_changes, **{**again.arguments, "wait": False})["planned"]
    assert [one["change"] for one in planned if one["kind"] == "change"] == []


def test_members_are_recorded_after_an_approval(shared, monkeypatch):
    host, call = shared.describe(prod(120, 130, 200))
    request = {**tracking.recording(host, tracking.CLUSTER, []), "unapproved": True}
    compared = shared.run_module(planned_changes, steps=[comparison.entry_for(STEP, call)], tracking=[request])
    assert shared.site(prod(120, 130), check=True) == []
    monkeypatch.setattr(comparison, "describe", lambda _host: ([], []))
    (record,) = comparison.record(shared.describe(prod(120, 130, 200, __pve_compared=compared))[0])
    shared.run_module(planned_changes, **record.arguments)
    assert shared.site(prod(120, 130)) == ["update pool prod: vms -200"]


RULE = {"rule": "near", "type": "node-affinity", "nodes": ["pve1"]}
LISTS = [
    (Pool, {"poolid": "a"}, "storage", ["local", "spare", "far"], "/pools", {"poolid": "a", "storage": "far"}),
    (BackupJob, {"id": "job", "schedule": "12:00"}, "vmid", [101, 102, 103], "/cluster/backup/job", None),
    (HaRule, RULE, "resources", ["vm:101", "vm:102", "vm:103"], "/cluster/ha/rules/near", None),
]


@pytest.mark.parametrize(("resource", "item", "option", "members", "path", "addition"), LISTS)
def test_task_only_removes_what_it_has_listed(team, monkeypatch, resource, item, option, members, path, addition):
    monkeypatch.setattr(HaRule, "ready", lambda *_arguments: None)
    team.call("POST", "/storage", storage="far", type="dir", path="/var/lib/vz")
    for vmid in (101, 102, 103):
        team.create_by_hand(vmid)
        team.call("POST", "/cluster/ha/resources", sid=f"vm:{vmid}", state="ignored")
    team.apply(resource, {**item, option: members[:2]})
    kind = {"type": "node-affinity"} if resource is HaRule else {}
    team.call("PUT", path, **(addition or {option: ",".join(map(str, members)), **kind}))
    config = {resource.module: {"config": [{**item, option: members[:1]}]}}
    result = team.run_module(resources, config=config)
    assert result["done"][0].endswith(f": {option} -{members[1]}")
    assert "does not list" not in str(result["warnings"])
    assert team.apply(resource, {**item, option: members[:1]}) == []
    assert team.apply(resource, {**item, option: members[:1]}, state="replaced") != []


def test_backup_job_still_changes_how_it_selects_guests(team):
    team.call("POST", "/cluster/backup", id="job", schedule="12:00", vmid="101")
    team.apply(BackupJob, {"id": "job", "all": True, "vmid": []})


@pytest.mark.slow
@pytest.mark.parametrize("state", ["merged", "replaced", "overridden"])
def test_guests_name_a_pool_of_the_same_run(team, state):
    inventory = {
        "pve_access_state": state,
        "pve_access_pools": [{"poolid": "a/b", "comment": "Web", "vms": [120]}, {"poolid": "a"}],
        "pve_guest_defaults": {"pool": "a/b", "storage": "local", "running": False},
        "pve_guest_vms": vms(120),
        "pve_guests": [
            {"name": "base", "kind": "vm", "vmid": 800, "template": True, "disk": "1G", "pool": "a"},
            {"name": "app", "kind": "vm", "vmid": 140, "clone": 800},
        ],
    }
    team.plan(inventory)
    assert {one["kind"] for one in team.lines} == {"change"}
    team.site(inventory)
    assert team.pools() == {120: "a/b", 140: "a/b", 800: "a"}
    assert (team.site(inventory), team.site(inventory, only=["access"])) == ([], [])


@pytest.mark.parametrize("listed", [[], [130]])
def test_existing_guest_moves_from_the_list_to_its_own_pool(shared, listed):
    pools = [{"poolid": "prod", "vms": [120]}, {"poolid": "test", "vms": listed}]
    inventory = prod(pve_access_pools=pools, pve_guest_vms=[*vms(120), *vms(130, pool="test")])
    assert f"pool prod → test (interrupts) the guest leaves the pool prod, and {LOSSES}" in shared.plan(inventory)
    assert [one["change"] for one in shared.lines] == ["update vm 130: pool", "create pool test"]
    assert shared.site(inventory) == ["create pool test", "update vm 130 (g130): pool prod → test"]
    assert shared.site(inventory) == []


def test_pool_that_a_guest_names_is_not_removed_as_unlisted(team):
    team.call("POST", "/pools", poolid="theirs")
    team.site({"pve_guest_vms": vms(120, pool="theirs"), "pve_access_pools": [], "pve_access_state": "overridden"})
    assert team.pools() == {120: "theirs"}


@pytest.mark.parametrize(
    ("pool", "sentence"),
    [
        ({"poolid": "b", "vms": [120]}, "vms: lists guest 120, which has pool: a"),
        ({"poolid": "a", "state": "absent"}, "cannot be absent, because guest 120 names this pool"),
    ],
)
def test_conflict_stops_the_validation_and_the_run(team, errors, pool, sentence):  # noqa: F811
    inventory = {"pve_guest_vms": vms(120, pool="a"), "pve_access_pools": [pool]}
    assert sentence in str(errors(**inventory))
    assert sentence in team.attempt(inventory)["msg"]
    assert team.writes == []


@pytest.mark.parametrize(
    ("pool", "sentence"), [("prdo", "did you mean `prod`"), ("", "Use null"), ("a b", "pool name")]
)
def test_wrong_pool_creates_nothing(shared, pool, sentence):
    assert sentence in shared.module(VirtualMachine, config=vms(139) + vms(140, pool=pool))["msg"]
    assert shared.writes == []


def test_only_null_takes_a_guest_out_of_its_pool(shared):
    shared.apply(VirtualMachine, *vms(200), state="replaced")
    assert shared.pools()[200] == "prod"
    assert shared.apply(VirtualMachine, *vms(200, pool=None)) == [
        ("/pools", {"poolid": "prod", "vms": "200", "delete": "1"})
    ]


def test_container_is_created_in_its_pool(shared):
    template = shared.root / "var/lib/vz/template/cache/os.tar.zst"
    template.parent.mkdir(parents=True, exist_ok=True)
    template.write_text("os")
    shared.call("PUT", "/storage/local", content="images,rootdir,vztmpl")
    item = {"vmid": 150, "ostemplate": "local:vztmpl/os.tar.zst", "rootfs": {"storage": "local"}, "pool": "prod"}
    shared.apply(Container, item)
    assert shared.pools()[150] == "prod"


def test_gathered_guests_leave_their_membership_to_the_pools(shared):
    gathered = shared.module(VirtualMachine, state="gathered")["gathered"]
    assert [one["pool"] for one in gathered] == ["prod"] * 3
    assert "prod" not in str(VirtualMachine().inventory_value(gathered))


def office(*numbers):
    return {"name": "office", "members": [{"cidr": f"192.0.2.{number}"} for number in numbers]}


def eva(**options):
    groups = [{"groupid": "admins"}, {"groupid": "operators"}]
    return {"pve_access_groups": groups, "pve_access_users": [{"userid": "eva@pve", **options}]}


def list_effects(team, resource, item):
    step = {"step": "any", "modules": {resource.module: {"config": [item]}}}
    return [one["effects"] for one in team.run_module(planned_changes, steps=[step])["planned"]]


@pytest.mark.parametrize(("groups", "removal"), [(["operators"], "groups -admins"), ([], "groups -admins -operators")])
def test_group_that_was_granted_by_hand_is_drift(team, groups, removal):
    team.site(eva(groups=groups))
    team.call("PUT", "/access/users/eva@pve", groups="admins,operators")
    assert team.site({**eva(), "pve_untracked": ["user eva@pve"]}) == []
    page = team.plan(eva(groups=groups))
    assert (page.count("! user eva@pve"), page.count("loses the permissions of admins")) == (1, 1)
    assert team.site(eva(groups=groups)) == [f"update user eva@pve: {removal}"]


def test_approval_from_before_the_mark_still_covers_the_same_removal(team):
    team.site(eva(groups=["admins", "operators"]))
    team.plan(eva(groups=["operators"]))
    approved = stored.read([{**one, "effects": []} for one in team.lines], "plan")
    assert approval.unapproved(team.lines, approved) == []
    team.plan(eva(groups=[]))
    assert [one["effects"] for one in approval.unapproved(team.lines, approved)] == [["interrupts"]]


@pytest.mark.parametrize("in_batch", [False, True])
def test_task_sets_groups_and_addresses_as_a_whole(team, in_batch):
    team.site(eva(groups=["admins", "operators"]))
    team.apply(IpSet, office(1))
    team.call("POST", "/cluster/firewall/ipset/office", cidr="192.0.2.3")
    for resource, item, removal in (
        (User, {"userid": "eva@pve", "groups": ["operators"]}, "update user eva@pve: groups -admins"),
        (IpSet, office(1), "update firewall_ipset office: members -192.0.2.3"),
    ):
        if in_batch:
            result = team.run_module(resources, config={resource.module: {"config": [item]}})
        else:
            result = team.module(resource, config=[item])
        assert result["done"] == [removal]


def test_only_the_removal_of_an_address_is_marked(team):
    team.create_by_hand(200)
    for resource, make_item in ((IpSet, dict), (GuestFirewall, lambda ipset: {"vmid": 200, "ipsets": [ipset]})):
        team.apply(resource, make_item(office(1, 2)))
        assert list_effects(team, resource, make_item({"name": "office", "comment": "Ours"})) == [[]]
        assert list_effects(team, resource, make_item(office(1, 2, 3))) == [[]]
        assert list_effects(team, resource, make_item(office(1))) == [["interrupts"]]
        assert list_effects(team, resource, make_item(office())) == [["interrupts"]]


def test_mapping_keeps_the_node_of_somebody_else(team):
    def dongle(*nodes):
        return {"id": "dongle", "type": "usb", "map": [{"node": node, "id": "0529:0001"} for node in nodes]}

    team.apply(HardwareMapping, dongle("pve1", "pve2"))
    entries = [f"node=pve{number},id=0529:0001" for number in (1, 2, 3)]
    team.call("PUT", "/cluster/mapping/usb/dongle", map=entries)
    team.apply(HardwareMapping, dongle("pve1"))
    assert team.result["done"] == ["update hardware_mapping usb:dongle: map -pve2"]
