# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether anything uses the disks of an iSCSI session."""

from __future__ import annotations

import contextlib
import errno
import os
from pathlib import Path

from ...machine.machine import Machine
from .runner import SESSIONS, Session


def find_use(machine: Machine, session: Session) -> str:
    """Return one use in words, or an empty text if the session can end without harm."""
    for disk in sorted(machine.path(f"{SESSIONS}/session{session.number}/device").glob("target*/*/block/*")):
        parts = [disk, *sorted(disk.glob(f"{disk.name}*"))]
        for part in parts:
            for holder in sorted(part.glob("holders/*")):
                name = (machine.read(f"/sys/block/{holder.name}/dm/name") or holder.name).strip()
                return f"the device {name} is on /dev/{part.name}"
        if problem := _find_claim(machine, disk.name) or _find_process(machine, {f"/dev/{one.name}" for one in parts}):
            return problem
    return ""


def _find_claim(machine: Machine, disk: str) -> str:
    """The kernel refuses to open a disk exclusively while a file system, a ZFS pool or swap is on it or on a partition."""
    try:
        os.close(os.open(machine.path(f"/dev/{disk}"), os.O_RDONLY | os.O_EXCL | os.O_NONBLOCK))
    except OSError as error:
        if error.errno == errno.EBUSY:
            return f"/dev/{disk} is mounted, or part of a pool"
        return f"/dev/{disk} cannot be checked ({error.strerror})"
    return ""


def _find_process(machine: Machine, devices: set[str]) -> str:
    """QEMU does not open its disks exclusively."""
    for process in machine.path("/proc").glob("[0-9]*"):
        for device in sorted(devices & _list_open_files(process)):
            return f"the process {process.name} has opened {device}"
    return ""


def _list_open_files(process: Path) -> set[str]:
    files = set()
    # the process may end, or close a file
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        for descriptor in (process / "fd").iterdir():
            with contextlib.suppress(FileNotFoundError):
                files.add(os.readlink(descriptor))
    return files
