# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ranks the nodes for a guest: the best one has promised the smallest part of its memory."""

from __future__ import annotations

from collections.abc import Collection
from math import inf

from ..view.cluster import ClusterView
from ..view.nodes import Node


class Placement:
    """C(closed): nodes that are never chosen."""

    def __init__(self, view: ClusterView, closed: Collection[str] = ()) -> None:
        self._view = view
        self.memory: dict[str, float] = dict(view.planned.joining)
        self.promised: dict[str, int] = {}
        # the node of each guest
        self.nodes: dict[int, str] = {}
        self.templates: dict[int, str] = {}
        for node in view.nodes.by_name.values():
            if node.is_online and node.name not in closed:
                # who lacks Sys.Audit is not told
                self.memory[node.name] = node.memory or inf
        for guest in view.guests.by_vmid.values():
            if guest.is_template:
                self.templates[int(guest.vmid)] = guest.node
            elif guest.vmid not in view.planned.memory:
                self.nodes[int(guest.vmid)] = guest.node
                self.promise(guest.node, guest.memory)
        for vmid, (home, memory) in view.planned.memory.items():
            self.nodes[int(vmid)] = home
            self.promise(home, memory)

    def rank(self, memory: int, avoided: Collection[str] = ()) -> list[str]:
        """Return the nodes, the best first. C(memory) is in bytes. Nobody knows how full a node without metrics is."""

        def weigh(node: str) -> tuple[bool, bool, float, str]:
            has_metrics = self._view.nodes.by_name.get(node, Node(node)).has_metrics
            return node in avoided, not has_metrics, (self.promised.get(node, 0) + memory) / self.memory[node], node

        return sorted(self.memory, key=weigh)

    def promise(self, node: str, memory: int) -> None:
        self.promised[node] = self.promised.get(node, 0) + memory

    def percent(self, node: str) -> int:
        """How much of its memory a node has promised. 0 if it is offline."""
        return round(100 * self.promised.get(node, 0) / self.memory[node]) if node in self.memory else 0
