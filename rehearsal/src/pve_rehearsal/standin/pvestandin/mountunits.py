"""File systems on whole disks, mounted by a systemd unit, as both products make them.

Proxmox makes a partition first. Machines of the rack that are containers see no partitions, so here the file system is on the
disk itself; the unit that mounts it is the same.
"""

from __future__ import annotations

import json
import os
from pathlib import Path

from . import paths, programs
from .errors import Failure

UNITS = "/etc/systemd/system"
_BY_UUID = "/dev/disk/by-uuid"


def run(*words: str) -> str:
    done = programs.run(words, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Failure(f"command {' '.join(words)!r} failed - {done.stderr.strip()}")
    return done.stdout


def unit(path: str) -> Path:
    escaped = run("systemd-escape", "--path", path).strip()
    return paths.at(f"{UNITS}/{escaped}.mount")


def _settings(file: Path) -> dict[str, str]:
    return dict(line.split("=", 1) for line in file.read_text().splitlines() if "=" in line)


def listed(place: str) -> list[dict[str, str]]:
    """The units below a directory: unitfile, What, Where, Type, Options."""
    prefix = place.strip("/").replace("/", "-")
    files = sorted(paths.at(UNITS).glob(f"{prefix}-*.mount"))
    return [{"unitfile": f"{UNITS}/{file.name}", **_settings(file)} for file in files]


def used(disk: Path) -> bool:
    """Whether there is anything on it."""
    told = programs.run(["wipefs", "--no-act", "--json", str(disk)], capture_output=True, text=True, check=True)
    return bool(json.loads(told.stdout or "{}").get("signatures"))


def _link(uuid: str, disk: Path) -> None:
    """What udev does, where it runs."""
    link = paths.at(f"{_BY_UUID}/{uuid}")
    if not link.exists():
        link.parent.mkdir(parents=True, exist_ok=True)
        link.unlink(missing_ok=True)
        link.symlink_to(disk)


def create(disk: Path, path: str, kind: str, description: str) -> None:
    run(f"mkfs.{kind}", "-q", str(disk))
    uuid = run("blkid", "-p", "-s", "UUID", "-o", "value", str(disk)).strip()
    _link(uuid, disk)
    file = unit(path)
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(
        f"[Unit]\nDescription={description}\n\n[Install]\nWantedBy=multi-user.target\n\n"
        f"[Mount]\nWhat={_BY_UUID}/{uuid}\nWhere={path}\nType={kind}\nOptions=defaults\n"
    )
    run("systemctl", "daemon-reload")
    run("systemctl", "enable", file.name)
    run("systemctl", "start", file.name)


def mount_again(place: str) -> None:
    """After a boot of a machine without udev, which would have made the names before anything is mounted."""
    for one in listed(place):
        what = one["What"]
        if what.startswith(_BY_UUID) and not os.path.exists(what):
            told = programs.run(
                ["blkid", "-t", f"UUID={os.path.basename(what)}", "-o", "device", *_devices()],
                capture_output=True,
                text=True,
                check=False,
            ).stdout.split()
            if told:
                _link(os.path.basename(what), Path(told[0]))
                run("systemctl", "start", os.path.basename(one["unitfile"]))


def _devices() -> list[str]:
    return sorted(map(str, paths.at("/dev").glob("sd?")))
