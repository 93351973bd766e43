# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a node can really use a storage. One that has joined inherits all definitions, also without their disks.

C(/cluster/resources) calls an inactive storage C(unknown), but also a new one until pvestatd has seen it (PVE/API2Tools.pm).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ...api.connection import Api
from ...core.errors import ApiError
from ...core.kinds import read_bool
from ..storage import Storage

HINT = "Repair it, or limit it to the nodes that have it with its option nodes"


def is_inactive(api: Api, node: str, storage: str) -> bool:
    """Ask the node. Without an answer, the storage counts as active, and its use shows the error."""
    try:
        status = api.get(f"/nodes/{node}/storage/{storage}/status")
    except ApiError:
        return False
    return not read_bool(status.get("active", 1))


class ActiveStorages:
    """C(rows) is the answer of C(/cluster/resources). A node is only asked about a storage that is in doubt."""

    def __init__(self, api: Api, rows: Iterable[Mapping[str, Any]]) -> None:
        self._api = api
        self._listed: dict[tuple[str, str], str] = {}
        self._answers: dict[tuple[str, str], bool] = {}
        self._offline: set[str] = set()
        for row in rows:
            if row["type"] == "storage":
                self._listed[row["node"], row["storage"]] = str(row.get("status"))
            elif row["type"] == "node" and row["status"] == "offline":
                self._offline.add(row["node"])

    def lacking(self, node: str, storages: Iterable[str]) -> list[str]:
        """Return those of the storages that are defined for the node, but not active on it."""
        return sorted(storage for storage in set(storages) if self._is_inactive(node, storage))

    def nodes_with(self, storage: str) -> list[str]:
        defined = {node for node, name in self._listed if name == storage} - self._offline
        return sorted(node for node in defined if not self._is_inactive(node, storage))

    def only_elsewhere(self, node: str, storage: str) -> bool:
        """Return whether other nodes have the storage, and this one only its definition."""
        return self._is_inactive(node, storage) and bool(self.nodes_with(storage))

    def _is_inactive(self, node: str, storage: str) -> bool:
        in_doubt = self._listed.get((node, storage)) == "unknown" and node not in self._offline
        if not in_doubt or storage in self._api.expected(Storage):
            return False
        if (node, storage) not in self._answers:
            self._answers[node, storage] = is_inactive(self._api, node, storage)
        return self._answers[node, storage]
