# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module old_kernels, with the real apt in the tests that are marked as system."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade.updates import kernels
from ansible_collections.baremetal.proxmox.plugins.modules import old_kernels

from ..module_utils.fake_api import run_module
from ..module_utils.node import fake_apt
from ..module_utils.node.real_apt import AptMachine
from . import test_fixed_versions
from .test_fixed_versions import CHECK

fixture_mirror, fixture_call = test_fixed_versions.fixture_mirror, test_fixed_versions.fixture_call
SERIES = {
    "6.8": ["6.8.12-9", "6.8.12-15"],
    "6.14": ["6.14.8-2", "6.14.11-4"],
    "6.17": ["6.17.2-1", "6.17.9-1", "6.17.13-2"],
}
LATEST = {"6.14", "6.14.11-4", "6.17", "6.17.9-1", "6.17.13-2"}
RUNNING = "/proc/sys/kernel/osrelease"


def image(version):
    return f"proxmox-kernel-{version}-pve-signed"


def publish_kernel(mirror, series, version):
    mirror.publish(image(version), version)
    mirror.publish(f"proxmox-kernel-{series}", version, depends=f"{image(version)} | proxmox-kernel-{version}-pve")


def installed_kernels(machine):
    names = [name for name in machine.versions() if name.startswith("proxmox-kernel-6")]
    return {name.removeprefix("proxmox-kernel-").removesuffix("-pve-signed") for name in names}


@pytest.fixture(name="machine")
def fixture_machine(tmp_path, mirror):
    names = ["proxmox-kernel-helper", "proxmox-headers-6.8.12-9-pve", "linux-image-6.1.0-9-amd64"]
    names += ["proxmox-headers-7.0.1-1-pve"]
    for name in names:
        mirror.publish(name, "1")
    for series, versions in SERIES.items():
        names += [f"proxmox-kernel-{series}", *map(image, versions)]
        for version in versions:
            publish_kernel(mirror, series, version)
    machine = AptMachine(tmp_path / "pve1", mirror)
    machine.install(*names)
    machine.write(RUNNING, "6.17.13-2-pve\n")
    return machine


@pytest.fixture(name="remove")
def fixture_remove(machine, monkeypatch):
    monkeypatch.setattr(kernels, "Machine", lambda: machine)
    monkeypatch.setattr(kernels, "require_root", lambda: None)
    return lambda **arguments: run_module(monkeypatch, lambda _connect: old_kernels.main(), arguments)


@pytest.mark.system
def test_old_kernels_go_with_their_headers_and_meta_packages(machine, remove):
    before = machine.versions()
    predicted = remove(**CHECK)
    assert machine.versions() == before
    assert remove()["removed"] == predicted["removed"] == dict(before.items() - machine.versions().items())
    assert installed_kernels(machine) == LATEST
    others = {name for name in machine.versions() if not name.startswith("proxmox-kernel-6")}
    assert others == {"proxmox-kernel-helper", "linux-image-6.1.0-9-amd64", "proxmox-headers-7.0.1-1-pve"}
    assert not remove()["changed"]


@pytest.mark.system
@pytest.mark.parametrize(
    "path",
    [RUNNING, "/etc/kernel/proxmox-boot-pin", "/etc/kernel/next-boot-pin", "/etc/kernel/proxmox-boot-manual-kernels"],
)
def test_running_and_chosen_kernels_stay(machine, remove, path):
    machine.write(path, "6.8.12-9-pve\n")
    remove()
    assert installed_kernels(machine) == {*LATEST, "6.8.12-9"}
    assert "proxmox-headers-6.8.12-9-pve" in machine.versions()


@pytest.mark.system
def test_held_and_required_kernels_stay(mirror, machine, remove):
    mirror.publish("proxmox-default-kernel", "1", depends="proxmox-kernel-6.8")
    machine.install("proxmox-default-kernel")
    machine.command("apt-mark", "hold", image("6.17.2-1"))
    remove()
    assert installed_kernels(machine) == {*LATEST, "6.8", "6.8.12-15", "6.17.2-1"}


@pytest.mark.system
def test_nothing_else_is_removed_with_a_kernel(mirror, machine, remove):
    mirror.publish(image("6.5.1-1"), "1", provides="old-modules")
    mirror.publish("driver", "1", depends="old-modules")
    machine.install(image("6.5.1-1"), "driver")
    before = machine.versions()
    assert "apt would also change driver" in remove()["msg"]
    assert machine.versions() == before


@pytest.mark.system
def test_no_kernel_is_removed_while_the_newest_is_unfinished(mirror, machine, remove):
    machine.command(
        "dpkg", "--force-not-root", "--unpack", f"{mirror.directory}/pool/{image('6.17.13-2')}_6.17.13-2_all.deb"
    )
    assert "unfinished" in remove()["msg"]


@pytest.mark.system
def test_only_limits_the_removal_and_never_widens_it(machine, remove):
    assert not remove(only=[])["changed"]
    assert list(remove(only=[image("6.14.8-2"), image("6.17.13-2"), "dpkg"])["removed"]) == [image("6.14.8-2")]
    for name in ("", "--purge", "dpkg-", "../x"):
        assert "expected a package name" in remove(only=[name])["msg"]


@pytest.mark.system
def test_forecast_is_what_happens_after_the_upgrade_and_its_reboot(mirror, machine, remove, call):
    machine.write(RUNNING, "6.17.2-1-pve\n")
    publish_kernel(mirror, "6.17", "6.17.14-1")
    publish_kernel(mirror, "6.8", "6.8.12-16")
    versions = call(machine, **CHECK)["versions"]
    assert image("6.17.2-1") not in remove(versions=versions, **CHECK)["removed"]
    forecast = remove(versions=versions, rebooted=True, **CHECK)["removed"]
    assert "only valid in check mode" in remove(rebooted=True)["msg"]
    call(machine, versions=versions)
    machine.write(RUNNING, "6.17.14-1-pve\n")
    assert remove()["removed"] == forecast
    assert installed_kernels(machine) == {"6.14", "6.14.11-4", "6.17", "6.17.13-2", "6.17.14-1"}
    assert not call(machine, versions=versions)["changed"]


@pytest.mark.system
def test_no_kernel_is_removed_without_a_controller(machine, remove, lose_controller_after):
    before = machine.versions()
    lose_controller_after(kernels, "simulate")
    assert "no longer connected" in remove()["msg"] and machine.versions() == before


@pytest.mark.parametrize(
    ("state", "others", "message"),
    [
        pytest.param("unpacked", "", "the newest kernel may not boot", id="unfinished"),
        pytest.param("installed", fake_apt.remv("driver", "1"), "apt would also change driver", id="dependent"),
    ],
)
def test_apt_is_not_told_to_remove_what_may_be_needed(tmp_path, monkeypatch, state, others, message):
    def start(command, **given):
        commands.append(command.argv(given))
        output = Output(commands[-1], 0, fake_apt.remv(image(oldest), oldest) + others)
        return SimpleNamespace(wait=lambda _seconds: output)

    commands, (oldest, running, newest) = [], SERIES["6.17"]
    machine = Machine(tmp_path, SimpleNamespace(start=start))
    status = ""
    for version, word in ((oldest, "installed"), (running, "installed"), (newest, state)):
        status += f"Package: {image(version)}\nStatus: install ok {word}\nVersion: {version}\n\n"
    for path, text in (("/var/lib/dpkg/status", status), (RUNNING, f"{running}-pve\n")):
        machine.path(path).parent.mkdir(parents=True)
        machine.path(path).write_text(text)
    monkeypatch.setattr(kernels, "Machine", lambda: machine)
    monkeypatch.setattr(kernels, "require_root", lambda: None)
    assert message in run_module(monkeypatch, lambda _connect: old_kernels.main(), {})["msg"]
    assert [words for words in commands if "--simulate" not in words] == []
