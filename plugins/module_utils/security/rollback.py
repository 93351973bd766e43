# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes a change of the SSH logins back unless a new connection confirms it.

The previous files wait in a directory until then. The timer is enabled, so that it also fires after a reboot.
"""

from __future__ import annotations

import contextlib
import fcntl
import shutil
from collections.abc import Iterator
from pathlib import PurePosixPath

from ..machine.commands import SYSTEMCTL
from ..machine.configuration import HEADER
from ..machine.files import write
from ..machine.machine import Machine
from . import ssh

PREVIOUS = f"{ssh.DIRECTORY}.previous"
UNIT = "baremetal-ssh-rollback"
_LOCK = f"/run/{UNIT}.lock"
_FILES = {kind: f"/etc/systemd/system/{UNIT}.{kind}" for kind in ("service", "timer")}
_SERVICE = f"""
[Unit]
Description=Roll back an unconfirmed change of the SSH logins

[Service]
Type=oneshot
ExecStart=flock {_LOCK} sh -ec '[ -d {PREVIOUS} ] || exit 0; cp {PREVIOUS}/* {ssh.DIRECTORY}; sync; rm -r {PREVIOUS}'
ExecStart={" ".join(ssh.RELOAD)}
ExecStart=systemctl disable {UNIT}.timer
"""
_TIMER = """
[Unit]
Description=Roll back an unconfirmed change of the SSH logins

[Timer]
OnActiveSec={seconds}
AccuracySec=1

[Install]
WantedBy=timers.target
"""


@contextlib.contextmanager
def locked(machine: Machine) -> Iterator[None]:
    with machine.path(_LOCK).open("w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def is_armed(machine: Machine) -> bool:
    return machine.lstat(PREVIOUS) is not None


def arm(machine: Machine, seconds: int) -> None:
    """After a change that nobody has confirmed, the files from before that one stay the previous ones."""
    if not is_armed(machine):
        draft = machine.path(f"{PREVIOUS}~")
        draft.mkdir(exist_ok=True)
        for path in (ssh.CONF, ssh.KEYS, ssh.REVOKED, ssh.WITHDRAWN):
            write(draft / PurePosixPath(path).name, machine.read(path) or HEADER, 0o644)
        draft.rename(machine.path(PREVIOUS))
    write(machine.path(_FILES["service"]), HEADER + _SERVICE, 0o644)
    write(machine.path(_FILES["timer"]), HEADER + _TIMER.format(seconds=seconds), 0o644)
    machine.cli.run(SYSTEMCTL, verb="daemon-reload")
    machine.cli.run(SYSTEMCTL, verb="enable", units=[f"{UNIT}.timer"])
    machine.cli.run(SYSTEMCTL, verb="restart", units=[f"{UNIT}.timer"])


def disarm(machine: Machine) -> None:
    if is_armed(machine):
        # in one step, or a power cut could leave half of it to be restored
        machine.path(PREVIOUS).rename(machine.path(f"{PREVIOUS}~"))
        shutil.rmtree(machine.path(f"{PREVIOUS}~"))
    if machine.lstat(_FILES["timer"]):
        machine.cli.run(SYSTEMCTL, verb="disable", units=["--now", f"{UNIT}.timer"])
        for path in _FILES.values():
            machine.path(path).unlink(missing_ok=True)
        machine.cli.run(SYSTEMCTL, verb="daemon-reload")
