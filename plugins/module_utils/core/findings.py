# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A problem with one value, as data from where it is found to where it is printed. Nobody reads a sentence but users."""

from __future__ import annotations

import difflib
from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Any

from .secrecy.url_secrets import mask_refused, mask_text, mask_values, stars

_LONGEST = 80
# What other products call the same thing
_SYNONYMS = {"ram": "memory", "cpus": "cores", "hostname": "name", "ip": "address", "gw": "gateway"}


@dataclass(frozen=True)
class Finding:
    """C(host: path: problem. hint), such as C(pve3: pve_network_interfaces[bond0].slaves: only valid for type bond).

    path     the variable or option, with names or indexes in brackets and keys after dots; empty for a whole item
    problem  what is wrong, without a period at its end
    hint     what to do about it
    warning  it does not stop a run
    pending  in check mode it does not stop a run either, because an earlier task may still provide what is missing
    absent   what is named and does not exist, after its module, such as C(storage local-lvm)
    awaits   the changes that may solve it otherwise (C(awaited.py)). Without these or C(absent), a plan takes it as certain.
    general  the problem without what is particular to this item, for one warning about many items (C(grouping))
    design   the ID of a design warning, by which users accept it (C(inventory/design.py))
    """

    path: str
    problem: str
    hint: str = ""
    host: str = ""
    warning: bool = False
    pending: bool = False
    absent: str = ""
    awaits: tuple[str, ...] = ()
    general: str = ""
    design: str = ""

    def __str__(self) -> str:
        return ". ".join(filter(None, [": ".join(filter(None, [self.host, self.path, self.problem])), self.hint]))

    def as_dict(self) -> dict[str, Any]:
        """For the result of a task."""
        return {name: getattr(self, name) for name in ("host", "path", "problem", "hint", "warning")}

    def inside(self, outer: str) -> Finding:
        """The same finding, seen from further out: C(port) inside C(config[0]) is C(config[0].port)."""
        joint = "" if not self.path or not outer or self.path.startswith("[") else "."
        return replace(self, path=f"{outer}{joint}{self.path}")


class Invalid(ValueError):
    """A value that cannot be taken. C(path) leads to the part of it that is wrong."""

    def __init__(self, problem: str, hint: str = "", path: str = "") -> None:
        super().__init__(problem)
        self.finding = Finding(path, problem, hint)

    def inside(self, outer: str) -> Invalid:
        found = self.finding.inside(outer)
        return Invalid(found.problem, found.hint, found.path)


def expected(what: str, value: Any, hint: str = "") -> Invalid:
    if isinstance(value, str):
        value = mask_refused(value)
    return Invalid(f"expected {what}, found {show(value)}", hint)


def show(value: Any) -> str:
    """A value in a sentence."""
    if value is None:
        return "null"
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, (dict, list)):
        value = mask_values(value, stars)
    text = mask_text(str(value)).replace("\n", " ")
    text = text if len(text) <= _LONGEST else f"{text[:_LONGEST]}…"
    return f"'{text}'" if isinstance(value, str) else text


def one_line(text: str) -> str:
    """Return a user's text without line breaks and control characters, so that it cannot pass for a line of ours."""
    printable = "".join(one if one.isprintable() else " " for one in text)
    return " ".join(printable.split())


def listed(values: Iterable[Any]) -> str:
    return ", ".join(map(str, values))


def first_of(values: Iterable[object], most: int, separator: str = ", ") -> str:
    """List the first values, and say how many are left out."""
    texts = [str(value) for value in values]
    shown = separator.join(texts[:most])
    return f"{shown} and {len(texts) - most} more" if len(texts) > most else shown


def dotted(version: Iterable[int]) -> str:
    return ".".join(map(str, version))


def nearest(name: Any, known: Iterable[str]) -> str | None:
    """The known name that was probably meant: with or without its domain, a part of it, or misspelt."""
    name, known = str(name), [str(one) for one in known]
    if _SYNONYMS.get(name.lower()) in known:
        return _SYNONYMS[name.lower()]
    host = [one for one in known if one.partition(".")[0] == name.partition(".")[0]]
    if len(host) == 1:
        return host[0]
    if longer := [one for one in known if len(name) > 2 and (one.startswith(name) or one.endswith(name))]:
        return min(longer, key=len)
    # the letters of a short name are in many that are twice as long
    similar = [one for one in known if len(one) < 2 * len(name)]
    return next(iter(difflib.get_close_matches(name, similar, 1, 0.6)), None)


def did_you_mean(name: Any, known: Iterable[str]) -> str:
    """C( (did you mean `operators`?)), to follow a name that does not exist; empty where nothing known is like it."""
    near = nearest(name, known)
    return f" (did you mean `{near}`?)" if near else ""


def missing(kind: str, name: Any, known: Iterable[str]) -> str:
    """C(no group `operatros` (did you mean `operators`?)): the one sentence for what is named and does not exist."""
    return f"no {kind} `{name}`{did_you_mean(name, sorted(known))}"
