# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What each inventory declares and once declared. Without these files, a run removes less, but does not fail."""

from __future__ import annotations

import json
import re
import zlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from copy import deepcopy
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from ...core.errors import InputError, ProxmoxError
from ...core.formats import Format
from ...machine.files import write
from ...machine.machine import MARKS, Machine
from .edits import Digests, Edit
from .grants import Grant, Holder, Packed, pack, unpack
from .revisions import Revision

# pmxcfs allows 1 MiB for a file
MOST_BYTES = 960 * 1024
MOST_INVENTORIES = 16
_MOST_SOURCES = 128
# By kind, the identity of each object with its mark
Objects = dict[str, dict[str, str]]
# By kind, identity and option, the members of a list
Members = dict[str, dict[str, dict[str, list[str]]]]
SERVER, TASKS = "server", "tasks"
_PRIVATE = "/etc/pve/priv"
# The kinds whose lists of members release 0.5.0 applied without recording them
_WITH_MEMBERS = ("pool", "backup_job", "ha_rule")
# Release 0.6.0 recorded their members, too
_SET_AS_WHOLE = ("user", "firewall_ipset")


def find_directory(scope: str) -> Path | None:
    """Return None without the cluster file system, whose mount point has to stay empty."""
    machine = Machine()
    if not re.fullmatch(r"\w[\w.-]*", scope):
        raise InputError(f"`{scope}` is not a usable name")
    if scope == SERVER:
        return machine.path(f"{MARKS}/declared")
    if machine.lstat(_PRIVATE) is None:
        return None
    if scope == TASKS:
        return machine.path(f"{_PRIVATE}/baremetal-proxmox-members")
    return machine.path(f"{_PRIVATE}/baremetal-proxmox-declared/{scope}")


def mark(name: object) -> str:
    """Return what tells a guest from a later one with its VMID. A checksum of its name has a fixed size."""
    return f"{zlib.crc32(str(name).lower().encode()):08x}" if name else ""


def label_objects(objects: Objects) -> set[str]:
    """Return the labels by which a revision names the objects that it has added."""
    labels: set[str] = set()
    for kind, marks in objects.items():
        labels.update(mark(f"{kind} {identity} {name}") for identity, name in marks.items())
    return labels


def label_members(members: Members) -> set[str]:
    labels: set[str] = set()
    for kind, items in members.items():
        for identity, options in items.items():
            for option, names in options.items():
                labels.update(mark(f"{kind} {identity} {option} {name}") for name in names)
    return labels


def name_member(identity: str, option: str, name: str) -> str:
    return f"{identity} {option} {name}"


def label_grants(grants: Iterable[Grant]) -> set[str]:
    """A whole object has the label that C(label_objects) gives it."""
    return {mark(f"{grant.kind} {grant.identity} {grant.part}") for grant in grants}


def _add_grants(data: dict[str, Any]) -> dict[str, Any]:
    """Format 1 grants nothing that a run may take back. Its first files also lack the members and the revisions."""
    migrated = {"members": {}, "without_members": {}, "holders": [], "disabled": {}, "digests": {}, "edits": [], **data}
    if "members" not in data:
        migrated["without_members"] = {kind: sorted(data["declared"].get(kind, ())) for kind in _WITH_MEMBERS}
    migrated["members"] = {kind: items for kind, items in migrated["members"].items() if kind not in _SET_AS_WHOLE}
    migrated["revisions"] = [{"added": None, **revision} for revision in data.get("revisions", ())]
    return migrated


FORMAT = Format([_add_grants])


def _pairs(objects: Objects) -> set[tuple[str, str]]:
    return {(kind, identity) for kind, marks in objects.items() for identity in marks}


@dataclass
class Record:
    """One inventory. C(name) is empty unless the user has set one. C(sources): digests of the places where it was seen.

    C(without_members): by kind, the objects that release 0.5.0 has recorded, until a run records their members.
    C(revisions): the commits that were applied, except those that a later one contains and that have added nothing.
    C(holders), C(disabled): what was granted, and the users that a run has disabled (withdrawal.py).
    C(digests), C(edits): see edits.py.
    """

    name: str = ""
    sources: list[str] = field(default_factory=list)
    declared: Objects = field(default_factory=dict)
    former: Objects = field(default_factory=dict)
    members: Members = field(default_factory=dict)
    without_members: dict[str, list[str]] = field(default_factory=dict)
    revisions: list[Revision] = field(default_factory=list)
    holders: list[Holder] = field(default_factory=list)
    disabled: Packed = field(default_factory=dict)
    digests: Digests = field(default_factory=dict)
    edits: list[Edit] = field(default_factory=list)

    @classmethod
    def parse(cls, text: str, source: str = "The record") -> Record:
        """Raise C(ValueError) for a damaged one."""
        try:
            data = FORMAT.migrate(json.loads(text), source)
            record = cls(str(data["name"]), list(data["sources"]))
            for own, part in ((record.declared, "declared"), (record.former, "former"), (record.digests, "digests")):
                own.update({kind: {**marks} for kind, marks in data[part].items()})
            record._parse_members(data)
            record.revisions = list(map(Revision.parse, data["revisions"]))
            record.holders = list(map(Holder.parse, data["holders"]))
            record.disabled = pack(unpack(data["disabled"]))
            record.edits = list(map(Edit.parse, data["edits"]))
        except (AttributeError, KeyError, TypeError, OverflowError, RecursionError):
            raise ValueError("unexpected content") from None
        return record

    def _parse_members(self, data: Mapping[str, Any]) -> None:
        for kind, identities in data["without_members"].items():
            self.without_members[kind] = list(map(str, identities))
        for kind, items in data["members"].items():
            self.members[kind] = {}
            for identity, options in items.items():
                self.members[kind][identity] = {option: list(map(str, names)) for option, names in options.items()}

    def add_members(self, applied: Members) -> None:
        """Replace the members of these items."""
        for kind, items in applied.items():
            recorded = self.members.setdefault(kind, {})
            for identity, options in items.items():
                recorded[identity] = {option: names for option, names in options.items() if names}
            self.without_members[kind] = sorted(set(self.without_members.get(kind, ())) - items.keys())

    def label_members(self) -> set[str]:
        """Return the labels of the members of the declared objects."""
        declared: Members = {}
        for kind, items in self.members.items():
            declared[kind] = {name: items[name] for name in items.keys() & self.declared.get(kind, {}).keys()}
        return label_members(declared)

    def list_declared(self) -> Objects:
        """Return the declared objects, and their members under the identities that C(name_member) gives them."""
        found = deepcopy(self.declared)
        for kind, items in self.members.items():
            for identity in items.keys() & found.get(kind, {}).keys():
                for option, names in items[identity].items():
                    found[kind].update({name_member(identity, option, name): "" for name in names})
        return found

    def label_all(self) -> set[str]:
        granted = unpack(Holder.join(self.holders).granted)
        return label_objects(self.declared) | self.label_members() | label_grants(granted)

    def drop_unknown_members(self) -> None:
        """Forget the members of objects that are neither declared nor tracked."""
        for kind in self.members.keys() | self.without_members.keys():
            known = {*self.declared.get(kind, ()), *self.former.get(kind, ())}
            self.members[kind] = {name: lists for name, lists in self.members.get(kind, {}).items() if name in known}
            self.without_members[kind] = sorted(known.intersection(self.without_members.get(kind, ())))

    def text(self) -> str:
        data = FORMAT.stamp(asdict(self))
        for part in ("declared", "former", "members", "without_members"):
            data[part] = {kind: marks for kind, marks in data[part].items() if marks}
        return json.dumps(data, separators=(",", ":"), sort_keys=True) + "\n"

    def declare(self, declared: Objects) -> None:
        """A kind that is not given stays as it is."""
        for kind, now in declared.items():
            earlier = {**self.former.get(kind, {}), **self.declared.get(kind, {})}
            self.former[kind] = {identity: earlier[identity] for identity in earlier.keys() - now.keys()}
            self.declared[kind] = dict(now)

    def list_lacking(self, declared: Objects) -> Objects:
        """Return the declared objects that are not among the given ones. A kind that is not given lacks nothing."""
        lacking = {}
        for kind, now in declared.items():
            marks = self.declared.get(kind, {})
            if identities := marks.keys() - now.keys():
                lacking[kind] = {identity: marks[identity] for identity in identities}
        return lacking

    def has_all(self, declared: Objects) -> bool:
        return _pairs(declared) <= _pairs(self.declared)

    def likeness(self, declared: Objects) -> float:
        """Return the share of the smaller inventory that the other one has, too."""
        theirs, ours = _pairs(declared), _pairs(self.declared) | _pairs(self.former)
        return len(ours & theirs) / max(1, min(len(ours), len(theirs)))


class Shelf:
    """The records in one directory. C(own) is that of this inventory, and C(others) are the rest.

    C(stored): the own record as its file has it.
    """

    def __init__(self, directory: Path, warn: Callable[[str], None]) -> None:
        self._warn = warn
        self._directory = directory
        self._files = [directory / f"{number}.json" for number in range(1, MOST_INVENTORIES + 1)]
        self._damaged: list[Path] = []
        self._file: Path | None = None
        self.stored = Record()
        self.own = Record()
        self.others: dict[Path, Record] = {}
        for file in self._files:
            try:
                self.others[file] = Record.parse(file.read_text(encoding="utf-8"), str(file))
            except FileNotFoundError:
                continue
            except ValueError:
                self._damaged.append(file)
                warn(
                    f"{file} is damaged, so the plan cannot name what its inventory once declared. A real run replaces it."
                )

    def select(self, name: str, sources: Sequence[str], declared: Objects, everything: Objects) -> None:
        """Find the record of this inventory, and bring it up to date in memory.

        C(sources): digests of its place. C(everything): with the derived objects, which a record of format 1 lacks.
        """
        is_emptied = not (self.others or self._damaged) and self._directory.is_dir()
        if is_emptied and any(declared.values()):
            self._warn(
                f"The record in {self._directory} is lost, so the plan cannot name what the inventory once declared."
            )
        self._file = self._match(name, sources, declared, everything)
        if self._file:
            self.own = self.others.pop(self._file)
            self.stored = deepcopy(self.own)
        self.own.name = name
        if not name:
            self.own.sources = list(dict.fromkeys([*self.own.sources, *sources]))[-_MOST_SOURCES:]
        self.own.declare(everything)

    def _match(self, name: str, sources: Sequence[str], declared: Objects, everything: Objects) -> Path | None:
        """Paths differ between people, so an inventory without a name is also recognized by what it declares."""
        for file, record in self.others.items():
            if name and record.name == name:
                return file
        unnamed = {file: record for file, record in self.others.items() if not record.name}
        seen_here = {file: record for file, record in unnamed.items() if set(sources) & set(record.sources)}
        if name:
            return self._match_before_naming(name, seen_here, declared, everything)
        if seen_here:
            return next(iter(seen_here))
        likeness = {file: record.likeness(declared) for file, record in unnamed.items()}
        best = max(likeness, key=likeness.__getitem__, default=None)
        return best if best and likeness[best] > 0.5 else None

    def _match_before_naming(
        self, name: str, seen_here: Mapping[Path, Record], declared: Objects, everything: Objects
    ) -> Path | None:
        """Extra variables make a second inventory at the same path. Only the same objects prove that it is the first one."""
        for file, record in seen_here.items():
            if record.has_all(declared) and not record.list_lacking(everything):
                return file
        for file in seen_here:
            self._warn(
                f"The inventory `{name}` gets a record of its own, because the inventory without a name at this path declares"
                f" other objects. If both are the same inventory, delete {file}."
            )
        return None

    @property
    def outdated(self) -> bool:
        return bool(self._damaged) or self._has_changed()

    def _has_changed(self) -> bool:
        has_content = _pairs(self.own.declared) or self.own.members or self.own.holders or self.own.digests
        return self.own.text() != self.stored.text() and bool(self._file or has_content)

    def save(self) -> None:
        """Write the record of this inventory, if it has changed."""
        for damaged in self._damaged:
            damaged.unlink(missing_ok=True)
        if not self._has_changed():
            return
        text = self.own.text()
        if len(text) > MOST_BYTES:
            # a checkout that is behind then makes no change at all
            self.own.digests, self.own.edits = {}, []
            text = self.own.text()
        if len(text) > MOST_BYTES:
            text = self._without_former()
        file = self._file or self._free_file()
        file.parent.mkdir(parents=True, exist_ok=True)
        write(file, text, 0o600)

    def _without_former(self) -> str:
        self.own.former = {}
        text = self.own.text()
        if len(text) > MOST_BYTES:
            self.own.members = {}
            text = self.own.text()
        if len(text) > MOST_BYTES:
            raise ProxmoxError(f"the record would exceed {MOST_BYTES // 1024} KiB")
        self._warn("The record of this inventory is full. What it no longer declares is not tracked any more.")
        return text

    def _free_file(self) -> Path:
        for file in self._files:
            if file not in self.others:
                return file
        raise ProxmoxError(f"{self._directory} has {MOST_INVENTORIES} inventories already. Delete an unused file")
