# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""NICs that are missing, and bonds below corosync."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware import nics
from ansible_collections.baremetal.proxmox.plugins.module_utils.interfaces import stack
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine

from .racks import Rack


def stanza(name, *lines, auto=True, method="manual"):
    return f"auto {name}\n" * auto + f"iface {name} inet {method}\n" + "".join(f"\t{line}\n" for line in lines) + "\n"


RENAMED = stanza("eno9", auto=False) + stanza("vmbr0", "bridge-ports eno9")
BROKEN = {
    "bridge": RENAMED,
    "tagged port": stanza("vmbr0", "bridge_ports eno9.20"),
    "bond": stanza("bond0", "bond-slaves eno1 eno9", auto=False) + stanza("vmbr0", "bridge-ports bond0"),
    "bond-master": stanza("bond0", "bond-slaves none") + stanza("eno9", "bond-master bond0"),
    "vlan": stanza("vlan20", "vlan-raw-device eno9"),
    "ovs port": stanza("vmbr0", "ovs_type OVSBridge") + stanza("eno9", "ovs_type OVSPort", "ovs_bridge vmbr0"),
    "ovs bond": stanza("bond0", "ovs_type OVSBond", "ovs_bonds eno1 eno9"),
    "address": stanza("eno9", "address 198.51.100.1/24", method="static"),
    "dhcp": stanza("eno9", method="dhcp"),
}
SOUND = {
    "unused": stanza("eno9") + stanza("eno8", auto=False),
    "not started": stanza("vmbr1", "bridge-ports eno9", auto=False),
    "hotplug": "allow-hotplug eno9\n" + stanza("eno9", auto=False, method="dhcp"),
    "no ports": stanza("vmbr1", "bridge-ports none") + stanza("vmbr1.20"),
    "pattern": stanza("vmbr1", "bridge-ports regex eno.*"),
    "alternative name": stanza("vmbr0", "bridge-ports enp1s0"),
    "tunnel": stanza("vx1", "vxlan-id 5") + stanza("vmbr1", "bridge-ports vx1"),
    "command": stanza("vmbr1", "bridge-ports tap9", "pre-up ip tuntap add tap9 mode tap"),
    "wireguard": stanza("wg0", "address 198.51.100.1/24", "pre-up ip link add $IFACE type wireguard", method="static"),
}


def rack(text="", config=(), **declared):
    found = Rack()
    found.facts["pve2"]["configured_interfaces"] = stack.of_files([text])
    found.facts["pve2"]["nics"][0]["altnames"] = ["enp1s0"]
    found.declared["pve2"] |= {"interfaces": stack.of_config(config), **declared}
    return found


def missing(tmp_path, text, master="vmbr0"):
    """What node_info tells verify.yml."""
    (tmp_path / "etc/network/interfaces.d").mkdir(parents=True)
    (tmp_path / "etc/network/interfaces").write_text("source /etc/network/interfaces.d/*\n")
    (tmp_path / "etc/network/interfaces.d/own").write_text(text)
    links = [{"ifname": "eno1", "link_type": "ether", "altnames": ["enp1s0"], "master": master}]
    return nics.missing(Machine(tmp_path), links)


@pytest.mark.parametrize("text", BROKEN.values(), ids=BROKEN)
def test_a_missing_nic_is_named(text, tmp_path):
    (finding,) = rack(text).verdict().failures
    assert str(finding).startswith("pve2: nic_exists: no NIC `eno9`")
    ((name, sentence),) = missing(tmp_path, text).items()
    assert name == "eno9"
    assert sentence.startswith("no NIC `eno9`")


@pytest.mark.parametrize("text", SOUND.values(), ids=SOUND)
def test_other_devices_are_no_missing_nics(text, tmp_path):
    assert (rack(text).found(), missing(tmp_path, text)) == ([], {})


def test_an_alternative_name_that_ifupdown2_has_not_resolved_is_named(tmp_path):
    found = missing(tmp_path, SOUND["alternative name"], master=None)
    assert found == {"enp1s0": "enp1s0 is not attached to vmbr0. It is an alternative name: use eno1"}


@pytest.mark.parametrize(
    ("text", "config", "state", "level"),
    [
        ("", [{"name": "vmbr0", "bridge_ports": ["eno9"]}], "merged", "fail"),
        ("", [{"name": "eno9", "mtu": 9000}], "merged", "warn"),
        (RENAMED, [{"name": "eno2"}], "merged", "fail"),
        (RENAMED, [{"name": "eno2"}], "overridden", None),
        (RENAMED, [{"name": "vmbr0", "bridge_ports": ["eno1"]}], "merged", None),
        (RENAMED, [{"name": "eno9", "match": {"mac": "3C-EC-EF-00-01-02"}, "pin": True}], "merged", None),
        (RENAMED, [{"name": "eno9", "match": {"mac": "3c:ec:ef:00:09:09"}, "pin": True}], "merged", "fail"),
    ],
)
def test_the_inventory_can_cause_and_repair_a_missing_nic(text, config, state, level):
    assert rack(text, config, network_state=state).found() == ([(level, "pve2", "nic_exists")] if level else [])


@pytest.mark.parametrize(
    ("lines", "warns"),
    [
        (["bond-mode 802.3ad"], True),
        (["bond-mode 4", "bond-lacp-rate 0"], True),
        (["bond-mode 802.3ad", "bond-lacp-rate fast"], False),
        (["bond_mode 802.3ad", "bond_lacp_rate 1"], False),
        (["bond-mode balance-xor"], True),
        ([], True),
        (["bond-mode active-backup"], False),
        (["ovs_type OVSBond", "ovs_options bond_mode=balance-tcp lacp=active"], True),
        (["ovs_type OVSBond", "ovs_options lacp=active other_config:lacp-time=fast"], False),
    ],
)
def test_corosync_over_a_risky_bond_is_a_warning(lines, warns):
    text = stanza("bond0", "bond-slaves eno1 eno2", *lines) + stanza("vmbr0", "bridge-ports bond0")
    text += stanza("vmbr0.20", "address 10.99.0.12/24", method="static")
    expected = [("warn", "pve2", "corosync_bond")] * warns
    assert rack(text, links=["10.99.0.12"]).found() == rack(text, default_links=["10.99.0.12"]).found() == expected
    joined = rack(text, default_links=["10.99.0.12"])
    joined.facts["pve2"]["corosync_addresses"] = ["10.97.0.12"]
    assert joined.found() == []
