# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The definitions of the cluster's storages, read when they are first needed."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property

from ...api.connection import Api
from ...core.kinds import read_bool
from .. import storage_types
from ..storage import Storage


def shared_storages(api: Api) -> set[str]:
    return {row["storage"] for row in api.get("/storage") if read_bool(row.get("shared", 0))}


class DefinedStorages:
    """A storage that the same run has yet to create or change counts as unknown."""

    def __init__(self, api: Api) -> None:
        self._api = api

    @cached_property
    def _rows(self) -> dict[str, Mapping[str, object]]:
        outdated = self._api.expected(Storage)
        return {row["storage"]: row for row in self._api.get("/storage") if row["storage"] not in outdated}

    def row(self, name: str) -> Mapping[str, object]:
        return self._rows.get(name, {})

    def abilities(self, name: str) -> storage_types.Abilities | None:
        return storage_types.abilities(self.row(name))

    def title(self, name: str) -> str:
        return f"{name} ({self.row(name)['type']})"
