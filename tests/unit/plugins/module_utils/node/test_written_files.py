# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A full or read-only file system: every error names the file, whoever writes it."""

from __future__ import annotations

import errno
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd import disk_safety
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import errors
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import configuration, files
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import guard


class Module:
    def fail_json(self, **arguments: Any) -> None:
        self.failed = arguments

    def exit_json(self, **_arguments: Any) -> None:
        raise AssertionError("it has succeeded")


@pytest.fixture(name="full")
def fixture_full(tmp_path: Path) -> Iterator[Machine]:
    """A machine whose one file system has no block left, but inodes."""
    if (
        os.getuid() != 0
        or subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64k", "none", tmp_path], check=False).returncode
    ):
        pytest.skip("no file system can be mounted here")
    try:
        for folder in ("etc", "run", "var/lib/baremetal-proxmox"):
            (tmp_path / folder).mkdir(parents=True)
        with pytest.raises(OSError, match="No space left"), open(tmp_path / "filler", "wb", buffering=0) as file:
            while True:
                file.write(bytes(4096))
        yield Machine(tmp_path)
    finally:
        subprocess.run(["umount", tmp_path], check=True)


WRITERS = {
    "a setting": lambda machine: configuration.Configuration(
        machine, [configuration.Setting("sysctl", {"/etc/x": "text"})]
    ).result(check=False),
    "a file that has to be whole": lambda machine: files.write(machine.path("/etc/x"), b"text", 0o600),
    "the network": lambda machine: guard.write(machine.path("/etc/x"), "text"),
    "a note": lambda machine: disk_safety.Marks(machine)._write({"x": 1}),
}


@pytest.mark.parametrize("write", WRITERS.values(), ids=WRITERS.keys())
@pytest.mark.system
def test_no_space_left(write: Any, full: Machine) -> None:
    module = Module()
    errors.run(module, lambda _module: write(full))
    assert str(full.root) in module.failed["msg"]
    assert "No space left on device" in module.failed["msg"]


@pytest.mark.parametrize(
    ("error", "message"),
    [
        (
            OSError(errno.EROFS, "Read-only file system", "/etc/x"),
            "/etc/x: Read-only file system. See 'dmesg' for the reason.",
        ),
        (
            OSError(errno.ENOSPC, "No space left on device", "/etc/x"),
            "/etc/x: No space left on device. Free space or inodes on its file system (df -h, df -i).",
        ),
        (PermissionError(errno.EACCES, "Permission denied", "/etc/pve/x"), "/etc/pve/x: Permission denied."),
    ],
)
def test_an_error_of_the_system_is_told_in_words(error: OSError, message: str) -> None:
    def fail(_module: Any) -> Any:
        raise error

    module = Module()
    errors.run(module, fail)
    assert module.failed == {"msg": message}
