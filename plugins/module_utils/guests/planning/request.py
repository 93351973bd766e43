# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What one run of the module C(vm) or C(container) is asked to do."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from ...core.errors import InputError
from ...definitions.changes import Wanted
from ...guest_config.options import GuestOptions
from ...guest_config.values import get_list, get_table, get_text
from ..options.definition import GuestDefinition
from ..options.written import Written


@dataclass(frozen=True)
class GuestRequest:
    """C(items) are as the user has given them. The other attributes are options of the module."""

    definition: GuestDefinition
    state: str = "merged"
    items: Sequence[Wanted] = ()
    written_as: Mapping[str, object] = field(default_factory=dict)
    keep: Collection[str] = ()
    allow_rebuild: Collection[str] = ()
    ignore_volumes: Collection[str] = ()
    protect_backups: bool = False
    ignore_backups: Collection[str] = ()
    require_backup: str | None = None
    planned_nodes: Mapping[str, str] = field(default_factory=dict)
    require_planned_nodes: bool = False

    @classmethod
    def from_params(
        cls, definition: GuestDefinition, params: Mapping[str, object], items: Sequence[Wanted]
    ) -> GuestRequest:
        require_backup = None
        if params.get("require_backup") is not None:
            require_backup = get_text(params, "require_backup")
        return cls(
            definition,
            get_text(params, "state"),
            items,
            written_as=get_table(params, "written_as"),
            keep=get_list(params, "keep"),
            allow_rebuild=get_list(params, "allow_rebuild"),
            ignore_volumes=get_list(params, "ignore_volumes"),
            protect_backups=bool(params.get("protect_backups")),
            ignore_backups=get_list(params, "ignore_backups"),
            require_backup=require_backup,
            planned_nodes={str(vmid): str(node) for vmid, node in get_table(params, "planned_nodes").items()},
            require_planned_nodes=bool(params.get("require_planned_nodes")),
        )

    @property
    def resets_omitted(self) -> bool:
        return self.state in ("replaced", "overridden")

    @property
    def needs_lxc_lines(self) -> bool:
        return self.state == "gathered" or any("lxc" in item.values for item in self.items)

    def get_written(self, vmid: str, wanted: GuestOptions) -> Written:
        keys = self.written_as.get(vmid) or {}
        if not isinstance(keys, Mapping):
            raise InputError(f"written_as.{vmid}: expected keys by the paths of options.")
        return Written(keys, wanted.create_only, lists_source=wanted.clone in self.written_as)
