"""Where everything lives, and who may touch it at a time."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any


def state_dir() -> Path:
    """RACK_STATE, which the commands of a clone set to its .rack, or else the user's XDG state directory."""
    own = Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local/state") / "pve-rehearsal"
    return Path(os.environ.get("RACK_STATE") or own).resolve()


def cache_dir() -> Path:
    return state_dir() / "cache"


def racks_dir() -> Path:
    return state_dir() / "racks"


def private_dir(path: Path) -> Path:
    path.mkdir(parents=True, exist_ok=True, mode=0o700)
    return path


@contextlib.contextmanager
def locked(name: str, place: Path | None = None) -> Iterator[None]:
    """Hold `name` against every other rack process of this state directory; the kernel frees it if we die.

    What is in a cache is locked in that `place`: several state directories may share one.
    """
    path = (place or state_dir()) / "locks" / name
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("w") as handle:
        fcntl.flock(handle, fcntl.LOCK_EX)
        yield


def remove_tree(path: Path) -> None:
    """Also the disks of templates, which Proxmox VE makes immutable."""
    try:
        shutil.rmtree(path)
    except PermissionError:
        # chattr fails for links and devices, so the second attempt decides
        subprocess.run(["chattr", "-R", "-f", "-i", str(path)], check=False)
        shutil.rmtree(path)


def write_atomically(path: Path, text: str, mode: int = 0o644) -> None:
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    fd = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode)
    with os.fdopen(fd, "w") as handle:
        handle.write(text)
    os.replace(temporary, path)


def write_json(path: Path, value: Any, mode: int = 0o644) -> None:
    write_atomically(path, json.dumps(value, indent=2) + "\n", mode)
