# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs a command on the controller, cut off from everything but the twin.

It sees the host's files through overlays. What it writes stays in memory, and sockets of the host, such as those of
SSH masters, agents and name services, cannot be connected through an overlay. It has no processes of the host, no
devices, and not the capabilities to get out.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from pve_rehearsal.rack import kernel, processes, state

# Mounted anew, or not at all
_KERNEL = ("/proc", "/sys", "/dev")
_DEVICES = ("null", "zero", "full", "random", "urandom", "tty")
_CAPABILITIES = "-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+net_bind_service,+net_raw"
_READ_ONLY = 1


class Sandbox:
    """Its files last as long as the rack. `shared` is the only directory that is the same inside and outside."""

    def __init__(self, rack_dir: Path) -> None:
        self.rack_dir = rack_dir
        self.directory = rack_dir / "controller"
        self.shared = self.directory / "shared"

    def create(self) -> None:
        state.private_dir(self.rack_dir)
        self.directory.mkdir()
        kernel.mount("tmpfs", str(self.directory), "tmpfs", 0, "mode=700")
        for name in ("shared", "root", "layers"):
            (self.directory / name).mkdir()
        self.resolve({})

    def resolve(self, names: dict[str, str]) -> None:
        """The only names that have addresses."""
        lines = ["127.0.0.1 localhost", *(f"{address} {name}" for name, address in names.items())]
        (self.directory / "hosts").write_text("\n".join(lines) + "\n")

    def start(
        self, command: Sequence[str], network: Path | None, cwd: Path, env: dict[str, str], output: int | None
    ) -> subprocess.Popen[bytes]:
        """Without `network`, it has none. `output` takes both streams."""
        enter = ["nsenter", f"--net={network}"] if network else ["unshare", "--net"]
        apart = ["unshare", "--mount", "--pid", "--ipc", "--fork", "--kill-child"]
        return subprocess.Popen(
            [*enter, *apart, sys.executable, "-m", __name__, str(self.rack_dir), str(cwd), *command],
            env={**env, processes.MARKER: processes.marker(self.rack_dir, "controller")},
            cwd="/",
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
        )


def _mount_points() -> list[Path]:
    """Below the root, parents first. Automounts that are not mounted would be triggered."""
    found = {}
    for line in Path("/proc/self/mountinfo").read_text().splitlines():
        path = re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), line.split()[4])
        found[Path(path)] = line.partition(" - ")[2].split()[0]
    found.pop(Path("/"), None)
    hidden = (*_KERNEL, str(state.racks_dir()))
    return sorted(
        path for path, kind in found.items() if kind != "autofs" and not any(map(path.is_relative_to, hidden))
    )


def _overlay(source: Path, target: Path, layers: Path) -> None:
    own = layers / hashlib.sha256(bytes(source)).hexdigest()[:16]
    if not own.exists():
        for name in ("upper", "work"):
            (own / name).mkdir(parents=True)
        (own / "upper").chmod(source.stat().st_mode & 0o7777)
    # By descriptors, because options cannot have every character of a path
    with contextlib.ExitStack() as stack:
        options = []
        for option, path in (("lowerdir", source), ("upperdir", own / "upper"), ("workdir", own / "work")):
            stack.callback(os.close, handle := os.open(path, os.O_PATH))
            options.append(f"{option}=/proc/self/fd/{handle}")
        kernel.mount("overlay", str(target), "overlay", 0, ",".join(options))


def _files(sandbox: Sandbox, root: Path) -> None:
    _overlay(Path("/"), root, sandbox.directory / "layers")
    for source in _mount_points():
        target = root / source.relative_to("/")
        # What cannot be covered stays out of sight
        with contextlib.suppress(OSError):
            if source.is_dir():
                _overlay(source, target, sandbox.directory / "layers")
            elif source.is_file() and not target.is_symlink() and source.stat().st_size < 1 << 20:
                target.write_bytes(source.read_bytes())
    for name, text in (("hosts", (sandbox.directory / "hosts").read_text()), ("resolv.conf", "")):
        (root / "etc" / name).unlink(missing_ok=True)
        (root / "etc" / name).write_text(text)
    shared = root / sandbox.shared.relative_to("/")
    shared.mkdir(parents=True, exist_ok=True)
    kernel.mount(str(sandbox.shared), str(shared), None, kernel.MS_BIND)


def _kernel(root: Path) -> None:
    kernel.mount("proc", str(root / "proc"), "proc", _READ_ONLY)
    kernel.mount("sysfs", str(root / "sys"), "sysfs", _READ_ONLY)
    dev = root / "dev"
    kernel.mount("tmpfs", str(dev), "tmpfs", 0, "mode=755")
    for name in _DEVICES:
        (dev / name).touch()
        kernel.mount(f"/dev/{name}", str(dev / name), None, kernel.MS_BIND)
    for name, kind, options in (("shm", "tmpfs", "mode=1777"), ("pts", "devpts", "newinstance,ptmxmode=0666")):
        (dev / name).mkdir()
        kernel.mount(kind, str(dev / name), kind, 0, options)
    streams = {name: f"/proc/self/fd/{number}" for number, name in enumerate(("stdin", "stdout", "stderr"))}
    for name, target in {"ptmx": "pts/ptmx", "fd": "/proc/self/fd", **streams}.items():
        (dev / name).symlink_to(target)


def main(rack_dir: str, cwd: str, *command: str) -> int:
    """The first process of the namespaces. Whatever the command leaves running ends with it."""
    sandbox = Sandbox(Path(rack_dir))
    root = sandbox.directory / "root"
    _files(sandbox, root)
    _kernel(root)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    os.chroot(root)
    os.chdir(cwd)
    limits = [f"--bounding-set={_CAPABILITIES}", "--inh-caps=-all", "--no-new-privs"]
    child = os.spawnvp(os.P_NOWAIT, "setpriv", ["setpriv", *limits, *command])
    while (ended := os.wait())[0] != child:
        continue
    return abs(os.waitstatus_to_exitcode(ended[1]))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
