# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import hashlib
import os
import signal
import ssl
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.timed_calls import TimedCalls
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import certificates
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import machine as node_machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine

from ..cluster.world import Call, FakeCli

# Any DER will do: only its hash is wanted
DER = bytes(range(200))
PEM = ssl.DER_cert_to_PEM_cert(DER)
FINGERPRINT = ":".join(f"{byte:02X}" for byte in hashlib.sha256(DER).digest())


@pytest.fixture
def pmxcfs_calls() -> None:
    """In a child process, as on a node."""


@pytest.fixture
def machine(tmp_path: Path, pmxcfs_calls: None) -> Machine:
    (tmp_path / "proc").mkdir()
    return Machine(tmp_path, FakeCli())


def write(machine: Machine, path: str, content: str | bytes = "") -> None:
    target = machine.path(path)
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_bytes(content.encode() if isinstance(content, str) else content)


def expect(machine: Machine, *calls: Call) -> None:
    assert isinstance(machine.cli, FakeCli)
    machine.cli.expected += calls


def test_a_bare_machine(machine: Machine, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_machine, "resolve", lambda name: (f"{name}.example", ["127.0.1.1"]))
    write(machine, "/proc/sys/kernel/osrelease", "6.12.1-amd64\n")
    machine.__dict__["hostname"] = "pve1"
    write(machine, "/etc/os-release", 'PRETTY_NAME="Debian"\nVERSION_CODENAME=trixie\n')
    write(machine, "/etc/debian_version", "13.1\n")
    host = machine.host()
    assert host["localhost"] is False
    write(machine, "/etc/hosts", "127.0.1.1 pve1\n127.0.0.1\tlocalhost.localdomain localhost # as Debian has it\n")
    assert machine.host()["localhost"] is True
    write(machine, "/etc/hosts", "  127.0.0.1 localhost#loopback\n")
    assert machine.host()["localhost"] is True
    assert host["fqdn"] == "pve1.example"
    assert host["resolves_to"] == ["127.0.1.1"]
    assert host["debian"] == {"release": "trixie", "version": "13.1"}
    assert host["container"] is False
    assert host["kernel"] == {"running": "6.12.1-amd64", "proxmox": False, "lacks_zfs": False, "installed_proxmox": []}
    assert machine.proxmox() == {"installed": False, "version": None, "release": None}


def test_proxmox_kernels(machine: Machine) -> None:
    write(machine, "/proc/sys/kernel/osrelease", "6.17.2-1-pve\n")
    for name in ("vmlinuz-6.17.2-1-pve", "vmlinuz-6.12.1-amd64", "initrd.img-6.17.2-1-pve"):
        write(machine, f"/boot/{name}")
    assert machine.host()["kernel"] == {
        "running": "6.17.2-1-pve",
        "proxmox": True,
        "lacks_zfs": False,
        "installed_proxmox": ["6.17.2-1-pve"],
    }


@pytest.mark.parametrize(
    ("modules", "is_loaded", "lacks_zfs"),
    [("kernel/fs/xfs/xfs.ko.xz:", False, True), ("updates/dkms/zfs.ko.xz:", False, False), ("", True, False)],
)
def test_whether_a_kernel_lacks_zfs(machine: Machine, modules: str, is_loaded: bool, lacks_zfs: bool) -> None:
    write(machine, "/proc/sys/kernel/osrelease", "6.12.1-amd64\n")
    write(machine, "/lib/modules/6.12.1-amd64/modules.dep", modules)
    if is_loaded:
        write(machine, "/sys/module/zfs/version")
    assert machine.host()["kernel"]["lacks_zfs"] is lacks_zfs


@pytest.mark.parametrize(
    ("path", "content"),
    [("/run/systemd/container", "systemd-nspawn"), ("/proc/1/environ", "TERM=x\0container=lxc\0")],
)
def test_a_container(machine: Machine, path: str, content: str) -> None:
    write(machine, path, content)
    assert machine.host()["container"] is True


@pytest.mark.parametrize(
    ("flags", "virtual"), [("fpu vmx", False), ("fpu hypervisor", True), ("fpu hypervisors", False)]
)
def test_the_processor(machine: Machine, flags: str, virtual: bool) -> None:
    assert machine.host()["cpu"] == {"vendor": None, "virtual": False}
    write(
        machine, "/proc/cpuinfo", f"processor\t: 0\nvendor_id\t: AuthenticAMD\nflags\t\t: {flags}\n\nprocessor\t: 1\n"
    )
    assert machine.host()["cpu"] == {"vendor": "AuthenticAMD", "virtual": virtual}


def test_an_environment_that_only_looks_like_a_container(machine: Machine) -> None:
    write(machine, "/proc/1/environ", "mycontainer=1\0")
    assert machine.host()["container"] is False


PVECFG = """package PVE::pvecfg;

sub package {
    return 'pve-manager';
}

sub version {
    return '9.2.11';
}

sub release {
    return '9.2';
}
"""


def test_version_without_starting_perl(machine: Machine) -> None:
    write(machine, "/usr/bin/pveversion")
    write(machine, "/usr/share/perl5/PVE/pvecfg.pm", PVECFG)
    assert machine.proxmox() == {"installed": True, "version": "9.2.11", "release": "9.2"}


def test_version_by_asking_where_that_file_is_not(machine: Machine) -> None:
    write(machine, "/usr/bin/pveversion")
    expect(machine, Call("pveversion", stdout="pve-manager/8.4.14/b502d23c55afcba1 (running kernel: 6.8.12-4-pve)\n"))
    assert machine.proxmox() == {"installed": True, "version": "8.4.14", "release": "8.4"}


FORMAT = "${Package}\t${Version}\t${db:Status-Status}\n"


def test_packages(machine: Machine) -> None:
    output = "pve-manager\t9.2.11\tinstalled\npve-cluster\t9.1.6\tconfig-files\n"
    argv = f"dpkg-query --show --showformat {FORMAT} pve-manager pve-cluster nothing"
    expect(machine, Call(argv, stdout=output, rc=1))
    assert machine.packages(["pve-manager", "pve-cluster", "nothing"]) == {
        "pve-manager": "9.2.11",
        "pve-cluster": None,
        "nothing": None,
    }
    assert machine.packages([]) == {}


def test_packages_named_as_apt_takes_them(machine: Machine) -> None:
    output = "ifupdown2\t3.3.0\tinstalled\nchrony\t4.6\tinstalled\nlibnss3\t3.110\tinstalled\n"
    argv = f"dpkg-query --show --showformat {FORMAT} ifupdown2 chrony libnss3:amd64 tree"
    expect(machine, Call(argv, stdout=output, rc=1))
    assert machine.packages(["ifupdown2=3.3.0", "chrony=4.7", "libnss3:amd64", "tree/trixie"]) == {
        "ifupdown2=3.3.0": "3.3.0",
        "chrony=4.7": None,
        "libnss3:amd64": "3.110",
        "tree/trixie": None,
    }


SHOW = """Id=corosync.service
Names=corosync.service
LoadState=loaded
ActiveState=active

Id=ssh.service
Names=ssh.service sshd.service
LoadState=loaded
ActiveState=failed
UnitFileState=disabled

Id=nope.service
Names=nope.service
LoadState=not-found
ActiveState=inactive
"""
SHOWN = "systemctl show --property=Id,Names,LoadState,ActiveState,UnitFileState -- corosync.service sshd.service nope.service"


def test_services(machine: Machine) -> None:
    expect(machine, Call(SHOWN, stdout=SHOW))
    assert machine.services(["corosync", "sshd", "nope"]) == {
        "corosync": "active",
        "sshd": "failed",
        "nope": "missing",
    }
    assert machine.services([]) == {}
    expect(machine, Call(SHOWN, stdout=SHOW))
    assert machine.units(["corosync", "sshd", "nope"])["sshd"] == ("failed", True)


@pytest.mark.parametrize(("rc", "said"), [(1, "System has not been booted with systemd"), (0, "")])
def test_services_where_the_first_process_is_not_systemd(machine: Machine, rc: int, said: str) -> None:
    shown = (
        "systemctl show --property=Id,Names,LoadState,ActiveState,UnitFileState -- pve-cluster.service pveproxy.service"
    )
    expect(machine, Call(shown, stdout=said, rc=rc))
    write(machine, "/proc/17/comm", "pmxcfs\n")
    write(machine, "/proc/self/comm", "pveproxy\n")
    assert machine.services(["pve-cluster", "pveproxy"]) == {"pve-cluster": "active", "pveproxy": "inactive"}


def test_running_knows_names_that_the_kernel_cut_off(machine: Machine) -> None:
    write(machine, "/proc/17/comm", "a-very-long-nam\n")
    write(machine, "/proc/18/comm", "other\n")
    assert machine.running("a-very-long-name", "none") == {"a-very-long-name"}


def test_corosync_by_its_own_file(machine: Machine) -> None:
    assert not machine.has_corosync()
    write(machine, "/proc/17/comm", "corosync\n")
    assert not machine.has_corosync()
    write(machine, "/run/corosync.pid", "17\n")
    assert machine.has_corosync()
    write(machine, "/proc/17/comm", "other\n")
    assert not machine.has_corosync()


def test_a_process_that_ends_meanwhile(machine: Machine) -> None:
    machine.path("/proc/17").mkdir()
    assert machine.running("corosync") == set()


def test_addresses(machine: Machine) -> None:
    output = '[{"ifname": "lo", "addr_info": [{"local": "127.0.0.1"}]}, {"addr_info": [{"local": "fd00::1"}]}, {}]'
    machine.cli = FakeCli()
    machine.cli._next = lambda command, given: Call(" ".join(command.argv(given)), stdout=output)  # type: ignore[method-assign]
    assert machine.addresses() == ["127.0.0.1", "fd00::1"]


def test_certificate_of_the_cluster(machine: Machine) -> None:
    assert machine.certificate("pve1") is None
    write(machine, "/etc/pve/nodes/pve1/pve-ssl.pem", f"some text\n{PEM}")
    assert machine.certificate("pve1") == FINGERPRINT


def test_a_certificate_of_ones_own_counts_only_with_its_key(machine: Machine) -> None:
    write(machine, "/etc/pve/nodes/pve1/pve-ssl.pem", PEM)
    own = ssl.DER_cert_to_PEM_cert(b"other")
    write(machine, "/etc/pve/nodes/pve1/pveproxy-ssl.pem", own + PEM)
    assert machine.certificate("pve1") == FINGERPRINT
    write(machine, "/etc/pve/nodes/pve1/pveproxy-ssl.key")
    assert machine.certificate("pve1") == certificates.der_fingerprint(b"other")


def test_a_cluster_file_system_that_died(machine: Machine, monkeypatch: pytest.MonkeyPatch) -> None:
    def dead(*_given: object) -> None:
        raise OSError(107, "Transport endpoint is not connected")

    monkeypatch.setattr(TimedCalls, "call", dead)
    assert machine.read("/etc/pve/corosync.conf") is None
    assert machine.certificate("pve1") is None


def test_a_cluster_file_system_that_hangs(machine: Machine, monkeypatch: pytest.MonkeyPatch) -> None:
    """As with pmxcfs stopped by a signal: nobody writes to this FIFO."""
    monkeypatch.setattr(machine._pmxcfs, "seconds", 0.2)
    machine.path("/etc/pve").mkdir(parents=True)
    os.mkfifo(machine.path("/etc/pve/.members"))
    with pytest.raises(
        node_machine.Hangs, match=r"^/etc/pve/\.members: no answer within 0\.2 s\. .*restart pve-cluster"
    ) as raised:
        machine.read("/etc/pve/.members")
    # AnsibleModule.add_path_info looks at the file that a result names in C(path), and would hang there
    assert not {"path", "dest"} & set(raised.value.fail_args())


def child_of_call(_path):
    return os.getpid()


def test_machines_share_a_child_unless_it_is_busy(tmp_path):
    def child():
        return Machine(tmp_path)._call(child_of_call, "/etc/pve/.members")

    (tmp_path / "etc/pve").mkdir(parents=True)
    os.mkfifo(tmp_path / "etc/pve/slow")
    with ThreadPoolExecutor() as threads:
        first = child()
        assert os.getpid() != first == child() == threads.submit(child).result()
        reading = threads.submit(Machine(tmp_path).read, "/etc/pve/slow")
        with open(tmp_path / "etc/pve/slow", "w") as slow:
            assert child() != first
            slow.write("text")
        assert reading.result() == "text"


def test_a_child_that_has_died_is_replaced(machine):
    os.kill(machine._call(child_of_call, "/etc/pve/.members"), signal.SIGKILL)
    with pytest.raises((EOFError, OSError)):
        machine._call(child_of_call, "/etc/pve/.members")
    write(machine, "/etc/pve/.members", "text")
    assert machine.read("/etc/pve/.members") == "text"


def test_an_error_that_is_no_absence_is_not_hidden(machine: Machine) -> None:
    machine.path("/etc").mkdir()
    with pytest.raises(node_machine.Unreadable, match="/etc: Is a directory"):
        machine.read("/etc")


def test_python_modules(machine: Machine) -> None:
    assert machine.python(["json", "json.decoder", "no_such_module_here"]) == {
        "json": True,
        "json.decoder": True,
        "no_such_module_here": False,
    }


def test_nobody_on_the_port() -> None:
    assert certificates.presented_fingerprint("127.0.0.1", 9, timeout=1) is None


def test_a_name_that_does_not_resolve() -> None:
    assert node_machine.resolve("no-such-host.invalid") == ("no-such-host.invalid", [])
    assert "127.0.0.1" in node_machine.resolve("localhost")[1]
