# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module packages, on a machine whose commands are listed."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt.modules import packages as operation
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.modules import packages as module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call, FakeCli
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.node import fake_apt
from contracts.recording import recorded

DPKG = "env DEBIAN_FRONTEND=noninteractive dpkg --force-confdef --force-confold --configure --pending"
APT = (
    "env DEBIAN_FRONTEND=noninteractive apt-get --yes"
    " -o DPkg::Options::=--force-confdef -o DPkg::Options::=--force-confold"
)
UPDATE = "apt-get update -o APT::Update::Error-Mode=any"
QUERY = "dpkg-query --show --showformat ${Package}\\t${Version}\\t${db:Status-Status}\\n"
# Debian 12; the recording is from 13
LOCKED = "dpkg: error: dpkg frontend lock was locked by another process with pid 7\n"


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    found = Machine(tmp_path, FakeCli())
    monkeypatch.setattr(operation, "Machine", lambda: found)
    monkeypatch.setattr(operation, "require_root", lambda: None)
    return found


def answer(argv: str, case: str, words: str) -> Call:
    """What APT has answered to the command with these words in a test of tests/contracts/test_apt.py."""
    found = recorded("apt", case, words)
    return Call(argv, rc=found.rc, stdout=found.text)


def query(names: str, *installed: str) -> Call:
    text = "".join(fake_apt.status(name, "1.0") for name in installed)
    return Call(f"{QUERY} {names}".replace("\\t", "\t").replace("\\n", "\n"), stdout=text)


def run(machine: Machine, monkeypatch: Any, *calls: Call, **arguments: Any) -> dict[str, Any]:
    """The result, once exactly these commands have run."""
    assert isinstance(machine.cli, FakeCli)
    machine.cli.expected = list(calls)
    result = run_module(monkeypatch, lambda _connect: module.main(), arguments)
    assert machine.cli.expected == []
    return result


def test_missing_packages_are_installed_after_an_upgrade(machine: Machine, monkeypatch: Any) -> None:
    record = machine.path("/var/lib/baremetal-proxmox/install")
    selection = "postfix postfix/main_mailer_type select Local only"
    calls = [
        Call(DPKG, effect=lambda: record.stat()),
        query("postfix chrony", "chrony"),
        Call(UPDATE),
        answer(f"{APT} dist-upgrade", "nothing_to_do", "dist-upgrade"),
        Call("debconf-set-selections", secret=f"{selection}\n"),
        Call("apt-mark manual chrony"),
        answer(f"{APT} install postfix", "install", "install chrony"),
        Call("systemctl reload pveproxy"),
    ]
    options = {"upgrade": True, "record": "install", "reload": ["pveproxy"], "answers": [selection, "chrony a b c"]}
    result = run(machine, monkeypatch, *calls, name=["postfix", "chrony"], **options)
    assert (result["changed"], result["installed"], result["upgraded"]) == (True, ["postfix"], False)
    assert not record.exists()


def test_nothing_is_downloaded_for_installed_packages(machine: Machine, monkeypatch: Any) -> None:
    calls = [Call(DPKG), query("chrony", "chrony")]
    result = run(machine, monkeypatch, *calls, name=["chrony"], upgrade=True, reload=["pveproxy"])
    assert (result["changed"], result["installed"]) == (False, [])


def test_check_mode_runs_only_queries(machine: Machine, monkeypatch: Any) -> None:
    options = {"name": ["chrony"], "record": "ceph", "upgrade": True, "_ansible_check_mode": True}
    result = run(machine, monkeypatch, query("chrony"), **options)
    assert (result["changed"], result["installed"], result["upgraded"]) == (True, ["chrony"], True)
    assert not machine.path("/var/lib/baremetal-proxmox").exists()


def test_an_installation_in_the_background_is_awaited_by_the_next_call(machine: Machine, monkeypatch: Any) -> None:
    record = machine.path("/var/lib/baremetal-proxmox/ceph")
    options = {"name": ["ceph"], "record": "ceph", "recommends": False, "reload": ["pveproxy"]}
    start = Call(f"{APT} install --no-install-recommends ceph", hangs=True)
    result = run(machine, monkeypatch, Call(DPKG), query("ceph"), Call(UPDATE), start, background=True, **options)
    assert result["changed"] is True
    assert record.exists()
    calls = [Call(DPKG, rc=2, stdout=LOCKED), answer(DPKG, "locked", DPKG), Call(DPKG), query("ceph", "ceph")]
    result = run(machine, monkeypatch, *calls, Call("systemctl reload pveproxy"), **options)
    assert (result["changed"], result["installed"]) == (True, [])
    assert not record.exists()


def test_the_module_of_a_killed_run_finishes_first(machine: Machine, monkeypatch: Any) -> None:
    record = machine.path("/var/lib/baremetal-proxmox/ceph")
    record.parent.mkdir(parents=True)
    record.touch()
    calls = [Call(DPKG, effect=record.unlink), query("ceph", "ceph")]
    assert run(machine, monkeypatch, *calls, name=["ceph"], record="ceph").get("installed") == []


def test_another_installation_that_does_not_end(machine: Machine, monkeypatch: Any) -> None:
    calls = [Call(DPKG, rc=2, stdout=LOCKED)] * 2
    result = run(machine, monkeypatch, *calls, timeout=1)
    assert result["failed"] is True
    assert result["msg"].startswith("waited 1 s for another package installation to finish; last seen: dpkg: error")


def test_missing_dependencies_are_installed(machine: Machine, monkeypatch: Any) -> None:
    broken = answer(DPKG, "missing_dependency", DPKG)
    fix = answer(f"{APT} install --fix-broken --no-remove", "missing_dependency", "--fix-broken")
    assert run(machine, monkeypatch, broken, fix)["changed"] is True


OVERWRITES = (
    "dpkg: error processing archive /tmp/apt-dpkg-install-x/3-tre_1_all.deb (--unpack):\r\n"
    " trying to overwrite '/usr/bin/tre', which is also in package oak (1)\r\n"
    + "Unpacking another ...\n" * 300
    + "E: Sub-process /usr/bin/dpkg returned an error code (1)\n"
)


@pytest.mark.parametrize(
    ("calls", "message"),
    [
        (
            [answer(UPDATE, "unreachable_mirror", UPDATE)],
            "apt cannot download all package lists: Failed to fetch http://127.0.0.1:9/debian/dists/trixie/InRelease"
            "  Could not connect to 127.0.0.1:9 (127.0.0.1). - connect (111: Connection refused). Check the network",
        ),
        (
            [Call(UPDATE), answer(f"{APT} install tre", "unknown_package", "install tre")],
            "apt cannot install tre: Unable to locate package tre",
        ),
        (
            [Call(UPDATE), Call(f"{APT} install tre", rc=100, stdout=OVERWRITES)],
            "apt cannot install tre: 3-tre_1_all.deb: trying to overwrite '/usr/bin/tre', which is also in package oak",
        ),
    ],
    ids=["mirror", "name", "dpkg"],
)
def test_errors_say_what_apt_says(machine: Machine, monkeypatch: Any, calls: list[Call], message: str) -> None:
    result = run(machine, monkeypatch, Call(DPKG), query("tre"), *calls, name=["tre"], record="ceph")
    assert result["failed"] is True
    assert result["msg"].startswith(message)
    assert machine.path("/var/lib/baremetal-proxmox/ceph").exists(), "the next run finishes it"


@pytest.mark.parametrize(
    ("option", "value"),
    [*(("name", one) for one in ("proxmox-ve-", "jq/trixie-", "--purge", ".", "")), ("reload", "-f"), ("answers", "")],
)
def test_malformed_names_run_no_command(machine: Machine, monkeypatch: Any, option: str, value: str) -> None:
    assert run(machine, monkeypatch, **{option: [value]})["msg"].startswith(f"{option}[0]: expected")


def test_names_may_have_an_architecture_a_version_or_a_suite(machine: Machine, monkeypatch: Any) -> None:
    names = ["g++:amd64", "jq=1:1.7~rc1-2+b1", "tree/trixie-backports"]
    result = run(machine, monkeypatch, query("g++:amd64 jq tree"), name=names, _ansible_check_mode=True)
    assert result["installed"] == names


def test_nothing_is_installed_without_a_controller(machine, monkeypatch, lose_controller):
    calls = [Call(DPKG), query("postfix"), Call(UPDATE, effect=lose_controller)]
    assert "no longer connected" in run(machine, monkeypatch, *calls, name=["postfix"])["msg"]
