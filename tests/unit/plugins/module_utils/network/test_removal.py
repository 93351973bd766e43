"""Single interfaces with state: absent."""

from __future__ import annotations

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import change as network_change
from ansible_collections.baremetal.proxmox.plugins.modules import node_network
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network.test_change import LINKS
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network.test_cutoff import OVS, STANZAS, node

MORE = """
auto vmbr3:1\niface vmbr3:1 inet static\n  address 10.9.1.1/24\n
auto tunnel\niface tunnel inet manual\n  vxlan-id 7
"""
NIC = "\nauto ens20\niface ens20 inet static\n  address 10.8.0.1/24\n  dns-search example.org\n  post-up true\n#Old\n"


def absent(*names):
    return [{"name": name, "state": "absent"} for name in names]


def subjects(result):
    return [f"{change.action} {change.subject}" for change in result.changes]


@pytest.mark.parametrize(
    ("names", "stanzas", "gone", "said"),
    [
        (["vmbr3"], STANZAS + MORE, "10.9.", "remove interface vmbr3"),
        (["tunnel"], STANZAS + MORE, "vxlan", "remove interface tunnel"),
        (["bond0", "vmbr2"], STANZAS, "bond0", "remove interface bond0"),
        (["ens20"], OVS + NIC, "example.org", "remove the configuration of ens20"),
        (["vmbr2", "ens19"], OVS, "ovs_", "remove interface vmbr2"),
    ],
)
def test_it_is_removed_once_and_the_others_stay(tmp_path, names, stanzas, gone, said):
    world = node(tmp_path, "vmbr9", stanzas=stanzas + "\niface vmbr7 inet manual\n  bridge-ports none\n", sdn="")
    result = world.change(absent(*names), check_mode=True)
    after = result["diff"][0]["after"]
    assert (gone in after, "iface vmbr7" in after, "iface ens20" in after) == (False, True, True)
    assert said in subjects(result)
    world.write("etc/network/interfaces", after)
    again = world.change(absent(*names))
    assert (again["changed"], said in subjects(again)) == (False, False)


@pytest.mark.parametrize(
    ("config", "problem"),
    [
        (absent("bond0"), "while vmbr2 needs it"),
        (absent("ens19"), "while bond0 needs it"),
        (absent("ens18"), "while vmbr4 needs it"),
        (absent("vmbr2"), "while office needs it"),
        ([*absent("vmbr3"), {"name": "vmbr3.5"}], "while vmbr3.5 needs it"),
        ([*absent("vmbr3"), {"name": "vmbr3"}], "both present and absent"),
        ([*absent("vmbr3:1"), {"name": "vmbr3", "addresses": ["10.9.0.1/24", "10.9.1.1/24"]}], "holds an address"),
        (absent("lo"), "loopback"),
        (absent("../x"), "not a valid interface name"),
        (absent("own0"), "configured in /etc/network/interfaces.d/own"),
    ],
)
def test_what_is_needed_stays(tmp_path, config, problem):
    world = node(tmp_path, "vmbr9")
    world.write("etc/network/interfaces.d/own", "iface own0 inet manual\n")
    (finding,) = world.findings(config)
    assert problem in finding


def test_overridden_needs_an_interface_that_stays(tmp_path):
    (finding,) = node(tmp_path, "vmbr9").findings(absent("vmbr3"), state="overridden")
    assert "without network" in finding


def test_the_address_of_the_connection_can_only_move(tmp_path, monkeypatch):
    monkeypatch.setenv("SSH_CONNECTION", "10.9.0.7 40000 10.9.0.1 22")
    world = node(tmp_path, "vmbr9")
    (finding,) = world.findings(absent("vmbr3"))
    assert "to which Ansible is connected" in finding
    assert world.change([*absent("vmbr3"), {"name": "vmbr5", "addresses": ["10.9.0.1/24"]}], check_mode=True)["changed"]


def test_the_address_of_corosync_stays(tmp_path):
    world = node(tmp_path, "vmbr9")
    own = {
        "ifname": "vmbr3",
        "addr_info": [{"family": "inet", "local": "10.9.0.1", "prefixlen": 24, "scope": "global"}],
    }
    world.cli.answers["ip -json"] = (0, json.dumps([*LINKS, own]))
    world.cli.answers["ip -json -details address show"] = world.cli.answers["ip -json"]
    entry = f"node {{\nname: {world.node.machine.hostname}\nnodeid: 1\nring0_addr: 10.9.0.1\n}}"
    world.write("etc/corosync/corosync.conf", f"nodelist {{\n{entry}\n}}\n")
    (finding,) = world.findings(absent("vmbr3"))
    assert "corosync link 0" in finding


def test_the_module_names_the_guests_of_a_bridge(tmp_path, monkeypatch):
    world = node(tmp_path, "vmbr2", sdn="")
    assert "disconnect container 205 git from the bridge vmbr2" in subjects(
        world.change(absent("vmbr2"), check_mode=True)
    )
    monkeypatch.setattr(network_change, "Machine", lambda: world.node.machine)
    monkeypatch.setattr(network_change, "require_root", lambda: None)
    config = [*absent("vmbr2"), {"name": "vmbr5", "state": "present"}]
    result = run_module(
        monkeypatch, lambda _connect: node_network.main(), {"config": config, "_ansible_check_mode": True}
    )
    assert "takes the bridge vmbr2 from container 205 git" in result["warnings"][0]
