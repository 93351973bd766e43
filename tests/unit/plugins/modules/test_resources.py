# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Several modules in one run, against the stand-in: their order, what stops them, and what they return."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.module_utils import basic
from ansible.module_utils.testing import patch_module_args
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER, VIRTUAL_ENVIRONMENT
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.modules import resources
from ansible_collections.baremetal.proxmox.tests.canaries import canary, found_in
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from known_secrets import WITH_INVOCATION, as_registered

from ..module_utils.fake_api import FakeTransport

ALICE = {"userid": "alice@pve"}
USERS = {
    "acl": {"config": [{"path": "/vms", "ugid": "ops", "roleid": "Operator"}]},
    "user": {"config": [{"userid": "alice@pve", "groups": ["ops"], "password": "canary-1"}]},
    "group": {"config": [{"groupid": "ops"}]},
    "role": {"config": [{"roleid": "Operator", "privs": ["VM.Audit"]}]},
}


@pytest.fixture(params=["8.4", "9.2"])
def api(request: Any, tmp_path: Path, monkeypatch: Any) -> StandIn:
    return StandIn(tmp_path / "node", monkeypatch, request.param)


def run(api: StandIn, config: Any, monkeypatch: Any, *, check: bool = False, **arguments: Any) -> dict[str, Any]:
    real = batch.runners

    def start(connect: Any) -> None:
        def connected(*names: Any) -> Any:
            found = real(*names)
            for one in found.values():
                one.connect = connect
            return found

        monkeypatch.setattr(batch, "runners", connected)
        resources.main()

    return api.run(start, check=check, config=config, **arguments)


def calls(api: StandIn) -> list[tuple[str, str]]:
    return [(method, path) for method, path, _params in api.writes]


def test_check_mode_knows_what_the_run_creates(api: StandIn, monkeypatch: Any) -> None:
    name = "debian-13-standard_13.1-2_amd64.tar.zst"
    url = {"url": "http://192.0.2.1/template"}
    guest = {"vmid": 120, "ostemplate": f"nas:vztmpl/{name}", "rootfs": {"storage": "nas", "size": "8G"}}
    config = {
        **USERS,
        "storage": {
            "config": [{"storage": "nas", "type": "dir", "path": "/srv/nas", "content": ["rootdir", "vztmpl"]}]
        },
        "guest_image": {"config": [{"name": name, "storage": "nas", **url}]},
        "container": {"config": [guest]},
        "notification_target": {"config": [{"name": "team", "type": "sendmail", "mailto": ["ops@example.org"]}]},
        "notification_matcher": {"config": [{"name": "all", "target": ["team"]}]},
    }
    result = run(api, config, monkeypatch, check=True)
    assert (result["changed"], result["warnings"], calls(api)) == (True, [], [])
    del config["guest_image"]
    result = run(api, config, monkeypatch, check=True)
    assert result["warnings"] == [f"container[120].ostemplate: no volume `nas:vztmpl/{name}` on pve1."]


def test_made_in_the_order_of_their_references_and_removed_in_reverse(api: StandIn, monkeypatch: Any) -> None:
    result = run(api, USERS, monkeypatch)
    assert calls(api) == [
        ("POST", "/access/roles"),
        ("POST", "/access/groups"),
        ("POST", "/access/users"),
        ("PUT", "/access/acl"),
    ]
    assert list(result["modules"]) == ["role", "group", "user", "acl"]
    assert [one["changes"][0]["action"] for one in result["modules"].values()] == ["create"] * 4
    assert len(result["diff"]) == 4
    assert "canary" not in str(result)

    again = run(api, USERS, monkeypatch)
    assert (again["changed"], calls(api)) == (False, [])

    gone = {name: {**one, "state": "deleted"} for name, one in USERS.items()}
    assert run(api, gone, monkeypatch)["changed"]
    assert calls(api) == [
        ("PUT", "/access/acl"),
        ("DELETE", "/access/users/alice@pve"),
        ("DELETE", "/access/groups/ops"),
        ("DELETE", "/access/roles/Operator"),
    ]


def test_unlisted_items_go_after_what_refers_to_them(api: StandIn, monkeypatch: Any) -> None:
    targets = [{"name": name, "type": "sendmail", "mailto": ["a@example.org"]} for name in ("old", "new")]
    matcher = {"name": "trouble", "match_severity": ["error"]}
    before = {
        "notification_target": {"config": targets},
        "notification_matcher": {"config": [{**matcher, "target": ["old"]}]},
    }
    run(api, before, monkeypatch)
    after = {
        "notification_target": {"config": targets[1:], "state": "overridden"},
        "notification_matcher": {"config": [{**matcher, "target": ["new"]}], "state": "overridden"},
    }
    predicted = run(api, after, monkeypatch, check=True)
    assert calls(api) == []
    result = run(api, after, monkeypatch)
    assert calls(api)[-1] == ("DELETE", "/cluster/notifications/endpoints/sendmail/old")
    changes = result["modules"]["notification_target"]["changes"]
    assert changes == predicted["modules"]["notification_target"]["changes"] != []
    assert [one["name"] for one in result["modules"]["notification_target"]["after"]] == ["mail-to-root", "new"]
    assert not run(api, after, monkeypatch)["changed"]


def test_all_findings_at_once_and_before_any_change(api: StandIn, monkeypatch: Any) -> None:
    config = {
        "group": {"config": [{"groupid": "ops"}]},
        "user": {"config": [{"userid": "alice"}]},
        "storage": {"config": [{"storage": "nas", "type": "dir", "path": "not absolute"}]},
    }
    result = run(api, config, monkeypatch)
    assert result["failed"]
    assert calls(api) == []
    assert [one.partition(":")[0] for one in result["problems"]] == ["user[alice].userid", "storage[nas].path"]


def test_an_error_after_a_change_tells_of_both(api: StandIn, monkeypatch: Any) -> None:
    config = {
        "group": {"config": [{"groupid": "ops"}]},
        "user": {"config": [{"userid": "alice@pve", "groups": ["opps"]}]},
    }
    result = run(api, config, monkeypatch)
    assert (result["failed"], result["changed"]) == (True, True)
    assert result["msg"] == "user[alice@pve].groups: no group `opps` (did you mean `ops`?)"
    assert result["modules"]["group"]["changed"]


@pytest.mark.parametrize(
    ("config", "message"),
    [
        ({"users": {"config": []}}, "config: no resource module `users` (did you mean `user`?)."),
        ({"user": [1]}, "config.user: expected the options of this module."),
        ({"user": {"config": [ALICE], "stat": "merged"}}, "user: stat. Supported parameters include: config, state."),
        ({"user": {"config": [ALICE], "state": "gone"}}, "user: value of state must be one of: merged, replaced"),
        ({"ceph_pool": {"config": [{"name": "a"}]}}, "ceph_pool: not available with api_host"),
    ],
)
def test_what_is_no_good(api: StandIn, monkeypatch: Any, config: Any, message: str) -> None:
    api.user = "root@pam!x"
    result = run(api, config, monkeypatch)
    assert message in result["msg"]
    assert calls(api) == []


def test_undefined_variables_are_skipped(api: StandIn, monkeypatch: Any) -> None:
    config = {"user": {"state": "overridden"}, "sdn": {"state": "merged"}, "group": None, "role": {"config": []}}
    result = run(api, config, monkeypatch)
    assert (result["changed"], result["modules"]) == (False, {})


@pytest.mark.parametrize("user", [{"userid": "a@pve", "passwort": canary("one")}, canary("one"), [canary("one")]])
def test_no_secret_is_shown_in_an_error(monkeypatch: Any, capfd: Any, user: Any) -> None:
    monkeypatch.setattr(basic, "has_journal", False, raising=False)
    monkeypatch.setattr("syslog.syslog", print)
    with patch_module_args({"config": {"user": {"config": [user]}}, **WITH_INVOCATION}), pytest.raises(SystemExit):
        resources.main()
    printed, _blank, result = capfd.readouterr().out.rstrip().rpartition("\n")
    output = printed + json.dumps(as_registered(json.loads(result)))
    assert "module_args" in output
    assert found_in(output) == []


def test_ha_becomes_groups_or_rules(api: StandIn, monkeypatch: Any) -> None:
    api.write(".vmlist", '{"version": 1, "ids": {"110": {"node": "pve1", "type": "qemu", "version": 1}}}')
    api.write("nodes/pve1/qemu-server/110.conf", "memory: 512\n")
    fast = {"name": "fast", "how": "prefer", "guests": ["vm:110"], "nodes": ["pve1"]}
    ha = {"guests": [{"sid": "vm:110"}], "placement": [fast], "state": "overridden"}
    result = run(api, {"ha": ha}, monkeypatch)
    old = api.release == "8.4"
    assert list(result["modules"]) == (["ha_group", "ha_resource"] if old else ["ha_resource", "ha_rule"])
    assert api.read("ha/groups.cfg" if old else "ha/rules.cfg").startswith(
        "group: fast" if old else "node-affinity: fast"
    )
    assert not run(api, {"ha": ha}, monkeypatch)["changed"]

    result = run(api, {"ha": {"guests": [], "placement": [], "state": "overridden"}}, monkeypatch)
    assert [method for method, _path in calls(api)] == ["DELETE", "DELETE"]
    assert run(api, {"ha": {"placement": [{**fast, "how": "near"}]}}, monkeypatch)["failed"]


def test_an_empty_list_of_rules_removes_them(api: StandIn, monkeypatch: Any) -> None:
    rules = {"config": [{"type": "in", "action": "ACCEPT", "macro": "SSH"}], "state": "replaced"}
    assert run(api, {"firewall_rule": rules}, monkeypatch)["changed"]
    run(api, {"firewall_rule": {"config": [], "state": "replaced"}}, monkeypatch)
    assert calls(api) == [("DELETE", "/cluster/firewall/rules/0")]


def test_each_token_is_made_once_and_its_secret_is_returned(api: StandIn, monkeypatch: Any) -> None:
    run(api, {"token": {"config": [{"tokenid": "root@pam!old"}, {"tokenid": "root@pam!again"}]}}, monkeypatch)
    tokens = [{"tokenid": "root@pam!new"}, {"tokenid": "root@pam!again", "regenerate": "always"}]
    # who refers to a token may do so until the end
    acls = {"config": [{"path": "/vms", "ugid": "root@pam!new", "roleid": "PVEAuditor"}]}
    result = run(api, {"token": {"config": tokens, "state": "overridden"}, "acl": acls}, monkeypatch)
    assert result["modules"]["token"]["secrets"].keys() == {"root@pam!new", "root@pam!again"}
    paths = [path for _method, path in calls(api)]
    assert paths.count("/access/users/root@pam/token/new") == 1
    assert calls(api)[-1] == ("DELETE", "/access/users/root@pam/token/old")


def test_states_that_need_no_items(api: StandIn, monkeypatch: Any) -> None:
    config = {"user": {"state": "gathered"}, "datacenter_options": {"state": "deleted"}}
    result = run(api, config, monkeypatch)["modules"]
    assert [one["userid"] for one in result["user"]["gathered"]] == ["root@pam"]
    assert result["datacenter_options"]["changed"] is False
    assert run(api, {"ha": "guests"}, monkeypatch)["failed"]


def test_the_order_of_networks_guests_and_firewall() -> None:
    """Guests start with their VNets and devices, rules name the IP sets of VNets, and a node's firewall follows its rules."""
    order = list(batch.runners())
    for guest in ("vm", "container"):
        assert max(order.index("sdn"), order.index("hardware_mapping")) < order.index(guest)
    wanted = ["sdn", "firewall_group", "firewall_rule", "firewall_options"]
    assert sorted(wanted, key=order.index) == wanted
    assert order.index("firewall_node_rule") < order.index("firewall_node_options")


@pytest.mark.parametrize(("check", "reads"), [(True, 1), (False, 2)])
def test_clients_of_one_api_share_answers_only_in_check_mode(check: bool, reads: int) -> None:
    transport = FakeTransport([("GET", "/storage", {}, [])] * reads + [("GET", "/storage", {}, ["other"])])
    connections = batch.Connections(SimpleNamespace(check_mode=check))
    answers = []
    for product in (VIRTUAL_ENVIRONMENT, VIRTUAL_ENVIRONMENT, BACKUP_SERVER):
        runner: Any = SimpleNamespace(connect=lambda _module, product=product: Client(transport, product=product))
        answers.append(connections.client(runner).get("/storage"))
    assert answers == [[], [], ["other"]]
