"""Containers with processes: a systemd-nspawn machine each, as the unit pve-container@VMID (see lxc_start.py).

They need an image, and a directory for their files that is on no overlay. The machines of a rack have both
(rack/machine.py). Elsewhere, a container is only configuration.
"""

from __future__ import annotations

import os
import shutil
from pathlib import Path
from typing import IO

from . import paths, programs, pvefiles
from .errors import Failure
from .storage import config as storage
from .text import truth

IMAGE = "/run/host/image"
HOME = "/var/lib/lxc"
KEYS = "authorized_keys"
HOST_KEY = "etc/ssh/ssh_host_ed25519_key"
"""A container without one is new."""
MACHINES = "machines"
_NO_FILES = b"only the configuration of container "
_XATTRS = ("trusted.overlay.opaque", "trusted.overlay.redirect", "security.capability", "system.posix_acl_*", "user.*")
_TAR = ("tar", "--numeric-owner", "--xattrs", *(f"--xattrs-include={name}" for name in _XATTRS))


def home(vmid: int | str) -> Path:
    return paths.at(HOME) / str(vmid)


def create(vmid: int | str, keys: str) -> None:
    """C(keys): those that root accepts."""
    destroy(vmid)
    if not paths.at(IMAGE).exists():
        return
    for name in ("upper", "work", "root"):
        (home(vmid) / name).mkdir(parents=True)
    (home(vmid) / KEYS).write_text(f"{keys}\n")


def clone(vmid: int | str, new: int | str) -> None:
    """With all files, SSH host keys included, but no machine ID (post_clone_hook in PVE/LXC/Setup/Base.pm)."""
    if home(vmid).exists():
        create(new, (home(vmid) / KEYS).read_text())
        programs.run(
            ["cp", "--archive", "--no-target-directory", home(vmid) / "upper", home(new) / "upper"], check=True
        )
        if (machine := home(new) / "upper/etc/machine-id").exists():
            machine.write_text("")


def pack(vmid: int | str, target: IO[bytes], excluded: list[str]) -> None:
    """Its changes to the image, with owners, modes and whiteouts. One that is only configuration has its VMID instead."""
    if not home(vmid).exists():
        target.write(_NO_FILES + f"{vmid}\n".encode())
        return
    patterns = [f"--exclude=upper{one}" if one.startswith("/") else f"--exclude={one}" for one in excluded]
    command = [*_TAR, "--create", "--sparse", "--warning=none", f"--directory={home(vmid)}", *patterns, KEYS, "upper"]
    # 1: a file changed while it was read
    if (code := programs.run(command, stdout=target, check=False).returncode) not in (0, 1):
        raise Failure(f"command 'tar cpf -' failed: exit code {code}")


def unpack(vmid: int | str, source: IO[bytes]) -> None:
    """The reverse. Nothing stays of the files that the VMID had."""
    destroy(vmid)
    if os.pread(source.fileno(), len(_NO_FILES), 0) == _NO_FILES or not paths.at(IMAGE).exists():
        return
    create(vmid, "")
    os.lseek(source.fileno(), 0, os.SEEK_SET)
    command = [*_TAR, "--extract", "--same-permissions", "--warning=none", f"--directory={home(vmid)}"]
    if code := programs.run(command, stdin=source, check=False).returncode:
        raise Failure(f"command 'tar xpf -' failed: exit code {code}")


def locate(vmid: int | str, node: str, rootfs: str) -> None:
    """Note which machines have its files: its node, or with a shared storage all. The rack drops them with the last one."""
    if home(vmid).exists():
        shared = truth(storage.read().ids.get(rootfs.partition(":")[0], {}).get("shared"))
        (home(vmid) / MACHINES).write_text("\n".join({node, *(pvefiles.node_names() if shared else ())}))


def destroy(vmid: int | str) -> None:
    if home(vmid).exists():
        shutil.rmtree(home(vmid))


def switch(vmid: int | str, on: bool) -> None:
    """The unit keeps the directory that says that a guest runs."""
    command = ["systemctl", "restart" if on else "stop", f"pve-container@{vmid}"]
    result = programs.run(command, check=False)
    if result.returncode:
        raise Failure(f"command '{' '.join(command)}' failed: exit code {result.returncode}")
