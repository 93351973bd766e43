# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hides snapshots from a sync, which skips all that are older than the newest one on its target (src/server/pull.rs).

They wait in a directory of the datastore. Garbage collection keeps their chunks, because it reads every index file that is not
hidden (list_index_files in pbs-datastore/src/datastore.rs). Each move is one rename.
"""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from ...api.connection import Api
from ...machine.machine import Machine
from ...storage.mount_points import MOUNTS
from ..resources.contents import Group, Snapshot

DIRECTORY = "baremetal-proxmox-recovery"


class Parking:
    def __init__(self, api: Api, machine: Machine, store: str) -> None:
        config = api.get(f"/config/datastore/{store}")
        self.base = machine.path(f"{MOUNTS}/{store}" if config.get("backing-device") else config["path"])
        self._lot = self.base / DIRECTORY

    def directory(self, group: Group) -> Path:
        levels = (part for name in filter(None, group.ns.split("/")) for part in ("ns", name))
        return self.base.joinpath(*levels, group.type, group.id)

    def park(self, snapshot: Snapshot) -> None:
        origin = self.directory(snapshot.group) / snapshot.stamp
        place = self._lot / origin.relative_to(self.base)
        self._make(place.parent)
        origin.rename(place)

    def restore(self) -> None:
        """A snapshot of the same name has come from the copy meanwhile, and lacks later notes and protection."""
        for manifest in sorted(self._lot.rglob("index.json.blob")):
            if not manifest.is_file():
                continue
            origin = self.base / manifest.parent.relative_to(self._lot)
            if origin.exists():
                shutil.rmtree(origin)
            self._make(origin.parent)
            manifest.parent.rename(origin)
        for directory, _below, _files in os.walk(self._lot, topdown=False):
            os.rmdir(directory)

    def _make(self, directory: Path) -> None:
        """The server has to be able to read it."""
        if not directory.is_dir():
            self._make(directory.parent)
            directory.mkdir()
            status = directory.parent.stat()
            os.chown(directory, status.st_uid, status.st_gid)
