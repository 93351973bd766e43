# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nested conditions of a notification matcher (proxmox-match-expression, proxmox-notify/src/matcher/expression.rs)."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from typing import Any

from ..core.findings import Invalid, expected, listed
from ..core.parsers import read_bool
from ..definitions.kinds import STR, Kind, each, one_of, option_name

BRANCHES = ("all_of", "any_of", "one_of")
SEVERITIES = ("info", "notice", "warning", "error", "unknown")
Node = dict[str, Any]


def _listing(read: Callable[[Any], Any]) -> Callable[[Any], list[Any]]:
    def read_all(value: Any) -> list[Any]:
        if not isinstance(value, list):
            raise expected("a list", value)
        return list(each(value, read))

    return read_all


# The keys that a condition has besides its type, in each of its forms
_FORMS = {"severity": [["severities"]], "field": [["field", "values"], ["field", "regex"]], "calendar": [["schedule"]]}
_OF_CONDITIONS: dict[str, Callable[[Any], Any]] = {
    "type": one_of(*_FORMS),
    "severities": _listing(one_of(*SEVERITIES)),
    "field": STR.read,
    "values": _listing(STR.read),
    "regex": STR.read,
    "schedule": STR.read,
}


def _read_keys(value: Any, readers: Mapping[str, Callable[[Any], Any]]) -> Node:
    if not isinstance(value, Mapping):
        raise expected("a dictionary", value)
    found = {}
    for key, given in value.items():
        name = option_name(str(key))
        if name not in readers:
            raise Invalid(f"unknown key `{key}`; known are {listed(readers)}")
        try:
            found[name] = readers[name](given)
        except Invalid as error:
            raise error.inside(name) from None
    return found


def _read_condition(value: Any) -> Node:
    found = _read_keys(value, _OF_CONDITIONS)
    if "type" not in found:
        raise Invalid(f"required, one of {listed(_FORMS)}", path="type")
    forms = _FORMS[found["type"]]
    if found.keys() - {"type"} not in map(set, forms):
        raise Invalid(f"type {found['type']} takes {', or '.join(' and '.join(form) for form in forms)}")
    return found


def _read_node(value: Any) -> Node:
    branches = dict.fromkeys(BRANCHES, _listing(_read_node))
    readers: dict[str, Callable[[Any], Any]] = {
        **branches,
        "not": _read_node,
        "constant": read_bool,
        "match": _read_condition,
    }
    found = _read_keys(value, readers)
    if len(found) != 1:
        raise Invalid(f"expected exactly one of {listed(readers)}, found {len(found)} keys")
    return found


def _read(value: Any) -> Node:
    try:
        tree = json.loads(value) if isinstance(value, str) else value
    except json.JSONDecodeError:
        raise expected("a dictionary", value) from None
    return _read_node(tree)


def _with_hyphens(value: Any) -> Any:
    if isinstance(value, dict):
        return {key.replace("_", "-"): _with_hyphens(inner) for key, inner in value.items()}
    return list(map(_with_hyphens, value)) if isinstance(value, list) else value


def _write(tree: Node) -> str:
    return json.dumps(_with_hyphens(tree), separators=(",", ":"))


EXPRESSION = Kind("expression", _read, _write, {"type": "dict"})
