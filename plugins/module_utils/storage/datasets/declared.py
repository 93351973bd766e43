# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The datasets that a user has declared, and the checks that need no host."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...core.findings import Finding, Invalid, one_line, show
from . import properties

# module/zcommon/zfs_namecheck.c
_NAME = re.compile(r"[A-Za-z][\w.: -]*(?:/(?!\.\.?(?:/|$))[\w.: -]+)*", re.ASCII)
_LONGEST_NAME = 255
# PVE/Storage/ZFSPoolPlugin.pm, parse_volname
GUEST_VOLUME = re.compile(r"(?:vm|base|subvol|basevol)-\d+-\S+")


@dataclass(frozen=True)
class Wanted:
    """C(values): canonical, and None for a property that has to be inherited."""

    name: str
    values: Mapping[str, str | None] = field(default_factory=dict)
    absent: bool = False

    @property
    def is_volume(self) -> bool:
        return "volsize" in self.values

    def finding(self, option: str, problem: str, hint: str = "", *, warning: bool = False) -> Finding:
        return Finding(option, problem, hint, warning=warning).inside(f"[{one_line(self.name)}]")


def pool_of(name: str) -> str:
    return name.partition("/")[0]


def parent_of(name: str) -> str:
    """Return an empty text for the root dataset of a pool."""
    return name.rpartition("/")[0]


def is_within(name: str, top: str) -> bool:
    """Return whether a dataset or a path is C(top) or lies below it."""
    return bool(name and top) and f"{name}/".startswith(f"{top.rstrip('/')}/")


def belongs_to_guest(name: str) -> bool:
    return any(GUEST_VOLUME.fullmatch(part) for part in name.split("/")[1:])


def parse(config: Iterable[Mapping[str, Any]]) -> tuple[list[Wanted], list[Finding]]:
    """Return the items, and the findings with paths that are relative to their list."""
    items: list[Wanted] = []
    findings: list[Finding] = []
    for given in config:
        values: dict[str, str | None] = {}
        item = Wanted(str(given["name"]), values, given.get("state") == "absent")
        for name, value in (given.get("properties") or {}).items():
            option = f"properties.{one_line(str(name))}"
            try:
                values[str(name)] = properties.read_declared(str(name), value)
            except Invalid as error:
                findings.append(item.finding(option, error.finding.problem, error.finding.hint))
                continue
            if properties.lacks_unit(str(name), value):
                problem = f"has no unit, so it means {value} bytes"
                findings.append(item.finding(option, problem, "Add a unit such as K, M or G", warning=True))
        findings += _check_name(item)
        items.append(item)
    return items, [*findings, *_check_among(items)]


def _check_name(item: Wanted) -> Iterator[Finding]:
    if not _NAME.fullmatch(item.name) or len(item.name) > _LONGEST_NAME:
        yield item.finding("name", f"expected a dataset such as tank/media, found {show(item.name)}")
    elif belongs_to_guest(item.name):
        yield item.finding("name", "Proxmox VE takes a dataset with such a name for the volume of a guest")
    elif item.absent and not parent_of(item.name):
        yield item.finding("state", "a pool is never destroyed")


def _check_among(items: Sequence[Wanted]) -> Iterator[Finding]:
    by_name: dict[str, Wanted] = {}
    for item in items:
        if item.name in by_name:
            yield item.finding("", "listed twice")
        by_name.setdefault(item.name, item)
    for item in items:
        if not item.absent:
            yield from _check_parents(item, by_name)


def _check_parents(item: Wanted, by_name: Mapping[str, Wanted]) -> Iterator[Finding]:
    name = item.name
    while name := parent_of(name):
        parent = by_name.get(name)
        if parent and parent.absent:
            yield item.finding("", f"its parent {name} has state: absent")
        elif parent and parent.is_volume:
            yield item.finding("", f"its parent {name} is a volume")
