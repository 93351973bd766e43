# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether an error would reach a target, as proxmox-notify's matcher.rs decides it. Pure.

What depends on the time, or on a nested expression, counts as a match.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

Item = Mapping[str, Any]


def reaches(matchers: Iterable[Item], targets: Mapping[str, Item], fields: Mapping[str, str]) -> bool:
    """A target that C(targets) lacks may exist on the cluster."""
    return any(
        _matches(one, fields) and any(not targets.get(name, {}).get("disable") for name in one.get("target", ()))
        for one in matchers
        if not one.get("disable")
    )


def _matches(matcher: Item, fields: Mapping[str, str]) -> bool:
    if matcher.get("expression") or matcher.get("match_calendar"):
        return True
    results = ["error" in one.split(",") for one in matcher.get("match_severity", ())]
    results += [_has(one, fields) for one in matcher.get("match_field", ())]
    matched = not results or (any(results) if matcher.get("mode") == "any" else all(results))
    return matched != bool(matcher.get("invert_match"))


def _has(condition: str, fields: Mapping[str, str]) -> bool:
    kind, _colon, rest = condition.partition(":")
    name, _equals, wanted = rest.partition("=")
    if name not in fields:
        return False
    if kind == "exact":
        return fields[name] in map(str.strip, wanted.split(","))
    try:
        return bool(re.search(wanted, fields[name]))
    except re.error:
        # Rust has constructs that Python lacks
        return True
