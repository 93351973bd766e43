# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What each inventory declares and once declared. These files only produce notes, so nothing depends on them."""

from __future__ import annotations

import json
import zlib
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ...core.errors import ProxmoxError
from ...node.files import write

# pmxcfs allows 1 MiB for a file
MOST_BYTES = 512 * 1024
MOST_INVENTORIES = 16
_MOST_SOURCES = 32
# By kind, the identity of each object with its mark
Objects = dict[str, dict[str, str]]


def mark(name: object) -> str:
    """Return what tells a guest from a later one with its VMID. A checksum of its name has a fixed size."""
    return f"{zlib.crc32(str(name).lower().encode()):08x}" if name else ""


def _pairs(objects: Objects) -> set[tuple[str, str]]:
    return {(kind, identity) for kind, marks in objects.items() for identity in marks}


@dataclass
class Record:
    """One inventory. C(name) is empty unless the user has set one. C(sources): digests of the places where it was seen."""

    name: str = ""
    sources: list[str] = field(default_factory=list)
    declared: Objects = field(default_factory=dict)
    former: Objects = field(default_factory=dict)

    @classmethod
    def parse(cls, text: str) -> Record:
        """Raise C(ValueError) for a damaged one."""
        try:
            data = json.loads(text)
            record = cls(str(data["name"]), list(data["sources"]))
            for own, stored in ((record.declared, data["declared"]), (record.former, data["former"])):
                own.update({kind: {**marks} for kind, marks in stored.items()})
        except (AttributeError, KeyError, TypeError, RecursionError):
            raise ValueError("unexpected content") from None
        return record

    def text(self) -> str:
        data = asdict(self)
        for part in ("declared", "former"):
            data[part] = {kind: marks for kind, marks in data[part].items() if marks}
        return json.dumps(data, separators=(",", ":"), sort_keys=True) + "\n"

    def declare(self, declared: Objects) -> None:
        """A kind that is not given stays as it is."""
        for kind, now in declared.items():
            earlier = {**self.former.get(kind, {}), **self.declared.get(kind, {})}
            self.former[kind] = {identity: earlier[identity] for identity in earlier.keys() - now.keys()}
            self.declared[kind] = now

    def likeness(self, declared: Objects) -> float:
        """Return the share of the smaller inventory that the other one has, too."""
        theirs, ours = _pairs(declared), _pairs(self.declared) | _pairs(self.former)
        return len(ours & theirs) / max(1, min(len(ours), len(theirs)))


class Shelf:
    """The records in one directory. C(own) is that of this inventory, and C(others) are the rest."""

    def __init__(self, directory: Path, warn: Callable[[str], None]) -> None:
        self._warn = warn
        self._directory = directory
        self._files = [directory / f"{number}.json" for number in range(1, MOST_INVENTORIES + 1)]
        self._damaged: list[Path] = []
        self._file: Path | None = None
        self._stored = ""
        self.own = Record()
        self.others: dict[Path, Record] = {}
        for file in self._files:
            try:
                self.others[file] = Record.parse(file.read_text(encoding="utf-8"))
            except FileNotFoundError:
                continue
            except ValueError:
                self._damaged.append(file)
                warn(
                    f"{file} is damaged, so the plan cannot name what its inventory once declared. A real run replaces it."
                )

    def select(self, name: str, source: str, declared: Objects) -> None:
        """Find the record of this inventory, and bring it up to date in memory."""
        is_emptied = not (self.others or self._damaged) and self._directory.is_dir()
        if is_emptied and any(declared.values()):
            self._warn(
                f"The record in {self._directory} is lost, so the plan cannot name what the inventory once declared."
            )
        self._file = self._match(name, source, declared)
        if self._file:
            self.own = self.others.pop(self._file)
            self._stored = self.own.text()
        self.own.name = name
        if source not in self.own.sources and not name:
            self.own.sources = [*self.own.sources, source][-_MOST_SOURCES:]
        self.own.declare(declared)

    def _match(self, name: str, source: str, declared: Objects) -> Path | None:
        """Paths differ between people, so an inventory without a name is also recognized by what it declares."""
        for file, record in self.others.items():
            if name and record.name == name:
                return file
        unnamed = {file: record for file, record in self.others.items() if not record.name}
        seen_here = {file: record for file, record in unnamed.items() if source in record.sources}
        if name:
            # an inventory keeps its record when it gets a name, but does not take that of a similar one
            unnamed = seen_here
        elif seen_here:
            return next(iter(seen_here))
        likeness = {file: record.likeness(declared) for file, record in unnamed.items()}
        best = max(likeness, key=likeness.__getitem__, default=None)
        return best if best and likeness[best] > 0.5 else None

    @property
    def outdated(self) -> bool:
        return bool(self._damaged) or self._has_changed()

    def _has_changed(self) -> bool:
        return self.own.text() != self._stored and bool(self._file or _pairs(self.own.declared))

    def save(self) -> None:
        """Write the record of this inventory, if it has changed."""
        for damaged in self._damaged:
            damaged.unlink(missing_ok=True)
        if not self._has_changed():
            return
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
            raise ProxmoxError(f"the record would exceed {MOST_BYTES // 1024} KiB")
        self._warn("The record of this inventory is full. What it no longer declares is not tracked any more.")
        return text

    def _free_file(self) -> Path:
        for file in self._files:
            if file not in self.others:
                return file
        raise ProxmoxError(f"{self._directory} has {MOST_INVENTORIES} inventories already. Delete an unused file")
