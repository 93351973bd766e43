# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes for new guests: those that have the images, and have promised the smallest part of their memory."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from math import inf

from ...guests.cluster_view import ClusterView


class Placement:
    """C(view) lists a storage on each node that may use it. C(closed): nodes that are never chosen."""

    def __init__(self, view: ClusterView, closed: Collection[str] = ()) -> None:
        self.memory: dict[str, float] = {}
        self.promised: dict[str, int] = {}
        self.storages = view.listed_storages
        # the node of each guest
        self.nodes: dict[int, str] = {}
        self.templates: dict[int, str] = {}
        for node in view.nodes.values():
            if view.is_online(node.name) and node.name not in closed:
                # who lacks Sys.Audit is not told
                self.memory[node.name] = node.memory or inf
        for guest in view.guests.values():
            if guest.is_template:
                self.templates[int(guest.vmid)] = guest.node
            elif guest.vmid not in view.planned.memory:
                self.nodes[int(guest.vmid)] = guest.node
                self.promise(guest.node, guest.memory)
        for vmid, (home, memory) in view.planned.memory.items():
            self.nodes[int(vmid)] = home
            self.promise(home, memory)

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
