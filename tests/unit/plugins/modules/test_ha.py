# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What HA's modules refuse before the first call, why, and in which order rules are changed."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha import objects as ha
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaGroup, HaResource, HaRule
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_datacenter import FILES, MANAGED, MANAGER
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn


def rule(
    name: str, *resources: str, nodes: list[str] | None = None, apart: bool = False, **more: Any
) -> dict[str, Any]:
    if nodes:
        return {"rule": name, "type": "node-affinity", "resources": list(resources), "nodes": nodes, **more}
    affinity = "negative" if apart else "positive"
    return {"rule": name, "type": "resource-affinity", "resources": list(resources), "affinity": affinity, **more}


def make(root: Path, monkeypatch: Any, release: str = "9.2", **files: str) -> StandIn:
    api = StandIn(root / "root", monkeypatch, release)
    for name, text in {**FILES, **MANAGED, **MANAGER, **files}.items():
        api.write(name, text)
    return api


@pytest.fixture
def api(tmp_path: Path, monkeypatch: Any) -> StandIn:
    return make(tmp_path, monkeypatch)


BOTH = ("vm:100", "vm:101")
CERTAIN = {
    "two rules for one guest": (
        [rule("ra", "vm:100", nodes=["pve1"]), rule("rb", "vm:100", nodes=["pve2"])],
        "config[rb]: node affinity rule 'ra' already contains vm:100",
    ),
    "together and apart": (
        [rule("ra", *BOTH), rule("rb", *BOTH, apart=True)],
        "vm:100, vm:101 are kept together by 'ra', but apart by 'rb'",
    ),
    "together through a third": (
        [rule("ra", "vm:100", "ct:102"), rule("rb", "ct:102", "vm:101"), rule("rc", *BOTH, apart=True)],
        "vm:100, vm:101 are kept together by 'ra', 'rb', but apart by 'rc'",
    ),
    "together, but in two places": (
        [rule("ra", *BOTH), rule("rb", "vm:100", nodes=["pve1"]), rule("rc", "vm:101", nodes=["pve2"])],
        "vm:100, vm:101 are kept together by 'ra', but belong to more than one node affinity rule: 'rb', 'rc'",
    ),
    "apart on one node": (
        [rule("ra", *BOTH, apart=True), rule("rb", *BOTH, nodes=["pve1"])],
        "'ra' keeps vm:100, vm:101 apart, but too few nodes are left by 'rb': pve1",
    ),
    "priorities": (
        [rule("ra", *BOTH, apart=True), rule("rb", "vm:100", nodes=["pve1:2", "pve2"])],
        "'ra' contains HA resources of 'rb', whose nodes have different priorities",
    ),
}
PERHAPS = {
    "a guest that HA does not look after": (
        [rule("ra", "vm:777", nodes=["pve1"])],
        "config[ra].resources: no HA resource `vm:777`",
    ),
    "a node that is not there": ([rule("ra", "vm:100", nodes=["pve9"])], "config[ra].nodes: no node `pve9`"),
    "too few nodes": (
        [rule("ra", *BOTH, "ct:102", "vm:103", apart=True)],
        "keeps 4 HA resources apart, but the cluster has 3 nodes",
    ),
}


@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize("what", CERTAIN)
def test_what_cannot_be_is_refused(api: StandIn, what: str, check: bool) -> None:
    config, sentence = CERTAIN[what]
    result = api.module(HaRule, config=config, check=check)
    assert result["failed"]
    assert sentence in result["msg"]
    assert api.writes == []


@pytest.mark.parametrize("what", PERHAPS)
def test_what_may_still_come_is_refused_when_it_is_done(tmp_path: Path, monkeypatch: Any, what: str) -> None:
    config, sentence = PERHAPS[what]
    more = MANAGED["ha/resources.cfg"] + "vm: 103\n\n"
    api = make(tmp_path, monkeypatch, **{"ha/resources.cfg": more})
    result = api.module(HaRule, config=config, check=True)
    assert not result["failed"], result["msg"]
    assert [text for text in result["warnings"] if sentence in text]
    result = api.module(HaRule, config=config)
    assert result["failed"]
    assert sentence in result["msg"]
    assert api.writes == []


def test_a_conflict_with_a_rule_that_exists(api: StandIn) -> None:
    api.call("POST", "/cluster/ha/rules", rule="old", type="node-affinity", resources="vm:100", nodes="pve1")
    result = api.module(HaRule, config=[rule("new", "vm:100", nodes=["pve2"])])
    assert "config[new]: node affinity rule 'old' already contains vm:100" in result["msg"]
    # switched off, the old one does not count
    api.call("PUT", "/cluster/ha/rules/old", type="node-affinity", disable=1)
    result = api.module(HaRule, config=[rule("new", "vm:100", nodes=["pve2"])])
    assert not result["failed"], result["msg"]


def test_what_gives_a_guest_away_comes_first(api: StandIn) -> None:
    """Proxmox refuses the new rule as long as the old one has the guest."""
    api.call("POST", "/cluster/ha/rules", rule="old1", type="node-affinity", resources="vm:100,vm:101", nodes="pve1")
    api.call("POST", "/cluster/ha/rules", rule="old2", type="node-affinity", resources="ct:102", nodes="pve2")
    config = [rule("new", "vm:101", "ct:102", nodes=["pve3"]), rule("old1", "vm:100", nodes=["pve1"])]
    result = api.module(HaRule, config=config, state="overridden")
    assert not result["failed"], result["msg"]
    assert [(change["action"], change["item"]) for change in result["changes"]] == [
        ("delete", "old2"),
        ("update", "old1"),
        ("create", "new"),
    ]
    assert not api.module(HaRule, config=config, state="overridden")["changed"]


def test_a_change_carries_the_type(api: StandIn) -> None:
    api.module(HaRule, config=[rule("ra", "vm:100", nodes=["pve1"])])
    api.module(HaRule, config=[rule("ra", "vm:100", nodes=["pve2"], comment="x")])
    ((_method, path, params),) = api.writes
    assert path == "/cluster/ha/rules/ra"
    assert params.pop("digest")
    assert params == {"type": "node-affinity", "nodes": "pve2", "comment": "x"}


@pytest.mark.parametrize("comment", ["Büro Łódź, 50 %", "100%25: as it is"])
def test_the_comment_of_a_rule_is_written_so_that_it_comes_back(api: StandIn, comment: str) -> None:
    """Proxmox decodes what is given as if it were the file's."""
    config = [rule("ra", "vm:100", nodes=["pve1"], comment=comment)]
    done = api.module(HaRule, config=config)
    assert [text for text in done["warnings"] if "still differs" in text] == []
    assert api.module(HaRule, state="gathered")["gathered"][0]["comment"] == comment
    assert not api.module(HaRule, config=config)["changed"]


def test_the_comment_of_a_resource_has_characters_that_survive(api: StandIn) -> None:
    result = api.module(HaResource, config=[{"sid": "vm:100", "comment": "Büro Łódź"}])
    assert "'Łź' cannot be stored: Proxmox keeps only Latin-1 characters" in result["msg"]
    assert api.writes == []


def test_the_manager_is_waited_for(tmp_path: Path, monkeypatch: Any) -> None:
    """Proxmox counts the nodes that its HA manager has seen, and it begins only when it has a guest."""
    api = make(tmp_path, monkeypatch, **{"ha/manager_status": "{}"})
    slept = []

    def sleep(_seconds: float) -> None:
        slept.append(_seconds)
        api.write("ha/manager_status", MANAGER["ha/manager_status"])

    monkeypatch.setattr(ha, "Deadline", lambda seconds: _Deadline(seconds, sleep=sleep))
    result = api.module(HaRule, config=[rule("ra", *BOTH, apart=True)])
    assert not result["failed"], result["msg"]
    assert len(slept) == 1


_Deadline = ha.Deadline


def test_a_manager_that_sees_no_nodes(tmp_path: Path, monkeypatch: Any) -> None:
    api = make(tmp_path, monkeypatch, **{"ha/manager_status": "{}"})
    monkeypatch.setattr(ha, "_MANAGER_SECONDS", 0.0)
    result = api.module(HaRule, config=[rule("ra", *BOTH, apart=True)])
    assert result["failed"]
    assert "the HA manager (pve-ha-crm) to see the nodes" in result["msg"]
    assert api.writes == []


@pytest.mark.parametrize(("table", "release", "other"), [(HaRule, "8.4", "ha_group"), (HaGroup, "9.2", "ha_rule")])
def test_the_other_release_has_no_such_thing(
    tmp_path: Path, monkeypatch: Any, table: Any, release: str, other: str
) -> None:
    api = make(tmp_path, monkeypatch, release)
    config = [rule("ra", "vm:100", nodes=["pve1"])] if table is HaRule else [{"group": "fast", "nodes": ["pve1"]}]
    for check in (False, True):
        result = api.module(table, config=config, check=check)
        assert result["failed"]
        assert f"Proxmox VE {release} does not support {table.name}s. Use {other}" in result["msg"]
    assert api.module(table, state="gathered")["gathered"] == []
    assert api.writes == []


def test_groups_that_are_not_rules_yet(tmp_path: Path, monkeypatch: Any) -> None:
    """A cluster of which not all nodes are upgraded."""
    resources = "vm: 100\n\tgroup fast\n\n"
    api = make(
        tmp_path, monkeypatch, **{"ha/groups.cfg": "group: fast\n\tnodes pve1\n\n", "ha/resources.cfg": resources}
    )
    result = api.module(HaRule, config=[rule("ra", "vm:100", nodes=["pve2"])])
    assert "HA groups not migrated to rules yet: fast" in result["msg"]
    assert [one["rule"] for one in api.module(HaRule, state="gathered")["gathered"]] == ["ha-group-fast"]


# Resources and groups


def test_a_guest_that_is_not_there(api: StandIn) -> None:
    result = api.module(HaResource, config=[{"sid": "vm:500"}, {"sid": "ct:101"}])
    assert "config[vm:500].sid: no guest `500`" in result["msg"]
    assert "config[ct:101].sid: the guest is vm:101" in result["msg"]
    assert api.writes == []


@pytest.mark.parametrize("sid", ["100", "vm:", "vm:0100", "qemu:100"])
def test_a_guest_is_named_in_full(api: StandIn, sid: str) -> None:
    assert "expected a guest such as vm:100 or ct:101" in api.module(HaResource, config=[{"sid": sid}])["msg"]


def test_the_settings_of_each_release(tmp_path: Path, monkeypatch: Any) -> None:
    api = make(tmp_path, monkeypatch)
    result = api.module(HaResource, config=[{"sid": "vm:100", "group": "fast"}])
    assert "config[vm:100].group: removed in Proxmox VE 9.0. Use ha_rule" in result["msg"]
    result = api.module(HaResource, config=[{"sid": "vm:100", "failback": False, "auto_rebalance": False}])
    assert not result["failed"], result["msg"]
    old = make(tmp_path / "old", monkeypatch, "8.4")
    result = old.module(HaResource, config=[{"sid": "vm:100", "failback": False}])
    assert "failback: requires Proxmox VE 9.0 or later, this is 8.4. Use nofailback of ha_group" in result["msg"]


def test_a_group_and_its_guests(tmp_path: Path, monkeypatch: Any) -> None:
    api = make(tmp_path, monkeypatch, "8.4")
    config = [{"sid": "vm:100", "group": "fast"}]
    assert "config[vm:100].group: no HA group `fast`" in api.module(HaResource, config=config)["msg"]
    assert api.module(HaGroup, config=[{"group": "fast", "nodes": ["pve1"]}])["changed"]
    assert not api.module(HaResource, config=config)["failed"]
    result = api.module(HaGroup, config=[], state="overridden")
    assert "HA group 'fast': cannot be deleted: used by HA resource 'vm:100'" in result["msg"]
    result = api.module(HaGroup, config=[{"group": "fast", "nodes": ["pve7"]}])
    assert "config[fast].nodes: no node `pve7`" in result["msg"]


def test_a_guest_in_error_state(tmp_path: Path, monkeypatch: Any) -> None:
    status = '{"node_status": {}, "service_status": {"vm:100": {"state": "error", "node": "pve1"}}}'
    api = make(tmp_path, monkeypatch, **{"ha/manager_status": status})
    planned = api.module(HaResource, config=[{"sid": "vm:100", "max_restart": 5}], check=True)
    assert "in error state" in str(planned["warnings"])
    result = api.module(HaResource, config=[{"sid": "vm:100", "max_restart": 5}])
    assert "in error state" in result["msg"]
    assert api.writes == []
    assert "Set its state to disabled, fix what keeps it from starting" in result["msg"]
    assert not api.module(HaResource, config=[{"sid": "vm:100", "state": "disabled"}])["failed"]
