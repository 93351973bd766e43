# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Answer files from variables."""

from __future__ import annotations

import re
import subprocess
import tomllib
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install.answer import answer, disk_filter, problems
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install.images import PBS, PVE
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install.server import toml

HOST: dict[str, Any] = {
    "pve_host_name": "pve1",
    "pve_host_domain": "example.org",
    "pve_host_address": "192.0.2.11",
    "pve_networks": {"management": {"cidr": "192.0.2.0/24", "gateway": "192.0.2.1"}},
    "pve_install_serial": "X7",
    "pve_install_mac": "52:54:00:AB:CD:EF",
    "pve_install_disks": ["/dev/disk/by-id/ata-DISK_A"],
    "pve_install_filesystem": "zfs",
    "pve_install_root_password": "$6$salt$hash",
    "pve_install_ssh_keys": ["ssh-ed25519 AAAA admin"],
}
BOND = [
    {"name": "eno1", "match": {"mac": "52:54:00:00:00:01"}, "pin": True},
    {"name": "bond0", "slaves": ["eno1", "eno2"]},
    {"name": "vmbr0", "bridge_ports": ["bond0"], "addresses": ["192.0.2.11/25"], "gateway": "192.0.2.5"},
]


def test_a_whole_answer() -> None:
    made = answer({**HOST, "pve_install_answer": {"global": {"keyboard": "de"}, "disk-setup": {"zfs": {"hdsize": 80}}}})
    assert tomllib.loads(toml(made)) == made
    assert made == {
        "global": {
            "fqdn": "pve1.example.org",
            "country": "us",
            "keyboard": "de",
            "mailto": "root@pve1.example.org",
            "timezone": "UTC",
            "root-password-hashed": "$6$salt$hash",
            "root-ssh-keys": ["ssh-ed25519 AAAA admin"],
            "reboot-mode": "power-off",
        },
        "network": {
            "source": "from-answer",
            "cidr": "192.0.2.11/24",
            "gateway": "192.0.2.1",
            "dns": "192.0.2.1",
            "filter": {"ID_NET_NAME_MAC": "*525400abcdef"},
        },
        "disk-setup": {
            "filesystem": "zfs",
            "filter": {"ID_SERIAL": "DISK_A"},
            "filter-match": "any",
            "zfs": {"raid": "raid0", "hdsize": 80},
        },
    }


def test_texts_of_all_kinds_are_toml() -> None:
    texts = ['a "quote"', "back\\slash", "new\nline", "Zürich 🦄", "\x01"]
    assert tomllib.loads(toml({"one": {"texts": texts, "deep": {"a": {"b": True, "c": 1.5}}}})) == {
        "one": {"texts": texts, "deep": {"a": {"b": True, "c": 1.5}}}
    }


@pytest.mark.parametrize("password", ["$more$money", "pä'ss \"word\\"])
def test_plain_password_is_hashed(password: str) -> None:
    made = answer({**HOST, "pve_install_root_password": password})["global"]
    assert [key for key in made if "password" in key] == ["root-password-hashed"]
    salt = made["root-password-hashed"].removeprefix("$6$").rpartition("$")[0]
    command = ["openssl", "passwd", "-6", "-salt", salt, "-stdin"]
    expected = subprocess.run(command, input=password, capture_output=True, text=True, check=True).stdout
    assert made["root-password-hashed"] == expected.strip()


def test_without_a_password_there_is_one_that_nobody_knows() -> None:
    given = {**HOST, "pve_install_root_password": ""}
    first, second = (answer(given)["global"]["root-password-hashed"] for _ in range(2))
    assert first.startswith("$6$")
    assert first != second


@pytest.mark.parametrize(
    "interfaces, nic",
    [
        (BOND, {"ID_NET_NAME_MAC": "*525400000001"}),
        (BOND[1:], {"INTERFACE": "eno1"}),
        ([{"name": "nic0", "match": {"pci": "0000:01:00.0"}}, *BOND[1:]], {"INTERFACE": "eno1"}),
        ([{"name": "eno1", "match": {"pci": "0000:01:00.0"}}, *BOND[1:]], {"ID_PATH": "pci-0000:01:00.0"}),
        ([{"name": "eno3", "addresses": ["192.0.2.11/25"], "gateway": "192.0.2.5"}], {"INTERFACE": "eno3"}),
    ],
)
def test_the_network_from_the_interfaces(interfaces: list[dict[str, Any]], nic: dict[str, str]) -> None:
    given = {**HOST, "pve_install_mac": "", "pve_network_interfaces": interfaces, "pve_network_state": "overridden"}
    assert list(problems(given)) == []
    made = answer(given)["network"]
    assert (made["cidr"], made["gateway"], made["filter"]) == ("192.0.2.11/25", "192.0.2.5", nic)


@pytest.mark.parametrize(
    "names, properties",
    [
        (["ata-A_1", "ata-A_2"], {"ID_SERIAL": "A_1", "DEVLINKS": "*/dev/disk/by-id/ata-A_2*"}),
        (["nvme-A_1", "wwn-0x5"], {"ID_SERIAL": "A_1*", "ID_WWN_WITH_EXTENSION": "0x5"}),
        (["scsi-SACME_1", "scsi-35000"], {"ID_SERIAL": "35000", "DEVLINKS": "*/dev/disk/by-id/scsi-SACME_1*"}),
        (["nvme-nvme.8086-42-00000001", "ata-A"], {"ID_WWN": "nvme.8086-42-00000001", "ID_SERIAL": "A"}),
        (["nvme-uuid.12-34", "ata-A"], {"ID_WWN": "uuid.12-34", "ID_SERIAL": "A"}),
        (["nvme-eui.0025", "nvme-eui.0026"], {"ID_WWN": "eui.0025", "DEVLINKS": "*/dev/disk/by-id/nvme-eui.0026*"}),
    ],
)
def test_a_mirror(names: list[str], properties: dict[str, str]) -> None:
    disks = [f"/dev/disk/by-id/{name}" for name in names]
    assert disk_filter(disks) == properties
    assert answer({**HOST, "pve_install_disks": disks})["disk-setup"]["zfs"] == {"raid": "raid1"}


CASES: list[tuple[dict[str, Any], str]] = [
    (
        {"pve_install_serial": "", "pve_install_mac": "", "pve_network_interfaces": BOND},
        "pve_install_serial: required to recognize the machine",
    ),
    ({"pve_install_dns": "dns.example.org"}, "pve_install_dns: expected one IP address"),
    ({"pve_install_dns": "192.0.2.1,192.0.2.2"}, "pve_install_dns: expected one IP address"),
    ({"pve_host_name": "101"}, "pve_host_name: the installer refuses a name that has only digits"),
    ({"pve_install_disks": ["/dev/disk/by-id/ata-A-part1"]}, "pve_install_disks[0]: expected a whole disk"),
    ({"pve_install_mac": "52:54"}, "pve_install_mac: expected a MAC address"),
    ({"pve_install_mac": ""}, "pve_install_mac: required, because pve_network_interfaces has no NIC for 192.0.2.11"),
    ({"pve_networks": {}}, "pve_networks: no gateway for 192.0.2.11"),
    ({"pve_install_disks": []}, "pve_install_disks: required: the disks for the system, which the installer erases"),
    (
        {"pve_install_disks": ["/dev/sda"]},
        "pve_install_disks[0]: expected a path such as /dev/disk/by-id/…, found '/dev/sda'",
    ),
    ({"pve_install_disks": HOST["pve_install_disks"] * 2}, "pve_install_disks: the same disk twice"),
    (
        {"pve_install_disks": ["/dev/disk/by-id/scsi-SA", "/dev/disk/by-id/scsi-SB"]},
        "pve_install_disks: the installer cannot find two disks by names of this kind",
    ),
    (
        {"pve_install_disks": [f"/dev/disk/by-id/ata-{one}" for one in "ab"], "pve_install_filesystem": "ext4"},
        "pve_install_disks: ext4 takes at most 1, found 2",
    ),
    ({"pve_install_root_password": "$6$salt$hash\n"}, "pve_install_root_password: has a line end"),
    ({"pve_install_root_password": "short"}, "pve_install_root_password: expected at least 8 characters, or a hash"),
    ({"pve_install_ssh_keys": []}, "pve_install_ssh_keys: required, because there are no keys in ~/.ssh"),
    ({"pve_install_answer": {"global": {"keybord": "de"}}}, "pve_install_answer.global.keybord: unknown option"),
    (
        {"pve_install_answer": {"disk-setup": {"zfs": "raid1"}}},
        "pve_install_answer.disk-setup.zfs: expected a dictionary",
    ),
    # in YAML, no is a boolean
    (
        {"pve_install_answer": {"global": {"country": False}, "disk-setup": {"zfs": {"ashift": 13}}}},
        "pve_install_answer.global.country: expected text, found False. Put the value in quotes",
    ),
    (
        {
            "pve_install_disks": [],
            "pve_install_answer": {"disk-setup": {"filter": {"ID_SERIAL_SHORT": 12}, "zfs": {"raid": "raid0"}}},
        },
        "pve_install_answer.disk-setup.filter.ID_SERIAL_SHORT: expected text, found 12",
    ),
    (
        {"pve_install_disks": [], "pve_install_answer": {"disk-setup": {"filter": {"ID_MODEL": "A*"}}}},
        "pve_install_answer.disk-setup.zfs.raid: required with a filter",
    ),
]


@pytest.mark.parametrize("changed, problem", CASES, ids=[problem.partition(" ")[0] for _changed, problem in CASES])
def test_a_problem(changed: dict[str, Any], problem: str, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    assert list(problems(HOST)) == []
    (found,) = problems({**HOST, **changed})
    assert str(found).startswith(problem)


def test_a_tagged_vlan_is_worth_a_warning() -> None:
    vlan = [{"name": "vmbr0", "bridge_ports": ["eno1"]}, {"name": "vmbr0.10", "addresses": ["192.0.2.11/24"]}]
    (found,) = problems({**HOST, "pve_install_mac": "", "pve_network_interfaces": vlan})
    assert found.warning
    assert "tagged VLAN" in found.problem


def test_keys_of_whoever_runs_ansible(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / ".ssh").mkdir()
    (tmp_path / ".ssh/id_ed25519.pub").write_text("ssh-ed25519 BBBB me\n")
    assert answer({**HOST, "pve_install_ssh_keys": ""})["global"]["root-ssh-keys"] == ["ssh-ed25519 BBBB me"]


@pytest.mark.parametrize(
    "filesystem, options, problem",
    [
        ("zfs", "global: {keyboard: us}", "global.keyboard: expected one of de, de-ch, dk, en-gb, en-us"),
        ("zfs", "global: {country: DE}", "global.country: expected a lowercase country code"),
        ("zfs", "global: {country: uk}", "global.country: expected a lowercase country code"),
        ("zfs", "global: {mailto: root}", "global.mailto: expected an email address"),
        ("zfs", "global: {mailto: mail@example.invalid}", "global.mailto: expected an email address"),
        ("zfs", "global: {subscription-key: canary}", "global.subscription-key: expected a Proxmox VE subscription"),
        ("zfs", "disk-setup: zfs", "disk-setup: expected a dictionary"),
        ("zfs", "disk-setup: {zfs: {raid: mirror}}", "disk-setup.zfs.raid: expected one of raid0, raid1"),
        ("zfs", "disk-setup: {zfs: {raid: raid1}}", "disk-setup.zfs.raid: raid1 needs at least 2 disks"),
        ("zfs", "disk-setup: {zfs: {ashift: 4096}}", "disk-setup.zfs.ashift: expected an integer from 9 to 16"),
        ("zfs", "disk-setup: {zfs: {copies: 2.0}}", "disk-setup.zfs.copies: expected 1, 2 or 3"),
        ("zfs", "disk-setup: {zfs: {hdsize: 80G}}", "disk-setup.zfs.hdsize: expected a number of GiB"),
        ("zfs", "disk-setup: {zfs: {checksum: 'off'}}", "disk-setup.zfs.checksum: expected one of"),
        ("zfs", "disk-setup: {lvm: {swapsize: 8}}", "disk-setup.lvm: not valid for the file system zfs"),
        ("zfs", "disk-setup: {filter-match: all}", "disk-setup.filter-match: all could select other disks"),
        ("xfs", "disk-setup: {zfs: {}}", "disk-setup.zfs: not valid for the file system xfs"),
        ("ext4", "disk-setup: {lvm: {hdsize: 15, swapsize: 8}}", "disk-setup.lvm.swapsize: expected at most half"),
        ("btrfs", "disk-setup: {btrfs: {compress: lz4}}", "disk-setup.btrfs.compress: expected one of"),
        ("zfs", "first-boot: {}", "first-boot.source: required"),
        ("zfs", "first-boot: {source: from-url}", "first-boot.url: required"),
        ("zfs", "first-boot: {source: from-url, url: canary}", "first-boot.url: expected an HTTP"),
    ],
)
def test_options_that_the_installer_rejects(filesystem: str, options: str, problem: str) -> None:
    (found,) = problems({**HOST, "pve_install_filesystem": filesystem, "pve_install_answer": yaml.safe_load(options)})
    assert str(found).startswith(f"pve_install_answer.{problem}")
    assert "canary" not in str(found)


def test_options_that_the_installer_accepts() -> None:
    options = {
        "global": {"keyboard": "no", "country": "gb", "mailto": "it+pve@example.org"},
        "disk-setup": {"filter": {"ID_MODEL": "A[12]*"}, "zfs": {"raid": "RAIDZ-2", "hdsize": 80.5, "compress": "on"}},
        "first-boot": {"source": "from-url", "url": "https://example.org/a", "cert-fingerprint": ":".join(["AB"] * 32)},
    }
    given = {**HOST, "pve_install_disks": [], "pve_install_dns": "2001:db8::1", "pve_install_answer": options}
    assert list(problems(given)) == []


LACP = {"members": ["52:54:00:00:00:01", "52:54:00:00:00:02"], "mode": "802.3ad", "hash-policy": "layer3+4"}


def test_bond_and_vlan_of_the_installer() -> None:
    network = {"bond": LACP, "vlan": {"vid": 20}}
    given = {**HOST, "pve_install_answer": {"network": network}}
    assert list(problems(given)) == []
    assert tomllib.loads(toml(answer(given)))["network"] == {**answer(HOST)["network"], **network}


@pytest.mark.parametrize(
    ("network", "path"),
    [
        ({"vlan": {"vid": 1}}, "vlan.vid"),
        ({"vlan": {}}, "vlan.vid"),
        ({"bond": {**LACP, "members": LACP["members"][:1] * 2}}, "bond.members"),
        ({"bond": {**LACP, "members": ["eno1", "52:54:00:00:00:02"]}}, "bond.members[0]"),
        ({"bond": {**LACP, "members": "52:54:00:00:00:01"}}, "bond.members"),
        ({"bond": {**LACP, "mode": "802x3ad"}}, "bond.mode"),
        ({"bond": {"members": LACP["members"]}}, "bond.mode"),
        ({"bond": {**LACP, "primary-interface": "52:54:00:00:00:01"}}, "bond.primary-interface"),
        (
            {"bond": {**LACP, "mode": "active-backup", "primary-interface": "52:54:00:00:00:03"}},
            "bond.primary-interface",
        ),
        ({"bond": {**LACP, "filter": {"ID_NET_DRIVER": "ice"}}}, "bond.members"),
        ({"bond": {"mode": "802.3ad", "filter": {}}}, "bond.members"),
        ({"bond": {"mode": "802.3ad", "filter": {"driver": "ice"}}}, "bond.filter.driver"),
        ({"bond": {**LACP, "filter-match": "all"}}, "bond.filter-match"),
        ({"cidr": "192.0.2.1/24"}, "cidr"),
    ],
)
def test_a_network_that_the_installer_refuses(network, path) -> None:
    found = problems({**HOST, "pve_install_answer": {"network": network}})
    assert [one.path for one in found] == [f"pve_install_answer.network.{path}"]


def through(nic):
    bridge = {"name": "vmbr0", "bridge_ports": [nic["name"]], "addresses": ["192.0.2.11/24"]}
    return {**HOST, "pve_install_mac": "", "pve_network_interfaces": [{"type": "eth", **nic}, bridge]}


@pytest.mark.parametrize(
    "nic, properties",
    [
        ({"name": "lan", "match": {"pci": "0000:AF:00.1"}}, {"ID_PATH": "pci-0000:af:00.1"}),
        ({"name": "lan", "match": {"mac": "52-54-00-AA-00-01"}}, {"ID_NET_NAME_MAC": "*525400aa0001"}),
        ({"name": "enp2s0f1np1"}, {"INTERFACE": "enp2s0f1np1", "ID_NET_NAME_PATH": "enp2s0f1np1"}),
        ({"name": "enxaabbccddeeff"}, {"INTERFACE": "enxaabbccddeeff", "ID_NET_NAME_MAC": "enxaabbccddeeff"}),
    ],
)
def test_a_nic_as_udev_writes_it(nic, properties):
    assert list(problems(through(nic))) == []
    assert answer(through(nic))["network"]["filter"] == properties


@pytest.mark.parametrize(
    "given, path",
    [
        *((through({"name": name}), "pve_network_interfaces") for name in ("nic1", "lan", "enmgmt0", "ensan0")),
        ({**HOST, "pve_host_name": "pve_1"}, "pve_host_name"),
        ({**HOST, "pve_host_domain": "example.org."}, "pve_host_domain"),
        ({**HOST, "pve_host_domain": "abcd." * 50 + "org"}, "pve_host_domain"),
    ],
)
def test_what_only_the_installer_refuses_does_not_stop_other_playbooks(given, path):
    assert [(one.path, one.warning) for one in problems(given)] == [(path, False)]
    assert [(one.path, one.warning) for one in problems(given, installing=False)] == [(path, True)]


@pytest.mark.parametrize("method", ["pxe", "http", "stick"])
def test_a_factory_serial_number_would_erase_other_machines(method):
    given = through({"name": "eno1"}) | {"pve_install_serial": "0123456789", "pve_install_root_password": "$6$ab$cd"}
    assert list(problems(given)) == []
    assert [one.path for one in problems(given | {"pve_install_method": method})] == ["pve_install_serial"]
    assert list(problems(given | {"pve_install_method": method, "pve_install_mac": HOST["pve_install_mac"]})) == []


def test_every_character_of_a_text_is_valid_toml():
    made = answer({**HOST, "pve_install_ssh_keys": ["".join(map(chr, range(1, 300)))]})
    assert tomllib.loads(toml(made)) == made


def selects(names, properties):
    wanted = disk_filter([f"/dev/disk/by-id/{name}" for name in names])
    return any(fnmatchcase(properties.get(key, ""), pattern) for key, pattern in wanted.items())


def behind_sas(number, rules):
    """The properties of a SATA disk behind a SAS controller, with or without the udev rules of sg3-utils."""
    serial, wwn = f"K7Q2ZC{number}", f"5000c500a1b2c3d{number}"
    found = {"ID_WWN": f"0x{wwn}", "ID_WWN_WITH_EXTENSION": f"0x{wwn}"}
    if rules:
        found |= {"ID_SERIAL": f"3{wwn}", "ID_SERIAL_SHORT": wwn, "ID_SCSI_SERIAL": serial, "SCSI_IDENT_SERIAL": serial}
    else:
        found |= {"ID_SERIAL": f"ACME_D120_{serial}", "ID_SERIAL_SHORT": serial}
    own = f"{'scsi' if rules else 'ata'}-{found['ID_SERIAL']}"
    return found | {"DEVLINKS": f"/dev/disk/by-id/{own} /dev/disk/by-id/wwn-0x{wwn}"}


SATA_NAMES = ("ata-ACME_D120_K7Q2ZC", "scsi-35000c500a1b2c3d", "wwn-0x5000c500a1b2c3d")


@pytest.mark.parametrize("rules", [False, True])
@pytest.mark.parametrize("second", [*SATA_NAMES, "scsi-SATA_ACME_D120_K7Q2ZC"])
@pytest.mark.parametrize("first", SATA_NAMES)
def test_the_installer_finds_sata_disks_with_any_udev_rules(first, second, rules):
    found = [selects([f"{first}1", f"{second}2"], behind_sas(number, rules)) for number in (1, 2, 3)]
    assert found == [True, True, False]


@pytest.mark.parametrize("serial", ["0000000000", "0123456789", "A1"])
def test_a_serial_number_that_other_disks_may_have_selects_nothing(serial):
    assert not selects([f"ata-ACME_{serial}"], {"ID_SCSI_SERIAL": serial})


@pytest.mark.parametrize("encoding", ["utf-8", "latin-1"])
def test_the_answer_has_only_ascii(encoding, monkeypatch, tmp_path):
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / ".ssh").mkdir()
    (tmp_path / ".ssh/id_ed25519.pub").write_text("ssh-ed25519 BBBB jürgen@büro\n", encoding=encoding)
    own = answer({**HOST, "pve_install_ssh_keys": [], "pve_install_root_password": "$6$größer-als"})
    assert (own["global"]["root-ssh-keys"], toml(own).isascii()) == (["ssh-ed25519 BBBB"], True)
    given = {**HOST, "pve_install_ssh_keys": ['from="192.0.2.1" ssh-rsa CCCC 🦄\n# Büro\nssh-rsa DDDD me']}
    assert list(problems(given)) == []
    assert answer(given)["global"]["root-ssh-keys"] == ['from="192.0.2.1" ssh-rsa CCCC\n\nssh-rsa DDDD me']
    (found,) = problems({**HOST, "pve_install_ssh_keys": ['command="echo ü" ssh-rsa CCCC']})
    assert (found.path, found.warning) == ("pve_install_ssh_keys", False)


@pytest.mark.parametrize(
    ("product", "key", "is_valid"),
    [
        (PVE, "pve2c-0123456789", True),
        (PVE, "pve2c-arm-0123456789", False),
        (PVE, "pbsc-0123456789", False),
        (PBS, "pbsc-0123456789", True),
        (PBS, "pbss-arm-0123456789", False),
        (PBS, "pve2c-0123456789", False),
    ],
)
def test_each_product_has_its_subscription_keys(product, key, is_valid):
    found = list(problems({**HOST, "pve_install_answer": {"global": {"subscription-key": key}}}, product))
    assert (found == []) is is_valid


def test_a_filter_selects_the_members_of_a_bond():
    bond = {"filter": {"ID_NET_DRIVER": "ice"}, "filter-match": "all", "mode": "active-backup"}
    bond["primary-interface"] = "52:54:00:00:00:01"
    given = {**HOST, "pve_install_mac": "", "pve_install_answer": {"network": {"bond": bond}}}
    assert list(problems(given)) == []
    made = tomllib.loads(toml(answer(given)))["network"]
    assert (made["bond"], "filter" in made) == (bond, False)


ADDRESS = {"addresses": ["192.0.2.11/24"], "gateway": "192.0.2.1"}
BRIDGE = {"name": "vmbr0", "bridge_ports": ["eno1"], "bridge_vlan_aware": True}
TAGGED = [
    [BRIDGE, {"name": "vmbr0.20", **ADDRESS}],
    [{"name": "vmbr0", "bridge_ports": ["eno1.20"], **ADDRESS}],
    [BRIDGE, {"name": "lan", "vlan_raw_device": "vmbr0", "vlan_id": 20, **ADDRESS}],
    [
        {"name": "vmbr0", "type": "OVSBridge", "ovs_ports": ["mgmt", "eno1"]},
        {"name": "mgmt", "type": "OVSIntPort", "ovs_bridge": "vmbr0", "ovs_tag": 20, **ADDRESS},
    ],
]


@pytest.mark.parametrize("mac", ["", HOST["pve_install_mac"]])
@pytest.mark.parametrize("interfaces", TAGGED)
def test_the_tag_is_compared_however_the_nic_is_named(interfaces, mac):
    given = {**HOST, "pve_install_mac": mac, "pve_network_interfaces": interfaces, "pve_network_state": "overridden"}
    (found,) = problems(given)
    assert (found.warning, "vid to 20" in found.hint, "untagged network in any case" in found.hint) == (True,) * 3
    assert list(problems({**given, "pve_install_answer": {"network": {"vlan": {"vid": 20}}}})) == []
    (found,) = problems({**given, "pve_install_answer": {"network": {"vlan": {"vid": 30}}}})
    assert (found.path, found.warning) == ("pve_install_answer.network.vlan.vid", False)


@pytest.mark.parametrize("tag", [1, -1, 4095, "a"])
def test_an_impossible_tag_for_dhcp(tag):
    assert [one.path for one in problems({**HOST, "pve_install_dhcp_vlan": tag})] == ["pve_install_dhcp_vlan"]


TWO_NICS = {"name": "bond0", "slaves": ["eno1", "eno2"]}
TAG = {"vlan": {"vid": 10}}


@pytest.mark.parametrize(
    ("product", "network", "interfaces", "missing"),
    [
        (PBS, {}, [{**TWO_NICS, **ADDRESS}], [{"name": "eno1"}]),
        (PBS, {}, [{**BRIDGE, **ADDRESS}], [{"name": "eno1"}]),
        (PBS, {}, [{"name": "eno1", **ADDRESS}], []),
        (PBS, {"bond": LACP}, [{**TWO_NICS, **ADDRESS}], []),
        (PBS, {"bond": LACP, **TAG}, [TWO_NICS, {"name": "bond0.10", **ADDRESS}], []),
        (PVE, {}, [{"name": "eno1", **ADDRESS}], [{"name": "vmbr0", "state": "absent"}]),
        (PVE, {}, [{**TWO_NICS, **ADDRESS}], [{"name": "vmbr0", "state": "absent"}]),
        (PVE, {}, [{**BRIDGE, "name": "vmbr1", **ADDRESS}], [{"name": "vmbr0", "state": "absent"}]),
        (PVE, {}, [TWO_NICS, {**BRIDGE, "bridge_ports": ["bond0"], **ADDRESS}], []),
        (PVE, {}, [{"name": "vmbr1", "bridge_ports": ["eno2"]}], []),
        (PVE, {"bond": LACP}, [{**BRIDGE, **ADDRESS}], [{"name": "bond0", "state": "absent"}]),
        (PVE, TAG, [BRIDGE, {"name": "vmbr0.10", **ADDRESS}], []),
        (
            PVE,
            TAG,
            [BRIDGE, {"name": "vlan10", "vlan_raw_device": "vmbr0", **ADDRESS}],
            [{"name": "vmbr0.10", "state": "absent"}],
        ),
    ],
)
def test_the_first_site_yml_can_take_over_the_network(product, network, interfaces, missing):
    given = {**HOST, "pve_install_answer": {"network": network}, "pve_network_interfaces": interfaces}
    found = list(problems(given, product))
    assert [yaml.safe_load(item) for one in found for item in re.findall(r"{.*?}", one.hint)] == missing
    assert [(one.path, one.warning) for one in found] == [(product.own("pve_network_interfaces"), False)] * len(missing)
    assert all(one.warning for one in problems(given, product, installing=False))
    assert list(problems({**given, "pve_network_interfaces": [*interfaces, *missing]}, product)) == []
    assert list(problems({**given, "pve_network_state": "overridden"}, product)) == []
