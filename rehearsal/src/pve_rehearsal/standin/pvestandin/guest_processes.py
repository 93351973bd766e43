"""The signs by which Proxmox knows that a guest runs, whether or not it has a configuration.

A VM has a PID file and a QEMU that names it (PVE/QemuServer/Helpers.pm). A container has a monitor that listens on a socket
(list_active_containers in PVE/LXC.pm). On a machine, an idle shell plays that process. In a directory, files play /proc.
"""

from __future__ import annotations

import os
import shutil
import signal
import socket
import subprocess
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from . import paths, programs
from .filelock import file_lock

_VM_FILES = "/var/run/qemu-server"
_MONITOR_FILES = "/run/pve-standin/monitors"
# Above the kernel's highest PID, so that a signal reaches no process of the host
_FIRST_FAKE_PID = 1 << 22


def start(vmid: str, kind: str) -> None:
    stop(vmid)
    if kind == "qemu":
        file = f"{_VM_FILES}/{vmid}.pid"
        arguments, address = ["/usr/bin/kvm", "-id", vmid, "-pidfile", file], None
    else:
        file = f"{_MONITOR_FILES}/{vmid}.pid"
        arguments, address = ["/usr/bin/lxc-start", "-F", "-n", vmid], f"/var/lib/lxc/{vmid}/command"
    pid = _spawn(arguments, address) if paths.is_machine() else _fake(_FIRST_FAKE_PID + int(vmid), arguments, address)
    paths.at(file).parent.mkdir(parents=True, exist_ok=True)
    paths.at(file).write_text(f"{pid}\n")


def stop(vmid: str) -> None:
    for folder in (_VM_FILES, _MONITOR_FILES):
        file = paths.at(f"{folder}/{vmid}.pid")
        with suppress(FileNotFoundError, ValueError):
            pid = int(file.read_text())
            _kill(pid, vmid) if paths.is_machine() else _remove_fake(pid)
        file.unlink(missing_ok=True)


def stop_all() -> None:
    """For a node in a directory that loses its power."""
    for folder in (_VM_FILES, _MONITOR_FILES):
        for file in sorted(paths.at(folder).glob("*.pid")):
            stop(file.stem)


def _spawn(arguments: list[str], address: str | None) -> int:
    """The shell reads from a socket whose other end it holds itself."""
    with ExitStack() as stack:
        source, *held = (stack.enter_context(end) for end in socket.socketpair())
        if address:
            listener = stack.enter_context(socket.socket(socket.AF_UNIX))
            listener.bind(f"\0{address}")
            listener.listen()
            held.append(listener)
        pid = programs.spawn(
            [arguments[0], "-c", "read line", *arguments[1:]],
            executable="/bin/sh",
            stdin=source,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            pass_fds=[one.fileno() for one in held],
            cwd="/",
        )
    # The kernel lets the parent go on before the child has its arguments
    deadline = time.monotonic() + 10
    while "read line" not in Path(f"/proc/{pid}/cmdline").read_text().split("\0") and time.monotonic() < deadline:
        time.sleep(0.005)
    return pid


def _kill(pid: int, vmid: str) -> None:
    """Return when its socket is closed. A restart of the daemon that has started it may have ended it already."""
    process = Path(f"/proc/{pid}")
    with suppress(FileNotFoundError, ProcessLookupError):
        if not {"read line", vmid} <= set((process / "cmdline").read_text().split("\0")):
            return
        os.kill(pid, signal.SIGKILL)
        while (process / "stat").read_text().rpartition(") ")[2][0] not in "ZX":
            time.sleep(0.005)


def _fake(pid: int, arguments: list[str], address: str | None) -> int:
    process = paths.at(f"/proc/{pid}")
    (process / "fd").mkdir(parents=True, exist_ok=True)
    (process / "cmdline").write_text("".join(f"{argument}\0" for argument in arguments))
    if address:
        (process / "fd/3").symlink_to(f"socket:[{pid}]")
        _set_socket(pid, f"0000000000000000: 00000002 00000000 00010000 0001 01 {pid} @{address}\n")
    return pid


def _remove_fake(pid: int) -> None:
    shutil.rmtree(paths.at(f"/proc/{pid}"), ignore_errors=True)
    if paths.at("/proc/net/unix").exists():
        _set_socket(pid, "")


def _set_socket(inode: int, line: str) -> None:
    file = paths.at("/proc/net/unix")
    # the lock creates the file
    with file_lock("/proc/net/unix"):
        others = [other for other in file.read_text().splitlines(keepends=True) if f" {inode} @" not in other]
        file.write_text("".join(others) + line)
