# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Logins survive Proxmox's discovery, no used session ends, and no secret is shown."""

from __future__ import annotations

import errno
import os
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import iscsi as gather_iscsi
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import Found
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.iscsi import runner, service
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules import node_iscsi
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.disks.fake_iscsi import Initiator
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

TARGET = "iqn.2026-01.org.example:san"
A, B = "192.0.2.30:3260", "[2001:db8::30]:3261"
OLD, NEW = "first #secret = '$x'", "second-secret-ä"
LOGIN = {"target": TARGET, "portals": ["192.0.2.30"], "username": "pve1", "password": OLD}
GONE = {"target": TARGET, "state": "absent"}
NODE = f"iscsiadm --mode node --targetname {TARGET}"
SETTLE = "udevadm settle --timeout=60"
DISK = "/sys/class/iscsi_session/session1/device/target2:0:0/2:0:0:1/block/sdb"
STORAGE = f"iscsi: san\n\tportal 192.0.2.30\n\ttarget {TARGET}\n"


class Host(Initiator):
    def __init__(self, root, monkeypatch):
        super().__init__(root)
        self.monkeypatch, self.silent, self.accepted = monkeypatch, set(), {OLD}
        monkeypatch.setattr(node_iscsi, "Machine", lambda: self.machine)
        monkeypatch.setattr(runner, "is_reachable", lambda portal: portal not in self.silent)

    def module(self, *config, check=False, **options):
        self.changes.clear()
        arguments = {"config": list(config), "_ansible_check_mode": check, **options}
        return run_module(self.monkeypatch, lambda _connect: node_iscsi.NodeIscsi().run(), arguments)

    def converge(self, *config):
        """Return the commands of a run that check mode has predicted, and that leaves nothing to do."""
        files = self.files()
        predicted = self.module(*config, check=True)
        assert (predicted["failed"], self.changes, self.files()) == (False, [], files), predicted
        self.result = self.module(*config)
        assert (self.result["failed"], self.result.get("diff")) == (False, predicted["diff"]), self.result
        commands = list(self.changes)
        assert not self.module(*config)["changed"]
        return commands

    def files(self):
        return {path: path.read_text() for path in self.machine.root.rglob("*") if path.is_file()}

    def plan(self, *config, **options):
        steps = [
            {"step": "resources", "reboots": False, "modules": {"node_iscsi": {"config": list(config), **options}}}
        ]
        return run_module(self.monkeypatch, lambda _connect: planned_changes.main(), {"steps": steps})["planned"]

    def boot(self):
        for number in list(self.sessions):
            self.end_session(number)
        return list(runner.log_in_to_all(self.machine.root, lambda words: (self._iscsiadm(words), "")))

    def passwords(self):
        return [one.credentials.get("password") for one in runner.list_sessions(self.machine.root)]


@pytest.fixture
def host(tmp_path, monkeypatch):
    return Host(tmp_path, monkeypatch)


def test_login_keeps_its_secret_in_private_files(host):
    config = {
        **LOGIN,
        "portals": ["192.0.2.30", "[2001:DB8:0::30]:3261"],
        "target_username": "san",
        "target_password": NEW,
    }
    lines = host.plan(config)
    assert [line["change"] for line in lines] == [f"create iSCSI login {TARGET}", f"install {service.NAME}"]
    assert (lines[0]["new"]["password"], lines[0]["new"]["target_password"]) == ("(secret)", "(secret)")
    assert host.converge(config) == [
        f"{NODE} --portal {A} --op new",
        f"{NODE} --portal {A} --login",
        f"{NODE} --portal {B} --op new",
        f"{NODE} --portal {B} --login",
        SETTLE,
        f"systemctl enable {service.NAME}",
    ]
    record = host.record(TARGET, B)
    assert [record[f"node.{name}"] for name in ("startup", "session.auth.authmethod")] == ["automatic", "CHAP"]
    assert [record[f"node.session.auth.password{end}"] for end in ("", "_in")] == [OLD, NEW]
    holders = [path for path, text in host.files().items() if OLD in text and "/sys/" not in str(path)]
    assert [path.stat().st_mode & 0o777 for path in holders] == [0o600] * 3
    compile(host.machine.read(service.PROGRAM), service.PROGRAM, "exec")


def test_discovery_is_no_drift_and_the_boot_restores_the_credentials(host):
    host.converge(LOGIN)
    host.discover(TARGET, A)
    assert host.converge(LOGIN) == []
    assert (host.boot(), host.passwords()) == ([], [OLD])


def test_login_is_repeated_if_a_discovery_comes_in_between(host):
    discoveries = [A]
    host.before_login = lambda: discoveries and host.discover(TARGET, discoveries.pop())
    assert host.converge(LOGIN).count(f"{NODE} --portal {A} --login") == 2


def test_boot_goes_on_after_a_portal_that_fails(host):
    host.converge({**LOGIN, "portals": [A, B]})
    host.silent = {A}
    assert (host.boot(), list(host.sessions.values())) == ([f"{TARGET}: {A} does not answer"], [(TARGET, B)])
    host.silent, host.accepted = set(), set()
    assert len(host.boot()) == 2


def test_lost_session_and_edited_unit_are_repaired(host):
    host.converge(LOGIN)
    host.end_session(1)
    host.write(service.UNIT, "edited")
    assert host.converge(LOGIN) == [f"{NODE} --portal {A} --login", SETTLE, f"systemctl enable {service.NAME}"]


@pytest.mark.parametrize("given", [{}, {"username": "pve1"}, {"username": "pve1", "password": OLD}])
def test_login_by_hand_is_adopted_without_an_interruption(host, given):
    host.add_record(TARGET, A, ",1/default", authmethod="CHAP", username="pve1", password=OLD)
    host._log_in(TARGET, A)
    assert host.converge({"target": TARGET, "portals": [A], **given}) == [f"systemctl enable {service.NAME}"]
    assert (host.boot(), host.passwords()) == ([], [OLD])


def test_new_secret_replaces_an_idle_session(host):
    host.converge(LOGIN)
    host.accepted = {NEW}
    (line,) = host.plan({**LOGIN, "password": NEW})
    assert (line["effects"], line["old"], line["new"]["password"]) == (
        ["interrupts"],
        {"password": "(set)"},
        "(secret)",
    )
    commands = host.converge({**LOGIN, "password": NEW})
    assert commands == ["iscsiadm --mode session --sid 1 --logout", f"{NODE} --portal {A} --login", SETTLE]
    assert (host.boot(), host.passwords()) == ([], [NEW])


def test_chap_is_removed(host):
    host.converge(LOGIN)
    host.accepted = {""}
    host.converge({"target": TARGET, "portals": [A]})
    assert not any(OLD in text for path, text in host.files().items() if "/sys/" not in str(path))
    assert (host.boot(), host.passwords()) == ([], [None])


def test_refused_secret_is_not_kept(host):
    result = host.module({**LOGIN, "password": NEW})
    assert "has refused the credentials" in result["msg"] and not any(NEW in text for text in host.files().values())
    host.converge(LOGIN)
    assert "with the former credentials again" in host.module({**LOGIN, "password": NEW})["msg"]
    assert (host.passwords(), host.boot(), host.passwords()) == ([OLD], [], [OLD])
    host.end_session(host.count)
    assert host.module({**LOGIN, "password": NEW})["failed"]
    assert host.record(TARGET, A)["node.session.auth.password"] == OLD


def with_holder(host):
    host.write(f"{DISK}/sdb1/holders/dm-3")


def with_process(host):
    host.machine.path("/proc/77/fd").mkdir(parents=True)
    host.machine.path("/proc/77/fd/9").symlink_to("/dev/sdb")


def with_mount(host):
    real = os.open

    def refuse(path, flags, *more, **options):
        if str(path).endswith("/dev/sdb") and flags & os.O_EXCL:
            raise OSError(errno.EBUSY, "busy")
        return real(path, flags, *more, **options)

    host.monkeypatch.setattr(os, "open", refuse)


@pytest.mark.parametrize("use", [with_holder, with_process, with_mount])
def test_used_session_never_ends(host, use):
    host.converge(LOGIN)
    use(host)
    assert "not removed, because" in host.module(GONE)["msg"] and host.changes == []
    host.accepted = {OLD, NEW}
    assert host.converge({**LOGIN, "password": NEW}) == []
    assert "keeps its former credentials" in host.result["warnings"][0]
    assert [line["kind"] for line in host.plan({**LOGIN, "password": NEW})] == ["unknown"]
    host.converge({**LOGIN, "password": NEW, "portals": [B]})
    assert (host.passwords(), host.records(TARGET, A)) == ([OLD, NEW], [])
    assert (host.boot(), host.passwords()) == ([], [NEW])


def test_dropped_portal_ends_after_the_new_one_works(host):
    host.converge(LOGIN)
    assert host.converge({**LOGIN, "portals": [B]})[1:4] == [
        f"{NODE} --portal {B} --login",
        "iscsiadm --mode session --sid 1 --logout",
        f"{NODE} --portal {A} --op delete",
    ]


def test_silent_portal_only_stops_a_login_that_has_no_other(host):
    host.silent = {A}
    assert f"no answer from {A}" in host.module(LOGIN)["msg"] and host.changes == []
    assert host.plan(LOGIN)[-1]["action"] == "pending"
    both = {**LOGIN, "portals": [A, B]}
    assert host.converge(both)[-1] == f"systemctl start --no-block {service.NAME}"
    host.silent = {A, B}
    host.boot()
    assert host.converge(both) == [] and "no answer" in host.result["warnings"][0]


def test_mistyped_portal_ends_no_session(host):
    host.converge(LOGIN)
    host.silent = {B}
    assert f"no answer from {B}" in host.module({**LOGIN, "portals": [B]})["msg"] and host.changes == []


def test_portal_that_only_proxmox_knows_is_reported(host):
    host.write("/etc/pve/storage.cfg", STORAGE)
    host.discover(TARGET, A, B)
    host.converge(LOGIN)
    assert f"also tries to log in to {B}" in host.result["warnings"][0]


def test_removal_waits_for_the_storage_and_leaves_nothing(host):
    other = {**LOGIN, "target": f"{TARGET}2"}
    host.converge(LOGIN, other)
    host.write("/etc/pve/storage.cfg", STORAGE)
    assert [line["effects"] for line in host.plan(GONE, removed_storages=["san"])] == [["interrupts"]]
    assert "the storage san" in host.module(GONE, removed_storages=["san"])["msg"] and host.changes == []
    host.write("/etc/pve/storage.cfg", "")
    assert host.converge(GONE) == ["iscsiadm --mode session --sid 1 --logout", f"{NODE} --op delete"]
    assert (host.boot(), list(host.sessions.values())) == ([], [(other["target"], A)])
    assert f"systemctl disable --now {service.NAME}" in host.converge({**other, "state": "absent"})
    assert not any(host.machine.lstat(path) for path in (runner.CONFIG, service.UNIT, service.PROGRAM))


@pytest.mark.parametrize(
    ("change", "problem"),
    [
        *(({"target": name}, "expected a name") for name in ("", "--login", "iqn.x/../y", "iqn.x y")),
        *(({"portals": [one]}, "expected an IP address") for one in ("", "san.example.org", "192.0.2.30:0", "-x")),
        ({"portals": []}, "at least one portal"),
        *(({"password": one}, "one line of text") for one in ("", f"{OLD}\n", f" {OLD}", f"{OLD}\nnode.startup = x")),
        ({"password": "ä" * 128}, "longer than 255 bytes"),
        ({"username": None}, "password: requires username"),
        ({"target_password": NEW}, "requires target_username"),
        ({"password": None}, "password: required"),
    ],
)
def test_bad_item_changes_nothing(host, change, problem):
    message = host.module({**LOGIN, **change})["msg"]
    assert problem in message and OLD not in message and host.changes == []


def test_gathered_login_changes_nothing_without_its_secret(host):
    host.converge(LOGIN)
    host.add_record(f"{TARGET}2", A, username="other", password=OLD)
    host._log_in(f"{TARGET}2", A)
    host.discover(TARGET, A)
    found = Found()
    gather_iscsi.gather(host.machine, found)
    assert found.variables == {"pve_storage_iscsi_logins": [{"target": TARGET, "portals": [A], "username": "pve1"}]}
    assert ([one["option"] for one in found.secrets], len(found.notes)) == (["password"], 1)
    assert host.converge(*found.variables["pve_storage_iscsi_logins"]) == []


def fail_session(host, state="FAILED"):
    host.converge(LOGIN)
    host.write("/sys/class/iscsi_session/session1/state", f"{state}\n")


def run_unit(host):
    return list(runner.log_in_to_all(host.machine.root, lambda words: (host._iscsiadm(words), "")))


@pytest.mark.parametrize("state", ["FAILED", "FREE"])
def test_unit_fails_while_a_session_is_not_logged_in(host, monkeypatch, state):
    fail_session(host, state)
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)
    assert run_unit(host) == [f"{TARGET}: {A}: a session exists, but it is not logged in"]


def test_unit_logs_in_after_the_target_has_refused_proxmox(host, monkeypatch):
    fail_session(host, "FREE")
    host.discover(TARGET, A)
    monkeypatch.setattr(time, "sleep", lambda _seconds: host.end_session(1))
    assert (run_unit(host), list(host.sessions), host.passwords()) == ([], [2], [OLD])


def test_idle_session_that_has_failed_is_replaced(host):
    fail_session(host)
    assert host.converge(LOGIN) == ["iscsiadm --mode session --sid 1 --logout", f"{NODE} --portal {A} --login", SETTLE]


@pytest.mark.parametrize(("is_used", "words"), [(True, "is not logged in"), (False, "no answer from")])
def test_failed_session_stays_with_a_warning_if_it_is_in_use_or_its_portal_is_silent(host, is_used, words):
    fail_session(host)
    if is_used:
        host.write(f"{DISK}/holders/dm-3")
    else:
        host.silent = {A}
    result = host.module(LOGIN)
    assert (result["failed"], host.changes, result["reboot_required"]) == (False, [], [])
    assert words in str(result["warnings"])
