"""The validation names the traffic that the firewall drops, and pve_firewall_feature_rules accepts it."""

import re

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.rules import is_for_feature
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.firewall.phases import firewall
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from validate_in_process import judge

HOSTS = "[pve]\npve1 ansible_host=192.0.2.11\npve2 ansible_host=192.0.2.12\n"
BASE = {
    "pve_cluster_name": "shop",
    "pve_firewall_options": {"enable": True},
    "pve_firewall_local_network_suffices": True,
    "pve_firewall_feature_rules": False,
}
PEERS = ["10.7.0.1", "10.7.0.2"]
FROM_PEERS = {"source": "10.7.0.1,10.7.0.2"}
VXLAN = {"pve_sdn_zones": [{"zone": "wide", "type": "vxlan", "peers": PEERS, "vxlan_port": "4790"}]}
TUNNEL = {"proto": "udp", "dport": "4790"}
EVPN = {
    "pve_sdn_controllers": [{"controller": "core", "type": "evpn", "asn": 65000, "peers": ",".join(PEERS)}],
    "pve_sdn_zones": [{"zone": "deep", "type": "evpn", "controller": "core", "vrf_vxlan": 9}],
}
DHCP = {
    "pve_sdn_zones": [{"zone": "home", "type": "simple", "ipam": "pve", "dhcp": "dnsmasq"}],
    "pve_sdn_vnets": [{"vnet": "desk", "zone": "home"}],
    "pve_sdn_subnets": [{"vnet": "desk", "subnet": "10.8.0.0/24", "gateway": "10.8.0.1"}],
}
FABRIC = {
    "pve_sdn_fabrics": [{"id": "mesh", "protocol": "ospf", "area": 0, "ip_prefix": "10.7.0.0/24"}],
    "pve_sdn_fabric_nodes": [
        {"fabric_id": "mesh", "node_id": f"pve{number}", "ip": f"10.7.0.{number}", "interfaces": ["eno2"]}
        for number in (1, 2)
    ],
    "pve_sdn_zones": [{"zone": "wide", "type": "vxlan", "fabric": "mesh", "vxlan_port": 4790}],
}
FEATURES = [
    (VXLAN, [TUNNEL | FROM_PEERS]),
    (EVPN, [{"proto": "udp", "dport": "4789", **FROM_PEERS}, {"macro": "BGP", **FROM_PEERS}]),
    (DHCP, [{"macro": "DHCPfwd", "iface": "desk"}, {"macro": "DNS", "iface": "desk", "dest": "10.8.0.1"}]),
    (FABRIC, [TUNNEL | FROM_PEERS, {"macro": "OSPF", "iface": "eno2"}]),
    (
        {"pve_datacenter_options": {"migration": {"type": "insecure", "network": "fd00:6::1/64"}}},
        [{"macro": "SSH", "source": "fd00:6::/64"}, {"proto": "tcp", "dport": "60000:60050", "source": "fd00:6::/64"}],
    ),
    ({"pve_datacenter_options": {"migration": {"type": "insecure", "network": "192.0.2.0/24"}}}, []),
    (
        {"pve_ceph_mons": ["pve1"], "pve_ceph_network": "10.4.0.0/24", "pve_ceph_cluster_network": "10.5.0.0/24"},
        [{"macro": "Ceph", "source": "10.4.0.0/24"}, {"macro": "Ceph", "source": "10.5.0.0/24"}],
    ),
]


def accept(match):
    return {"type": "in", "action": "ACCEPT", **match}


@pytest.fixture
def warnings(tmp_path):
    (tmp_path / "hosts").write_text(HOSTS)
    (tmp_path / "group_vars").mkdir()

    def with_words(words, **variables):
        (tmp_path / "group_vars/pve.yml").write_text(yaml.safe_dump(BASE | variables))
        verdict = judge(tmp_path / "hosts")
        assert verdict.errors == []
        return [one for one in verdict.warnings if words in one]

    return with_words


def proposed(warnings, **variables):
    return [yaml.safe_load(re.search(r"\{.*\}", one)[0]) for one in warnings("the firewall drops", **variables)]


def cluster_rules(**variables):
    own = {
        "inventory_hostname": "pve1",
        "pve_host_name": "pve1",
        "ansible_host": "192.0.2.11",
        "groups": {"pve": ["pve1"]},
    }
    return firewall.modules(Run({**own, **BASE, **variables}, DataLoader()).own)["firewall_rule"]


@pytest.mark.parametrize(("feature", "matches"), FEATURES)
def test_the_proposed_rules_or_the_option_end_the_warnings(warnings, feature, matches):
    rules = proposed(warnings, **feature)
    assert rules == list(map(accept, matches))
    assert proposed(warnings, **feature, pve_firewall_rules=rules) == []
    added = cluster_rules(**feature, pve_firewall_feature_rules=True)["config"]
    assert proposed(warnings, **feature, pve_firewall_rules=added) == []
    assert all(map(is_for_feature, added))


@pytest.mark.parametrize(
    ("variables", "passes"),
    [
        ({"pve_firewall_rules": [accept({**TUNNEL, "source": "10.7.0.1"})]}, False),
        ({"pve_firewall_rules": [accept({**TUNNEL, "proto": "tcp"})]}, False),
        ({"pve_firewall_rules": [accept({**TUNNEL, "enable": False})]}, False),
        ({"pve_firewall_rules": [{"type": "in", "action": "DROP", "proto": "udp"}, accept(TUNNEL)]}, False),
        ({"pve_firewall_rules": [accept({"source": "unlisted"})]}, True),
        ({"pve_firewall_node_rules": [accept({"iface": "vmbr7"})]}, True),
        ({"pve_firewall_node_options": {"enable": "no"}}, True),
        ({"pve_firewall_options": {"enable": True, "policy_in": "ACCEPT"}}, True),
        ({"pve_firewall_options": {"enable": "false"}}, True),
        (
            {
                "pve_firewall_ipsets": [{"name": "nodes", "members": [{"cidr": "10.7.0.0/24"}]}],
                "pve_firewall_groups": [{"group": "sdn", "rules": [accept({**TUNNEL, "source": "+nodes"})]}],
                "pve_firewall_rules": [{"type": "group", "action": "sdn"}],
            },
            True,
        ),
    ],
)
def test_own_rules_count_only_if_they_let_the_packets_in(warnings, variables, passes):
    assert (proposed(warnings, **VXLAN, **variables) == []) == passes


def test_an_output_policy_needs_rules_too(warnings):
    strict = {**VXLAN, "pve_firewall_options": {"enable": True, "policy_out": "DROP"}}
    assert proposed(warnings, **strict)[1] == {"type": "out", "action": "ACCEPT", **TUNNEL, "dest": ",".join(PEERS)}
    assert proposed(warnings, **strict, pve_firewall_feature_rules=True) == []


def test_added_rules_come_first_and_leave_other_rules_alone():
    assert "config" not in cluster_rules(**VXLAN)
    given = {**VXLAN, "pve_firewall_feature_rules": True, "pve_firewall_state": "overridden"}
    needed, last = accept(TUNNEL | FROM_PEERS), {"type": "in", "action": "DROP"}
    assert cluster_rules(**given)["state"] == "merged"
    options = cluster_rules(**given, pve_firewall_rules=[last])
    assert (options["state"], options["config"]) == (
        "overridden",
        [{**needed, "comment": "For VXLAN of zone wide"}, last],
    )
    assert cluster_rules(**given, pve_firewall_rules=[needed])["config"] == [needed]


def test_many_peers_get_several_rules():
    peers = [f"2001:db8:aaaa:bbbb:cccc:dddd:eeee:{number}" for number in range(1000, 1020)]
    zones = [{"zone": "wide", "type": "vxlan", "peers": peers}]
    sources = [rule["source"] for rule in cluster_rules(pve_sdn_zones=zones, pve_firewall_feature_rules=True)["config"]]
    assert ",".join(sources).split(",") == peers
    assert max(map(len, sources)) <= 512


def test_nat_for_guests_with_a_firewall_needs_a_conntrack_zone(warnings):
    bridge = {"name": "vmbr1", "type": "bridge", "post_up": ["iptables -t nat -A POSTROUTING -o eno1 -j MASQUERADE"]}
    guests = {"pve_guest_firewalls": [{"vmid": 240, "enable": True}]}
    assert warnings("this NAT", pve_network_interfaces=[bridge]) == []
    (warning,) = warnings("this NAT", pve_network_interfaces=[bridge], **guests)
    bridge["post_up"].append(warning.split("'")[1])
    assert warnings("this NAT", pve_network_interfaces=[bridge], **guests) == []


NFTABLES = {"pve_firewall_node_options": {"nftables": True}}
BETWEEN_NODES = [
    {"type": "out", "action": "ACCEPT", "proto": "udp", "dport": "5405:5412"},
    {"type": "out", "action": "ACCEPT", "macro": "SSH", "dest": "192.0.2.11,192.0.2.12"},
    {"type": "out", "action": "ACCEPT", "proto": "tcp", "dport": "8006", "dest": "192.0.2.11,192.0.2.12"},
]
NAT = {**DHCP, "pve_sdn_subnets": [{"vnet": "desk", "subnet": "10.8.0.0/24", "gateway": "10.8.0.1", "snat": True}]}
NAT["pve_sdn_zones"] = [{"zone": "home", "type": "simple"}]


def options(**more):
    return {"pve_firewall_options": {"enable": True, "trial": False, **more}}


@pytest.mark.parametrize(
    ("variables", "rules"),
    [
        (options(policy_out="DROP"), BETWEEN_NODES),
        (
            {"pve_datacenter_options": {"migration": {"type": "insecure"}}},
            [accept({"proto": "tcp", "dport": "60000:60050", "source": "192.0.2.11,192.0.2.12"})],
        ),
        (options(policy_forward="DROP") | NAT, [{"type": "forward", "action": "ACCEPT", "source": "10.8.0.0/24"}]),
    ],
    ids=["policy_out", "migration", "nat"],
)
def test_only_nftables_needs_these_rules(warnings, variables, rules):
    assert proposed(warnings, **variables) == []
    assert proposed(warnings, **variables, **NFTABLES) == rules
    assert proposed(warnings, **variables, **NFTABLES, pve_firewall_rules=rules) == []


def test_rules_that_separate_the_nodes_are_refused_unless_that_is_allowed(warnings, tmp_path):
    variables = options(policy_out="DROP") | NFTABLES | {"pve_firewall_state": "overridden", "pve_firewall_rules": []}
    assert proposed(warnings, **variables, pve_firewall_allow_lockout=True) == BETWEEN_NODES
    errors = judge(tmp_path / "hosts", {"pve_firewall_allow_lockout": False}).errors
    assert ["the firewall drops" in one for one in errors] == [True] * len(BETWEEN_NODES)


def test_feature_rules_keep_nodes_with_nftables_together(warnings):
    variables = options(policy_out="DROP", policy_forward="DROP") | NFTABLES | {"pve_firewall_feature_rules": True}
    assert proposed(warnings, **variables) == []
    hosts = {name: {**variables, **NAT, "ansible_host": f"192.0.2.1{name[-1]}"} for name in ("pve1", "pve2")}
    hostvars = type("HostVars", (dict,), {"raw_get": dict.get})(hosts)
    for name, host in hosts.items():
        host["inventory_hostname"] = host["inventory_hostname_short"] = name
    run = Run({**hosts["pve1"], "groups": {"pve": list(hosts)}, "hostvars": hostvars}, DataLoader())
    added = firewall.modules(run.own)["firewall_rule"]["config"]
    assert [{key: rule[key] for key in rule if key != "comment"} for rule in added[1:]] == BETWEEN_NODES
    # the module leaves it out if there is no such IP set
    assert added[0]["source"] == "+blacklist"


def test_blacklist_needs_a_rule_with_nftables(warnings):
    blacklist = {"pve_firewall_ipsets": [{"name": "blacklist", "members": [{"cidr": "203.0.113.0/24"}]}]}
    rule = {"type": "in", "action": "DROP", "source": "+blacklist"}
    assert warnings("blacklist", **blacklist) == []
    assert warnings("blacklist", **blacklist, **NFTABLES, pve_firewall_feature_rules=True) == []
    assert len(warnings("blacklist blocks nothing", **blacklist, **NFTABLES)) == 1
    assert warnings("blacklist", **blacklist, **NFTABLES, pve_firewall_rules=[rule]) == []


@pytest.mark.parametrize(
    ("match", "is_overruled"),
    [
        ({"proto": "tcp", "dport": "22"}, True),
        ({"macro": "SSH", "source": "192.0.2.0/24"}, True),
        ({"macro": "SSH", "source": "203.0.113.0/24"}, False),
        ({}, False),
    ],
)
def test_management_network_overrules_a_drop_with_nftables(warnings, match, is_overruled):
    rules = {"pve_firewall_rules": [{"type": "in", "action": "DROP", **match}]}
    assert bool(warnings("has no effect on TCP 22", **rules, **NFTABLES)) is is_overruled
    assert warnings("has no effect", **rules) == []
