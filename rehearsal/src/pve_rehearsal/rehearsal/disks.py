# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The disks that an inventory names. They are sparse files."""

from __future__ import annotations

import re
from collections.abc import Iterator

from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.model import Disk
from pve_rehearsal.rehearsal.model import Host

GIB = 1 << 30
OSD, OTHER = 10 * GIB, 64 * GIB
MOST = 24
# What udev allows. The name becomes part of a rule and of a unit.
_LINK = re.compile(r"/dev/disk/by-(id|path)/[A-Za-z0-9#+.:=@_-]+")


def _named(host: Host) -> Iterator[tuple[str, str, int]]:
    """(variable, path, bytes)"""
    for osd in host.values.get("pve_ceph_osds", ()) if host.group == "pve" else ():
        yield "pve_ceph_osds", osd["device"], OSD * (osd.get("osds_per_device") or 1)
        for part in ("db", "wal"):
            if path := osd.get(f"{part}_device"):
                yield "pve_ceph_osds", path, OSD + int((osd.get(f"{part}_size") or 0) * GIB)
    for variable in ("pve_storage_local", "pbs_server_disks") if host.group == "pve" else ("pbs_server_disks",):
        for item in host.values.get(variable, ()):
            for key in ("devices", "log", "cache", "special"):
                yield from ((variable, path, OTHER) for path in item.get(key) or ())


def disks(versions: list[Host]) -> list[Disk]:
    """Those of all versions of a host."""
    sizes: dict[str, int] = {}
    for host in versions:
        own: dict[str, int] = {}
        for variable, path, size in _named(host):
            if not _LINK.fullmatch(path):
                raise RackError(f"{host.name}: {variable}: udev gives no disk the name {path!r}")
            own[path] = own.get(path, 0) + size
        sizes |= {path: max(size, sizes.get(path, 0)) for path, size in own.items()}
    if len(sizes) > MOST:
        raise RackError(f"{versions[0].name}: {len(sizes)} disks, but a machine of the twin can have {MOST}")
    return [Disk(size, ssd=True, link=path) for path, size in sizes.items()]


def has_zfs(host: Host) -> bool:
    local = any(one.get("type") == "zfs" for one in host.values.get("pve_storage_local", ()))
    return local or any(one.get("filesystem") == "zfs" for one in host.values.get("pbs_server_disks", ()))
