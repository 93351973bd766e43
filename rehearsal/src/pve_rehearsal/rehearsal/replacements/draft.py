# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables of one host while they are replaced, and readers for values in any spelling that the collection takes."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from pve_rehearsal.rehearsal.model import Host, Note, Setting

Item = dict[str, Any]


@dataclass
class Draft:
    """Values are shared with the inventory and with other hosts: build new ones, and never change them in place."""

    host: Host
    hosts: list[Host]
    setting: Setting
    changed: dict[str, Any] = field(default_factory=dict)
    notes: list[Note] = field(default_factory=list)

    @property
    def container(self) -> bool:
        return self.setting.backend == "container"

    @property
    def cluster(self) -> list[Host]:
        """The nodes that share their configuration with this one, including itself."""
        name = self.host.values.get("pve_cluster_name")
        members = [one for one in self.hosts if one.group == "pve" and one.values.get("pve_cluster_name") == name]
        return members if name else [self.host]

    def get(self, variable: str, default: Any = None) -> Any:
        """As replaced so far, or as the user wrote it if that has the right type, or the role's default."""
        if variable in self.changed:
            value = self.changed[variable]
        else:
            given, checked = self.host.given.get(variable), self.host.values.get(variable)
            value = given if given is not None and (checked is None or _alike(given, checked)) else checked
        return default if value is None else value

    def items(self, variable: str) -> list[Item]:
        return list(self.get(variable, []))

    def set(self, variable: str, value: Any, note: str = "") -> None:
        """Neither the value nor the note is recorded if nothing changes."""
        if value != self.get(variable):
            self.changed[variable] = value
            if note:
                self.note(variable, note)

    def note(self, variable: str, text: str) -> None:
        self.notes.append(Note(self.host.name, variable, text))

    def edit(self, variable: str, change: Callable[[Any], tuple[Any, str] | None]) -> None:
        """change returns None to keep an item of the list, or (its replacement or None to leave it out, a note)."""
        result = []
        for item in self.items(variable):
            new, note = change(item) or (item, "")
            if new != item and note:
                self.note(variable, note)
            result += [] if new is None else [new]
        if result != self.items(variable):
            self.set(variable, result)


def _alike(given: Any, checked: Any) -> bool:
    return all(isinstance(given, kind) == isinstance(checked, kind) for kind in (list, dict, str, bool))


def spelled(item: Mapping[str, Any]) -> Item:
    """With the names of the modules' options. Proxmox's own, with hyphens, are valid too."""
    return {str(key).replace("-", "_"): value for key, value in item.items()}


def without(item: Mapping[str, Any], *options: str) -> Item:
    return {key: value for key, value in item.items() if str(key).replace("-", "_") not in options}


def is_on(value: Any) -> bool:
    return str(value).strip().lower() in ("1", "true", "yes", "on", "y", "t")


def as_list(value: Any) -> list[Any]:
    """A list may be written as text with separators."""
    if isinstance(value, (list, tuple)):
        return list(value)
    return [] if value is None else re.findall(r"[^\s,;]+", str(value))


def texts(value: Any) -> Iterator[str]:
    """All strings at any depth, without keys."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, (Mapping, list, tuple)):
        for one in value.values() if isinstance(value, Mapping) else value:
            yield from texts(one)
