# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The file of the logins, and the unit that makes them at boot."""

from __future__ import annotations

import importlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ...core import wording
from ...core.effects import Declared
from ...core.errors import ProxmoxError
from ...core.formats import Format
from ...machine.commands import SYSTEMCTL
from ...machine.files import write
from ...machine.machine import Machine
from . import runner

NAME = "baremetal-iscsi-login.service"
PROGRAM = "/usr/local/sbin/baremetal-iscsi-login"
UNIT = f"/etc/systemd/system/{NAME}"
LINK = f"/etc/systemd/system/multi-user.target.wants/{NAME}"
_FORMAT = Format(omits_first=True)
_UNIT = f"""\
# Managed by the Ansible collection baremetal.proxmox
[Unit]
Description=Log in to the iSCSI targets of /{runner.CONFIG}
Wants=network-online.target remote-fs-pre.target
After=network-online.target iscsid.service open-iscsi.service
Before=remote-fs-pre.target pve-storage.target pve-guests.service
ConditionPathExists=/{runner.CONFIG}
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart={PROGRAM}
ExecStartPost=-udevadm settle
Restart=on-failure
RestartSec=30

[Install]
WantedBy=multi-user.target
"""


@dataclass(frozen=True)
class Stored:
    """C(credentials): by the names of open-iscsi. None if the records keep their own."""

    portals: tuple[str, ...]
    credentials: Mapping[str, str] | None


def read_logins(machine: Machine) -> dict[str, Stored]:
    try:
        logins = _FORMAT.migrate(json.loads(machine.read(runner.CONFIG) or "{}"), f"/{runner.CONFIG}")
        return {target: Stored(tuple(one["portals"]), one["credentials"]) for target, one in logins.items()}
    except (ValueError, KeyError, TypeError, AttributeError):
        raise ProxmoxError(f"/{runner.CONFIG} is damaged.", hint="Remove it, and repeat the run.") from None


def save_login(machine: Machine, target: str, login: Stored | None) -> None:
    """None removes the target."""
    logins = {name: vars(one) for name, one in read_logins(machine).items() if name != target}
    if login:
        logins[target] = vars(login)
    if logins:
        text = json.dumps(_FORMAT.stamp(logins), indent=2, sort_keys=True)
        write(machine.path(runner.CONFIG), text + "\n", 0o600)
    else:
        machine.path(runner.CONFIG).unlink(missing_ok=True)


def _files() -> dict[str, str]:
    # the source may be in Ansible's archive of the module
    spec: Any = importlib.import_module(runner.__name__).__spec__
    return {PROGRAM: f"#!/usr/bin/python3 -I\n{spec.loader.get_source(runner.__name__)}", UNIT: _UNIT}


@dataclass(frozen=True)
class Install:
    def summary(self) -> Declared:
        return wording.item("install", NAME)

    def run(self, machine: Machine) -> None:
        for path, text in _files().items():
            machine.path(path).parent.mkdir(parents=True, exist_ok=True)
            write(machine.path(path), text, 0o755 if path == PROGRAM else 0o644)
        machine.cli.run(SYSTEMCTL, verb="enable", units=[NAME])


@dataclass(frozen=True)
class Uninstall:
    def summary(self) -> Declared:
        return wording.item("remove", NAME)

    def run(self, machine: Machine) -> None:
        machine.cli.run(SYSTEMCTL, verb="disable", units=["--now", NAME])
        for path in (PROGRAM, UNIT):
            machine.path(path).unlink(missing_ok=True)
        machine.cli.run(SYSTEMCTL, verb="daemon-reload")


def plan_unit(machine: Machine, *, is_needed: bool) -> list[Install | Uninstall]:
    if not is_needed:
        return [Uninstall()] if machine.lstat(UNIT) else []
    is_current = all(machine.read(path) == text for path, text in _files().items())
    return [] if is_current and machine.lstat(LINK) else [Install()]


def keep_trying(machine: Machine) -> None:
    machine.cli.run(SYSTEMCTL, verb="start", units=["--no-block", NAME])
