# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The datasets that a user has declared, and the checks that need no host."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ...core.findings import Finding, Invalid, one_line, show
from . import properties

OPTIONS = {
    "name": {"type": "str", "required": True},
    "properties": {"type": "dict"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
}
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
            try:
                values[str(name)] = properties.read_declared(str(name), value)
            except Invalid as error:
                option = f"properties.{one_line(str(name))}"
                findings.append(item.finding(option, error.finding.problem, error.finding.hint))
        findings += _check_name(item)
        findings += _check_among(item, items)
        items.append(item)
    return items, findings


def _check_name(item: Wanted) -> Iterator[Finding]:
    if not _NAME.fullmatch(item.name) or len(item.name) > _LONGEST_NAME:
        yield item.finding("name", f"expected a dataset such as tank/media, found {show(item.name)}")
    elif belongs_to_guest(item.name):
        yield item.finding("name", "Proxmox VE takes a dataset with such a name for the volume of a guest")
    elif item.absent and not parent_of(item.name):
        yield item.finding("state", "a pool is never destroyed")


def _check_among(item: Wanted, earlier: Iterable[Wanted]) -> Iterator[Finding]:
    for other in earlier:
        upper, lower = sorted((item, other), key=lambda one: one.name)
        if item.name == other.name:
            yield item.finding("", "listed twice")
        elif lower.absent or not is_within(lower.name, upper.name):
            continue
        elif upper.absent:
            yield lower.finding("", f"its parent {upper.name} has state: absent")
        elif upper.is_volume:
            yield lower.finding("", f"its parent {upper.name} is a volume")
