# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gives the guests that a test writes to the stand-in's /etc/pve their volumes."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator

from pvestandin import guest_volumes, guests, paths, pvefiles
from pvestandin.storage import config, records


@contextlib.contextmanager
def with_volumes(name: str) -> Iterator[None]:
    """Around the writing of a file. A guest gets the volumes that it newly names, and a redefined storage those of its guests."""
    if guest := re.fullmatch(r"nodes/([^/]+)/(qemu|lxc)(?:-server)?/(\d+)\.conf", name):
        node, kind, vmid = guest.groups()
        before = guest_volumes.named(kind, guests.read(node, vmid, kind)) if paths.pve(name).exists() else {}
        yield
        guest_volumes.provide(kind, node, vmid, but=before)
    elif name == config.FILE and pvefiles.guests():
        earlier = _storages()
        yield
        _refill({storage for storage, *_kind in _storages() - earlier})
    else:
        yield


def _storages() -> set[tuple[str, str, bool]]:
    return {(name, section["type"], records.is_shared(name)) for name, section in config.read().ids.items()}


def _refill(storages: set[str]) -> None:
    for vmid, known in pvefiles.guests().items():
        if storages and paths.pve(guests.file(known["node"], vmid, known["type"])).exists():
            guest = guests.read(known["node"], vmid, known["type"])
            for volid, size in guest_volumes.named(known["type"], guest).items():
                if volid.partition(":")[0] in storages:
                    records.put(records.Record(volid, size), known["node"])
