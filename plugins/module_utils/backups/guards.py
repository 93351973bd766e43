# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules C(vm) and C(container) ask about backups before they create or remove a guest."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..api.connection import Api
from ..core import units, variables, wording
from ..core.effects import Declared
from ..core.errors import ApiError, InputError
from ..core.findings import Finding, Invalid, listed
from ..core.grouping import Sentence
from ..definitions.changes import Change
from ..guest_config.guest import CONTAINER, KINDS, Guest
from ..view.cluster import ClusterView
from . import gaps
from .catalog import Backup, Catalog, reason
from .taking import not_recent

GET_BACK = "To get its data back instead, run playbooks/restore.yml"


def advise_restoring(vmid: object) -> str:
    return f"To get it back, run playbooks/restore.yml -e pve_restore_guests={vmid}"


@dataclass(frozen=True)
class Predecessor:
    """The last backup of a guest that is about to be created anew. C(is_certain): it is known to have that guest's name."""

    title: str
    backup: Backup
    is_certain: bool = True

    @property
    def note(self) -> str:
        return f"{self.title} is created empty, but has a {self.backup}. {GET_BACK}"

    @property
    def warning(self) -> Sentence:
        general = f"Each of the guests {{}} is created empty, but has a backup on {self.backup.storage}. {GET_BACK}"
        return Sentence(self.note, str(self.backup.vmid), general)


class Predecessors:
    """One for each storage, because each has its own retention. C(problems): why some backups cannot be listed."""

    def __init__(self) -> None:
        self.found: list[Predecessor] = []
        self.problems: list[str] = []

    def find(self, api: Api, kind: str, names: Mapping[int, str]) -> list[Finding]:
        """C(names): of the new guests. A backup that cannot be read may have that name."""
        catalog = Catalog(ClusterView(api), vmids=names)
        for vmid, name in names.items():
            title = f"{KINDS[kind].noun} {vmid} {name}".strip()
            own = [one for one in catalog.of(vmid) if one.type == kind and not one.damaged]
            for backup in {(one.storage, one.node): one for one in reversed(own)}.values():
                try:
                    if catalog.saved(backup).name in (name, name or f"CT{vmid}"):
                        self.found.append(Predecessor(title, backup))
                except Invalid:
                    self.found.append(Predecessor(title, backup, is_certain=name in backup.notes.split()))
        self.problems = catalog.problems
        return [Finding("", f"New guests may have backups, but {text}", warning=True) for text in self.problems]

    def changes(self, kind: str) -> list[Declared]:
        backups = (one.backup for one in self.found if not one.backup.protected)
        return [wording.item("protect the backup of", f"{one.vmid} on {one.storage}", kind=kind) for one in backups]

    def protect(self, api: Api, vmid: int) -> None:
        for backup in (one.backup for one in self.found if one.backup.vmid == vmid and not one.backup.protected):
            try:
                api.put(backup.path, protected=True)
            except ApiError as error:
                problem = f"it is not created, because its {backup} cannot be protected: {reason(error)}"
                raise InputError(problem, hint=f"{GET_BACK}.") from None


def unsaved(api: Api, kind: str, removals: Sequence[Change], max_age: str) -> Iterator[Finding]:
    """Guests that must not be removed yet."""
    try:
        since = time.time() - units.read_age(max_age)
    except Invalid as error:
        yield error.finding.inside(variables.name("require_backup"))
        return
    catalog = Catalog(ClusterView(api), vmids=[int(one.key) for one in removals])
    for change in removals:
        node = change.present.raw["location"] if change.present else ""
        guest = gaps.in_force(catalog.view, Guest(change.key, KINDS[kind], node))
        title = f"{KINDS[kind].noun} {change.key} {guest.name}".strip()
        backup = catalog.recent(int(change.key), guest, since)
        if backup is None:
            problem = not_recent(catalog, int(change.key), title, max_age)
            yield change.finding("", "; ".join([problem, *catalog.problems]), "Back it up before you remove it")
        elif lost := gaps.lost(guest, catalog.saved(backup)):
            hint = "Set backup: true, restart it and back it up. To give that data up, do not require a backup"
            yield change.finding("", f"the {backup} lacks {listed(map(str, lost))} of {title}", hint)
        elif unused := list(guest.config.unused_disks):
            loss = f"{listed(unused)} is in no backup, and is destroyed with"
            yield change.finding("", f"{loss} {title}", warning=True, general=f"{loss} the guest")


def undecided(api: Api, rows: Iterable[Mapping[str, Any]], pending: Mapping[str, str]) -> list[Sentence]:
    """Return a sentence for each container whose mount points are left out although nobody has said so.

    C(rows): the containers as the module lists them. C(pending): the nodes of those with pending changes, by VMID.
    """
    found = []
    for row in rows:
        mounts = (row.get("mounts") or {}).items()
        slots = [f"{slot} ({one.get('mp')})" for slot, one in mounts if "storage" in one and "backup" not in one]
        title = f"container {row['vmid']} {row.get('hostname', '')}".strip()
        if slots:
            found.append(gaps.warning(row["vmid"], title, slots, f". {gaps.DECIDE}"))
        if mounts and (node := pending.get(str(row["vmid"]))):
            wanted = {slot for slot, one in mounts if one.get("backup") and "storage" in one}
            now = gaps.left_out(gaps.in_force(ClusterView(api), Guest(str(row["vmid"]), CONTAINER, node)))
            if waiting := [one for one in now if one.slot in wanted]:
                found.append(gaps.warning(row["vmid"], title, waiting, " until it restarts"))
    return found
