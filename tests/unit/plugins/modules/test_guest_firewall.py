# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The firewall of a guest: through its module, and from an entry of pve_guests."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.guest import GuestFirewall
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.objects import Alias
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_guests import TEMPLATE
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.firewall_site import Site
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_entries import APP, ERP, NETWORKS, WEB
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_planned_changes import planned
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of

SSH = {"type": "in", "action": "ACCEPT", "macro": "SSH"}
EXISTING = """\
[OPTIONS]
enable: 1
ips: 1
[ALIASES]
Office 198.51.100.0/24 # HQ
[IPSET friends] # known
guest/office
192.0.2.7
[RULES]
IN SSH(ACCEPT) -source office
IN DROP -source +friends
"""
VRRP = {"type": "in", "action": "ACCEPT", "proto": "vrrp", "comment": "VRRP for shared addresses", "enable": "1"}


@pytest.fixture
def site(tmp_path, monkeypatch):
    return Site(tmp_path, monkeypatch)


def apply(site, item, state="merged"):
    return site.converge({"guest_firewall": {"config": [{"vmid": 201, **item}], "state": state}})


def entries(*guests, **arguments):
    found = stages_of(guests, networks=NETWORKS, **arguments).first
    return {name: {"config": found[name]} for name in ("vm", "container", "guest_firewall") if found.get(name)}


def test_firewall_is_enabled_after_its_rules(site):
    item = {
        "enable": True,
        "aliases": [{"name": "office", "cidr": "198.51.100.0/24"}],
        "ipsets": [{"name": "friends", "members": [{"cidr": "guest/office"}]}],
        "rules": [{**SSH, "source": "+friends", "iface": "net0"}],
    }
    assert apply(site, item) == [
        ("POST", "aliases", {"name": "office", "cidr": "198.51.100.0/24"}),
        ("POST", "ipset", {"name": "friends"}),
        ("POST", "ipset/friends", {"cidr": "guest/office"}),
        ("POST", "rules", {**SSH, "source": "+friends", "iface": "net0", "enable": "1"}),
        ("PUT", "options", {"enable": "1"}),
    ]
    assert site.predicted["diff"] == site.result["diff"]
    assert "firewall=1" in site.read("nodes/pve1/qemu-server/201.conf")
    (warning,) = site.result["warnings"]
    assert "filters nothing, because the firewall of the cluster is disabled" in warning


EDITS = [
    ({"policy_in": "REJECT"}, [("PUT", "options", {"policy_in": "REJECT"})]),
    ({"dhcp": True, "rules": [], "aliases": None, "ipsets": [{"name": "friends"}]}, []),
    ({"dhcp": "no"}, [("PUT", "options", {"dhcp": "0"})]),
    (
        {"aliases": [{"name": "OFFICE", "cidr": "192.0.2.9/32"}]},
        [("PUT", "aliases/Office", {"cidr": "192.0.2.9", "comment": "HQ"})],
    ),
    (
        {"ipsets": [{"name": "friends", "comment": ""}]},
        [("POST", "ipset", {"name": "friends", "rename": "friends", "comment": ""})],
    ),
    (
        {"ipsets": [{"name": "friends", "members": [{"cidr": "192.0.2.7"}]}]},
        [("DELETE", "ipset/friends/guest%2Foffice", {})],
    ),
    ({"rules": [{**SSH, "source": "office", "log": "info"}]}, [("PUT", "rules/0", {"log": "info"})]),
    ({"rules": [{**SSH, "source": "+friends"}]}, [("POST", "rules", {**SSH, "source": "+friends", "enable": "1"})]),
]


@pytest.mark.parametrize(("edit", "writes"), EDITS, ids=[json.dumps(one[0]) for one in EDITS])
def test_edit_changes_one_thing(site, edit, writes):
    site.write("firewall/201.fw", EXISTING)
    assert apply(site, edit) == writes
    assert "ips: 1" in site.read("firewall/201.fw")


def test_firewall_is_disabled_before_its_rules_go(site):
    site.write("firewall/201.fw", EXISTING)
    assert apply(site, {}, "replaced") == [
        ("PUT", "options", {"delete": "enable"}),
        ("DELETE", "rules/1", {}),
        ("DELETE", "rules/0", {}),
        ("DELETE", "ipset/friends", {"force": "1"}),
        ("DELETE", "aliases/office", {}),
    ]


@pytest.mark.parametrize(
    ("item", "state", "problem"),
    [
        ({"vmid": 999, "enable": True}, "merged", "config[999].vmid: no guest `999`"),
        ({"rules": [{**SSH, "iface": "eth0"}]}, "merged", "rules[0].iface: expected an interface of the guest"),
        ({"rules": [SSH, {**SSH, "type": "forward"}]}, "merged", "rules[1].type: forward is not supported for guests"),
        ({"rules": [{**SSH, "source": "dc/office"}]}, "merged", "rules[0].source: no firewall alias `office`"),
        ({"rules": [{**SSH, "dest": "+guest/frends"}]}, "merged", "no IP set `frends` (did you mean `friends`?)"),
        ({"rules": [{"type": "group", "action": "web"}]}, "merged", "rules[0].action: no security group `web`"),
        ({"rules": [{**SSH, "source": "office"}]}, "replaced", "rules[0].source: no firewall alias `office`"),
        ({"ipsets": [{"name": "friends", "members": [{"cidr": "guest/office"}]}]}, "replaced", "no firewall alias `office`"),
        ({"ipsets": [{"name": "../x"}]}, "merged", "ipsets[0].name: expected a name of lower-case letters"),
        ({"aliases": [{"name": "lan", "cidr": ""}]}, "merged", "aliases[0].cidr: expected an address or a network"),
        ({"addresses": ["192.0.2.1/24"]}, "merged", "addresses: expected an IP address without a prefix"),
    ],
)  # fmt: skip
def test_refused_before_any_change(site, item, state, problem):
    site.write("firewall/201.fw", EXISTING)
    config = [{"vmid": 300, "enable": True}, {"vmid": 201, **item}]
    assert problem in site.module(GuestFirewall, config=config, state=state)["msg"]
    assert site.writes == []


def test_guest_on_an_offline_node(site):
    nodes = {"pve1": {"id": 1, "online": 1}, "pve2": {"id": 2, "online": 0}}
    cluster = {"name": "rack", "version": 2, "nodes": 2, "quorate": 1}
    site.write(".members", json.dumps({"nodename": "pve1", "version": 2, "cluster": cluster, "nodelist": nodes}))
    site.write("nodes/pve2/lxc/400.conf", "hostname: far\n")
    assert apply(site, {"vmid": 400, "enable": True}) == [("PUT", "options", {"enable": "1"})]
    assert site.read("firewall/400.fw").split() == ["[OPTIONS]", "enable:", "1"]


def test_only_listed_guests_are_read(site, monkeypatch):
    asked, send = [], site.send
    monkeypatch.setattr(site, "send", lambda method, path, *rest: asked.append(path) or send(method, path, *rest))
    site.module(GuestFirewall, config=[{"vmid": 300, "enable": False}], check=True)
    parts = [f"/nodes/pve1/lxc/300/firewall/{part}" for part in ("options", "aliases", "ipset", "rules")]
    assert [path for path in asked if "/firewall" in path or "/resources" in path] == ["/cluster/resources", *parts]
    assert "guest_firewall" not in stages_of([ERP, APP]).first


def test_alias_of_the_cluster_is_kept_for_a_guest_that_has_none_of_that_name(site):
    site.write("firewall/cluster.fw", "[ALIASES]\noffice 192.0.2.0/24\nlan 192.0.2.0/24\n")
    site.write("firewall/201.fw", EXISTING.replace("192.0.2.7", "lan"))
    assert "used by IP set friends of VM 201" in site.module(Alias, config=[{"name": "lan"}], state="deleted")["msg"]
    assert site.module(Alias, config=[{"name": "office"}], state="deleted")["changed"]


def test_new_pair_with_objects_of_the_same_run(site):
    pair = [
        {"name": f"dns{n}", "kind": "container", "vmid": 110 + n, "address": f"192.0.2.5{n}", "image": TEMPLATE}
        for n in (1, 2)
    ]
    pair[0]["firewall"] = {"rules": [{"type": "group", "action": "dns"}]}
    defaults = {"storage": "tank", "firewall": {"enable": True, "ipfilter": True}}
    pairs = [{"name": "dns", "address": "192.0.2.53", "guests": ["dns1", "dns2"]}]
    config = entries(*pair, defaults=defaults, pairs=pairs)
    for one in config["container"]["config"]:
        one["node"] = "pve1"
    config["guest_firewall"]["require_cluster_firewall"] = False
    site.converge({**config, "firewall_group": {"config": [{"group": "dns"}]}})
    on_one_node = ["container[112].apart_from: guest 111 is on the same node, pve1."]
    assert site.predicted["warnings"] == site.result["warnings"] == on_one_node
    assert site.predicted["diff"][-1]["after"] in [diff["after"] for diff in site.result["diff"]]
    assert site.read("firewall/111.fw").partition("[IPSET")[2].split("\n") == [
        " ipfilter-net0]",
        *("", "192.0.2.51", "192.0.2.53", "", "[RULES]", ""),
        "IN ACCEPT -source 192.0.2.52 -p vrrp # VRRP for shared addresses",
        *("GROUP dns", "", ""),
    ]
    assert "firewall=1" in site.read("nodes/pve1/lxc/112.conf")


ADDED = [("POST", "ipset/ipfilter-net1", {"cidr": "192.0.2.53"})]
INCOMING = ("POST", "rules", {**VRRP, "source": "192.0.2.52"})
SHARED = [
    ("", []),
    ("[OPTIONS]\nenable: 1\n", [INCOMING]),
    ("[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -source 192.0.2.0/24 -p vrrp\nIN DROP\n", []),
    ("[OPTIONS]\nenable: 1\n[RULES]\nIN DROP\nIN ACCEPT -source 192.0.2.0/24 -p vrrp\n", [INCOMING]),
    ("[OPTIONS]\nenable: 1\npolicy_out: DROP\n", [("POST", "rules", {**VRRP, "type": "out", "dest": "192.0.2.52"}), INCOMING]),
    ("[OPTIONS]\nipfilter: 1\n", [("POST", "ipset", {"name": "ipfilter-net1"}), *ADDED]),
    ("[IPSET ipfilter-net1]\n192.0.2.99\n", ADDED),
    ("[IPSET ipfilter-net1]\n192.0.2.0/24\n", []),
    ("[IPSET ipfilter-net1]\n192.0.2.0/24\n!192.0.2.48/28\n", ADDED),
    ("[IPSET ipfilter-net0]\n192.0.2.99\n", []),
]  # fmt: skip


@pytest.mark.parametrize(("existing", "writes"), SHARED)
def test_shared_address_adds_only_what_is_missing(site, existing, writes):
    """The only interface of this VM is net1."""
    site.write("firewall/200.fw", existing)
    assert apply(site, {"vmid": 200, "addresses": ["192.0.2.53"], "vrrp_peers": ["192.0.2.52"]}) == writes


def test_vrrp_stays_in_front_of_a_new_group(site):
    site.write("firewall/cluster.fw", "[group closed]\nIN DROP\n")
    item = {"enable": True, "vrrp_peers": ["192.0.2.52"]}
    apply(site, item)
    assert apply(site, {**item, "rules": [{"type": "group", "action": "closed"}]}) == [
        ("POST", "rules", {"type": "group", "action": "closed", "enable": "0"}),
        ("PUT", "rules/0", {"moveto": "2"}),
        ("PUT", "rules/1", {"enable": "1"}),
    ]
    assert apply(site, item, "replaced") == [("DELETE", "rules/1", {})]


def test_listed_firewall_of_a_pair_gets_both_ip_versions():
    pair = [{**one, "address": f"192.0.2.{n}", "address6": f"2001:db8::{n}/64"} for n, one in enumerate((WEB, APP), 1)]
    pairs = [{"name": one, "address": one, "guests": ["web", "app"]} for one in ("192.0.2.9", "2001:db8::9")]
    assert entries(*pair, pairs=pairs, firewalls=[{"vmid": "300"}])["guest_firewall"]["config"] == [
        {
            "vmid": "300",
            "addresses": ["192.0.2.2", "2001:db8::2", "192.0.2.9", "2001:db8::9"],
            "vrrp_peers": ["192.0.2.1", "2001:db8::1"],
        }
    ]


def test_plan_has_the_firewall_of_a_new_guest(site, monkeypatch):
    new = {"name": "new", "kind": "vm", "vmid": 130, "storage": "tank", "firewall": {"enable": True}}
    step = {"step": "resources", "modules": entries(new, {**APP, "firewall": {"radv": True}})}
    assert [line for _step, _kind, line in planned(site, monkeypatch, step)] == [
        "create vm 130",
        "create guest_firewall 130",
        "update guest_firewall 300: radv",
    ]


def test_ip_filter_of_a_vm_gets_its_address(site):
    site.converge(entries({**WEB, "address": "192.168.30.9", "firewall": {"enable": True, "ipfilter": True}}))
    assert "[IPSET ipfilter-net0]\n\n192.168.30.9\n" in site.read("firewall/201.fw")
    assert "firewall=1" in site.read("nodes/pve1/qemu-server/201.conf")


@pytest.mark.parametrize("more", [{}, {"networks": {"net1": {"firewall": False}}}])
def test_interface_that_the_entry_does_not_describe_is_filtered_unless_it_is_excluded(site, more):
    site.converge(entries({**ERP, **more, "firewall": {"enable": True}}))
    assert ("firewall=1" in site.read("nodes/pve1/qemu-server/200.conf")) == (not more)
    assert "net0" not in site.read("nodes/pve1/qemu-server/200.conf")
    assert ("all interfaces of the guest have firewall: false" in str(site.result["warnings"])) == bool(more)


def test_firewall_waits_for_its_guest_and_goes_with_it():
    golden = {**APP, "template": True, "packages": ["jq"]}
    clone = {"name": "copy", "kind": "container", "vmid": 301, "clone": "app"}
    guests = [golden, clone, {**ERP, "state": "absent"}, {**WEB, "firewall": None}]
    arguments = {"defaults": {"firewall": {"enable": True}}, "firewalls": [{"vmid": 200}]}
    found = stages_of(guests, **arguments)
    assert [[one["vmid"] for one in part["guest_firewall"]] for part in (found.first, found.late)] == [[300], [301]]
    assert "guest_firewall" not in stages_of(guests, ready=[], **arguments).late
    assert "guest_firewall" not in stages_of(guests, state="deleted", **arguments).first


def test_rule_that_is_both_present_and_absent_is_refused(site):
    item = {"vmid": 201, "enable": True, "rules": [SSH, SSH | {"state": "absent"}]}
    result = site.module(GuestFirewall, config=[item])
    assert "rules[1].state: the same rule is also listed as present" in result["msg"]
    assert site.writes == []


def test_guest_that_is_removed_during_the_run_gets_no_firewall(site, monkeypatch):
    def send(method, path, params, timeout):
        if method != "GET":
            (site.pve / "nodes/pve1/qemu-server/201.conf").unlink(missing_ok=True)
        return real_send(method, path, params, timeout)

    real_send = site.send
    monkeypatch.setattr(site, "send", send)
    assert "the guest no longer exists" in site.module(GuestFirewall, config=[{"vmid": 201, "enable": True}])["msg"]
    assert not (site.pve / "firewall/201.fw").exists()
