# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files that somebody else wrote: gathering them changes nothing, and an edit changes only its own lines."""

from __future__ import annotations

import random

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.interfaces import adoptable
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.checks import check_interfaces
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_network_pings import pings_of

from .test_plan import NICS, plan

ROUTED = """\
auto eno1
allow-hotplug eno1
iface eno1 inet static
  address 10.1.0.5/32
  gateway 10.0.0.1
  post-up ip route add 10.2.0.1/32 dev eno1
  post-up ip route add 10.3.0.0/16 via 10.2.0.1
"""


def gathered(text, sourced=None):
    config, notes = adoptable(text, NICS, NICS, sourced or {})
    assert check_interfaces(config) == []
    assert (plan(text, config).text, plan(text, config).findings) == (text, [])
    return config, notes


def test_a_route_stays_behind_the_command_that_it_needs():
    (item,), _notes = gathered(ROUTED)
    assert plan(ROUTED, [item | {"comments": "uplink"}]).text == f"{ROUTED}#uplink\n"
    assert plan(ROUTED, [item | {"post_up": [*item["post_up"], "true"]}]).text == f"{ROUTED}  post-up true\n"
    split = {"post_up": item["post_up"][:1], "routes": [{"to": "10.3.0.0/16", "via": "10.2.0.1"}]}
    assert plan(ROUTED, [item | split]).text == ROUTED
    anew = plan("", [item]).text
    assert anew.index("10.2.0.1/32") < anew.index("10.3.0.0/16")


def test_a_new_bridge_keeps_auto_and_hotplug_of_others():
    assert ROUTED in plan(ROUTED, [{"name": "vmbr4"}]).text


def test_interfaces_with_commands_keep_their_order():
    text = f"auto vmbr0\niface vmbr0 inet manual\n  bridge-ports eno2\n\n{ROUTED}"
    assert text in plan(text, [{"name": "vmbr4"}]).text


def test_mesh_ports_share_an_address_and_ping_only_their_own_peer():
    def ports(own, *peers):
        return [
            {"name": nic, "addresses": [f"10.5.0.{own}/24"], "post_up": [f"ip route add 10.5.0.{peer}/32 dev {nic}"]}
            for nic, peer in zip(NICS, peers, strict=False)
        ]

    assert plan("", ports(1, 2, 3)).findings == []
    pings = pings_of({"a": ports(1, 2, 3), "b": ports(2, 3, 1), "c": ports(3, 1, 2)}, "a", {})
    assert [(one.interface, one.address) for one in pings] == [("eno1", "10.5.0.2"), ("eno2", "10.5.0.3")]


def test_what_is_left_out_has_a_reason_and_no_secret():
    text = "auto eno2\niface bond0\n bond-slaves eno9\niface vmbr0\n bridge-ports bond0\niface wlan0\n wpa-psk sesame\n"
    config, notes = gathered(text, {"eno2": "/etc/network/interfaces.d/lan"})
    assert config == []
    for note, reason in zip(notes, ("interfaces.d/lan", "`eno9`", "`bond0`", "wpa-psk ********."), strict=True):
        assert reason in note


def generated(pick):
    """{name: text} of interfaces in many spellings."""
    indent, dash = pick.choice(["\t", "  ", ""]), pick.choice("-_")
    options = {
        "eno1": [],
        "eno2": [],
        "bond0": [f"{pick.choice(['slaves', 'bond-slaves'])} eno2 eno1", f"bond{dash}mode {pick.choice('14')}"],
        "vmbr0": [f"bridge{dash}ports bond0", f"bridge{dash}stp off"],
        "vmbr0.7": [],
        "eno3": [],
    }
    blocks = {}
    for number, (name, lines) in enumerate(options.items()):
        net, static = f"10.{number}.0", number > 2
        more = ["# a note", "#", "hwaddress 52:54:00:00:00:01", "down echo down", "pre-up echo a \\\n  b"]
        if static:
            forms = ["/24", "/32", f"\n{indent}netmask 255.255.255.0", f"/24\n{indent}address {net}.3/24"]
            lines.append(f"address {net}.2{pick.choice(forms)}")
            routes = [f"{net}.9 dev {name}", f"172.16.{number}.0/24 via {net}.9", f"0.0.0.0/0 via {net}.9 metric 9"]
            more += [f"{pick.choice(['up', 'post-up'])} ip route add {route}" for route in routes]
        lines.extend(pick.sample(more, pick.randrange(len(more))))
        pick.shuffle(lines)
        start = "".join(f"{word} {name}\n" for word in pick.choice([[], ["auto"], ["auto", "allow-hotplug"]]))
        method = pick.choice(["", f" inet {'static' if static else 'manual'}"])
        blocks[name] = f"{start}iface {name}{method}\n" + "".join(f"{indent}{line}\n" for line in lines)
        if static and pick.random() < 0.4:
            blocks[name] += f"\niface {name} inet6 static\n{indent}address fd0{number}::2\n{indent}netmask 64\n"
    return dict(pick.sample(list(blocks.items()), len(blocks)))


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(40))
def test_generated_files_survive_gathering_and_an_edit(seed):
    pick = random.Random(seed)
    blocks = generated(pick)
    text = pick.choice(["", "# header\n\n", "source /etc/network/interfaces.d/*\n\n"]) + "\n".join(blocks.values())
    config, _notes = gathered(text)
    assert [item["name"] for item in config] == list(blocks)
    with_bridge = plan(text, [*config, {"name": "vmbr9"}]).text
    assert all(block in with_bridge for block in blocks.values())
    pick.choice(config)["mtu"] = 1500
    edited = plan(text, config).text
    assert edited.count("mtu 1500") == 1
    assert [line for line in edited.splitlines() if line.strip() != "mtu 1500"] == text.splitlines()
    assert plan(edited, config).text == edited


def test_an_address_with_the_prefix_0_gets_a_note():
    config, notes = adoptable("auto eno1\niface eno1 inet static\n\taddress 192.0.2.11/0\n", ["eno1"], ["eno1"], {})
    assert config[0]["addresses"] == ["192.0.2.11/0"]
    assert ["192.0.2.11/0 has the prefix 0" in note for note in notes] == [True]
