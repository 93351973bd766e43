# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Say a warning once, with the guests or other items that it is about."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace

from .findings import Finding, listed

# Up to this many items keep a warning of their own
FEW = 3
_NAMED = 8
_ITEM = re.compile(r"(?<=\[)[^]]+(?=\])")


@dataclass(frozen=True)
class Sentence:
    """A warning that names its item inside the text. C(general) is the text for many items, with C({}) in their place."""

    text: str
    item: str
    general: str

    def __str__(self) -> str:
        return self.text


def some(names: Sequence[str]) -> str:
    """Return the first names, and the number of all if some are left out."""
    if len(names) <= _NAMED:
        return listed(names)
    return f"{listed(names[:_NAMED])} and {len(names) - _NAMED} more ({len(names)} in all)"


def grouped(findings: Iterable[Finding]) -> list[Finding]:
    """Merge the warnings that differ only in the first item of their path. Errors stay as they are."""
    pairs: list[tuple[Finding, Finding | None]] = []
    items: dict[Finding, dict[str, None]] = {}
    for finding in findings:
        item, common = _ITEM.search(finding.path), None
        if item and finding.warning:
            path = _ITEM.sub("{}", finding.path, count=1)
            common = Finding(path, finding.general or finding.problem, finding.hint, finding.host, warning=True)
            items.setdefault(common, {})[item[0]] = None
        pairs.append((finding, common))
    merged = {}
    for common, names in items.items():
        if len(names) > FEW:
            merged[common] = replace(common, path=common.path.replace("{}", some(list(names)), 1))
    return list(dict.fromkeys(merged.get(common, finding) if common else finding for finding, common in pairs))


def lines(warnings: Sequence[Finding | Sentence | str]) -> list[str]:
    """Return the texts to show. A string is never merged."""
    findings = [replace(one, warning=True) for one in warnings if isinstance(one, Finding)]
    found = [f"{one}." for one in grouped(findings)]
    items: dict[str, dict[str, None]] = {}
    for one in warnings:
        if isinstance(one, Sentence):
            items.setdefault(one.general, {})[one.item] = None
    merged = {text: text.replace("{}", some(list(names)), 1) for text, names in items.items() if len(names) > FEW}
    for one in warnings:
        if isinstance(one, Sentence):
            found.append(f"{merged.get(one.general, one.text)}.")
        elif isinstance(one, str):
            found.append(one)
    return list(dict.fromkeys(found))


@contextmanager
def collecting(show: Callable[[str], None]) -> Iterator[Callable[[Finding | Sentence | str], None]]:
    """Provide a function that takes warnings. They are shown at the end, even after an error."""
    warnings: list[Finding | Sentence | str] = []
    try:
        yield warnings.append
    finally:
        for line in lines(warnings):
            show(line)
