# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import fcntl
import os
import time
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.timed_calls import TimedCalls
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.files import draft, write


def opened(_path: str) -> list[str]:
    links = (f"/proc/self/fd/{name}" for name in os.listdir("/proc/self/fd"))
    return [os.readlink(link) for link in links if os.path.lexists(link)]


def test_answers_of_any_size_and_errors(tmp_path: Path) -> None:
    files = TimedCalls(10)
    (tmp_path / "large").write_bytes(b"x" * 3_000_000)
    assert files.call(Path.read_bytes, tmp_path / "large") == b"x" * 3_000_000
    with pytest.raises(FileNotFoundError, match="nothing"):
        files.call(os.lstat, tmp_path / "nothing")
    assert files.call(os.lstat, tmp_path / "large").st_size == 3_000_000


def test_a_read_that_hangs_is_given_up(tmp_path: Path) -> None:
    """Opening a FIFO that nobody writes to waits for ever, as a read of /etc/pve does while pmxcfs is stopped."""
    os.mkfifo(tmp_path / "fifo")
    files, started = TimedCalls(0.2), time.monotonic()
    with pytest.raises(TimeoutError):
        files.call(Path.read_bytes, tmp_path / "fifo")
    assert time.monotonic() - started < 5
    assert files.call(os.lstat, tmp_path)


def test_the_child_holds_no_lock(tmp_path: Path) -> None:
    with (tmp_path / "lock").open("w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        assert str(tmp_path / "lock") not in TimedCalls(10).call(opened, "")


def mode(path: Path) -> int:
    return path.stat().st_mode & 0o777


def test_a_file_is_replaced_whole_and_keeps_its_mode(tmp_path: Path) -> None:
    path, link = tmp_path / "authkey", tmp_path / "link"
    write(path, b"one", 0o400)
    assert (path.read_bytes(), mode(path)) == (b"one", 0o400)
    link.symlink_to(path)
    write(link, "two")
    assert (path.read_text(), mode(path), link.is_symlink()) == ("two", 0o400, True)
    write(tmp_path / "new", "")
    assert mode(tmp_path / "new") == 0o644
    assert sorted(entry.name for entry in tmp_path.iterdir()) == ["authkey", "link", "new"]


def test_nobody_else_reads_a_draft_and_nothing_is_left_of_it(tmp_path: Path) -> None:
    path = tmp_path / "secret"
    path.write_text("old")
    with draft(path):
        assert [mode(entry) for entry in tmp_path.glob(".secret*")] == [0o600]
    assert path.read_text() == "old"
    assert list(tmp_path.iterdir()) == [path]
    with pytest.raises(FileNotFoundError) as raised, draft(tmp_path / "missing" / "file"):
        pass
    assert raised.value.filename == str(tmp_path / "missing" / "file")
