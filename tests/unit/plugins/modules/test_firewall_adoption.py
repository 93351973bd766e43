# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An existing firewall is gathered, is valid and changes nothing. An edit keeps everything else."""

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.firewall_site import Site, options

CLUSTER, HOST, GUEST = "firewall/cluster.fw", "nodes/pve1/host.fw", "firewall/300.fw"
ON = "[OPTIONS]\nenable: 1\n"
WEB = {"type": "in", "action": "ACCEPT", "macro": "Web"}
LOCAL = "pve_firewall_local_network_suffices"


@pytest.fixture
def site(tmp_path, monkeypatch):
    return Site(tmp_path, monkeypatch)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("more", "local"),
    [
        ("", True),
        ("[RULES]\nIN SSH(ACCEPT)\nIN ACCEPT -dport 8006\n", True),
        ("policy_in: ACCEPT\n", None),
        ("[IPSET management]\n198.51.100.0/24\n", None),
        ("[RULES]\nGROUP admin\n[group admin]\nIN ACCEPT -p tcp -dport 22,8006\n", None),
    ],
)
def test_enabled_firewall_is_valid_as_gathered(site, more, local):
    site.write(CLUSTER, ON + more)
    assert site.adopt()[0].get(LOCAL) is local


def test_lockout_is_still_refused_after_gathering(site):
    """The member and the rule without a protocol are no way in, because Proxmox ignores them."""
    site.peers = {"198.51.100.7"}
    site.write(CLUSTER, f"{ON}[IPSET management]\n0.0.0.0/0\n[RULES]\nIN ACCEPT -dport 22\nIN SSH(ACCEPT)\n")
    variables, _notes = site.adopt()
    assert variables[LOCAL]
    variables["pve_firewall_rules"][0]["enable"] = False
    assert "198.51.100.7 would no longer reach TCP port 22" in site.batch(options(variables))["msg"]
    assert site.writes == []


def test_check_mode_counts_the_way_in_that_the_same_call_opens(site):
    site.peers = {"198.51.100.7"}
    management = {"name": "management", "members": [{"cidr": "198.51.100.7"}]}
    site.converge(options({"pve_firewall_ipsets": [management], "pve_firewall_options": {"enable": True}}))
    assert "would no longer reach" not in str(site.predicted)


LISTS = {
    "cluster": (CLUSTER, "[RULES]", lambda found: found["pve_firewall_rules"]),
    "group": (CLUSTER, "[group web]", lambda found: found["pve_firewall_groups"][0]["rules"]),
    "node": (HOST, "[RULES]", lambda found: found["pve_firewall_node_rules"]),
    "guest": (GUEST, "[RULES]", lambda found: found["pve_guest_firewalls"][0]["rules"]),
}


@pytest.mark.parametrize("place", LISTS)
def test_rules_that_proxmox_ignores_are_named_and_stay(site, place):
    file, section, rules = LISTS[place]
    lines = ["IN DROP -dport 23", "IN SSH(ACCEPT) -source +gone", "IN Gopher(ACCEPT)", "OUT DROP -p udp"]
    site.write(file, "\n".join([section, *lines]))
    variables, notes = site.adopt()
    assert [one.get("macro") for one in rules(variables)] == ["SSH", None]
    assert [note.partition("rule ")[2] for note in notes] == [
        "0 (in DROP dport=23): Proxmox ignores it: protocol '' does not support ports;"
        " missing property - 'dport' requires this property",
        "1 (in ACCEPT SSH source=+gone) names: no such ipset 'gone'. It is listed, but Proxmox ignores it",
        "2 (in ACCEPT Gopher): Proxmox ignores it: unknown macro 'Gopher'",
    ]
    rules(variables).append(WEB)
    site.converge(options(variables))
    assert site.read(file).strip().split("\n")[2:] == [*lines, "IN Web(ACCEPT)"]
    site.converge(options(variables, "replaced"))
    assert site.read(file).strip().split("\n")[2:] == [lines[1], lines[3], "IN Web(ACCEPT)"]


@pytest.mark.parametrize("place", ["cluster", "guest"])
def test_port_0_is_named_and_not_duplicated(site, place):
    file, section, rules = LISTS[place]
    site.write(file, f"{section}\nIN ACCEPT -p icmp -dport 0\nOUT DROP -p udp\n")
    variables, (note,) = site.adopt()
    assert "dport: Proxmox drops 0 whenever it writes the file" in note
    rules(variables).append(WEB)
    assert [method for method, _path, _form in site.converge(options(variables))] == ["POST", "PUT"]


def test_interface_that_proxmox_drops_from_a_group_does_not_stop_an_edit(site):
    site.write(CLUSTER, "[group web]\nIN DROP -i vmbr0\n")
    variables, (note,) = site.adopt()
    assert "parameter -i not allowed" in note
    variables["pve_firewall_groups"][0]["rules"] = [WEB]
    # With that write, the unlisted rule becomes one that the module understands
    assert "still differs after the change" in site.batch(options(variables))["msg"]
    assert [(method, form["macro"]) for method, _path, form in site.writes] == [("POST", "Web")]
    assert not site.batch(options(variables))["failed"]
    assert "DROP" not in site.read(CLUSTER)


@pytest.mark.parametrize("file", [CLUSTER, GUEST])
def test_members_that_cannot_be_listed_are_named_and_stay(site, file):
    site.write(file, "[IPSET lan]\n0.0.0.0/0\n192.0.2.0/24\n192.0.2.1/24\ngone\n")
    variables, notes = site.adopt()
    (ipset,) = variables["pve_firewall_ipsets"] if file == CLUSTER else variables["pve_guest_firewalls"][0]["ipsets"]
    assert ipset["members"] == [{"cidr": "192.0.2.0/24"}, {"cidr": "gone"}]
    assert [note.partition("member ")[2] for note in notes] == [
        "0.0.0.0/0: 0.0.0.0/0 is not allowed in an IP set",
        "192.0.2.1/24: it repeats 192.0.2.0/24",
        "gone names: no such alias 'gone'. It is listed, but Proxmox ignores it",
    ]
    ipset["members"][0] = {"cidr": "198.51.100.1"}
    assert site.converge(options(variables)) == [
        ("POST", "ipset/lan", {"cidr": "198.51.100.1"}),
        ("DELETE", "ipset/lan/192.0.2.0%2F24", {}),
        ("DELETE", "ipset/lan/192.0.2.1%2F24", {}),
    ]


@pytest.mark.parametrize("file", [CLUSTER, GUEST])
def test_aliases_that_cannot_be_listed_are_named(site, file):
    site.write(file, "[ALIASES]\nlan   192.0.2.0/24\nweb.example 192.0.2.8\nnas 192.0.2.9\n")
    variables, notes = site.adopt()
    aliases = variables["pve_firewall_aliases"] if file == CLUSTER else variables["pve_guest_firewalls"][0]["aliases"]
    assert aliases == [{"name": "nas", "cidr": "192.0.2.9"}]
    assert len(notes) == 2
    assert "exactly one blank between name and address" in str(notes)
    assert "found 'web.example'" in str(notes)


def test_options_that_cannot_be_listed_are_named_and_stay(site):
    site.write(HOST, "[OPTIONS]\nnf_conntrack_max: 16384\ntcpflags: 1\n")
    site.write(GUEST, "[OPTIONS]\nlayer2_protocols: ARP\ndhcp: 0\n")
    site.write("firewall/200.fw", "[OPTIONS]\nenable: 0\n")
    variables, notes = site.adopt()
    assert variables == {
        "pve_firewall_node_options": {"tcpflags": True},
        "pve_guest_firewalls": [{"vmid": "300", "dhcp": False}],
    }
    assert notes == [
        "pve_firewall_node_options: option nf_conntrack_max: expected 32768 to 2147483648, found 16384",
        "pve_guest_firewalls: guest firewall '300': layer2_protocols: not supported by this collection",
    ]
    variables["pve_firewall_node_options"]["tcpflags"] = False
    assert site.converge(options(variables)) == [("PUT", "options", {"tcpflags": "0"})]


def test_gathered_rules_of_the_module_can_be_given_back(site):
    site.write(CLUSTER, "[RULES]\nIN DROP -dport 23\n")
    found = site.batch({"firewall_rule": {"state": "gathered"}})["modules"]["firewall_rule"]["gathered"]
    assert site.converge({"firewall_rule": {"config": [WEB, *found], "state": "overridden"}}) == [
        ("POST", "rules", {**WEB, "enable": "1"})
    ]


def test_note_is_written_although_nothing_is_left_of_the_firewall(site):
    site.write(CLUSTER, "[RULES]\nIN DROP -dport 23\n")
    assert site.adopt()[0] == {}
    assert "# Not included: pve_firewall_rules: rule 0" in (site.inventory / "group_vars/pve/firewall.yml").read_text()


def test_firewall_of_a_vnet_is_named(site):
    site.write("sdn/zones.cfg", "simple: lab\n")
    site.write("sdn/vnets.cfg", "vnet: open\n\tzone lab\n\nvnet: walled\n\tzone lab\n")
    site.write("sdn/firewall/walled.fw", "[RULES]\nFORWARD DROP\n")
    assert site.adopt()[1] == ["pve_sdn_vnets: the firewall of VNet 'walled': this collection does not manage it"]
