# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The modules whose items have C(prune_backups). It is set as a whole, and each key that it loses prunes backups."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ..api.connection import Api
from ..core.errors import ProxmoxError
from ..core.findings import Finding, listed
from ..definitions.changes import Change, Present, Wanted
from ..definitions.kinds import option_name
from ..definitions.running_module import RunningModule
from ..resources.member_lists import MemberList
from ..resources.run import ResourceModule, Run
from ..resources.tracking.record import TASKS, Shelf, find_directory
from . import pruning

OPTION = "prune_backups"


class _KeepOptions(MemberList):
    def read_entries(self, values: Mapping[str, Any]) -> list[Any]:
        if values.get("maxfiles"):
            return ["keep_last"]
        return list(pruning.counts(values.get(self.option)))


_KEYS = _KeepOptions(OPTION)


class RetentionModule(ResourceModule):
    def needs_record(self, wanted: Any) -> bool:
        return super().needs_record(wanted) or any(_KEYS.read_entries(item.values) for item in wanted)

    def flow(self, module: RunningModule, api: Api) -> Run:
        return RetentionRun(self.resource, module, api)


class RetentionRun(Run):
    """With C(merged), it drops only the keys that the inventory has listed before, or sets to 0."""

    # By identity, the keys that an item would take from somebody else, with their numbers
    _dropped: Mapping[str, Mapping[str, int]] = {}

    def _wanted_and_present(self, state: str, wanted: Sequence[Wanted]) -> tuple[Sequence[Wanted], dict[str, Present]]:
        wanted, present = super()._wanted_and_present(state, wanted)
        dropped = {item.key: self._find_dropped(item, present.get(item.key)) for item in wanted}
        if state != "merged":
            return wanted, present
        if self.api.memory and self.api.memory.repairs:
            return [self._keep(item, dropped[item.key]) for item in wanted], present
        self._dropped = dropped
        return wanted, present

    def _find_dropped(self, item: Wanted, present: Present | None) -> dict[str, int]:
        if not _KEYS.read_entries(item.values):
            return {}
        current = present.values if present else {}
        if self.api.memory:
            foreign = self.api.memory.list_foreign(self.resource.module, item, _KEYS, current)
        else:
            foreign = _KEYS.read_names(current) - _KEYS.read_names(item.values)
        if foreign:
            foreign -= self._list_written(item) | self._list_keys_of_tasks(item)
        return {key: current[OPTION][key] for key in sorted(foreign)}

    def _list_written(self, item: Wanted) -> set[str]:
        """Return the keys as the user wrote them. The canonical form lacks those that are 0."""
        for row in self.module.params["config"]:
            if str(row[self.resource.key.option]) == item.key:
                return {option_name(str(key)) for key, count in (row.get(OPTION) or {}).items() if count is not None}
        return set()

    def _list_keys_of_tasks(self, item: Wanted) -> set[str]:
        """A storage on a backup server is applied by a task of its own, but a plan compares it with the inventory's record."""
        keys: set[str] = set()
        with suppress(ProxmoxError, OSError):
            directory = None if self.api.host else find_directory(TASKS)
            for record in Shelf(directory, lambda _text: None).others.values() if directory else ():
                keys.update(record.members.get(self.resource.module, {}).get(item.key, {}).get(OPTION, ()))
        return keys

    def _keep(self, item: Wanted, dropped: Mapping[str, int]) -> Wanted:
        """A recovery neither stops for them, nor prunes their backups."""
        if not (dropped and item.values.get(OPTION)):
            return item
        self.module.warn(str(item.finding(OPTION, f"keeps {listed(dropped)}, which the inventory does not list")))
        return replace(item, values={**item.values, OPTION: dict(sorted({**item.values[OPTION], **dropped}.items()))})

    def problems(self, changes: Sequence[Change]) -> Iterable[Finding]:
        yield from super().problems(changes)
        yield from self._refuse_dropped(changes)

    def _refuse_dropped(self, changes: Sequence[Change]) -> Iterator[Finding]:
        for change in changes:
            if dropped := self._dropped.get(change.key):
                kept = listed(f"{key}: {count}" for key, count in dropped.items())
                zeros = listed(f"{key}: 0" for key in dropped)
                problem = f"would prune the backups of {kept}, which no earlier run has listed"
                yield change.finding(OPTION, problem, f"To keep them, add {kept}. To prune them, add {zeros}")
