# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The firewall that an inventory declares filters, and the rules that the collection adds come and go with their reason."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.usage import existing_risks
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall import lockout
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.guest import GuestFirewall
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.rule_lists import ClusterRules, NodeRules
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.rows.settings import IdleFirewall, ShadowedRule
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.cluster import ClusterView
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.phases import verify_settings

from .test_withdrawal import HTTP, NO_HTTP, PATHS, PING, TAGS, Office, firewall

ON = {"pve_firewall_options": {"enable": True}}
NET = {"net0": {"bridge": "vmbr0"}}
MIGRATION = {"pve_datacenter_options": {"migration": {"type": "secure", "network": "10.9.0.0/24"}}}
SSH = {"type": "in", "action": "ACCEPT", "macro": "SSH", "source": "10.9.0.0/24"}
ALL = (*TAGS, "datacenter")


@pytest.fixture
def office(tmp_path, monkeypatch):
    monkeypatch.setattr(lockout, "needed", lambda _api: (set(), set()))
    return Office(tmp_path, monkeypatch)


def guest(item, **options):
    vm = {"vmid": 120, "name": "g120", "networks": NET, **options}
    return {"pve_guest_vms": [vm], "pve_guest_firewalls": [{"vmid": 120, **item}]}


def is_enabled(office):
    return bool(office.call("GET", "/nodes/pve1/qemu/120/firewall/options").get("enable"))


def enable_cluster(office):
    office.call("PUT", "/cluster/firewall/options", enable=1)


def refusal(office, variables, only=TAGS):
    assert office.attempt(variables, check=True, only=only)["failed"]
    result = office.attempt(variables, only=only)
    assert (result["failed"], office.writes) == (True, []), result
    return result["msg"]


def verify(office, variables):
    office._monkeypatch.setattr(existing_risks, "ClusterView", lambda api: ClusterView(api, Machine(office.root)))
    usage = {"settings": existing_risks.read(Api(Client(office))), "guests": []}
    return list(verify_settings.readings(office.describe({**variables, "pve_host_name": "pve1"}, only=TAGS)[0], usage))


# -- a guest's firewall


@pytest.mark.parametrize("item", [{"rules": [PING]}, {"policy_in": "REJECT"}, {"enable": True}])
@pytest.mark.parametrize("state", ["merged", "replaced"])
def test_new_guest_starts_behind_its_firewall(office, item, state):
    variables = guest(item, running=True) | ON | {"pve_guest_firewall_state": state}
    office.run_site(variables)
    assert is_enabled(office) and "firewall=1" in office.config(120)["net0"] and office.runs(120)
    assert office.site(variables, only=TAGS) == []


@pytest.mark.parametrize("options", [{}, {"clone": 900, "full": True}])
def test_objects_and_firewall_precede_the_start(office, options):
    office.create_by_hand(900, net0="virtio,bridge=vmbr0")
    rule = {**HTTP, "source": "branch"}
    aliases = {"pve_firewall_aliases": [{"name": "branch", "cidr": "198.51.100.0/24"}]}
    result = office.attempt(guest({"rules": [rule]}, running=True, **options) | ON | aliases, only=TAGS)
    last = [path.rpartition("/")[2] for _method, path, _form in office.writes if "firewall" in path or "start" in path]
    assert last == ["aliases", "rules", "options", "start"], result
    assert result["modules"]["firewall_alias"]["changed"] and result["modules"]["guest_firewall"]["changed"]


def test_new_guest_keeps_a_disabled_firewall(office):
    office.run_site(guest({"enable": False, "rules": [PING]}))
    assert not is_enabled(office) and "firewall" not in office.config(120)["net0"]


def test_existing_guest_has_to_say_whether_its_firewall_is_enabled(office):
    office.create_by_hand(120, net0="virtio,bridge=vmbr0")
    assert "[120].enable: the firewall of the guest is disabled" in refusal(office, guest({"rules": [PING]}) | ON)
    office.call("POST", PATHS["guest"], **PING, enable=1)
    assert office.site(guest({"rules": [PING]}) | ON, only=TAGS) == []
    assert [type(one) for one in verify(office, guest({"rules": [PING]}))] == [IdleFirewall]
    assert verify(office, guest({"enable": False, "rules": [PING]})) == []
    assert office.module(GuestFirewall, state="gathered")["gathered"][0]["enable"] is False


def test_enabling_flags_the_interfaces_that_do_not_say_otherwise(office):
    office.create_by_hand(120, net0="virtio,bridge=vmbr0", net1="virtio,bridge=vmbr0")
    networks = NET | {"net1": {"bridge": "vmbr0", "firewall": False}}
    variables = guest({"enable": True}, networks=networks) | ON
    assert "sets firewall: true on net0" in office.plan(variables | {"pve_firewall_options": {"enable": False}})
    office.run_site(variables)
    assert ["firewall=1" in office.config(120)[slot] for slot in ("net0", "net1")] == [True, False]
    office.run_site(guest({"enable": True}, networks=networks | {"net2": {"bridge": "vmbr0"}}) | ON)
    assert "firewall=1" in office.config(120)["net2"]


@pytest.mark.parametrize("other", ["", ",firewall=1"])
def test_enabled_firewall_keeps_its_interfaces(office, other):
    office.create_by_hand(120, net0="virtio,bridge=vmbr0", net1=f"virtio,bridge=vmbr0{other}")
    office.write("firewall/120.fw", "[OPTIONS]\nenable: 1\n")
    enable_cluster(office)
    assert office.site(guest({"enable": True}), only=TAGS) == []
    assert [one.reason for one in verify(office, guest({"enable": True}))] == ["no interface uses it"] * (not other)
    office.run_site(guest({"enable": True, "rules": [PING]}))
    assert ("firewall=1" in office.config(120)["net0"]) == (not other)


@pytest.mark.parametrize("exists", [False, True])
def test_firewall_of_the_cluster_has_to_be_enabled_or_disabled_on_purpose(office, exists):
    if exists:
        office.create_by_hand(120, net0="virtio,bridge=vmbr0")
    variables = guest({"enable": True})
    for more, only in (({}, TAGS), (ON, ["guest"])):
        assert "the firewall of the cluster is disabled" in refusal(office, variables | more, only)
    on_purpose = variables | {"pve_firewall_options": {"enable": False}}
    office.run_site(on_purpose)
    assert verify(office, on_purpose) == []
    assert office.site(variables, only=TAGS) == []
    assert [one.reason for one in verify(office, variables)] == ["that of the cluster is disabled"]


def test_dropped_peers_and_addresses_end(office):
    item = {"enable": True, "ipfilter": True}
    shared = {"addresses": ["192.0.2.51", "192.0.2.53"], "vrrp_peers": ["192.0.2.52"]}
    own = {"ipconfig": {"ipconfig0": {"ip": "192.0.2.51/24"}}}
    members = "/nodes/pve1/qemu/120/firewall/ipset/ipfilter-net0"
    office.run_site(guest(item | shared, **own) | ON)
    office.call("POST", members, cidr="192.0.2.99")
    office.run_site(guest(item) | ON)
    assert office.rules("guest") == []
    # the guest still has the first address
    assert [row["cidr"] for row in office.call("GET", members)] == ["192.0.2.51", "192.0.2.99"]
    office.run_site(guest(item, ipconfig={"ipconfig0": {"ip": "dhcp"}}) | ON)
    assert [row["cidr"] for row in office.call("GET", members)] == ["192.0.2.99"]


# -- rules that differ only in their action


def call_module(office, place, *listed, check=False):
    if place == "guest":
        return office.module(GuestFirewall, config=[{"vmid": 120, "enable": False, "rules": list(listed)}], check=check)
    return office.module(ClusterRules if place == "cluster" else NodeRules, config=list(listed), check=check)


@pytest.mark.parametrize("place", PATHS)
def test_rule_behind_its_old_version_is_refused(office, place):
    office.create_by_hand(120)
    call_module(office, place, HTTP, PING)
    for check in (True, False):
        result = call_module(office, place, NO_HTTP, PING, check=check)
        assert (result["failed"], office.writes) == (True, [])
        assert '"action": "ACCEPT", "macro": "http", "source": "203.0.113.0/24", "state": "absent"}' in result["msg"]
    assert not call_module(office, place, {**NO_HTTP, "enable": False}, PING)["failed"]
    assert call_module(office, place, NO_HTTP, PING)["failed"]
    for changes in (True, False):
        assert call_module(office, place, {**HTTP, "state": "absent"}, NO_HTTP, PING)["changed"] is changes
    assert office.rules(place) == ["in DROP HTTP source=203.0.113.0/24", "in ACCEPT Ping"]


@pytest.mark.parametrize("place", PATHS)
def test_existing_pair_only_fails_the_verification(office, place):
    office.create_by_hand(120)
    assert not call_module(office, place, HTTP, NO_HTTP)["failed"]
    office.run_site(firewall(place, NO_HTTP, PING))
    assert [type(one) for one in verify(office, firewall(place, NO_HTTP))] == [ShadowedRule]
    assert verify(office, firewall(place, HTTP, NO_HTTP)) == verify(office, firewall(place, HTTP)) == []


# -- rules for features


def comments(office):
    return [row.get("comment") for row in office.call("GET", PATHS["cluster"])]


@pytest.mark.parametrize(("variables", "expected"), [(ON, ["For migration"]), ({}, [])])
def test_feature_gets_its_rule_if_the_firewall_is_enabled(office, variables, expected):
    office.run_site(MIGRATION | variables, ALL)
    assert comments(office) == expected
    assert office.site(MIGRATION | variables, only=ALL) == []


@pytest.mark.parametrize("rule", [SSH, {"type": "in", "action": "ACCEPT", "source": "10.0.0.0/8"}])
def test_enabled_firewall_that_accepts_the_traffic_stays_as_it_is(office, rule):
    enable_cluster(office)
    office.call("POST", PATHS["cluster"], **rule, enable=1, comment="mine")
    office.run_site(MIGRATION | ON, ALL)
    office.run_site({"pve_datacenter_options": {"migration": None}} | ON, ALL)
    assert comments(office) == ["mine"]


def test_rule_precedes_one_that_drops_the_traffic(office):
    enable_cluster(office)
    office.call("POST", PATHS["cluster"], **PING, enable=1)
    office.call("POST", PATHS["cluster"], type="in", action="DROP", proto="tcp", enable=1)
    office.run_site(MIGRATION | {"pve_firewall_rules": [PING]}, ALL)
    assert comments(office) == ["For migration", None, None]


@pytest.mark.parametrize("state", ["merged", "overridden"])
def test_rule_stays_as_long_as_the_cluster_has_its_feature(office, state):
    base = ON | {"pve_firewall_rules": [], "pve_firewall_state": state}
    office.run_site(MIGRATION | base, ALL)
    enable_cluster(office)
    assert office.site(base, only=ALL) == []
    moved = base | {"pve_datacenter_options": {"migration": {"type": "secure", "network": "10.8.0.0/24"}}}
    office.run_site(moved, TAGS)
    assert len(office.rules("cluster")) == 2
    office.run_site(moved, ALL)
    assert office.rules("cluster") == ["in ACCEPT SSH source=10.8.0.0/24"]


def test_blacklist_gets_its_rule_with_nftables(office):
    ipset = {"name": "blacklist", "members": [{"cidr": "203.0.113.0/24"}]}
    variables = ON | {"pve_firewall_ipsets": [ipset], "pve_firewall_rules": [HTTP]}
    office.run_site(variables)
    assert len(office.rules("cluster")) == 1
    variables |= {
        "pve_firewall_node_options": {"nftables": True},
        "pve_host_name": "pve1",
        "ansible_host": "192.0.2.11",
    }
    office.run_site(variables)
    assert office.rules("cluster")[0] == "in DROP source=+blacklist"
    assert office.site(variables | {"pve_firewall_ipsets": []}, only=TAGS) == []
    office.run_site(variables | {"pve_firewall_ipsets": [{"name": "blacklist", "state": "absent"}]})
    assert len(office.rules("cluster")) == 1
