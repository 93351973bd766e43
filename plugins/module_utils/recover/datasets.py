# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ZFS volumes of guests on any node. Proxmox's API shows neither their snapshots nor renames them.

A replication leaves a snapshot with the time of its start (replication_snapshot_name in PVE/ReplicationState.pm). A later run
of the job rolls a volume back to it, or deletes a volume that has it (prepare_local_job in PVE/CLI/pvesr.pm).
"""

from __future__ import annotations

import re
import time
from collections import defaultdict
from collections.abc import Iterable

from ..api.connection import Api
from ..guest_config.storages import Storage
from ..guest_config.volume_id import name_of
from ..guests.node_files import NodeFiles

_REPLICATED = re.compile(r"__replicate_\d+-\d+_(\d+)__")
_NAME = re.compile(r"((?:vm|subvol)-\d+)-(?!kept-)(\S+)")


class Datasets:
    def __init__(self, api: Api) -> None:
        self._nodes = NodeFiles(api)
        self._snapshots: dict[tuple[str, str], dict[str, list[str]]] = {}

    def list_replication_snapshots(self, node: str, storage: Storage, volume: str) -> list[str]:
        """Raises ProxmoxError if the node does not tell."""
        pool = str(storage.settings["pool"])
        if (node, pool) not in self._snapshots:
            found = defaultdict(list)
            for line in self._nodes.command(
                node, "zfs", "list", "-H", "-o", "name", "-t", "snapshot", "-r", pool
            ).split():
                dataset, _at, name = line.partition("@")
                if _REPLICATED.fullmatch(name):
                    found[dataset].append(name)
            self._snapshots[node, pool] = found
        return self._snapshots[node, pool].get(f"{pool}/{name_of(volume)}", [])

    def find_replication_time(self, node: str, storage: Storage, volume: str, job: str = "") -> int | None:
        """Return the time of the last run of any job, or of this one."""
        prefix = f"__replicate_{job}_" if job else ""
        snapshots = [name for name in self.list_replication_snapshots(node, storage, volume) if name.startswith(prefix)]
        return max((int(name.strip("_").rpartition("_")[2]) for name in snapshots), default=None)

    def rename(self, node: str, storage: Storage, volume: str, kept: str) -> None:
        pool = storage.settings["pool"]
        self._nodes.command(node, "zfs", "rename", f"{pool}/{name_of(volume)}", f"{pool}/{name_of(kept)}")

    def remove_snapshots(self, node: str, storage: Storage, volume: str, snapshots: Iterable[str]) -> None:
        for snapshot in snapshots:
            self._nodes.command(node, "zfs", "destroy", f"{storage.settings['pool']}/{name_of(volume)}@{snapshot}")


def choose_kept_name(volume: str) -> str | None:
    """Return the ID under which a volume still belongs to its VMID, or None for a base volume or one that is set aside."""
    if found := _NAME.fullmatch(name_of(volume)):
        moment = time.strftime("%Y%m%d-%H%M", time.gmtime())
        return f"{volume.removesuffix(found[0])}{found[1]}-kept-{moment}-{found[2]}"
    return None
