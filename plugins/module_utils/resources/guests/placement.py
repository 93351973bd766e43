# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes for new guests: those that have the images, and have promised the smallest part of their memory."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping
from math import inf
from typing import Any

from ...core.errors import ApiError

# Where a volume is in the storage's list of contents
_CONTENT = re.compile(r"[^:]+:(vztmpl|iso|import)/")


class Files:
    """What is on the storages of the nodes. C(expected): what this run downloads before it creates guests."""

    def __init__(self, api: Any, expected: set[str]) -> None:
        self.api = api
        self.expected = expected
        self.known: dict[tuple[str, str, str], set[str]] = {}

    def beside(self, node: str, volume: str) -> set[str]:
        """The volumes of the same sort on the same storage."""
        content = _CONTENT.match(volume)
        where = (node, volume.partition(":")[0], content[1] if content else "images")
        if where not in self.known:
            try:
                rows = self.api.get(f"/nodes/{node}/storage/{where[1]}/content", content=where[2])
            except ApiError:
                # there is no such storage, or it is offline
                rows = ()
            self.known[where] = {str(row["volid"]) for row in rows} | self.expected
        return self.known[where]

    def all_on(self, volumes: Iterable[str], node: str) -> bool:
        return all(one in self.beside(node, one) for one in volumes)


class Placement:
    """C(rows): the answer of C(/cluster/resources), which lists a storage on each node that may use it.

    C(closed): nodes that are never chosen.
    """

    def __init__(self, rows: Iterable[Mapping[str, Any]], closed: Collection[str] = ()) -> None:
        self.memory: dict[str, float] = {}
        self.promised: dict[str, int] = {}
        self.storages: set[tuple[str, str]] = set()
        # the node of each guest
        self.nodes: dict[int, str] = {}
        self.templates: dict[int, str] = {}
        for row in rows:
            node = str(row.get("node"))
            if row.get("template"):
                self.templates[int(row["vmid"])] = node
            if row["type"] == "node" and row["status"] == "online" and node not in closed:
                # who lacks Sys.Audit is not told
                self.memory[node] = int(row.get("maxmem") or 0) or inf
            elif row["type"] == "storage":
                self.storages.add((node, str(row["storage"])))
            elif row["type"] in ("qemu", "lxc") and not row.get("template"):
                self.nodes[int(row["vmid"])] = node
                self.promised[node] = self.promised.get(node, 0) + int(row.get("maxmem") or 0)

    def choose(
        self, memory: int, storages: Iterable[str], has_files: Callable[[str], bool], avoided: Collection[str] = ()
    ) -> str | None:
        """C(memory) in bytes. C(has_files): whether a node has the images. None if no node has all that a guest needs.

        A node in C(avoided) is only chosen if there is no other.
        """
        needed = set(storages)
        nodes = [node for node in self.memory if all((node, one) in self.storages for one in needed)]
        nodes.sort(key=lambda one: (one in avoided, (self.promised.get(one, 0) + memory) / self.memory[one], one))
        return next(filter(has_files, nodes), None)

    def promise(self, node: str, memory: int) -> None:
        self.promised[node] = self.promised.get(node, 0) + memory

    def percent(self, node: str) -> int:
        """How much of its memory a node has promised. 0 if it is offline."""
        return round(100 * self.promised.get(node, 0) / self.memory[node]) if node in self.memory else 0
