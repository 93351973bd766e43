# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One guest before and after a run. The checks read nothing else about it."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from ...core.findings import Finding
from ...definitions.changes import Change
from ...guest_config.guest import Guest, GuestKind
from ...guest_config.options import GuestOptions, parse_options
from ..options import notes
from ..options.written import DEFAULTS, DESCRIPTIVE, Written
from ..reading.settings import GuestState
from .restarts import may_wait


@dataclass(frozen=True)
class CloneSource:
    """The guest that a clone copies, as this run leaves it. C(options) have no node if that is unknown."""

    vmid: str
    options: GuestOptions = field(default_factory=GuestOptions)


@dataclass(frozen=True)
class GuestPlan:
    """C(action): V(create), V(update), V(delete), or V(keep) while that is still open. C(where): its place in findings.

    C(wanted): its item. C(before): the C(existing) guest, or what a new copy inherits. C(to_set): the options that the run
    writes. C(changed): their names, and those of the options that it unsets.
    C(first_storages): where the call that clones puts the volumes.
    C(may_wait): a running guest may only get some of the change with a restart.
    """

    vmid: str
    kind: GuestKind
    action: str = "create"
    where: str = ""
    wanted: GuestOptions = field(default_factory=GuestOptions)
    before: GuestOptions = field(default_factory=GuestOptions)
    after: GuestOptions = field(default_factory=GuestOptions)
    to_set: GuestOptions = field(default_factory=GuestOptions)
    changed: frozenset[str] = frozenset()
    existing: GuestState | None = None
    source: CloneSource | None = None
    first_storages: tuple[str, ...] = ()
    written: Written = field(default_factory=Written)
    may_wait: bool = False

    @property
    def is_new(self) -> bool:
        return self.existing is None

    @property
    def is_removal(self) -> bool:
        return self.action == "delete"

    @property
    def starts_empty(self) -> bool:
        return self.is_new and not self.wanted.is_copy

    @property
    def is_unfinished(self) -> bool:
        """Whether an earlier run has begun to create it."""
        return not self.is_new and notes.is_unfinished(self.wanted, self.before.description)

    @property
    def guest(self) -> Guest:
        """The node of a new guest is empty until it is chosen."""
        if self.existing:
            return Guest(self.vmid, self.kind, self.existing.node)
        return Guest(self.vmid, self.kind, self.after.node)

    @property
    def moves(self) -> dict[str, str]:
        """The new storages of existing volumes, by slot."""
        storages = {}
        for slot, disk in self.to_set.disks.items():
            old = self.before.disks.get(slot)
            if old and old.storage and not disk.replaces(old) and disk.storage != old.storage:
                storages[slot] = disk.storage
        return storages

    @property
    def left_pool(self) -> str:
        if "pool" in self.changed:
            return self.before.pool
        return ""

    def refuse(self, option: str, problem: str, hint: str = "") -> Finding:
        return Finding(option, problem, hint).inside(self.where)

    def warn(self, option: str, problem: str, hint: str = "", *, general: str = "") -> Finding:
        return Finding(option, problem, hint, warning=True, general=general).inside(self.where)

    def refuse_for_now(
        self, option: str, problem: str, hint: str = "", *, absent: str = "", awaits: tuple[str, ...] = ()
    ) -> Finding:
        """In check mode, this is a warning, because an earlier task may still provide what is missing."""
        return Finding(option, problem, hint, pending=True, absent=absent, awaits=awaits).inside(self.where)

    def only_describes(self, path: str) -> bool:
        """Return whether an option may only say what somebody has configured inside the existing guest."""
        return not self.is_new and self.written.is_descriptive(path)

    def warn_of_unused(self, path: str, reason: str, hint: str = "", *, is_harmless: bool = False) -> Iterator[Finding]:
        """Say that an option has no effect, under the key that the user knows. A new guest's own option is refused."""
        key = self.written.find_key(path)
        if key is None:
            return
        problem = f"has no effect, because {reason}"
        if self.is_new and not (is_harmless or key.startswith((DEFAULTS, DESCRIPTIVE))):
            yield self.refuse(key, problem, hint or "Remove it")
            return
        key = key.removeprefix(DESCRIPTIVE)
        if key.startswith(DEFAULTS):
            key, problem = key.removeprefix(DEFAULTS), f"the value in pve_guest_defaults {problem}"
        yield self.warn(key, problem, hint)

    def warn_of_own_unused(
        self, path: str, reason: str, hint: str = "", *, is_harmless: bool = False
    ) -> Iterator[Finding]:
        """Do the same for an option that, as a default, is only meant for other guests."""
        if not (self.written.is_default(path) or self.only_describes(path)):
            yield from self.warn_of_unused(path, reason, hint, is_harmless=is_harmless)


def plan_change(kind: GuestKind, change: Change) -> GuestPlan:
    """Return the plan of a change by itself. For a copy, C(prediction.py) adds what it inherits."""
    wanted, before, existing = GuestOptions(), GuestOptions(), None
    if change.wanted:
        wanted = parse_options(change.wanted.values)
    after = wanted
    if change.present:
        before, existing = parse_options(change.present.values), GuestState.from_row(change.present.raw)
        after = parse_options({**change.present.values, **change.to_set, **dict.fromkeys(change.to_unset)})
    to_set, changed = parse_options(change.to_set), frozenset({*change.to_set, *change.to_unset})
    plan = GuestPlan(change.key, kind, change.action, change.where, wanted, before, after, to_set, changed, existing)
    return replace(plan, may_wait=existing is not None and may_wait(kind, change))
