# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What all parts of the view share: each question to the API is asked once, when somebody needs its answer."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from functools import cached_property

from ..api.connection import Api
from ..guest_config.storages import FreeSpace
from ..guest_config.values import get_text
from ..machine.machine import Machine

Row = Mapping[str, object]


@dataclass(frozen=True)
class Planned:
    """What earlier modules of the same run would create or change in check mode, and the guests that any of them removes."""

    # each with the settings that it gets
    storages: Mapping[str, Row] = field(default_factory=dict)
    images: Collection[str] = ()
    snippets: Collection[str] = ()
    # each with the nodes to which its zone is limited
    vnets: Mapping[str, Collection[str]] = field(default_factory=dict)
    mappings: Collection[str] = ()
    pools: Collection[str] = ()
    guests: Collection[str] = ()
    # as IDs such as ct:101
    removed_guests: Collection[str] = ()
    # of those guests, by VMID: the node, and the memory in bytes
    memory: Mapping[str, tuple[str, int]] = field(default_factory=dict)
    # by node, the network interfaces that the inventory declares
    interfaces: Mapping[str, Mapping[str, Row]] = field(default_factory=dict)
    # the nodes that join the cluster, each with its memory
    joining: Mapping[str, int] = field(default_factory=dict)
    # by node that joins, the interfaces that it has now
    links: Mapping[str, Collection[str]] = field(default_factory=dict)
    # what their volumes take at least, and at most
    taken_space: tuple[FreeSpace, FreeSpace] | None = None


class Answers:
    """An error is not remembered."""

    def __init__(self, api: Api, machine: Machine | None = None, planned: Planned | None = None) -> None:
        self.api = api
        self.machine = machine or Machine()
        self.planned = planned or Planned()
        self._known: dict[str, object] = {}

    @property
    def is_remote(self) -> bool:
        """Whether the run uses the API from outside. It then cannot read the files of the nodes, and may lack privileges."""
        return bool(self.api.host)

    @cached_property
    def resources(self) -> list[Row]:
        """All nodes, guests and storages. Once they are read, no shorter list is asked for."""
        return self.read_rows("/cluster/resources")

    def read_resources(self, types: Collection[str], path: str, **filters: str) -> list[Row]:
        if "resources" in vars(self):
            return [row for row in self.resources if row["type"] in types]
        return self.read_rows(path, **filters)

    def read(self, path: str, **filters: object) -> object:
        given = {name: value for name, value in filters.items() if value is not None}
        question = f"{path} {given}"
        if question not in self._known:
            self._known[question] = self.api.get(path, **given)
        return self._known[question]

    def read_row(self, path: str, **filters: object) -> Row:
        answer = self.read(path, **filters)
        return answer if isinstance(answer, Mapping) else {}

    def read_rows(self, path: str, **filters: object) -> list[Row]:
        answer = self.read(path, **filters)
        return answer if isinstance(answer, list) else []

    def read_table(self, path: str, key: str, **filters: object) -> dict[str, Row]:
        return {get_text(row, key): row for row in self.read_rows(path, **filters)}
