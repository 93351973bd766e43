# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A DVD as a package source, and a GRUB without its disk, are named before APT fails on them."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import apt_discs, grub_devices, packages
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt.options import PackageOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade.updates import offers
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade.updates.simulation import Base
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call, FakeCli

from .test_packages import APT, DPKG, UPDATE, query

DVD = "cdrom:[Debian GNU/Linux 13.2.0 _Trixie_ - Official amd64 DVD Binary-1]/"
STANZA = f"Types: deb\nURIs: {DVD}\nSuites: trixie\nComponents: main\n"
GRUB_FILES = ("/var/lib/dpkg/info/grub-pc.postinst", "/boot/grub/i386-pc/core.img")
NEW_GRUB = "Reading package lists...\nInst grub-pc [2.12-9] (2.12-9+pmx2 Proxmox:stable [amd64])\n"
SIMULATE = "apt-get --simulate"
INSTALLATION = PackageOptions(name=["chrony"], upgrade=True, record="install")


def put(machine, path, text=""):
    machine.path(path).parent.mkdir(parents=True, exist_ok=True)
    machine.path(path).write_text(text)


@pytest.fixture
def machine(tmp_path):
    found = Machine(tmp_path, FakeCli())
    for path in (*GRUB_FILES, "/dev/sda", "/dev/sdb"):
        put(found, path)
    yield found
    assert found.cli.expected == []


def debconf(devices="", empty="false"):
    text = f"* grub-pc/install_devices: {devices}".rstrip() + f"\n  grub-pc/install_devices_empty: {empty}\n"
    return Call("debconf-show grub-pc", stdout=text)


@pytest.mark.parametrize(
    ("name", "text", "found"),
    [
        ("sources.list", f"deb {DVD} trixie main\n", True),
        ("sources.list.d/dvd.list", f"  deb-src [ arch=amd64 trusted=no ] {DVD} trixie main\n", True),
        ("sources.list.d/dvd.sources", STANZA, True),
        ("sources.list", f"#deb {DVD} trixie main\ndeb http://mirror.example/cdrom trixie main\n", False),
        ("sources.list", f"deb [trusted=yes] {DVD} trixie main\n", False),
        ("sources.list.d/dvd.sources", f"{STANZA}Enabled: no\n", False),
        ("sources.list.d/dvd.sources", f"{STANZA}Trusted: yes\n", False),
        ("sources.list.d/dvd.sources.bak", STANZA, False),
    ],
)
def test_disc_sources(machine, name, text, found):
    put(machine, f"/etc/apt/{name}", text)
    assert apt_discs.files(machine) == [f"/etc/apt/{name}"] * found


@pytest.mark.parametrize(
    ("answer", "named"), [(debconf(), "no disk"), (debconf("/dev/sda, /dev/vdz", "true"), "names /dev/vdz,")]
)
def test_grub_without_its_disk(machine, answer, named):
    machine.cli.expected = [answer]
    assert named in grub_devices.problem(machine)


@pytest.mark.parametrize("answer", [debconf("/dev/sda, /dev/sdb"), debconf(empty="true")])
def test_grub_with_disks_or_deliberately_without(machine, answer):
    machine.cli.expected = [answer]
    assert grub_devices.problem(machine) is None


@pytest.mark.parametrize("path", GRUB_FILES)
def test_other_boot_loaders_are_not_checked(machine, path):
    machine.path(path).unlink()
    assert grub_devices.problem(machine) is None


def test_installation_stops_before_it_upgrades_grub(machine):
    simulation = Call(f"{SIMULATE} dist-upgrade", stdout=NEW_GRUB)
    machine.cli.expected = [Call(DPKG), query("chrony"), Call(UPDATE), debconf(), simulation, debconf()]
    with pytest.raises(ProxmoxError, match="grub-pc/install_devices"):
        packages.ensure(machine, INSTALLATION, check=False)
    assert not machine.path("/var/lib/baremetal-proxmox/install").exists()


def test_installation_without_a_new_grub_goes_on(machine):
    machine.cli.expected = [Call(DPKG), query("chrony"), Call(UPDATE), debconf()]
    for program in (SIMULATE, APT):
        machine.cli.expected += [Call(f"{program} dist-upgrade"), Call(f"{program} install chrony")]
    assert packages.ensure(machine, INSTALLATION, check=False)["installed"] == ["chrony"]


def test_earlier_failure_gets_its_cause(machine):
    machine.cli.expected = [Call(DPKG, rc=1, stdout="dpkg: error processing package grub-pc (--configure):"), debconf()]
    with pytest.raises(ProxmoxError, match="grub-pc/install_devices"):
        packages.ensure(machine, INSTALLATION, check=False)


def test_node_upgrade_stops_before_it_upgrades_grub(machine):
    machine.cli.expected = [Call(UPDATE), Call(f"{SIMULATE} --fix-broken dist-upgrade", stdout=NEW_GRUB), debconf()]
    with pytest.raises(ProxmoxError, match="grub-pc/install_devices"):
        offers.latest(packages.Apt(machine, Deadline(1)), Base.of(machine))
