# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Items with state: absent across modules. test_contract.py has each list by itself."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha import placement
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_resources import calls, run

TEAM = {
    "group": [{"groupid": "ops"}],
    "user": [{"userid": "eva@pve", "groups": ["ops"]}],
    "token": [{"tokenid": "eva@pve!ci"}],
    "acl": [{"path": "/", "ugid": "eva@pve!ci", "roleid": "PVEAdmin"}],
}
WEB = {"type": "in", "action": "ACCEPT", "proto": "tcp", "dport": "80"}


def absent(items):
    return [{**item, "state": "absent"} for item in items]


@pytest.fixture
def api(tmp_path, monkeypatch):
    return StandIn(tmp_path / "node", monkeypatch, "9.2")


@pytest.fixture
def apply(api, monkeypatch):
    return lambda **lists: run(api, {name: {"config": items} for name, items in lists.items()}, monkeypatch)


def test_removals_come_in_reverse_order(api, apply):
    apply(**TEAM)
    gone = {name: absent(items) for name, items in TEAM.items()}
    assert apply(**gone)["warnings"] == []
    assert calls(api) == [
        ("PUT", "/access/acl"),
        ("DELETE", "/access/users/eva@pve/token/ci"),
        ("DELETE", "/access/users/eva@pve"),
        ("DELETE", "/access/groups/ops"),
    ]
    again = apply(**gone)
    assert (again["failed"], again["changed"]) == (False, False)


def test_members_leave_before_their_group_is_removed(api, apply):
    apply(**TEAM)
    apply(group=[*absent(TEAM["group"]), {"groupid": "dev"}], user=[{"userid": "eva@pve", "groups": ["dev"]}])
    assert [method for method, _path in calls(api)] == ["POST", "PUT", "DELETE"]


@pytest.mark.parametrize(("gone", "staying"), [("group", "user"), ("user", "token"), ("user", "acl")])
def test_reference_to_an_absent_item_is_refused(api, apply, gone, staying):
    apply(**TEAM)
    result = apply(**{gone: absent(TEAM[gone]), staying: TEAM[staying]}, role=[{"roleid": "New"}])
    assert "which has state: absent" in result["msg"]
    assert api.writes == []


def test_built_in_item_stays(api, apply):
    assert "built in" in apply(user=absent([{"userid": "root@pam", "expire": "leftover"}]))["msg"]
    assert api.writes == []


@pytest.mark.parametrize("module", ["firewall_rule", "firewall_node_rule"])
def test_absent_rule_loses_all_its_copies(apply, module):
    other = {**WEB, "dport": "443"}
    apply(**{module: [WEB, other, {**WEB, "comment": "again"}]})
    assert "both present and absent" in apply(**{module: [WEB, *absent([WEB])]})["msg"]
    assert apply(**{module: absent([WEB])})["modules"][module]["after"] == [other]
    assert not apply(**{module: absent([WEB])})["changed"]


@pytest.mark.parametrize(
    ("rules", "module", "head"),
    [(None, "ha_group", {"group": "web"}), (["ha-group-web"], "ha_rule", {"rule": "ha-group-web"})],
)
def test_absent_placement_needs_only_its_name(rules, module, head):
    guests = absent([{"sid": "vm:100"}])
    found = placement.options({"guests": guests, "placement": absent([{"name": "web"}])}, rules=rules)
    assert (found[module]["config"], found["ha_resource"]["config"]) == (absent([head]), guests)


USED = {
    "storage": {"storage": "nas", "type": "dir", "path": "/srv/nas"},
    "hardware_mapping": {"id": "stick", "type": "usb", "map": [{"node": "pve1", "id": "1234:5678"}]},
}


@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize("module", USED)
@pytest.mark.parametrize("guests", [{"config": absent([{"vmid": 110}])}, {"config": [], "state": "overridden"}])
def test_item_in_use_only_goes_with_its_guest(api, apply, monkeypatch, module, guests, check):
    apply(**{module: [USED[module]]})
    api.write("nodes/pve1/qemu-server/110.conf", "name: web\nusb0: mapping=stick\nvmstatestorage: nas\n")
    config = {module: {"config": absent([USED[module]])}}
    assert "used by VM 110" in run(api, config, monkeypatch, check=check)["msg"]
    assert api.writes == []
    result = run(api, {**config, "vm": {**guests, "allow_remove": ["110 web"]}}, monkeypatch, check=check)
    assert not result["failed"], result["msg"]
    assert result["modules"][module]["changed"]
    assert "used by" not in str(result["warnings"])


def test_absent_group_leaves_the_guests_of_other_groups(tmp_path, monkeypatch):
    api = StandIn(tmp_path / "node", monkeypatch, "8.4")
    for vmid, group in ((100, "old"), (101, "other")):
        api.write(f"nodes/pve1/qemu-server/{vmid}.conf", "memory: 512\n")
        api.call("POST", "/cluster/ha/groups", group=group, nodes="pve1")
        api.call("POST", "/cluster/ha/resources", sid=f"vm:{vmid}", group=group)
    ha = {"guests": [{"sid": "vm:100"}, {"sid": "vm:101"}], "placement": absent([{"name": "old"}])}
    run(api, {"ha": ha}, monkeypatch)
    assert calls(api) == [("PUT", "/cluster/ha/resources/vm:100"), ("DELETE", "/cluster/ha/groups/old")]
