# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules C(vm) and C(container) ask about backups before they create or remove a guest."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...api.connection import Api
from ...core import units
from ...core.changes import Change
from ...core.effects import Declared
from ...core.errors import ApiError, InputError
from ...core.findings import Finding, Invalid
from ..cluster import KINDS
from .catalog import Backup, Catalog, reason
from .taking import not_recent

GET_BACK = "To get its data back instead, run playbooks/restore.yml"


@dataclass(frozen=True)
class Predecessor:
    """The last backup of a guest that is about to be created anew."""

    title: str
    backup: Backup

    @property
    def note(self) -> str:
        return f"{self.title} is created empty, but has a {self.backup}. {GET_BACK}"


class Predecessors:
    """One for each storage, because each has its own retention."""

    def __init__(self) -> None:
        self.found: list[Predecessor] = []

    def find(self, api: Api, kind: str, names: Mapping[int, str]) -> Iterator[Finding]:
        """C(names): of the new guests. A backup that cannot be read may have that name."""
        catalog = Catalog(api, vmids=names)
        for vmid, name in names.items():
            own = [one for one in catalog.of(vmid) if one.type == kind and not one.damaged]
            for backup in {(one.storage, one.node): one for one in reversed(own)}.values():
                try:
                    same = catalog.saved(backup).name in (name, name or f"CT{vmid}")
                except Invalid:
                    same = True
                if same:
                    self.found.append(Predecessor(f"{KINDS[kind]} {vmid} {name}".strip(), backup))
        yield from (Finding("", f"New guests may have backups, but {text}", warning=True) for text in catalog.problems)

    def changes(self) -> list[Declared]:
        backups = (one.backup for one in self.found if not one.backup.protected)
        return [
            Declared({"action": "protect the backup of", "item": f"{one.vmid} on {one.storage}"}) for one in backups
        ]

    def protect(self, api: Api, vmid: int) -> None:
        for backup in (one.backup for one in self.found if one.backup.vmid == vmid and not one.backup.protected):
            try:
                api.put(backup.path, protected=True)
            except ApiError as error:
                problem = f"it is not created, because its {backup} cannot be protected: {reason(error)}"
                raise InputError(problem, hint=f"{GET_BACK}.") from None


def unsaved(api: Api, kind: str, title: str, removals: Sequence[Change], max_age: str) -> Iterator[Finding]:
    """Guests that must not be removed yet. C(title): the setting with their name."""
    try:
        since = time.time() - units.read_age(max_age)
    except Invalid as error:
        yield error.finding.inside("require_backup")
        return
    catalog = Catalog(api, vmids=[int(one.key) for one in removals])
    for change in removals:
        name = str(change.present.raw.get(title) or "") if change.present else ""
        if not catalog.recent({"vmid": change.key, "type": kind}, name, since):
            problem = not_recent(catalog, int(change.key), f"{KINDS[kind]} {change.key} {name}".strip(), max_age)
            yield change.finding("", "; ".join([problem, *catalog.problems]), "Back it up before you remove it")
