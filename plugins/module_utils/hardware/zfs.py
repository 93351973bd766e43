# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""ZFS pools as the APIs describe them: C(zpool status -P) as a tree.

Both products return the same one (PVE/API2/Disks/ZFS.pm, src/tools/disks/zpool_status.rs). Its lines come from
print_status_config and print_class_vdevs of OpenZFS (cmd/zpool/zpool_main.c).
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..machine.commands import Command
from ..machine.machine import Machine

# Vdev properties exist since OpenZFS 2.2, which Proxmox VE 8 has
IDENTITIES = Command(("zpool", "get", "-Hp", "-o", "name,property,value", "guid,path"), ("pool", "vdevs"))
PARTITION = re.compile(r"(/dev/disk/.+)-part\d+|(/dev/(?:[hsv]|xv)d[a-z]+)\d+|(/dev/nvme\d+n\d+)p\d+")
LEVEL = re.compile(r"mirror|raidz[123]|draid[123]")
NO_ERRORS = "No known data errors"


@dataclass(frozen=True)
class Member:
    """A disk of a pool. C(section): its class, such as C(logs), empty for data.

    C(name): its path, or its GUID if ZFS cannot find it. C(path) is then where it was. C(leaving): it is being replaced.
    """

    section: str
    name: str
    path: str
    state: str
    errors: int
    reason: str
    leaving: bool = False

    @property
    def missing(self) -> bool:
        return self.name != self.path

    @property
    def healthy(self) -> bool:
        return self.state == "ONLINE"

    @property
    def disk(self) -> str:
        """The path without a partition."""
        match = PARTITION.fullmatch(self.path)
        return match[match.lastindex or 0] if match else self.path


@dataclass(frozen=True)
class Vdev:
    """A top-level vdev. C(level): as the option raidlevel, in which each pair of raid10 is a mirror."""

    name: str
    level: str
    members: tuple[Member, ...]


def vdevs(pool: Mapping[str, Any], section: str = "") -> list[Vdev]:
    """Of one class, by default those with the data."""
    tree, *classes = pool.get("children") or [{}]
    top = next((one for one in classes if one["name"] == section), {}) if section else tree
    found = []
    for one in top.get("children") or ():
        level = LEVEL.match(one["name"])
        name = level[0].removesuffix("1") if level else "single"
        found.append(Vdev(one["name"], name, tuple(_leaves(one, section))))
    return found


def members(pool: Mapping[str, Any]) -> list[Member]:
    """All disks, except spares."""
    tree, *classes = pool.get("children") or [{}]
    found = list(_leaves(tree, ""))
    for one in classes:
        found += _leaves(one, one["name"]) if one["name"] != "spares" else ()
    return found


def _leaves(vdev: Mapping[str, Any], section: str, leaving: bool = False) -> Iterator[Member]:
    children = vdev.get("children") or []
    if str(vdev.get("name")).startswith("spare-"):
        # the other one is the spare that stands in
        children = children[:1]
    replacing = str(vdev.get("name")).startswith("replacing-")
    for index, child in enumerate(children):
        yield from _leaves(child, section, leaving or (replacing and index < len(children) - 1))
    if not children and vdev.get("state"):
        name, message = str(vdev["name"]), str(vdev.get("msg") or "").strip()
        path = message.removeprefix("was ") if name.isdigit() and message.startswith("was /") else name
        errors = sum(int(vdev.get(kind) or 0) for kind in ("read", "write", "cksum"))
        yield Member(section, name, path, str(vdev["state"]), errors, "" if path != name else message, leaving)


def health(pool: Mapping[str, Any]) -> dict[str, Any]:
    """For M(node_info)."""
    errors = str(pool.get("errors") or NO_ERRORS)
    found = {
        "pool": pool["name"],
        "state": pool["state"],
        "scan": pool.get("scan"),
        "errors": None if errors == NO_ERRORS else errors,
        "disks": [_disk_health(one) for one in members(pool) if not one.leaving],
    }
    for spare in vdevs(pool, "spares"):
        found.setdefault("spares", []).extend(map(_disk_health, spare.members))
    return found


def _disk_health(member: Member) -> dict[str, Any]:
    return {
        "disk": member.disk,
        "state": member.state,
        "errors": member.errors,
        "reason": None if member.healthy else member.reason or None,
    }


def guid(machine: Machine, pool: str, member: Member) -> str:
    """What identifies a disk in commands. Its path does not: they expect one with or without a partition."""
    if member.missing:
        return member.name
    rows = [line.split("\t") for line in machine.cli.run(IDENTITIES, pool=pool, vdevs="all-vdevs").stdout.splitlines()]
    names = {name for name, kind, value in rows if kind == "path" and value == member.path}
    return next(value for name, kind, value in rows if kind == "guid" and name in names)
