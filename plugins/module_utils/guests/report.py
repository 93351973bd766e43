# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules C(vm) and C(container) add to the result of the engine."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from ..api.connection import Api
from ..backups import guards
from ..core.grouping import Sentence
from ..definitions.changes import Present
from ..definitions.resource import Resource
from ..guest_config.values import get_list, get_table
from .reading.settings import GuestState
from .rebuild.progress import Rebuilds

Warn = Callable[[Sentence], None]


@dataclass(frozen=True)
class GuestResult:
    definition: Resource
    values: dict[str, object]

    def add_outdated(self, sentences: Sequence[str], warn: Callable[[str], None]) -> None:
        if sentences:
            self.values["outdated"] = list(sentences)
        for sentence in sentences:
            warn(f"{sentence}.")

    def add_rebuilds(self, rebuilds: Rebuilds, *, check_mode: bool) -> None:
        self.values["changes"] = rebuilds.replace_creations(self._get_entries("changes"), rebuilds.by_vmid)
        diff, rebuilt = get_table(self.values, "diff"), []
        for vmid, rebuild in rebuilds.by_vmid.items():
            self.values["changed"] = True
            if rebuild.old:
                self._get_entries("before").append(rebuild.old.config(self.definition))
                get_table(diff, "before")[vmid] = rebuild.old.config(self.definition)
                get_table(get_table(diff, "after"), vmid)["running"] = rebuild.starts
            if not (rebuild.withdrawn or check_mode):
                rebuilt.append(int(vmid))
        if rebuilt:
            self.values["rebuilt"] = rebuilt
            self.values["created"] = sorted({*map(int, get_list(self.values, "created")), *rebuilt})

    def add_predecessors(self, predecessors: guards.Predecessors, warn: Warn) -> None:
        if not predecessors.found:
            return
        self.values["changes"] = [*predecessors.changes(self.definition.module), *self._get_entries("changes")]
        self.values["restorable"] = [predecessor.note for predecessor in predecessors.found]
        for predecessor in predecessors.found:
            warn(predecessor.warning)

    def add_backup_gaps(self, api: Api, present: Mapping[str, Present], warn: Warn) -> None:
        nodes_with_pending = {}
        for vmid, guest in present.items():
            state = GuestState.from_row(guest.raw)
            if state.pending:
                nodes_with_pending[vmid] = state.node
        sentences = guards.undecided(api, self._get_entries("after"), nodes_with_pending)
        if sentences:
            self.values["not_backed_up"] = [sentence.text for sentence in sentences]
        for sentence in sentences:
            warn(sentence)

    def warn_of_stopped_guests(self, reasons: Mapping[str, str], warn: Warn) -> None:
        name, plural = self.definition.name, self.definition.plural
        for vmid, reason in reasons.items():
            problem = f"is not started, because {reason}"
            warn(Sentence(f"{name} {vmid} {problem}", vmid, f"Each of the {plural} {{}} {problem}"))

    def warn_of_pending_settings(self, warn: Warn) -> None:
        name, plural = self.definition.name, self.definition.plural
        pending = get_table(self.values, "pending")
        for vmid in sorted(pending):
            problem = f"{', '.join(get_list(pending, vmid))} will only take effect after a restart"
            warn(Sentence(f"{name} {vmid}: {problem}", vmid, f"{plural} {{}}: {problem}"))

    def _get_entries(self, key: str) -> list[Mapping[str, object]]:
        entries = self.values.get(key)
        if isinstance(entries, list):
            return entries
        return []
