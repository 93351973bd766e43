# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that a site adds: JMESPath queries on the JSON format of a report, each with the expected result."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ....module_utils.core.findings import Finding, did_you_mean

try:
    import jmespath
except ImportError:
    HAS_JMESPATH = False
else:
    HAS_JMESPATH = True

_PREFIX = re.compile(r"(?:invalid|bad) jmespath expression: ", re.IGNORECASE)
# of what a query has found, in a finding
_SHOWN = 200


def problem(query: str) -> str | None:
    """What is wrong with a query, before there is any data."""
    if not HAS_JMESPATH:
        return "requires the Python library jmespath on the controller"
    try:
        tree = jmespath.compile(query).parsed
    except jmespath.exceptions.JMESPathError as error:
        reason = _PREFIX.sub("", " ".join(str(error).partition("\n")[0].split())).rstrip(".:")
        return f"not a JMESPath expression: {reason}"
    known = jmespath.functions.Functions.FUNCTION_TABLE
    unknown = next((name for name in _functions(tree) if name not in known), None)
    return f"no JMESPath function `{unknown}`{did_you_mean(unknown, known)}" if unknown else None


def _functions(tree: Mapping[str, Any]) -> Iterator[str]:
    if tree["type"] == "function_expression":
        yield tree["value"]
    for child in tree["children"]:
        yield from _functions(child)


def findings(checks: Iterable[Mapping[str, Any]], report: Mapping[str, Any]) -> Iterator[Finding]:
    """C(checks): items of C(pve_verify_checks)."""
    for check in checks:
        try:
            found = jmespath.search(check["query"], report)
        except jmespath.exceptions.JMESPathError as error:
            yield Finding("", f"the query fails: {' '.join(str(error).split())}", host=check["name"])
            continue
        expected = check.get("expect", True)
        # Python takes 1 for true
        if found != expected or isinstance(found, bool) is not isinstance(expected, bool):
            text = json.dumps(found)
            text = text if len(text) <= _SHOWN else f"{text[:_SHOWN]}…"
            message = check.get("message") or f"expected {json.dumps(expected)}"
            yield Finding("", f"{message.rstrip('.')} (found {text})", host=check["name"])
