# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Applies settings of a machine: configuration files, runtime values, and the commands that activate changed files.

Pending commands are recorded before anything is written, so that the next run completes an interrupted one. Pending reboots
are recorded in /run, which the reboot clears.
"""

from __future__ import annotations

import contextlib
import functools
import os
import stat
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..core import wording
from ..core.effects import Declared
from ..core.errors import ProxmoxError
from ..core.reader import require_reader
from .commands import Command
from .files import write
from .machine import MARKS, Machine

# commands that an interrupted run has not executed, by name
PENDING = f"{MARKS}/due-"
REBOOT = "/run/baremetal-proxmox/reboot-required"

# update-initramfs takes a while for each kernel
_SECONDS = 900.0

HEADER = "# Written by Ansible (baremetal.proxmox); changes here are lost.\n"


@dataclass(frozen=True)
class Context:
    """The machine, and whether this is check mode. If C(early), the run would install Proxmox VE first."""

    machine: Machine
    check: bool

    @property
    def early(self) -> bool:
        return self.check and not self.machine.has_proxmox

    @functools.cached_property
    def container(self) -> bool:
        return self.machine.container()


@dataclass(frozen=True)
class Refresh:
    """A command that activates changed files. It runs once for each C(name)."""

    name: str
    command: Command

    @property
    def interrupts(self) -> bool:
        return any(word.endswith("restart") for word in self.command.words)


DAEMON_RELOAD = Refresh("daemon-reload", Command(("systemctl", "daemon-reload")))


@dataclass(frozen=True)
class Symlink:
    """A symbolic link in place of a file's text."""

    target: str


@dataclass(frozen=True)
class RuntimeChange:
    """A change to a value of the running system."""

    name: str
    before: str
    after: str
    apply: Callable[[], Any]


@dataclass(frozen=True)
class Setting:
    """Everything that one setting requires.

    files        {path: text or Symlink}, None to remove the file
    refresh      commands to run if a file changes, or if C(stale)
    runtime      changes to the running system
    reboot       why changed files require a reboot
    pending      why a reboot is required in any case
    ineffective  what the running system lacks although it was booted with these files
    verify       raises ProxmoxError if C(refresh) had no effect
    private      those of the files that only root may read, and that no diff shows
    """

    name: str
    files: Mapping[str, str | Symlink | None] = field(default_factory=dict)
    refresh: Sequence[Refresh] = ()
    stale: bool = False
    runtime: Sequence[RuntimeChange] = ()
    reboot: str | None = None
    pending: Sequence[str] = ()
    ineffective: Sequence[str] = ()
    verify: Callable[[], None] = lambda: None
    private: Collection[str] = ()


def read_content(machine: Machine, path: str) -> str | Symlink | None:
    found = machine.lstat(path)
    if found is not None and stat.S_ISLNK(found.st_mode):
        return Symlink(os.readlink(machine.path(path)))
    return machine.read(path)


class Configuration:
    """Settings that are applied together."""

    def __init__(self, machine: Machine, settings: Iterable[Setting]) -> None:
        self.machine = machine
        self.settings = list(settings)
        self.private = {path for setting in self.settings for path in setting.private}
        self.before = {
            path: self._read(path, wanted) for setting in self.settings for path, wanted in setting.files.items()
        }
        self.exposed = {path for path in self.private if (found := machine.lstat(path)) and found.st_mode & 0o077}
        self.changed_settings = [setting for setting in self.settings if self._changed(setting)]
        wanted = [
            one
            for setting in self.settings
            if setting.stale or setting in self.changed_settings
            for one in setting.refresh
        ]
        unfinished = [
            one for setting in self.settings for one in setting.refresh if machine.lstat(f"{PENDING}{one.name}")
        ]
        self.commands = {one.name: one for one in [*wanted, *unfinished]}
        self.recorded = (machine.read(REBOOT) or "").splitlines()
        self.reasons = list(
            dict.fromkeys([*self.recorded, *(setting.reboot for setting in self.changed_settings if setting.reboot)])
        )

    def _read(self, path: str, wanted: str | Symlink | None) -> str | Symlink | None:
        """Symbolic links are followed, unless the wanted content is a link itself."""
        return self.machine.read(path) if isinstance(wanted, str) else read_content(self.machine, path)

    def _changed(self, setting: Setting) -> list[str]:
        return [path for path, wanted in setting.files.items() if self.before[path] != wanted or path in self.exposed]

    def result(self, *, check: bool) -> Declared:
        """Applies the settings unless C(check). If a command fails, its files are restored before the error is raised."""
        if not check:
            self._apply()
        pending = [reason for setting in self.settings for reason in setting.pending]
        result = {
            "changed": bool(
                self.changed_settings or self.commands or any(setting.runtime for setting in self.settings)
            ),
            "files": [path for setting in self.changed_settings for path in self._changed(setting)],
            "reboot_required": list(dict.fromkeys([*self.reasons, *pending])),
            "not_in_force": []
            if self.changed_settings
            else [reason for setting in self.settings for reason in setting.ineffective],
            "diff": self._diff(),
        }
        if result["changed"] and not result["files"]:
            work = [one.name for setting in self.settings for one in setting.runtime]
            work += [" ".join(one.command.words) for one in self.commands.values()]
            return Declared(result, wording.whole(result, wording.RUNNING_SYSTEM, action="apply", options=work))
        removed = {path for setting in self.settings for path, content in setting.files.items() if content is None}
        return Declared(result, *wording.files(result, removed=removed))

    def _apply(self) -> None:
        if self.commands:
            require_reader()
        for name in self.commands:
            self._write(f"{PENDING}{name}", "")
        self._record_reboot()
        for setting in self.settings:
            with self._restored_on_error([setting]):
                for path in self._changed(setting):
                    self._write(path, setting.files[path])
                for change in setting.runtime:
                    self._apply_runtime(change)
        for one in self.commands.values():
            asked = [setting for setting in self.settings if one in setting.refresh]
            with self._restored_on_error(asked):
                # the command before may have taken long
                if one.interrupts:
                    require_reader()
                self.machine.cli.run(one.command, timeout=_SECONDS)
                for setting in asked:
                    setting.verify()
            self._write(f"{PENDING}{one.name}", None)
        with contextlib.suppress(OSError):
            self.machine.path(MARKS).rmdir()

    @staticmethod
    def _apply_runtime(change: RuntimeChange) -> None:
        try:
            change.apply()
        except OSError as error:
            problem = (
                f"{change.name}: the kernel refused to change {change.before} to {change.after}: {error.strerror}."
            )
            raise ProxmoxError(problem) from error

    def _record_reboot(self) -> None:
        if self.reasons != (self.machine.read(REBOOT) or "").splitlines():
            self._write(REBOOT, "".join(f"{reason}\n" for reason in self.reasons) or None)

    @contextlib.contextmanager
    def _restored_on_error(self, settings: Sequence[Setting]) -> Any:
        try:
            yield
        except ProxmoxError as failure:
            paths = [path for setting in settings for path in self._changed(setting)]
            for path in paths:
                self._write(path, self.before[path])
            void = {setting.reboot for setting in settings} - set(self.recorded)
            self.reasons = [reason for reason in self.reasons if reason not in void]
            self._record_reboot()
            names = ", ".join(dict.fromkeys(setting.name for setting in settings)) or "pending command"
            failure.message = f"{names}: {failure.message.rstrip('.')}."
            if paths:
                failure.hint = " ".join(filter(None, [failure.hint, f"Restored {', '.join(paths)}."]))
            raise

    def _write(self, path: str, content: str | Symlink | None) -> None:
        target = self.machine.path(path)
        if content is None:
            target.unlink(missing_ok=True)
            return
        target.parent.mkdir(parents=True, exist_ok=True)
        if isinstance(content, str):
            write(target, content, 0o600 if path in self.private else None)
            return
        temporary = target.with_name(f".{target.name}.{os.getpid()}~")
        temporary.unlink(missing_ok=True)
        temporary.symlink_to(content.target)
        temporary.replace(target)

    def _shown(self, path: str, content: str | Symlink | None, side: str) -> str:
        return f"({side} secret)\n" if content and path in self.private else _as_text(content)

    def _diff(self) -> list[dict[str, str]]:
        entries = [
            {
                "before_header": path,
                "after_header": path,
                "before": self._shown(path, self.before[path], "previous"),
                "after": self._shown(path, setting.files[path], "new"),
            }
            for setting in self.changed_settings
            for path in self._changed(setting)
        ]
        runtime = [one for setting in self.settings for one in setting.runtime]
        if runtime:
            header = "running system"
            before = "".join(f"{one.name} = {one.before}\n" for one in runtime)
            after = "".join(f"{one.name} = {one.after}\n" for one in runtime)
            entries.append({"before_header": header, "after_header": header, "before": before, "after": after})
        return entries


def _as_text(content: str | Symlink | None) -> str:
    if isinstance(content, Symlink):
        return f"-> {content.target}\n"
    return content or ""
