# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first change of the network, with Debian's udev and ifupdown2."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import guard

from . import test_guard
from .test_change import BRIDGE, FILE, World

HOOK = "etc/network/if-pre-up.d/baremetal-slaac-vmbr0"
# ifupdown2 3.0.0-1.3 prints this, and exits with 1
UNSUPPORTED = "error: /etc/network/interfaces: line12: iface ens20: unsupported address method 'auto'\n"
VLAN = {"name": "vlan9", "vlan_raw_device": "ens18"}
BOND = {"name": "bond0", "slaves": ["ens20", "ens19"]}


@pytest.fixture
def world(tmp_path):
    found = World(tmp_path)
    found.write("usr/lib/systemd/network/99-default.link", "[Link]\nMACAddressPolicy=persistent\n")
    found.write("run/udev/control", "")
    return found


def links(world, top):
    return {path.name: path.read_text() for path in world.root.glob(f"{top}/systemd/network/*")}


def test_new_bridges_and_bonds_inherit_their_address_from_the_start(world):
    world.change([BOND, {**BRIDGE, "bridge_ports": ["bond0"]}, {"name": "bond0.7"}])
    expected = {
        f"98-baremetal-{name}.link": f"[Match]\nOriginalName={name}\n\n[Link]\nMACAddressPolicy=none\n"
        for name in ("bond0", "vmbr0")
    }
    assert (links(world, "run"), links(world, "etc")) == (expected, {})
    programs = [argv[0] for argv in world.cli.calls]
    assert programs.index("udevadm") < programs.index("systemd-run")
    at_confirmation = guard.Guard(world.transaction.directory).transaction["link_files"]
    assert at_confirmation == {f"/etc/systemd/network/{name}": text for name, text in expected.items()}


@pytest.mark.parametrize(("first", "below"), [("ens19", []), ("bond0", [BOND]), ("bond0.7", [BOND])])
def test_bridge_gets_the_address_of_its_first_port_not_the_lowest(world, first, below):
    world.change([*below, {**BRIDGE, "bridge_ports": ["vlan9", first]}, VLAN])
    assert links(world, "run")["98-baremetal-vmbr0.link"].endswith("\nMACAddress=52:54:00:00:00:19\n")


def test_own_address_of_a_bridge_wins(world):
    world.change([{**BRIDGE, "bridge_ports": ["ens20", "ens18"], "hwaddress": "02:00:00:00:00:07"}])
    assert "MACAddress=" not in links(world, "run")["98-baremetal-vmbr0.link"]


def test_existing_bridge_keeps_its_address(world):
    query = "ip -json -details address show"
    world.cli.answers[query] = (0, world.cli.answers[query][1].replace("tap100i0", "vmbr0").replace("tun", "bridge"))
    assert len(world.change([BRIDGE])["diff"]) == 1
    assert links(world, "run") == {}


def test_node_with_proxmox_only_gets_the_hook_for_a_new_stanza(world):
    world.write("usr/bin/pveversion", "")
    world.write("usr/share/ifupdown2/addons/auto.py", "")
    world.write("etc/network/interfaces", f"{FILE}iface ens20 inet6 auto\n")
    diff = world.change([{**BRIDGE, "method6": "auto"}])["diff"]
    assert [one["after_header"] for one in diff[1:]] == [f"/{HOOK}"]
    assert links(world, "run") == {}


def test_check_mode_only_shows_the_files(world):
    diff = world.change([{**BRIDGE, "method6": "auto"}], check_mode=True)["diff"]
    assert [one["after_header"] for one in diff[1:]] == ["/etc/systemd/network/98-baremetal-vmbr0.link", f"/{HOOK}"]
    assert not (world.root / HOOK).exists()
    assert links(world, "run") == {}


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("interfaces", f"{FILE}iface ens20 inet6 auto\n"),
        ("interfaces.d/six", "iface ens20 inet6 auto\n"),
    ],
)
def test_slaac_of_an_unlisted_interface_is_accepted(world, path, text):
    world.write(f"etc/network/{path}", text)
    world.cli.answers["ifup"] = (1, UNSUPPORTED)
    assert world.change([BRIDGE])["transaction"]
    assert (world.root / HOOK.replace("vmbr0", "ens20")).stat().st_mode & 0o777 == 0o755


def test_other_syntax_errors_are_still_refused(world):
    world.cli.answers["ifup"] = (1, UNSUPPORTED + UNSUPPORTED.replace("auto", "v4tunnel"))
    (finding,) = world.findings([{**BRIDGE, "method6": "auto"}])
    assert "v4tunnel" in finding
    assert not (world.root / HOOK).exists()


@pytest.mark.parametrize(
    ("rc", "more", "state"),
    [
        (1, "", "applied"),
        (1, "error: vmbr0: bridge port eno9 does not exist\n", "rolled_back"),
        (-9, "", "rolled_back"),
    ],
)
def test_reload_only_passes_over_the_error_about_slaac(tmp_path, monkeypatch, rc, more, state):
    node = test_guard.World(tmp_path, monkeypatch)
    node.answers["unshare"] = (rc, UNSUPPORTED + more)
    node.guard().apply()
    assert node.now()["state"] == state


@pytest.mark.parametrize(
    ("method", "environment", "expected"),
    [("auto", {}, "2"), ("static", {}, "1"), ("auto", {"IF_ACCEPT_RA": "0"}, "0")],
)
def test_hook_accepts_routers_on_a_forwarding_bridge(world, method, environment, expected):
    world.change([{**BRIDGE, "method6": "auto"}])
    world.write("etc/network/interfaces", f"iface vmbr0 inet static\n\niface vmbr0 inet6 {method}\n")
    setting = "proc/sys/net/ipv6/conf/vmbr0/accept_ra"
    world.write(setting, "1")
    script = (world.root / HOOK).read_text().replace("/proc/", "proc/").replace("/etc/", "etc/")
    subprocess.run(["/bin/sh", "-c", script], env={"IFACE": "vmbr0", **environment}, cwd=world.root, check=True)
    assert (world.root / setting).read_text().strip() == expected
