# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module node_upgrade, on a machine that was booted at 1000 s, and whose commands are listed."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import NotInstalled
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade import release, upgrade
from ansible_collections.baremetal.proxmox.plugins.modules import node_upgrade as module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call, FakeCli
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.node.fake_apt import inst, remv
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_packages import APT, DPKG, UPDATE

PLAN = """Reading package lists...
Remv os-prober [1.81]
Inst pve-manager [9.2.10] (9.2.11 Proxmox:stable [all])
Inst proxmox-kernel-6.17.13-2-pve-signed (6.17.13-2 Proxmox:stable [amd64]) []
Conf pve-manager (9.2.11 Proxmox:stable [all])
"""
SIMULATE = "apt-get --simulate --fix-broken dist-upgrade"
KERNEL = "proxmox-kernel-6.17.13-2-pve-signed"

NIC = {"ifname": "enp5s0", "link_type": "ether", "address": "bc:24:11:00:00:01"}


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    found = Machine(tmp_path, FakeCli())
    monkeypatch.setattr(upgrade, "Machine", lambda: found)
    monkeypatch.setattr(upgrade, "require_root", lambda: None)
    ticks = os.sysconf("SC_CLK_TCK")
    write(found, "/proc/stat", "cpu 1\nbtime 900\n")
    write(found, "/proc/1/stat", f"1 (systemd) {' '.join(['0'] * 19)} {100 * ticks} 0\n")
    write(found, "/proc/1/maps", "7f0 r-xp 0 08:01 1 /usr/lib/x86_64-linux-gnu/libc.so.6\n")
    for process, space in (("self", 1), ("1", 1), ("20", 1), ("30", 2)):
        (tmp_path / f"proc/{process}/ns").mkdir(parents=True, exist_ok=True)
        (tmp_path / f"proc/{process}/ns/pid").symlink_to(f"pid:[{space}]")
    for name in ("20", "30"):
        write(found, f"/proc/{name}/comm", f"program{name}\n")
    installed(found, "intel-microcode", 500)
    installed(found, "jq", 2000)
    return found


def write(machine: Machine, path: str, text: str) -> None:
    machine.path(path).parent.mkdir(parents=True, exist_ok=True)
    machine.path(path).write_text(text)


def installed(machine: Machine, name: str, time: int) -> None:
    path = f"/var/lib/dpkg/info/{name}.list"
    write(machine, path, "")
    os.utime(machine.path(path), (time, time))


def run(machine: Machine, monkeypatch: Any, *calls: Call, **arguments: Any) -> dict[str, Any]:
    assert isinstance(machine.cli, FakeCli)
    machine.cli.expected = list(calls)
    result = run_module(monkeypatch, lambda _connect: module.main(), arguments)
    assert machine.cli.expected == []
    return result


def test_a_new_kernel_requires_a_reboot(machine: Machine, monkeypatch: Any) -> None:
    plan = Call(SIMULATE, stdout=PLAN)
    predicted = run(machine, monkeypatch, Call(UPDATE), plan, _ansible_check_mode=True)
    assert predicted["reboot_required"] == [f"{KERNEL} 6.17.13-2"]
    upgraded = Call(f"{APT} dist-upgrade", effect=lambda: installed(machine, KERNEL, 2000))
    made = run(machine, monkeypatch, Call(DPKG), Call(UPDATE), plan, upgraded)
    assert made["reboot_required"] == [f"{KERNEL} was installed after the last boot"]
    assert (made["changed"], made["removed"]) == (True, ["os-prober"])
    assert made["packages"] == [
        {"name": "pve-manager", "from": "9.2.10", "to": "9.2.11"},
        {"name": KERNEL, "from": None, "to": "6.17.13-2"},
    ]
    again = run(machine, monkeypatch, Call(DPKG), Call(UPDATE), Call(SIMULATE, stdout="Reading\n"))
    assert (again["changed"], again["reboot_required"]) == (False, made["reboot_required"])


def test_replaced_libraries_require_a_reboot(machine: Machine, monkeypatch: Any) -> None:
    for name in ("20", "30"):
        write(machine, f"/proc/{name}/maps", "7f0 r-xp 0 08:01 1 /usr/lib/libssl.so.3 (deleted)\n")
    result = run(machine, monkeypatch, Call(DPKG), Call(UPDATE), Call(SIMULATE))
    # the other one is in a container
    assert result["reboot_required"] == ["program20: uses replaced libraries"]


def test_a_disabled_network_is_an_obstacle_to_the_reboot(machine, monkeypatch):
    calls = Call(UPDATE), Call(SIMULATE, stdout=PLAN)
    assert "reboot_obstacle" not in run(machine, monkeypatch, *calls, _ansible_check_mode=True)
    machine.cli.networking = "disabled"
    assert "networking.service" in run(machine, monkeypatch, *calls, _ansible_check_mode=True)["reboot_obstacle"]
    assert "reboot_obstacle" not in run(machine, monkeypatch, Call(UPDATE), Call(SIMULATE), _ansible_check_mode=True)


def test_power_cut_while_dpkg_configures(machine, monkeypatch):
    status = "/var/lib/dpkg/status"
    write(machine, status, f"Package: {KERNEL}\nStatus: install ok half-configured\n")
    os.utime(machine.path(status), (800, 800))
    installed(machine, KERNEL, 800)
    reasons = ["it was booted with half-installed packages"]
    plan = Call(SIMULATE, stdout=f"Conf {KERNEL} (6.17.13-2 Proxmox:stable [amd64])\n")
    predicted = run(machine, monkeypatch, Call(UPDATE), plan, _ansible_check_mode=True)
    configure = Call(DPKG, effect=lambda: write(machine, status, ""))
    made = run(machine, monkeypatch, configure, Call(UPDATE), Call(SIMULATE))
    for result in (predicted, made):
        assert (result["changed"], result["unfinished"], result["reboot_required"]) == (True, True, reasons)
    again = run(machine, monkeypatch, Call(DPKG), Call(UPDATE), Call(SIMULATE))
    assert (again["changed"], again["reboot_required"]) == (False, reasons)


def test_release_of_ceph_is_not_changed(machine, monkeypatch):
    for path in ("/usr/bin/ceph-mon", "/etc/pve/ceph.conf"):
        write(machine, path, "")
    plan = Call(SIMULATE, stdout=inst("ceph-base", "18.2.7-pve1", "19.2.3-pve1"))
    assert "would change Ceph from reef to squid" in run(machine, monkeypatch, Call(DPKG), Call(UPDATE), plan)["msg"]
    write(machine, "/etc/pve/priv/baremetal-proxmox-ceph-upgrade.json", '{"release": "squid", "noout": false}')
    assert "the upgrade of Ceph to squid is unfinished" in run(machine, monkeypatch)["msg"]


def test_proxmox_ve_is_never_removed(machine: Machine, monkeypatch: Any) -> None:
    plan = Call(SIMULATE, stdout=remv("proxmox-ve", "9.2.0") + remv("pve-manager", "9.2.10"))
    result = run(machine, monkeypatch, Call(DPKG), Call(UPDATE), plan)
    assert result["msg"].startswith("The upgrade would remove proxmox-ve and 1 other packages. Check the repositories")


class TestNextRelease:
    """From Debian 12 to 13."""

    TRY = (
        " -o Dir::Etc::SourceList=/var/cache/baremetal-proxmox/sources.list"
        " -o Dir::Etc::SourceParts=/var/cache/baremetal-proxmox/sources.list.d"
        " -o Dir::State::Lists=/var/cache/baremetal-proxmox/lists -o Dir::Cache::PkgCache= -o Dir::Cache::SrcPkgCache="
    )
    DEBIAN = "Types: deb\nURIs: http://mirror/bookworm/debian\nSuites: bookworm\n bookworm-updates\nComponents: main\n"
    LINES = (
        "deb http://download.proxmox.com/debian/pve bookworm pve-no-subscription # Proxmox\n"
        "# deb http://old.example bookworm main\n"
        "deb [arch=amd64] http://agent.example/apt stable main\n"
    )
    CHECK = Call("pve8to9 --full", stdout="\x1b[32mPASS: all packages up-to-date\n\x1b[0m= SUMMARY =\n")
    VERSIONS = Call(
        "dpkg-query --show --showformat ${Package}\t${Version}\t${db:Status-Status}\n pve-manager proxmox-backup-server",
        stdout="pve-manager\t8.4.14\tinstalled\n",
    )

    @pytest.fixture
    def old(self, machine: Machine, monkeypatch: pytest.MonkeyPatch) -> Machine:
        write(machine, "/etc/apt/sources.list", self.LINES)
        write(machine, "/etc/apt/sources.list.d/debian.sources", self.DEBIAN)
        monkeypatch.setattr(Machine, "links", lambda _self: [NIC])
        card = machine.path("/sys/devices/pci0000:00/0000:05:00.0")
        card.mkdir(parents=True)
        machine.path("/sys/class/net/enp5s0").mkdir(parents=True)
        machine.path("/sys/class/net/enp5s0/device").symlink_to(card)
        return machine

    def calls(self, check: Call, *more: Call) -> list[Call]:
        return [Call(DPKG), Call(UPDATE), Call(SIMULATE), self.VERSIONS, check, *more]

    def test_everything_is_tried_first(self, old: Machine, monkeypatch: Any) -> None:
        tried = [Call(UPDATE + self.TRY), Call(SIMULATE + self.TRY, stdout=PLAN)]
        enterprise = "Types: deb\nURIs: https://enterprise\nSuites: trixie\nComponents: pve-enterprise"
        added = "/etc/apt/sources.list.d/pve-enterprise.sources"
        upgraded = [Call(UPDATE), Call(f"{APT} dist-upgrade", effect=lambda: write(old, added, f"{enterprise}\n"))]
        result = run(old, monkeypatch, *self.calls(self.CHECK, *tried, *upgraded), release="trixie")
        assert old.read(added) == f"{enterprise}\nEnabled: no\n"
        assert (result["changed"], len(result["packages"])) == (True, 2)
        assert old.read("/etc/apt/sources.list") == self.LINES.replace(
            "deb http://download.proxmox.com/debian/pve bookworm",
            "deb [signed-by=/usr/share/keyrings/proxmox-archive-keyring.gpg] http://download.proxmox.com/debian/pve trixie",
        )
        new = self.DEBIAN.replace("Suites: bookworm\n bookworm-updates", "Suites: trixie\n trixie-updates")
        assert old.read("/etc/apt/sources.list.d/debian.sources") == new
        named = old.read("/usr/local/lib/systemd/network/50-pmx-enp5s0.link")
        assert named == "[Match]\nMACAddress=bc:24:11:00:00:01\nType=ether\n\n[Link]\nName=enp5s0\n"
        again = run(old, monkeypatch, Call(DPKG), Call(UPDATE), Call(SIMULATE), release="trixie")
        assert again["changed"] is False

    def test_check_that_breaks_off_ends_it(self, old, monkeypatch):
        check = Call("pve8to9 --full", stdout="PASS: all packages up-to-date\n")
        assert "pve8to9 has not finished" in run(old, monkeypatch, *self.calls(check), release="trixie")["msg"]
        assert old.read("/etc/apt/sources.list") == self.LINES

    def test_missing_check_ends_it(self, old, monkeypatch):
        def miss():
            raise NotInstalled("pve8to9 is not installed.")

        check = Call("pve8to9 --full", effect=miss)
        assert "8.4.14 has no pve8to9" in run(old, monkeypatch, *self.calls(check), release="trixie")["msg"]
        assert old.read("/etc/apt/sources.list") == self.LINES

    def test_failures_of_the_check_end_it(self, old: Machine, monkeypatch: Any) -> None:
        output = (
            "\x1b[33mWARN: 2 running guest(s) detected - consider migrating or stopping them.\n\x1b[0m"
            "\x1b[1;31mFAIL: found 'glusterfs' storage 'old'\n\x1b[0m"
            "\x1b[1;31mFAIL: 1 custom role(s) use\n    VM.Monitor\n\x1b[0m= SUMMARY =\n"
        )
        check = Call("pve8to9 --full", stdout=output)
        result = run(old, monkeypatch, *self.calls(check), release="trixie", accept=["VM.Monitor", ""])
        assert result["msg"] == "pve8to9: found 'glusterfs' storage 'old'. Nothing was changed."
        assert result["warnings"] == ["pve8to9: 1 custom role(s) use VM.Monitor."]
        assert old.read("/etc/apt/sources.list") == self.LINES

    @pytest.mark.parametrize("color", ["\x1b[0m", ""])
    @pytest.mark.parametrize(
        ("text", "name", "line"),
        [
            ("old bootloader\nRun:\necho a | b\nand reinstall it", "bootloader", "echo a | b"),
            ("no grub-efi-amd64\ninstall it", "grub-efi-amd64", "install it"),
            ("little free space\nclean up", "free space", "clean up"),
            ("autoactivation is on. Run:\n\n\t/usr/share/repair\n", "autoactivation", "/usr/share/repair"),
            *(
                (f"{text}\nrepair it", text, "repair it")
                for text in (
                    "settings in '/etc/sysctl.conf'",
                    "70-persistent-net.rules names NICs",
                    "dkms has modules",
                    "NVIDIA vGPU runs",
                    "'nas' is on but not active",
                    "VM 7 (in config) - storage does not exist",
                    "a 'keyring' option in [global]",
                    "VM 7 has an old machine version",
                    "Failed to mount CT 8",
                    "cannot resolve hostname",
                )
            ),
        ],
    )
    def test_serious_warnings_stop_it_until_accepted(self, old, monkeypatch, color, text, name, line):
        check = Call("pve8to9 --full", stdout=f"WARN: {text}\n{color}INFO: next\nWARN: no NTP\n{color}\n= SUMMARY =\n")
        result = run(old, monkeypatch, *self.calls(check), release="trixie")
        assert line in result["msg"].splitlines()
        assert "next" not in result["msg"]
        assert result["warnings"] == ["pve8to9: no NTP."]
        assert old.read("/etc/apt/sources.list") == self.LINES
        rest = [
            Call(UPDATE + self.TRY),
            Call(SIMULATE + self.TRY, stdout=PLAN),
            Call(UPDATE),
            Call(f"{APT} dist-upgrade"),
        ]
        assert run(old, monkeypatch, *self.calls(check, *rest), release="trixie", accept=[name])["changed"]

    @pytest.mark.parametrize(
        "line",
        [
            "WARN: VM 7 has snapshots with an old machine version",
            "WARN: VM 7 (in snapshot 'a') - storage does not exist",
            "NOTICE: net0 of vm 7 gets the mtu 9000",
        ],
    )
    def test_what_lets_guests_start_is_only_shown(self, old, monkeypatch, line):
        check = Call("pve8to9 --full", stdout=f"{line}\n= SUMMARY =\n")
        calls = self.calls(check, Call(UPDATE + self.TRY), Call(SIMULATE + self.TRY, stdout=PLAN))[1:]
        result = run(old, monkeypatch, *calls, release="trixie", _ansible_check_mode=True)
        assert not result["failed"] and line.partition(": ")[2] in result["warnings"][0]

    def test_a_storage_that_a_stopped_guest_serves_does_not_stop_a_drained_node(self, old, monkeypatch):
        check = Call("pve8to9 --full", stdout="WARN: 'nas' is on but not active\nPASS: no running guest\n= SUMMARY =\n")
        before = run(old, monkeypatch, *self.calls(check)[1:], release="trixie", _ansible_check_mode=True)
        assert before["failed"] and "'nas'" in before["msg"]
        rest = [
            Call(UPDATE + self.TRY),
            Call(SIMULATE + self.TRY, stdout=PLAN),
            Call(UPDATE),
            Call(f"{APT} dist-upgrade"),
        ]
        result = run(old, monkeypatch, *self.calls(check, *rest), release="trixie")
        assert result["changed"] and "'nas'" in result["warnings"][0]

    def test_a_backup_server_needs_no_kernel_of_proxmox(self, old: Machine, monkeypatch: Any) -> None:
        """Like all that the role pbs_server installs."""
        versions = Call(self.VERSIONS.argv, stdout="proxmox-backup-server\t3.4.8-1\tinstalled\n")
        output = (
            "\x1b[31mFAIL: could not match the 'proxmox-backup' package version, is it installed?\n\x1b[0m= SUMMARY =\n"
        )
        calls = [Call(UPDATE), Call(SIMULATE), versions, Call("pbs3to4 --full", stdout=output)]
        tried = [Call(UPDATE + self.TRY), Call(SIMULATE + self.TRY, stdout=PLAN)]
        assert run(old, monkeypatch, *calls, *tried, release="trixie", _ansible_check_mode=True)["changed"]

    def test_systemd_boot_is_judged_before_the_reboot(self, old, monkeypatch):
        write(old, "/var/lib/baremetal-proxmox/release", "trixie")
        write(old, "/usr/share/doc/systemd-boot/copyright", "")
        check = Call("pve8to9 --full", stdout="FAIL: old kernel\nFAIL: remove systemd-boot\n= SUMMARY =\n")
        tried = [Call(UPDATE + self.TRY), Call(SIMULATE + self.TRY)]
        calls = [Call(DPKG), *tried, Call(UPDATE), Call(f"{APT} dist-upgrade"), self.VERSIONS, check]
        assert "must not be rebooted yet.\npve8to9: remove systemd-boot" in run(old, monkeypatch, *calls)["msg"]
        assert not run(old, monkeypatch, *calls, accept=["systemd-boot"]).get("failed")

    def test_an_interrupted_upgrade_goes_on(self, old: Machine, monkeypatch: Any) -> None:
        write(old, "/var/lib/baremetal-proxmox/release", "trixie")
        tried = [Call(UPDATE + self.TRY), Call(SIMULATE + self.TRY, stdout=PLAN)]
        run(old, monkeypatch, Call(DPKG), *tried, Call(UPDATE), Call(f"{APT} dist-upgrade"))
        assert old.read("/var/lib/baremetal-proxmox/release") is None
        assert "bookworm-updates" not in str(old.read("/etc/apt/sources.list.d/debian.sources"))


def test_a_pin_makes_a_newer_kernel_no_reason_for_a_reboot(machine: Machine, monkeypatch: Any) -> None:
    write(machine, "/etc/kernel/proxmox-boot-pin", "6.14.8-2-pve\n")
    write(machine, "/proc/sys/kernel/osrelease", "6.14.8-2-pve\n")
    installed(machine, KERNEL, 2000)
    result = run(machine, monkeypatch, Call(UPDATE), Call(SIMULATE, stdout=PLAN), _ansible_check_mode=True)
    assert result["changed"] and result["reboot_required"] == []


def test_the_pinned_kernel_is_never_removed(machine: Machine, monkeypatch: Any) -> None:
    write(machine, "/etc/kernel/proxmox-boot-pin", "6.14.8-2-pve\n")
    plan = Call(SIMULATE, stdout="Remv proxmox-kernel-6.14.8-2-pve-signed [6.14.8-2]\n")
    result = run(machine, monkeypatch, Call(UPDATE), plan, _ansible_check_mode=True)
    assert result["failed"] and "proxmox-kernel-6.14.8-2-pve-signed" in result["msg"]


def test_an_upgrade_is_refused_until_the_pin_is_in_place(machine: Machine, monkeypatch: Any) -> None:
    assert "would boot latest" in run(machine, monkeypatch, kernel="6.14.8-2-pve")["msg"]


def test_download_installs_nothing(machine, monkeypatch):
    ask, fetch = (f"{APT} dist-upgrade --{option}" for option in ("print-uris", "download-only"))
    needed = Call(ask, stdout="Reading\n'http://mirror/pool/jq_1.7_amd64.deb' jq_1.7_amd64.deb 77800 MD5Sum:00\n")
    predicted = run(machine, monkeypatch, Call(UPDATE), needed, download_only=True, _ansible_check_mode=True)
    made = run(machine, monkeypatch, Call(UPDATE), needed, Call(fetch), download_only=True)
    assert predicted["downloaded"] == made["downloaded"] == ["jq_1.7_amd64.deb"]
    assert not run(machine, monkeypatch, Call(UPDATE), Call(ask), download_only=True)["changed"]
    full = Call(fetch, rc=100, stdout="E: You don't have enough free space in /var/cache/apt/archives/.\n")
    assert "enough free space" in run(machine, monkeypatch, Call(UPDATE), needed, full, download_only=True)["msg"]


def test_download_of_the_next_release_leaves_the_sources(machine, monkeypatch):
    sources = "deb http://mirror/debian bookworm main\n"
    write(machine, "/etc/apt/sources.list", sources)
    commands = (UPDATE, f"{APT} dist-upgrade --print-uris")
    calls = [*map(Call, commands), *(Call(" ".join([one, *release.TRY])) for one in commands)]
    assert not run(machine, monkeypatch, *calls, download_only=True, release="trixie")["failed"]
    assert machine.path("/etc/apt/sources.list").read_text() == sources


def test_no_package_is_installed_if_the_controller_goes_during_the_preparation(machine, monkeypatch):
    plan = Call(SIMULATE, stdout=PLAN, effect=lambda: monkeypatch.setattr(reader, "abandoned", lambda: True))
    assert "Ansible is no longer connected" in run(machine, monkeypatch, Call(DPKG), Call(UPDATE), plan)["msg"]
