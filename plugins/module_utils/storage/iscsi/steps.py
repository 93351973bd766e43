# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The changes to the iSCSI logins of a host."""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from ...core import wording
from ...core.effects import INTERRUPTS, Declared
from ...core.errors import ProxmoxError
from ...definitions.changes import HIDDEN, PREVIOUS
from ...machine.commands import Command
from ...machine.machine import Machine
from . import runner, service
from .declared import CREDENTIALS
from .runner import Session
from .service import Stored

# The callers judge the exit code
ANY_RESULT = Command(("iscsiadm",), rest="arguments", ok=tuple(range(256)))
ISCSIADM = Command(("iscsiadm",), rest="arguments", ok=(0, runner.NOT_FOUND))
SETTLE = Command(("udevadm", "settle", "--timeout=60"), ok=(0, 1))
_KIND = "iSCSI login"


def _iscsiadm(machine: Machine, arguments: Sequence[str]) -> tuple[int, str]:
    output = machine.cli.run(ANY_RESULT, arguments=arguments, timeout=300)
    return output.rc, output.stderr


def _log_out(machine: Machine, sessions: Iterable[Session]) -> None:
    for session in sessions:
        machine.cli.run(ISCSIADM, arguments=["--mode", "session", "--sid", session.number, "--logout"], timeout=300)


def _delete_records(machine: Machine, target: str, portal: str) -> None:
    if any((one.target, one.portal) == (target, portal) for one in runner.list_sessions(machine.root)):
        # iscsiadm refuses that, although a session no longer needs its record
        for own_portal, path in list(runner.list_records(machine.root, target)):
            if own_portal == portal:
                path.unlink()
    else:
        machine.cli.run(ISCSIADM, arguments=[*runner.select(target, portal), "--op", "delete"])


@dataclass(frozen=True)
class Configure:
    """C(connects): the portals to log in to. C(ends): the idle sessions that have other credentials or a dropped portal."""

    target: str
    old: Stored | None
    new: Stored
    connects: tuple[str, ...] = ()
    ends: tuple[Session, ...] = ()

    def summary(self) -> Declared:
        before, after = _describe(self.old, PREVIOUS), _describe(self.new, HIDDEN)
        old_credentials = (self.old and self.old.credentials) or {}
        for option in ("password", "target_password"):
            name = CREDENTIALS[option]
            if old_credentials.get(name) == (self.new.credentials or {}).get(name):
                before.pop(option, None)
                after.pop(option, None)
        if self.old and self.connects:
            after["log_in"] = list(self.connects)
        entry: dict[str, object] = {"action": "update" if self.old else "create", "item": self.target}
        if self.old:
            entry["set"] = sorted(key for key in {*before, *after} if before.get(key) != after.get(key)) or ["sessions"]
        return wording.settings(entry, _KIND, (before, after), [INTERRUPTS] if self.ends else [])

    def run(self, machine: Machine) -> None:
        """The logins come first, so that credentials which the target refuses are not stored."""
        iscsiadm = functools.partial(_iscsiadm, machine)
        credentials = self.new.credentials
        if credentials is None and self.old and self.old.credentials:
            credentials = {}
        try:
            for portal in self.connects:
                self._connect(machine, portal, credentials)
            for portal in self.new.portals:
                runner.prepare(machine.root, iscsiadm, self.target, portal, credentials)
        except runner.LoginError as error:
            raise ProxmoxError(f"the login has failed: {error}") from None
        _log_out(machine, [one for one in self.ends if one.portal not in self.new.portals])
        for portal in self.old.portals if self.old else ():
            if portal not in self.new.portals:
                _delete_records(machine, self.target, portal)
        service.save_login(machine, self.target, self.new)
        if self.connects:
            machine.cli.run(SETTLE, timeout=90)

    def _connect(self, machine: Machine, portal: str, credentials: Mapping[str, str] | None) -> None:
        """After a failure, the portal has its former records and its former session again."""
        iscsiadm = functools.partial(_iscsiadm, machine)
        paths = [path for own, path in runner.list_records(machine.root, self.target) if own == portal]
        records = {path: runner.read_record(path) for path in paths}
        replaced = [one for one in self.ends if one.portal == portal]
        _log_out(machine, replaced)
        try:
            runner.log_in(machine.root, iscsiadm, self.target, portal, credentials)
        except runner.LoginError as error:
            if replaced:
                try:
                    runner.log_in(machine.root, iscsiadm, self.target, portal, replaced[0].credentials)
                except runner.LoginError:
                    raise runner.LoginError(f"{error}. The former credentials fail too, so it is logged out") from None
                raise runner.LoginError(f"{error}. It is logged in with the former credentials again") from None
            if not records:
                _delete_records(machine, self.target, portal)
            for path, record in records.items():
                with contextlib.suppress(FileNotFoundError):
                    runner.replace_record(path, record)
            raise


def _describe(login: Stored | None, secret: str) -> dict[str, object]:
    if login is None:
        return {}
    values: dict[str, object] = {"portals": list(login.portals)}
    for option, name in CREDENTIALS.items():
        if value := (login.credentials or {}).get(name):
            values[option] = secret if option.endswith("password") else value
    return values


@dataclass(frozen=True)
class Remove:
    target: str
    portals: tuple[str, ...]
    ends: tuple[Session, ...]

    def summary(self) -> Declared:
        entry = {"action": "remove", "item": self.target}
        return wording.settings(entry, _KIND, ({"portals": list(self.portals)}, {}), [INTERRUPTS] if self.ends else [])

    def run(self, machine: Machine) -> None:
        # first, or the unit might log in again
        service.save_login(machine, self.target, None)
        _log_out(machine, self.ends)
        machine.cli.run(ISCSIADM, arguments=["--mode", "node", "--targetname", self.target, "--op", "delete"])
