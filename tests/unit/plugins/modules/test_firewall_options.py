# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The firewall's options, of the cluster and of a node: what there is only one of; switched on for a minute first; and what
would shut out the run."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Resource
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall import lockout
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.objects import Alias, IpSet, SecurityGroup
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.options import (
    FirewallNodeOptions,
    FirewallOptions,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.rule_lists import ClusterRules, NodeRules
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_planned_changes import compared

HOME = "198.51.100.7"
CLUSTER_FULL: dict[str, Any] = {
    "ebtables": False,
    "enable": True,
    "log_ratelimit": {"enable": True, "rate": "5/minute", "burst": 10},
    "policy_forward": "DROP",
    "policy_in": "REJECT",
    "policy_out": "DROP",
}
NODE_FULL: dict[str, Any] = {
    "enable": False,
    "log_level_forward": "info",
    "log_level_in": "debug",
    "log_level_out": "err",
    "log_nf_conntrack": True,
    "ndp": False,
    "nf_conntrack_allow_invalid": True,
    "nf_conntrack_helpers": ["ftp", "tftp"],
    "nf_conntrack_max": 524288,
    "nf_conntrack_tcp_timeout_established": 7875,
    "nf_conntrack_tcp_timeout_syn_recv": 30,
    "nftables": True,
    "nosmurfs": False,
    "protection_synflood": True,
    "protection_synflood_burst": 500,
    "protection_synflood_rate": 100,
    "smurf_log_level": "info",
    "tcp_flags_log_level": "info",
    "tcpflags": True,
}
TABLES = {
    "cluster": (FirewallOptions, CLUSTER_FULL, "/cluster/firewall/options"),
    "node": (FirewallNodeOptions, NODE_FULL, "/nodes/pve1/firewall/options"),
}
EVERY = [(name, release) for name in TABLES for release in ("8.4", "9.2")]


class Node:
    """C(peers): from where there are ssh connections."""

    def __init__(self, release: str, root: Path, monkeypatch: Any, peers: tuple[str, ...] = ()) -> None:
        self.api = StandIn(root, monkeypatch, release)
        nodes = {"pve1": {"id": 1, "online": 1, "ip": "192.0.2.11"}}
        self.api.write(".members", json.dumps({"nodename": "pve1", "version": 1, "nodelist": nodes}))
        (root / "etc/network").mkdir(parents=True, exist_ok=True)
        (root / "etc/network/interfaces").write_text(
            "auto lo\niface lo inet loopback\n\nauto vmbr0\niface vmbr0 inet static\n\taddress 192.0.2.11/24\n"
            "\tgateway 192.0.2.1\n\tbridge-ports none\n\tbridge-stp off\n\tbridge-fd 0\n"
        )
        monkeypatch.setattr(lockout, "ssh_peers", lambda _port: set(peers))

    def run(self, table: type[Resource], config: Any = None, state: str = "merged", **more: Any) -> dict[str, Any]:
        arguments = {} if config is None else {"config": config}
        return self.api.module(table, state=state, **arguments, **more)

    def good(self, table: type[Resource], *arguments: Any, **options: Any) -> dict[str, Any]:
        predicted = self.run(table, *arguments, check=True, **options)
        assert self.api.writes == []
        done = self.run(table, *arguments, **options)
        assert not done["failed"], done["msg"]
        assert done["warnings"] == []
        for part in ("changed", "before", "after", "diff", "changes"):
            assert predicted[part] == done[part], part
        assert done["changed"] == bool(self.api.writes)
        return done

    def refused(self, table: type[Resource], *arguments: Any, **options: Any) -> str:
        """The sentence; in check mode it is a warning, and with the word for it, it is done."""
        looked = self.run(table, *arguments, check=True, **options)
        assert not looked["failed"]
        result = self.run(table, *arguments, **options)
        assert result["failed"]
        assert self.api.writes == []
        assert result["problems"][0] in looked["warnings"][0]
        return str(result["msg"])


@pytest.mark.parametrize(("name", "release"), EVERY)
def test_set_kept_gathered_and_taken_away(name: str, release: str, tmp_path: Path, monkeypatch: Any) -> None:
    node, (table, full, path) = Node(release, tmp_path / "root", monkeypatch), TABLES[name]
    assert {one.option for one in table.fields} - {"trial"} == full.keys()
    node.good(table, full)
    assert [call[:2] for call in node.api.writes] == [("PUT", path)]
    assert not node.run(table, full)["changed"]
    found = node.run(table, state="gathered")["gathered"]
    assert found == full
    assert not node.run(table, found, "overridden")["changed"]
    one = next(iter(full))
    (change,) = node.good(table, {one: full[one]}, "replaced")["changes"]
    assert sorted(change["unset"]) == sorted(full.keys() - {one})
    node.good(table, state="deleted")
    assert node.run(table, state="gathered")["gathered"] == {}
    assert not node.run(table, state="deleted")["changed"]


@pytest.mark.parametrize("release", ["8.4", "9.2"])
def test_on_for_a_minute_and_then_for_good(release: str, tmp_path: Path, monkeypatch: Any) -> None:
    node = Node(release, tmp_path / "root", monkeypatch)
    config = {"enable": True, "policy_in": "DROP"}
    done = node.good(FirewallOptions, {**config, "trial": True})
    ((_method, _path, sent),) = node.api.writes
    assert sent["enable"] == "2"
    assert done["after"]["trial"] is True
    assert int(node.api.call("GET", "/cluster/firewall/options")["enable"]) > 1000
    # it stays on trial as long as that is asked for
    assert not node.run(FirewallOptions, {**config, "trial": True})["changed"]
    done = node.good(FirewallOptions, config)
    assert [call[2]["enable"] for call in node.api.writes] == ["1"]
    assert "trial" not in done["after"]
    assert node.api.call("GET", "/cluster/firewall/options")["enable"] == 1
    # what is on for good is not switched off by a trial
    assert not node.run(FirewallOptions, {**config, "trial": True})["changed"]


def test_no_trial_with_nftables(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch)
    node.good(FirewallNodeOptions, {"nftables": True})
    looked = node.run(FirewallOptions, {"enable": True, "trial": True}, check=True)
    assert "config.trial: not possible with nftables, which node pve1 uses" in looked["warnings"][0]
    refused = node.run(FirewallOptions, {"enable": True, "trial": True})
    assert (refused["failed"], "not possible with nftables" in refused["msg"], node.api.writes) == (True, True, [])
    node.good(FirewallOptions, {"enable": True, "trial": False})
    assert not node.run(FirewallOptions, {"enable": True, "trial": True})["changed"]


def test_no_trial_is_planned_after_a_switch_to_nftables(tmp_path, monkeypatch):
    node = Node("9.2", tmp_path / "root", monkeypatch)
    modules = {"firewall_node_options": {"config": {"nftables": True}}}
    trial = {"firewall_options": {"config": {"enable": True, "trial": True}}}
    result = compared(node.api, monkeypatch, {"step": "node", "modules": modules}, {"step": "on", "modules": trial})
    assert "not possible with nftables, which this run enables on node pve1" in str(result)
    assert node.api.writes == []


def test_a_trial_that_nobody_confirmed_is_over(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch)
    node.api.write("firewall/cluster.fw", "[OPTIONS]\n\nenable: 1700000000\npolicy_in: DROP\n\n")
    found = node.run(FirewallOptions, state="gathered")["gathered"]
    assert found == {"enable": False, "policy_in": "DROP"}


def test_a_trial_is_nothing_without_switching_on(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch)
    assert not node.run(FirewallOptions, {"enable": False, "trial": True})["changed"]
    node.good(FirewallOptions, {"policy_in": "REJECT", "trial": True})
    assert next(call[2] for call in node.api.writes).keys() == {"policy_in", "digest"}


def test_switched_on_where_the_run_gets_in(tmp_path: Path, monkeypatch: Any) -> None:
    """The nodes' own network always does."""
    node = Node("9.2", tmp_path / "root", monkeypatch, ("192.0.2.77",))
    node.good(FirewallOptions, {"enable": True})


@pytest.mark.parametrize("release", ["8.4", "9.2"])
def test_refused_where_the_run_does_not(release: str, tmp_path: Path, monkeypatch: Any) -> None:
    node = Node(release, tmp_path / "root", monkeypatch, (HOME,))
    text = node.refused(FirewallOptions, {"enable": True})
    assert f"{HOME} would no longer reach TCP port 22 of pve1: no rule accepts it" in text
    assert f"{HOME} would no longer reach TCP port 8006 of pve1" in text
    assert "allow_lockout" in text
    # on trial as well: the other way round it is written once more
    node.refused(FirewallOptions, {"enable": True, "trial": True})
    node.good(FirewallOptions, {"enable": True, "policy_in": "ACCEPT"})
    node.refused(FirewallOptions, {"policy_in": "DROP"})
    node.good(FirewallOptions, {"policy_in": "DROP"}, allow_lockout=True)


WAYS_IN = [
    (IpSet, [{"name": "management", "members": [{"cidr": "198.51.100.0/24"}]}]),
    (Alias, [{"name": "local_network", "cidr": "198.51.100.0/24"}]),
    (ClusterRules, [{"type": "in", "action": "ACCEPT", "proto": "tcp", "dport": "22,8006", "source": HOME}]),
    (NodeRules, [{"type": "in", "action": "ACCEPT", "source": "198.51.100.1-198.51.100.9"}]),
]


@pytest.mark.parametrize("way", WAYS_IN, ids=lambda way: way[0].name)
def test_a_way_in_that_is_there_first(way: Any, tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch, (HOME,))
    table, config = way
    node.good(table, config)
    node.good(FirewallOptions, {"enable": True})
    # and it is not taken away while it is needed
    empty: list[Any] = {
        IpSet.name: [{"name": "management", "members": []}],
        Alias.name: [{"name": "local_network", "cidr": "10.0.0.0/8"}],
    }.get(table.name, [])
    text = node.refused(table, empty, "replaced")
    assert "would no longer reach" in text
    assert "would no longer reach" in node.refused(table, [], "overridden")


def test_a_way_in_through_a_group(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch, (HOME,))
    rule = {"type": "in", "action": "ACCEPT", "source": HOME}
    node.good(SecurityGroup, [{"group": "admins", "rules": [rule]}])
    node.good(ClusterRules, [{"type": "group", "action": "admins"}])
    node.good(FirewallOptions, {"enable": True})
    assert "would no longer reach" in node.refused(SecurityGroup, [{"group": "admins", "rules": []}])
    text = node.refused(SecurityGroup, [{"group": "admins"}], "deleted")
    assert "config[admins]: cannot be deleted: used by rule 0 of the cluster" in text


def test_blacklisted(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch, ("192.0.2.77",))
    node.good(FirewallOptions, {"enable": True})
    text = node.refused(IpSet, [{"name": "blacklist", "members": [{"cidr": "192.0.2.77"}]}])
    assert "it is in the IP set blacklist" in text
    text = node.refused(ClusterRules, [{"type": "in", "action": "DROP", "proto": "tcp", "dport": "8006"}])
    assert "rule 0 of the cluster (in DROP proto=tcp dport=8006) blocks it" in text


def test_a_name_that_a_rule_is_waiting_for(tmp_path: Path, monkeypatch: Any) -> None:
    """Proxmox ignores the rule until the alias exists."""
    node = Node("9.2", tmp_path / "root", monkeypatch, ("192.0.2.77",))
    node.api.write("firewall/cluster.fw", "[OPTIONS]\n\nenable: 1\n\n[RULES]\n\nIN DROP -source later\n\n")
    assert "(in DROP source=later) blocks it" in node.refused(Alias, [{"name": "later", "cidr": "192.0.2.77"}])
    node.good(Alias, [{"name": "later", "cidr": "192.0.2.78"}])


def test_a_node_that_was_out_of_it(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch, (HOME,))
    node.good(FirewallNodeOptions, {"enable": False})
    node.good(FirewallOptions, {"enable": True})
    assert "would no longer reach" in node.refused(FirewallNodeOptions, {"enable": True})


def test_what_is_used_stays(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch)
    node.good(Alias, [{"name": "Lan", "cidr": "10.0.0.5/32"}, {"name": "free", "cidr": "10.0.0.0/8"}])
    node.good(IpSet, [{"name": "some", "members": [{"cidr": "lan"}]}, {"name": "other"}])
    node.good(NodeRules, [{"type": "in", "action": "DROP", "source": "+some", "dest": "LAN"}])
    assert "config[lan]: cannot be deleted: used by IP set some, rule 0 of node pve1" in node.refused(
        Alias, [{"name": "lan"}], "deleted"
    )
    result = node.run(Alias, [{"name": "free", "cidr": "10.0.0.0/8"}], "overridden")
    assert result["warnings"] == [
        "firewall alias 'lan' is not listed, but kept as long as it is used by IP set some, rule 0 of node pve1."
    ]
    assert "config[some]: cannot be deleted: used by rule 0 of node pve1" in node.refused(
        IpSet, [{"name": "some"}], "deleted"
    )
    node.good(IpSet, [{"name": "some", "members": [{"cidr": "lan"}]}], "overridden")
    node.good(Alias, [{"name": "free"}], "deleted")


def test_what_a_guest_uses_stays(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch)
    node.good(SecurityGroup, [{"group": "web"}, {"group": "old"}])
    for name, text in {
        "nodes/pve1/lxc/220.conf": "arch: amd64\n",
        "firewall/220.fw": "[RULES]\n\nGROUP web -i net0\n",
    }.items():
        path = node.api.pve / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    result = node.run(SecurityGroup, [], "overridden")
    assert [change["item"] for change in result["changes"]] == ["old"]
    assert "cannot be deleted: used by rule 0 of container 220" in node.refused(
        SecurityGroup, [{"group": "web"}], "deleted"
    )


def test_members_are_added_before_others_go(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch)
    node.good(IpSet, [{"name": "some", "members": [{"cidr": "10.0.0.1/24"}, {"cidr": "10.0.1.1"}]}])
    node.good(
        IpSet,
        [{"name": "some", "comment": "x", "members": [{"cidr": "10.0.0.0/24", "comment": "c"}, {"cidr": "fd00::/8"}]}],
    )
    assert node.api.writes == [
        ("POST", "/cluster/firewall/ipset", {"name": "some", "rename": "some", "comment": "x"}),
        ("PUT", "/cluster/firewall/ipset/some/10.0.0.0%2F24", {"comment": "c"}),
        ("POST", "/cluster/firewall/ipset/some", {"cidr": "fd00::/8"}),
        ("DELETE", "/cluster/firewall/ipset/some/10.0.1.1", {}),
    ]


def test_an_alias_is_written_as_a_whole(tmp_path: Path, monkeypatch: Any) -> None:
    node = Node("9.2", tmp_path / "root", monkeypatch)
    node.good(Alias, [{"name": "lan", "cidr": "10.0.0.0/24", "comment": "kept"}])
    node.good(Alias, [{"name": "LAN", "cidr": "10.0.1.0/24"}])
    ((_method, path, sent),) = node.api.writes
    assert path == "/cluster/firewall/aliases/lan"
    assert {key: sent[key] for key in ("cidr", "comment")} == {"cidr": "10.0.1.0/24", "comment": "kept"}
    node.good(Alias, [{"name": "lan", "comment": None}])
    assert node.api.read("firewall/cluster.fw") == "[ALIASES]\n\nlan 10.0.1.0/24\n\n"
