# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests that run without their configuration, with the signs that Proxmox's own code looks for."""

import os
import shutil

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.health import running_guests
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.running_guests import (
    RunningGuest,
    list_stray_guests,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine, NotMounted
from pvestandin import guest_processes, paths

PID_FILE = "/var/run/qemu-server/100.pid"


@pytest.fixture
def machine(tmp_path):
    made = Machine(tmp_path)
    made.hostname = "pve1"
    for node in ("pve1", "pve2"):
        made.path(f"/etc/pve/nodes/{node}").mkdir(parents=True)
    return made


def write(machine, path, text=""):
    machine.path(path).parent.mkdir(parents=True, exist_ok=True)
    machine.path(path).write_text(text)


def run_vm(machine, *more):
    write(machine, PID_FILE, "700\n")
    write(machine, "/proc/700/cmdline", "\0".join(["/usr/bin/kvm", "-id", "100", "-pidfile", PID_FILE, *more, ""]))


def run_monitor(machine, pid, inode):
    write(machine, f"/proc/{pid}/cmdline", "\0".join(["/usr/bin/lxc-start", "-F", "-n", "104", ""]))
    machine.path(f"/proc/{pid}/fd").mkdir()
    machine.path(f"/proc/{pid}/fd/5").symlink_to(f"socket:[{inode}]")


def run_container(machine, path="/var/lib/lxc/104"):
    write(machine, "/proc/net/unix", f"0000000000000000: 00000002 00000000 00010000 0001 01 31337 @{path}/command\n")
    write(machine, f"{path}/config", "lxc.arch = amd64\nlxc.monitor.unshare = 1\n")
    run_monitor(machine, 800, 31337)


def list_running_guests(machine):
    processes = [*running_guests._list_vms(machine), *running_guests._list_containers(machine)]
    return running_guests._with_monitors(machine, processes)


@pytest.mark.parametrize("owner", ["pve2", None])
def test_guests_whose_configuration_has_left_are_stray(machine, owner):
    run_vm(machine)
    run_container(machine)
    if owner:
        write(machine, f"/etc/pve/nodes/{owner}/qemu-server/100.conf", "name: a\n\n[old]\nlock: migrate\n")
        write(machine, f"/etc/pve/nodes/{owner}/lxc/104.conf", "lock: migrate\n")
    assert list_stray_guests(machine) == [
        RunningGuest("qemu", "100", 700, owner),
        RunningGuest("lxc", "104", 800, owner),
    ]


@pytest.mark.parametrize("lock", ["", "lock: create\n", "lock: backup\n"])
def test_guests_with_their_configuration_are_not_stray(machine, lock):
    run_vm(machine)
    run_container(machine)
    write(machine, "/etc/pve/nodes/pve1/qemu-server/100.conf", lock)
    write(machine, "/etc/pve/nodes/pve1/lxc/104.conf", lock)
    assert list_running_guests(machine) == [RunningGuest("qemu", "100", 700), RunningGuest("lxc", "104", 800)]
    assert list_stray_guests(machine) == []


@pytest.mark.parametrize("arguments", [(), ("-incoming", "unix:/run/qemu-server/100.migrate")])
def test_both_ends_of_a_migration_are_not_stray(machine, arguments):
    run_vm(machine, *arguments)
    write(machine, "/etc/pve/nodes/pve2/qemu-server/100.conf", "lock: migrate\nname: a\n")
    assert list_stray_guests(machine) == []


@pytest.mark.parametrize("is_stopped", [True, False])
def test_the_target_of_a_failed_migration_gets_time_to_stop(machine, monkeypatch, is_stopped):
    run_vm(machine, "-incoming", "unix:/run/qemu-server/100.migrate")
    write(machine, "/etc/pve/nodes/pve2/qemu-server/100.conf", "name: a\n")
    monkeypatch.setattr(running_guests.time, "sleep", lambda _seconds: is_stopped and machine.path(PID_FILE).unlink())
    assert len(list_stray_guests(machine)) == (0 if is_stopped else 1)


@pytest.mark.parametrize(
    "arguments",
    [None, "", f"/usr/bin/less\0{PID_FILE}\0", "/usr/bin/kvm\0-pidfile\0/var/run/qemu-server/101.pid\0"],
    ids=["ended", "zombie", "another program", "another VM"],
)
def test_a_stale_pid_file_is_no_guest(machine, arguments):
    write(machine, PID_FILE, "700\n")
    if arguments is not None:
        write(machine, "/proc/700/cmdline", arguments)
    assert list_running_guests(machine) == []


@pytest.mark.parametrize("name", ["-1.pid", "qsd-100.pid"])
def test_helpers_of_qemu_are_no_guests(machine, name):
    write(machine, f"/var/run/qemu-server/{name}", "700\n")
    write(machine, "/proc/700/cmdline", f"/usr/bin/kvm\0-pidfile\0/var/run/qemu-server/{name}\0")
    assert list_running_guests(machine) == []


@pytest.mark.parametrize("path", ["/var/lib/lxc/build", "/srv/lxc/104", "/var/lib/lxc/104"])
def test_containers_of_plain_lxc_are_no_guests(machine, path):
    run_container(machine, path)
    write(machine, f"{path}/config", "lxc.arch = amd64\n")
    assert list_running_guests(machine) == []


def test_a_nested_container_is_no_guest(machine):
    run_monitor(machine, 900, 4711)
    assert list_running_guests(machine) == []
    run_container(machine)
    assert list_running_guests(machine) == [RunningGuest("lxc", "104", 800)]


def test_without_the_cluster_file_system_nothing_is_called_stray(machine):
    shutil.rmtree(machine.path("/etc/pve/nodes"))
    assert list_stray_guests(machine) == []
    run_vm(machine)
    with pytest.raises(NotMounted):
        list_stray_guests(machine)


@pytest.mark.parametrize("has_processes", [False, True], ids=["directory", "machine"])
@pytest.mark.parametrize("kind", ["qemu", "lxc"])
def test_the_guests_of_the_stand_in_are_found(machine, monkeypatch, kind, has_processes):
    monkeypatch.setenv("PVE_STANDIN_ROOT", str(machine.root))
    monkeypatch.setattr(paths, "is_machine", lambda: has_processes)
    if has_processes:
        machine.path("/proc").symlink_to("/proc")
    # with processes, the socket's name is shared with everything else on this machine
    vmid = str(900_000_000 + os.getpid())
    guest_processes.start(vmid, kind)
    try:
        (found,) = [guest for guest in list_stray_guests(machine) if guest.vmid == vmid]
        assert found.kind == kind
        assert vmid in machine.read(f"/proc/{found.pid}/cmdline")
    finally:
        guest_processes.stop(vmid)
    assert vmid not in [guest.vmid for guest in list_running_guests(machine)]
