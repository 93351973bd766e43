# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a change does beyond its own settings. The code that decides a change declares this, and the plan shows it."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from .secrecy.url_secrets import mask_text, mask_values

DESTROYS = "destroys"
INTERRUPTS = "interrupts"
MOVES_DATA = "moves data"
EFFECTS = (DESTROYS, INTERRUPTS, MOVES_DATA)

Values = Mapping[str, object]


@dataclass(frozen=True)
class Part:
    """What a change does to one of its objects, such as an interface.

    C(text) and C(remark) have no free text. C(lines) have it, and only a plan shows them. An approval compares C(old) and C(new).
    """

    name: str
    text: str
    old: Sequence[str]
    new: Sequence[str]
    effects: Sequence[str] = ()
    remark: str = ""
    lines: Sequence[str] = ()

    def as_dict(self) -> dict[str, object]:
        lists = {"old": self.old, "new": self.new, "effects": self.effects, "lines": self.lines}
        masked = {key: mask_values(list(texts)) for key, texts in lists.items()}
        return {"name": self.name, "text": self.text, "remark": self.remark, **masked}


@dataclass(frozen=True)
class Change:
    """One line of a plan, and of the output of a run. C(old) and C(new) have what differs, and never a secret.

    C(options): the names of what differs. C(name): what people call a subject that has a number.
    """

    action: str
    subject: str
    effects: tuple[str, ...] = ()
    old: Values = field(default_factory=dict)
    new: Values = field(default_factory=dict)
    options: tuple[str, ...] = ()
    name: str = ""
    # for the reader of a plan. It may be a forecast, so an approval does not depend on it.
    summary: str = ""
    # where a new guest is created
    node: str = ""
    # people read these instead of the change itself
    parts: tuple[Part, ...] | None = None
    # for a setting of HA, the guests that its manager migrates because of it
    migrates: tuple[str, ...] | None = None

    def __post_init__(self) -> None:
        object.__setattr__(self, "subject", mask_text(self.subject))
        object.__setattr__(self, "old", mask_values(self.old))
        object.__setattr__(self, "new", mask_values(self.new))

    def __str__(self) -> str:
        what = " ".join(filter(None, (self.action, self.subject)))
        return f"{what}: {', '.join(self.options)}" if self.options else what

    def split(self) -> list[Change]:
        """Return one change for each line that a run prints."""
        if self.parts is None:
            return [self]
        return [replace(self, options=(f"{part.name}: {part.text}",), parts=None) for part in self.parts]

    def as_dict(self) -> dict[str, object]:
        values: dict[str, object] = {"old": dict(self.old), "new": dict(self.new), "effects": list(self.effects)}
        if self.summary:
            values["summary"] = self.summary
        if self.node:
            values["node"] = self.node
        if self.migrates is not None:
            values["migrates"] = list(self.migrates)
        if self.parts is not None:
            values["parts"] = [part.as_dict() for part in self.parts]
        return {"change": str(self), "action": self.action, "subject": self.subject, "name": self.name, **values}


class Declared(dict[str, Any]):
    """A result, or an entry of its list C(changes), with the changes that it stands for. Playbooks get a plain dict."""

    def __init__(self, values: Values, *changes: Change) -> None:
        super().__init__(values)
        self.changes = changes


def effects_of(declared: Declared) -> tuple[str, ...]:
    return ordered(effect for change in declared.changes for effect in change.effects)


def ordered(effects: Iterable[str]) -> tuple[str, ...]:
    return tuple(sorted(set(effects), key=EFFECTS.index))
