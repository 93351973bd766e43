# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.findings import Finding
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.checks import check_interfaces

# each: what is wrong, the interfaces, the finding
BAD = [
    ("no list", "vmbr0", "expected a list of interfaces, found 'vmbr0'"),
    ("no mapping", ["vmbr0"], "[0]: 'vmbr0' is no interface"),
    (
        "a circle of bonds",
        [{"name": "bond0", "slaves": ["bond1"]}, {"name": "bond1", "slaves": ["bond0"]}],
        "[bond0]: depends on itself: bond0 > bond1 > bond0",
    ),
    (
        "a bridge of its own VLAN",
        [{"name": "vmbr0", "bridge_ports": ["vmbr0.5"]}],
        "[vmbr0]: depends on itself: vmbr0 > vmbr0.5 > vmbr0",
    ),
    (
        "a circle of VLANs",
        [{"name": "vlan5", "vlan_raw_device": "vlan6"}, {"name": "vlan6", "vlan_raw_device": "vlan5"}],
        "[vlan5]: depends on itself: vlan5 > vlan6 > vlan5",
    ),
    (
        "a MAC address that YAML took for a number",
        [{"name": "nic0", "match": {"mac": 9783973230}}],
        "[nic0].match.mac: expected a MAC address such as 52:54:00:12:34:56, found 9783973230. Put it in quotes",
    ),
    ("no name", [{"type": "eth"}], "[0]: interface without a name"),
    (
        "name too long",
        [{"name": "averyverylongname"}],
        "[averyverylongname].name: 'averyverylongname' has 17 characters, but the kernel allows 15",
    ),
    (
        "name illegal",
        [{"name": "br-lan", "type": "bridge"}],
        "[br-lan].name: 'br-lan' is not a valid interface name. Use letters, digits and _, starting with a"
        " letter; .TAG or :NUMBER may follow",
    ),
    ("loopback", [{"name": "lo"}], "[lo].name: the loopback interface always exists and cannot be listed"),
    ("listed twice", [{"name": "eno1"}, {"name": "eno1"}], "[eno1]: listed twice"),
    (
        "bond by another name",
        [{"name": "team0", "type": "bond", "slaves": ["eno1"]}],
        "[team0].name: expected a bond name such as bond0, found 'team0'. Proxmox recognizes no other names",
    ),
    (
        "bondN that is none",
        [{"name": "bond0", "type": "eth"}],
        "[bond0].type: expected bond or OVSBond, found 'eth'. Proxmox treats every bondN as a bond",
    ),
    (
        "unknown type",
        [{"name": "tun0", "type": "gre"}],
        "[tun0].type: expected one of eth, bond, bridge, vlan, alias, OVSBridge, OVSBond, OVSIntPort, OVSPort, found 'gre'",
    ),
    ("typo", [{"name": "eno1", "adresses": []}], "[eno1].adresses: unknown key (did you mean `addresses`?)"),
    (
        "option of another type",
        [{"name": "eno1", "bond_mode": "802.3ad"}],
        "[eno1].bond_mode: only valid for type bond or OVSBond",
    ),
    ("mtu too large", [{"name": "eno1", "mtu": 70000}], "[eno1].mtu: expected 1280 to 65520, found 70000"),
    ("mtu no number", [{"name": "eno1", "mtu": "jumbo"}], "[eno1].mtu: expected 1280 to 65520, found 'jumbo'"),
    (
        "two lines in one",
        [{"name": "eno1", "post_up": ["a\nb"]}],
        "[eno1].post_up: expected one command on one line, found 'a\\nb'",
    ),
    (
        "command not ASCII",
        [{"name": "eno1", "post_up": ["echo ü"]}],
        "[eno1].post_up: non-ASCII characters in 'echo ü'. Use ASCII only: Proxmox garbles other characters"
        " when it writes the file",
    ),
    ("no slaves", [{"name": "bond0"}], "[bond0].slaves: a bond needs at least one NIC"),
    (
        "bond mode",
        [{"name": "bond0", "slaves": ["a1"], "bond_mode": "lacp"}],
        "[bond0].bond_mode: expected one of balance-rr, active-backup, balance-xor, broadcast, 802.3ad,"
        " balance-tlb, balance-alb, found 'lacp'. 802.3ad is LACP",
    ),
    (
        "lacp rate without lacp",
        [{"name": "bond0", "slaves": ["a1"], "bond_lacp_rate": "fast"}],
        "[bond0].bond_lacp_rate: only valid with bond_mode 802.3ad",
    ),
    (
        "hash policy that Proxmox would drop",
        [{"name": "bond0", "slaves": ["a1"], "bond_mode": "active-backup", "bond_xmit_hash_policy": "layer2"}],
        "[bond0].bond_xmit_hash_policy: only valid with bond_mode balance-xor or 802.3ad",
    ),
    (
        "primary that is no slave",
        [{"name": "bond0", "slaves": ["a1"], "bond_mode": "active-backup", "bond_primary": "a2"}],
        "[bond0].bond_primary: 'a2' is not one of the slaves (a1)",
    ),
    (
        "vids without vlan_aware",
        [{"name": "vmbr0", "bridge_ports": ["a1"], "bridge_vids": "2-4094"}],
        "[vmbr0].bridge_vids: only valid on a VLAN-aware bridge. Set bridge_vlan_aware",
    ),
    (
        "vid 1",
        [{"name": "vmbr0", "bridge_ports": ["a1"], "bridge_vlan_aware": True, "bridge_vids": "1 20"}],
        "[vmbr0].bridge_vids: expected VLAN tags or ranges from 2 to 4094, found '1'",
    ),
    (
        "range upside down",
        [{"name": "vmbr0", "bridge_ports": ["a1"], "bridge_vlan_aware": True, "bridge_vids": ["30-20"]}],
        "[vmbr0].bridge_vids: expected VLAN tags or ranges from 2 to 4094, found '30-20'",
    ),
    (
        "delay with stp",
        [{"name": "vmbr0", "bridge_ports": ["a1"], "bridge_stp": True, "bridge_fd": 0}],
        "[vmbr0].bridge_fd: expected 2 to 30 seconds with bridge_stp, found 0",
    ),
    (
        "vlan without tag",
        [{"name": "stor", "type": "vlan", "vlan_raw_device": "a1"}],
        "[stor].vlan_id: required unless the name ends with the tag",
    ),
    (
        "vlan without device",
        [{"name": "vlan20", "type": "vlan"}],
        "[vlan20].vlan_raw_device: required unless the name starts with the device",
    ),
    ("tag too large", [{"name": "a1.5000"}], "[a1.5000].vlan_id: expected 1 to 4094, found 5000"),
    (
        "tag against the name",
        [{"name": "vlan20", "vlan_raw_device": "a1", "vlan_id": 30}],
        "[vlan20].vlan_id: expected 20 as in the name, found 30",
    ),
    ("alias without address", [{"name": "a1:1"}, {"name": "a1"}], "[a1:1].addresses: required for an alias"),
    ("alias of nothing", [{"name": "bond7:1", "addresses": ["192.0.2.1/24"]}], "[bond7:1]: no interface `bond7`"),
    (
        "bridge over nothing",
        [{"name": "vmbr0", "bridge_ports": ["bond0"]}],
        "[vmbr0].bridge_ports: no interface `bond0`",
    ),
    ("vlan on nothing", [{"name": "bond0.20"}], "[bond0.20]: no interface `bond0`"),
    (
        "port in two bridges",
        [{"name": "vmbr0", "bridge_ports": ["a1"]}, {"name": "vmbr1", "bridge_ports": ["a1"]}],
        "[vmbr1].bridge_ports: a1 is already used by vmbr0",
    ),
    (
        "port of itself",
        [{"name": "vmbr0", "bridge_ports": ["vmbr0"]}],
        "[vmbr0].bridge_ports: vmbr0 cannot contain itself",
    ),
    (
        "bridge in a bridge",
        [{"name": "vmbr0", "bridge_ports": ["vmbr1"]}, {"name": "vmbr1", "bridge_ports": ["a1"]}],
        "[vmbr0].bridge_ports: vmbr1 is of type bridge, expected eth, bond or vlan",
    ),
    (
        "address on a port",
        [{"name": "vmbr0", "bridge_ports": ["a1"]}, {"name": "a1", "addresses": ["192.0.2.1/24"]}],
        "[a1].addresses: not valid on a port of vmbr0. Move them to vmbr0",
    ),
    (
        "port of no bridge",
        [{"name": "in0", "type": "OVSIntPort"}],
        "[in0].ovs_bridge: required unless an OVS bridge lists this port",
    ),
    (
        "port of a Linux bridge",
        [{"name": "in0", "type": "OVSIntPort", "ovs_bridge": "vmbr0"}, {"name": "vmbr0", "bridge_ports": ["a1"]}],
        "[in0].ovs_bridge: no OVS bridge `vmbr0`",
    ),
    (
        "bridge larger than its port",
        [{"name": "vmbr0", "bridge_ports": ["a1"], "mtu": 9000}, {"name": "a1"}],
        "[vmbr0].mtu: 9000 exceeds the MTU of a1 (1500). Set mtu: 9000 on each layer below it: a1",
    ),
    (
        "vlan larger than its device",
        [{"name": "a1", "mtu": 1500}, {"name": "a1.20", "mtu": 9000}],
        "[a1.20].mtu: 9000 exceeds the MTU of a1 (1500). Set mtu: 9000 on each layer below it: a1",
    ),
    (
        "no prefix",
        [{"name": "a1", "addresses": ["192.0.2.1"]}],
        "[a1].addresses: expected an address with its prefix such as 192.0.2.11/24, found '192.0.2.1'",
    ),
    (
        "no address",
        [{"name": "a1", "addresses": ["192.0.2.256/24"]}],
        "[a1].addresses: expected an address with its prefix such as 192.0.2.11/24, found '192.0.2.256/24'",
    ),
    (
        "network address",
        [{"name": "a1", "addresses": ["192.0.2.0/24"]}],
        "[a1].addresses: 192.0.2.0 is the network address of 192.0.2.0/24, not a host address",
    ),
    (
        "broadcast",
        [{"name": "a1", "addresses": ["192.0.2.255/24"]}],
        "[a1].addresses: 192.0.2.255 is the broadcast address of 192.0.2.0/24, not a host address",
    ),
    (
        "multicast",
        [{"name": "a1", "addresses": ["224.0.0.1/24"]}],
        "[a1].addresses: 224.0.0.1/24 cannot be assigned to an interface",
    ),
    (
        "address twice",
        [{"name": "a1", "addresses": ["192.0.2.1/24"]}, {"name": "a2", "addresses": ["192.0.2.1/25"]}],
        "[a2].addresses: 192.0.2.1 is already assigned to a1",
    ),
    (
        "gateway outside",
        [{"name": "a1", "addresses": ["192.0.2.1/24"], "gateway": "198.51.100.1"}],
        "[a1].gateway: 198.51.100.1 is not in 192.0.2.0/24",
    ),
    (
        "gateway is the interface",
        [{"name": "a1", "addresses": ["192.0.2.1/24"], "gateway": "192.0.2.1"}],
        "[a1].gateway: 192.0.2.1 is the interface's own address",
    ),
    (
        "gateway alone",
        [{"name": "a1", "gateway": "192.0.2.1"}],
        "[a1].gateway: requires an IPv4 address on the same interface",
    ),
    (
        "gateway of the other family",
        [{"name": "a1", "addresses": ["192.0.2.1/24"], "gateway": "2001:db8::1"}],
        "[a1].gateway: expected an IPv4 address, found '2001:db8::1'. Use gateway6",
    ),
    (
        "two gateways",
        [
            {"name": "a1", "addresses": ["192.0.2.1/24"], "gateway": "192.0.2.254"},
            {"name": "a2", "addresses": ["198.51.100.1/24"], "gateway": "198.51.100.254"},
        ],
        "[a2].gateway: a1 already has a default gateway",
    ),
    ("static without address", [{"name": "a1", "method": "static"}], "[a1].method: `static` requires an IPv4 address"),
    (
        "dhcp with address",
        [{"name": "a1", "method": "dhcp", "addresses": ["192.0.2.1/24"]}],
        "[a1].method: `dhcp` cannot be combined with an IPv4 address",
    ),
    (
        "route without via",
        [{"name": "a1", "routes": [{"to": "10.0.0.0/8"}]}],
        "[a1].routes: via: expected an IPv4 address, found nothing",
    ),
    (
        "default as a route",
        [{"name": "a1", "routes": [{"to": "0.0.0.0/0", "via": "192.0.2.1"}]}],
        "[a1].routes: 0.0.0.0/0 is the default route. Use gateway instead",
    ),
    (
        "match of both",
        [{"name": "a1", "match": {"mac": "x", "pci": "y"}}],
        "[a1].match: expected either mac or pci, found '{'mac': 'x', 'pci': 'y'}'",
    ),
    (
        "mac",
        [{"name": "a1", "match": {"mac": "52:54"}}],
        "[a1].match.mac: expected a MAC address such as 52:54:00:12:34:56, found '52:54'",
    ),
    ("pin alone", [{"name": "nic0", "pin": True}], "[nic0].pin: only valid with match, which selects the NIC"),
    (
        "pin to a kernel's name",
        [{"name": "eth0", "pin": True, "match": {"mac": "52:54:00:00:00:01"}}],
        "[eth0].name: expected a name that the kernel never assigns, such as nic0, found 'eth0'",
    ),
    (
        "NIC matched twice",
        [{"name": n, "pin": True, "match": {"mac": "52:54:00:00:00:01"}} for n in ("nic0", "nic1")],
        "[nic1].match: 52:54:00:00:00:01 is already matched by nic0",
    ),
]

GOOD = [
    {"name": "bond0", "slaves": ["eno1", "eno2"], "bond_mode": "802.3ad", "bond_lacp_rate": "fast", "mtu": 9000},
    {
        "name": "vmbr0",
        "bridge_ports": ["bond0"],
        "bridge_vlan_aware": True,
        "bridge_vids": "2-100 200",
        "mtu": 9000,
        "addresses": ["192.0.2.11/24", "192.0.2.12/24", "2001:db8::11/64"],
        "gateway": "192.0.2.1",
        "gateway6": "fe80::1",
        "routes": [{"to": "198.51.100.0/24", "via": "192.0.2.9", "metric": 10}],
    },
    {"name": "vmbr0.20", "addresses": ["10.20.0.1/24"], "mtu": 9000},
    {"name": "stor", "vlan_raw_device": "bond0", "vlan_id": 40, "addresses": ["10.40.0.1/31"]},
    {"name": "vmbr1", "type": "OVSBridge", "ovs_ports": ["eno3"]},
    {"name": "in0", "ovs_bridge": "vmbr1", "ovs_tag": 5, "addresses": ["10.5.0.1/24"]},
    {"name": "vmbr2", "bridge_ports": []},
    {"name": "vmbr0:5", "addresses": ["10.6.0.1/24"]},
    {"name": "eno4", "method": "dhcp", "method6": "auto"},
]


@pytest.mark.parametrize(("config", "said"), [case[1:] for case in BAD], ids=[case[0] for case in BAD])
def test_what_is_wrong_is_said(config: object, said: str) -> None:
    assert said in [str(finding) for finding in check_interfaces(config)]


@pytest.mark.parametrize(("config", "said"), [case[1:] for case in BAD], ids=[case[0] for case in BAD])
def test_nothing_is_said_of_other_interfaces(config: object, said: str) -> None:
    assert not [one for one in check_interfaces(config) if one.path.partition("]")[0] not in said]


def test_a_good_list_passes() -> None:
    assert check_interfaces(GOOD) == []
    assert check_interfaces(GOOD, known=["eno1", "eno2", "eno3", "eno4"]) == []


def test_all_findings_at_once() -> None:
    config = [case[1][0] for case in BAD if isinstance(case[1], list) and len(case[1]) == 1]
    assert len(check_interfaces(config)) >= len(config)


def test_a_nic_that_the_machine_lacks() -> None:
    findings = check_interfaces([{"name": "vmbr0", "bridge_ports": ["eno9"]}], known=["eno1"])
    assert findings == [
        Finding("[vmbr0].bridge_ports", "no interface `eno9` (did you mean `eno1`?)", "Available: eno1")
    ]


def test_an_address_that_is_no_good_is_one_finding() -> None:
    found = check_interfaces([{"name": "eno1", "addresses": ["192.0.2.012/24"], "gateway": "192.0.2.1"}])
    assert [finding.path for finding in found] == ["[eno1].addresses"]
