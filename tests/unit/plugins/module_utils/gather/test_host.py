# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a machine's own files say as variables; and that the modules would then leave these files alone."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster import corosync, membership
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import ha
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import host as gather_host
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import Found
from ansible_collections.baremetal.proxmox.plugins.module_utils.host import settings
from ansible_collections.baremetal.proxmox.plugins.module_utils.host.options import HostOptions, map_variables
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.configuration import Configuration
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.node import NodeNetwork

from ..cluster.world import Call, conf
from ..network.test_change import Fake
from ..node.test_settings import CHRONY, INITRAMFS, KERNEL, Host

SETTINGS: dict[str, Any] = {
    "timezone": "Europe/Vienna",
    "ntp_servers": ["192.0.2.1", "pool ntp.example.org iburst maxsources 2"],
    "modules": ["nbd"],
    "module_options": {"nbd": "max_part=8"},
    "module_blacklist": ["floppy"],
    "sysctl": {"net.ipv4.tcp_keepalive_time": "600"},
    "swappiness": 10,
    "swap": "off",
    "zfs_arc_max": str(8 << 30),
    "watchdog": "ipmi_watchdog",
    "unattended_upgrades": "security",
    "iscsi_initiator": "iqn.2026-01.org.example:pve1",
    "multipath_wwids": ["3600a"],
}
DEBIAN = "Types: deb\nURIs: http://mirror.example.org/debian\nSuites: trixie trixie-updates\nComponents: {}\n"
PVE = (
    "Types: deb\nURIs: {}\nSuites: trixie\nComponents: {}\nSigned-By: /usr/share/keyrings/proxmox-archive-keyring.gpg\n"
)
OFFICIAL = "http://download.proxmox.com/debian/pve"


@pytest.fixture
def host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Host:
    monkeypatch.setattr("platform.release", lambda: KERNEL)
    made = Host(tmp_path)
    made.put("/usr/share/zoneinfo/Europe/Vienna")
    made.put("/etc/chrony/chrony.conf", CHRONY.replace("server 192.0.2.9\n", ""))
    made.put("/sys/module/nbd/x")
    made.put("/sys/module/softdog/x")
    made.put("/proc/sys/net/ipv4/tcp_keepalive_time", "600\n")
    made.put("/proc/sys/vm/swappiness", "10\n")
    made.put("/proc/swaps", "Filename Type\n")
    made.put("/etc/iscsi/initiatorname.iscsi", "InitiatorName=iqn.1993-08.org.debian:01:ab\n")
    made.put("/usr/sbin/multipathd")
    return made


def test_settings_are_read_back(host: Host) -> None:
    host.cli.expected = [
        Call("systemctl restart chrony.service"),
        INITRAMFS,
        Call("systemctl daemon-reload"),
        Call("systemctl try-restart iscsid.service"),
        Call("systemctl reload-or-restart multipathd.service"),
    ]
    parts = settings.build_settings(HostOptions(**SETTINGS), settings.Context(host.machine, check=False))
    order = [one.command.words for part in parts for one in part.refresh]
    assert len(order) == len(host.cli.expected)
    Configuration(host.machine, parts).result(check=False)
    found = Found()
    gather_host.settings(host.machine, found)
    assert found.notes == []
    assert found.variables == {f"pve_host_{name}": value for name, value in SETTINGS.items()}


def test_each_variable_is_read_back(host: Host) -> None:
    host.put("/etc/kernel/proxmox-boot-pin", "6.17.13-2-pve\n")
    host.put("/etc/default/grub", 'GRUB_CMDLINE_LINUX_DEFAULT="quiet iommu=pt"\n')
    host.put("/etc/modprobe.d/zfs.conf", "options zfs zfs_arc_min=1024\n")
    others = {"kernel": "6.17.13-2-pve", "cmdline": ["iommu=pt"], "zfs_arc_min": "1024"}
    found = [setting.gather(host.machine) for setting in settings.SETTINGS]
    assert {name: getattr(one, name) for one in found for name in others if getattr(one, name)} == others
    assert map_variables("pve_host").keys() == {*SETTINGS, *others, "cmdline_absent"}


def test_a_machine_of_nobodys_says_nothing_but_its_time_zone(host: Host) -> None:
    host.machine.path("/etc/localtime").symlink_to("../usr/share/zoneinfo/Europe/Vienna")
    host.put("/etc/default/pve-ha-manager", "#WATCHDOG_MODULE=iTCO_wdt\n")
    found = Found()
    gather_host.settings(host.machine, found)
    assert found == Found({"pve_host_timezone": "Europe/Vienna"})


def test_what_is_not_in_force_is_left_out(host: Host) -> None:
    host.put("/etc/sysctl.d/zz-baremetal-proxmox.conf", "# x\nnet.ipv4.tcp_keepalive_time = 300\n")
    found = Found()
    gather_host.settings(host.machine, found)
    assert found.variables == {}
    (note,) = found.notes
    assert note.startswith("pve_host_sysctl: ")


@pytest.mark.parametrize(
    ("components", "url", "ceph", "variables", "notes"),
    [
        ("pve-no-subscription", OFFICIAL, "", {}, 0),
        ("pve-enterprise", "https://enterprise.proxmox.com/debian/pve", "", {"pve_host_repository": "enterprise"}, 0),
        ("pve-test", OFFICIAL, "", {"pve_host_repository": "test"}, 0),
        (
            "pve-no-subscription",
            "http://mirror.example.org/pve",
            "",
            {"pve_host_repository_url": "http://mirror.example.org/pve"},
            0,
        ),
        # two components in one entry, and the enterprise entry of the ISO that nobody turned off: the role would write
        ("pve-no-subscription pve-test", OFFICIAL, "", {"pve_host_repository": "none"}, 1),
        (
            "pve-no-subscription",
            OFFICIAL,
            PVE.format("https://enterprise.proxmox.com/debian/ceph-squid", "enterprise"),
            {"pve_host_repository": "none"},
            1,
        ),
        (
            "pve-no-subscription",
            OFFICIAL,
            PVE.format("http://download.proxmox.com/debian/ceph-squid", "no-subscription"),
            {"pve_ceph_release": "squid"},
            0,
        ),
        (
            "pve-no-subscription",
            OFFICIAL,
            PVE.format("http://mirror.example.org/debian/ceph-tentacle", "test"),
            {
                "pve_ceph_release": "tentacle",
                "pve_ceph_repository": "test",
                "pve_ceph_repository_url": "http://mirror.example.org/debian/ceph-tentacle",
            },
            0,
        ),
    ],
)
def test_where_packages_come_from(
    host: Host,
    monkeypatch: pytest.MonkeyPatch,
    components: str,
    url: str,
    ceph: str,
    variables: dict[str, Any],
    notes: int,
) -> None:
    host.put("/etc/apt/sources.list.d/debian.sources", DEBIAN.format("main"))
    host.put("/etc/apt/sources.list.d/proxmox.sources", PVE.format(url, components))
    host.put("/etc/apt/sources.list.d/ceph.sources", ceph)
    monkeypatch.setattr(host.machine, "packages", dict.fromkeys)
    about = {"debian": {"release": "trixie"}, "cpu": {"vendor": "GenuineIntel", "virtual": True}, "container": False}
    found = Found()
    gather_host.repositories(host.machine, about, found)
    assert found.variables == variables
    assert len(found.notes) == notes


def test_microcode_that_is_not_there_is_not_wanted(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    host.put("/etc/apt/sources.list.d/debian.sources", DEBIAN.format("main non-free-firmware"))
    host.put("/etc/apt/sources.list.d/proxmox.sources", PVE.format(OFFICIAL, "pve-no-subscription"))
    about = {"debian": {"release": "trixie"}, "cpu": {"vendor": "GenuineIntel", "virtual": False}, "container": False}
    for version, expected in ((None, {"pve_host_microcode": False}), ("3.20250812", {})):
        monkeypatch.setattr(
            host.machine, "packages", lambda names, version=version: dict.fromkeys(names) | {"intel-microcode": version}
        )
        found = Found()
        gather_host.repositories(host.machine, about, found)
        assert found.variables == expected


def test_links_and_votes() -> None:
    parsed = corosync.parse_conf(conf(3, 1, 2).replace("quorum_votes: 1", "quorum_votes: 2", 1))
    first = next(iter(parsed.nodes))
    local = membership.Membership(
        **{name: None for name in membership.Membership.__dataclass_fields__} | {"hostname": first, "conf": parsed}
    )
    found = Found()
    gather_host.membership(local, found)
    links = [{"number": number, "address": address} for number, address in parsed.nodes[first].links.items()]
    assert found.variables == {
        "pve_cluster_name": parsed.name,
        "pve_cluster_links": links,
        "pve_cluster_votes": 2,
    }


LINKS = [
    {"ifname": "lo", "link_type": "loopback", "address": "00:00:00:00:00:00"},
    {"ifname": "ens18", "link_type": "ether", "address": "52:54:00:00:00:18"},
]
BRIDGE = (
    "auto vmbr0\niface vmbr0 inet static\n\taddress 192.0.2.11/24\n\tgateway 192.0.2.1\n\tbridge-ports ens18\n"
    "\tbridge-stp off\n\tbridge-fd 0\n"
)


def network(root: Path, text: str) -> Found:
    (root / "etc/network").mkdir(parents=True)
    (root / "etc/network/interfaces").write_text(text)
    cli = Fake()
    cli.answers = {"ip -json -details address show": (0, json.dumps(LINKS))}
    found = Found()
    gather_host.network(NodeNetwork(Machine(root, cli)), found)
    return found


def test_the_network_as_proxmox_writes_it(tmp_path: Path) -> None:
    extra = "\tbridge-mcsnoop 0\n"
    text = f"auto lo\niface lo inet loopback\n\niface ens18 inet manual\n\n{BRIDGE}{extra}\nsource /etc/network/interfaces.d/*\n"
    found = network(tmp_path, text)
    assert [one["name"] for one in found.variables["pve_network_interfaces"]] == ["ens18", "vmbr0"]
    (note,) = found.notes
    assert "bridge-mcsnoop 0" in note


def test_a_file_without_a_source_line_is_gathered(tmp_path: Path) -> None:
    found = network(tmp_path, f"auto lo\niface lo inet loopback\n\niface ens18 inet manual\n\n{BRIDGE}")
    assert [one["name"] for one in found.variables["pve_network_interfaces"]] == ["ens18", "vmbr0"]
    assert found.notes == []


@pytest.mark.parametrize("answer", ["192.0.2.11", "127.0.1.1", None])
def test_host_names_in_links_become_addresses(monkeypatch: pytest.MonkeyPatch, answer: str | None) -> None:
    monkeypatch.setattr("socket.getaddrinfo", lambda *_args, **_more: [(0, 0, 0, "", (answer, 0))] if answer else [])
    parsed = corosync.parse_conf("nodelist {\nnode {\nring0_addr: oak\n}\n}\ntotem {\ncluster_name: wood\n}\n")
    fields = dict.fromkeys(membership.Membership.__dataclass_fields__) | {"hostname": "oak", "conf": parsed}
    found = Found()
    gather_host.membership(membership.Membership(**fields), found)
    links = {"pve_cluster_links": [{"number": 0, "address": answer}]} if answer == "192.0.2.11" else {}
    assert found.variables == {"pve_cluster_name": "wood", **links}
    assert len(found.notes) == (not links)


@pytest.mark.parametrize("text", ["totem: on\n", "totem {\nconfig_version {\n}\n}\n"])
def test_sections_and_values_of_corosync_cannot_swap_places(text: str) -> None:
    with pytest.raises(corosync.ParseError, match="be a section"):
        corosync.parse_conf(text)


def test_settings_made_by_hand_are_named(host: Host) -> None:
    host.put("/etc/chrony/chrony.conf", CHRONY)
    host.put("/etc/modprobe.d/vfio.conf", "options vfio-pci ids=10de:1b80\n")
    host.put("/etc/sysctl.d/zz-baremetal-proxmox.conf", "; a comment\nvm.swappiness = low\n")
    found = Found()
    gather_host.settings(host.machine, found)
    assert found.variables == {}
    assert any("/etc/chrony/chrony.conf" in note for note in found.notes)
    assert any("/etc/modprobe.d/vfio.conf" in note for note in found.notes)


def test_ha_of_proxmox_8_and_what_has_no_word() -> None:
    resources = [
        {"sid": "vm:100", "group": "fast", "max_restart": 2},
        {"sid": "vm:101", "group": "fast"},
        {"sid": "vm:102"},
    ]
    groups = [
        {"group": "fast", "nodes": ["pve1:2", "pve2"], "restricted": True, "nofailback": True, "comment": "x"},
        {"group": "empty", "nodes": ["pve1"]},
    ]
    rules = [
        {"rule": "off", "type": "node-affinity", "resources": ["vm:100"], "nodes": ["pve1"], "disable": True},
        {"rule": "near", "type": "resource-affinity", "resources": ["vm:100", "vm:101"], "affinity": "positive"},
        {"rule": "alone", "type": "resource-affinity", "resources": ["vm:100"], "affinity": "positive"},
    ]
    found = ha.described(resources, rules, groups)
    assert found.guests == [
        {"sid": "vm:100", "max_restart": 2, "failback": False},
        {"sid": "vm:101", "failback": False},
        {"sid": "vm:102"},
    ]
    assert found.placement == [
        {"name": "near", "how": "together", "guests": ["vm:100", "vm:101"]},
        {
            "name": "fast",
            "how": "pin",
            "guests": ["vm:100", "vm:101"],
            "nodes": ["pve1:2", "pve2"],
            "comment": "x",
        },
    ]
    assert [note.split("'")[1] for note in found.notes] == ["off", "alone", "empty"]


@pytest.mark.parametrize("value", ["", "ipmi_watchdog # of the BMC", '"ipmi_watchdog" '])
def test_default_of_ha_leaves_the_watchdog_of_a_gathered_node(host: Host, value: str) -> None:
    host.put("/etc/default/pve-ha-manager", f"WATCHDOG_MODULE={value}\n")
    gather_host.settings(host.machine, found := Found())
    assert host.settings(True, watchdog=found.variables.get("pve_host_watchdog", "softdog"))["changed"] is False


def test_files_of_removed_packages_are_left_out(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(host.machine, "packages", lambda names: dict.fromkeys(names) | {"tzdata": "2026a"})
    kept = {"pve_host_timezone": "UTC", "pve_host_swappiness": 1}
    found = Found(
        {**kept, "pve_host_multipath_wwids": ["3600a"], "pve_host_iscsi_initiator": "iqn.2026-01.org.example"}
    )
    gather_host.leave_out_removed(host.machine, found)
    assert (found.variables, len(found.notes)) == (kept, 2)


def test_test_repository_of_another_release_is_left_alone(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    host.put("/etc/apt/sources.list.d/proxmox.sources", PVE.format(OFFICIAL, "pvetest"))
    monkeypatch.setattr(host.machine, "packages", dict.fromkeys)
    about = {"debian": {"release": "trixie"}, "cpu": {"vendor": "GenuineIntel", "virtual": True}, "container": False}
    gather_host.repositories(host.machine, about, found := Found())
    assert found.variables == {"pve_host_repository": "none"}


@pytest.mark.parametrize("login", ["me:canary@mirror.invalid", "mirror.invalid/?key=canary&path="])
@pytest.mark.parametrize(("role", "unmanaged"), [("pve_host", "none"), ("pve_ceph", "manual")])
def test_mirror_with_a_secret_is_left_alone(
    host: Host, monkeypatch: pytest.MonkeyPatch, login: str, role: str, unmanaged: str
) -> None:
    url = f"https://{login}/pve" if role == "pve_host" else OFFICIAL
    host.put("/etc/apt/sources.list.d/proxmox.sources", PVE.format(url, "pve-no-subscription"))
    ceph = PVE.format(f"https://{login}/debian/ceph-squid", "no-subscription")
    host.put("/etc/apt/sources.list.d/ceph.sources", ceph)
    monkeypatch.setattr(host.machine, "packages", dict.fromkeys)
    about = {"debian": {"release": "trixie"}, "cpu": {"vendor": "GenuineIntel", "virtual": True}, "container": False}
    gather_host.repositories(host.machine, about, found := Found())
    assert found.variables[f"{role}_repository"] == unmanaged
    assert f"{role}_repository_url: a URL or a header may contain" in str(found.notes)
    assert "canary" not in str(found)


def test_outdated_addresses_of_the_name() -> None:
    about = {"hostname": "oak", "fqdn": "oak", "resolves_to": ["192.0.2.9", "192.0.2.11"], "addresses": ["192.0.2.11"]}
    found = Found()
    assert gather_host.who(about, found)["resolves_to"] == ["192.0.2.11", "192.0.2.9"]
    (note,) = found.notes
    assert "oak resolves to 192.0.2.9, which this host does not have" in note
