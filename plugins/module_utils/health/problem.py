# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A fault with its row and ID, and its sentence."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase

from ..core.findings import Finding, one_line
from .check import Check, Fault, Severity


@dataclass(frozen=True, eq=False)
class Problem:
    """C(causes): beginnings of the keys that explain it. C(accepted): the user's reason, or empty."""

    check: Check
    fault: Fault
    key: str
    host: str
    node: str
    causes: tuple[str, ...]
    accepted: str
    only_warns: bool

    @property
    def id(self) -> str:
        return id_of(self.key)

    @property
    def severity(self) -> Severity:
        severity = self.fault.severity or self.check.severity
        if self.only_warns and severity is not Severity.NOTE:
            return Severity.WARNING
        return severity

    @property
    def fails(self) -> bool:
        return self.severity not in (Severity.WARNING, Severity.NOTE) and not self.accepted

    def as_accepted(self) -> str:
        return f"Accepted as known ({self.id}: {self.accepted}): {self}"

    def __str__(self) -> str:
        text = f"{self.fault.text} {self.fault.item}".rstrip()
        return str(Finding("", text, self.fault.hint, self.host))


def id_of(key: str) -> str:
    """Return a key as users write it, without empty parts and spaces."""
    return "/".join(filter(None, key.replace(" ", "/").split("/")))


def reason_for(key: str, known: Mapping[str, str]) -> str:
    """Return why a problem is accepted, or nothing. An ID also covers those below it."""
    for pattern, reason in known.items():
        if fnmatchcase(f"{id_of(key)}/", f"{id_of(pattern)}/*"):
            return one_line(reason)
    return ""


def sentences(problems: Iterable[Problem]) -> list[str]:
    """Return a sentence for each problem. Neighbors that differ only in their item share one."""
    found: list[Problem] = []
    for one in problems:
        if one.fault.item and found and _beginning(found[-1]) == _beginning(one):
            items = f"{found[-1].fault.item}, {one.fault.item}"
            found[-1] = replace(found[-1], fault=replace(one.fault, item=items))
        else:
            found.append(one)
    return list(map(str, found))


def _beginning(problem: Problem) -> tuple[str, str, str]:
    return problem.host, problem.fault.text, problem.fault.hint
