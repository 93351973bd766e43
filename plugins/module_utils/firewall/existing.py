# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rules that exist, but could not be created. Pure.

Proxmox returns a faulty rule with C(errors), ignores it, and keeps it in the file (parse_fw_rule in PVE/Firewall.pm).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..core.findings import Finding
from . import members, reorder, rules
from .rules import Rule

Row = Mapping[str, Any]

_KEYS = {"aliases": {"name", "cidr", "comment"}, "ipsets": {"name", "comment", "members"}, "members": set(members.SPEC)}


def errors(row: Row) -> list[str]:
    """Why Proxmox ignores a rule or a member of an IP set."""
    return [" ".join(str(text).split()) for _name, text in sorted((row.get("errors") or {}).items())]


def fault(row: Row, **place: bool) -> str | None:
    """Why a rule of the API cannot be in an inventory. One that only names something missing can: that may come back."""
    if found := [text for text in errors(row) if not text.startswith("no such ")]:
        return f"Proxmox ignores it: {'; '.join(found)}"
    rule = rules.read_row(row)
    return None if rules.UNKNOWN in rule else next(map(str, rules.check(rule, **place)), None)


def unknown(answers: Mapping[str, Sequence[Row]]) -> Iterator[tuple[str, str]]:
    """For C(Resource.unknown). C(answers): the lists of an item as Proxmox returned them."""
    for number, row in enumerate(answers.get("rules", ())):
        yield from (("rules", f"rules[{number}].{name}") for name in rules.read_row(row).get(rules.UNKNOWN, ()))
    for option, known in _KEYS.items():
        keys = {key for row in answers.get(option, ()) for key in row if row[key] not in (None, "")}
        yield from ((option, f"{option}.{key}") for key in sorted(keys - known - rules.REPORTED))
    for ipset in answers.get("ipsets", ()):
        yield from (("ipsets", f"ipsets.{name}") for _option, name in unknown({"members": ipset["members"]}))


def understood(listed: Iterable[Rule]) -> dict[str, list[Rule]]:
    """The option C(rules) of a gathered item."""
    found = [rule for rule in listed if rules.UNKNOWN not in rule]
    return {"rules": found} if found else {}


def as_written(listed: Iterable[Rule], *, inside_group: bool) -> list[Rule]:
    """Without what Proxmox reads from a file but does not write (format_rules in PVE/Firewall.pm)."""

    def lost(name: str, value: object) -> bool:
        return (
            (name in ("dport", "sport") and value == "0") or (name == "iface" and inside_group) or name == rules.UNKNOWN
        )

    return [{name: value for name, value in rule.items() if not lost(name, value)} for rule in listed]


def added(given: Iterable[Rule], now: Iterable[Rule]) -> list[Rule]:
    """The given rules, with an empty one in place of each that exists, so that the others keep their positions."""
    known = set(map(_spelled, now))
    return [{} if _spelled(rule) in known else rule for rule in given]


def _spelled(rule: Rule) -> tuple[object, ...]:
    """In a guest, C(dc/NAME) may be missing although C(NAME) exists."""
    return rules.key(rule), rule.get("source"), rule.get("dest")


def check_added(given: Iterable[Rule], now: Iterable[Rule], **place: bool) -> Iterator[Finding]:
    """What is wrong with the rules of an item that do not exist yet."""
    for index, rule in enumerate(added(given, now)):
        yield from (one.inside(f"rules[{index}]") for one in (rules.check(rule, **place) if rule else ()))


def with_faulty(rows: Sequence[Row], goal: Sequence[Rule], **place: bool) -> list[Rule]:
    """Exactly the rules of C(goal), and between them those of C(rows) that an inventory cannot list."""
    now = [rules.tidy(rules.read_row(row)) for row in rows]
    return reorder.exactly(now, goal, [index for index, row in enumerate(rows) if fault(row, **place)])
