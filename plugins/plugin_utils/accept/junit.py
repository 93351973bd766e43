# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A result as JUnit XML: a suite for each stage, and a case for the stage and for each finding."""

from __future__ import annotations

import re
from datetime import UTC, datetime
from xml.etree import ElementTree

from .model import Data
from .stages import INCOMPLETE, NOT_RUN, PASSED, REFUSED

# XML has no way to write them
_FORBIDDEN = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
_ELEMENTS = {PASSED: None, NOT_RUN: "skipped", INCOMPLETE: "skipped", REFUSED: "error"}


def _suite(top: ElementTree.Element, result: Data, name: str, cases: list[tuple[str, str | None, str]]) -> None:
    """C(cases): name, element and message."""
    kinds = [kind for _name, kind, _message in cases]
    counts = {
        total: str(kinds.count(kind))
        for total, kind in (("failures", "failure"), ("errors", "error"), ("skipped", "skipped"))
    }
    moment = datetime.fromtimestamp(result["time"], UTC).strftime("%Y-%m-%dT%H:%M:%S")
    suite = ElementTree.SubElement(
        top, "testsuite", {"name": name, "tests": str(len(cases)), "timestamp": moment, **counts}
    )
    for case, kind, message in cases:
        element = ElementTree.SubElement(suite, "testcase", classname=f"{result['cluster']}.{name}", name=case)
        if kind:
            ElementTree.SubElement(element, kind, message=message).text = message


def render(result: Data) -> str:
    top = ElementTree.Element("testsuites", name=result["cluster"])
    for stage in result["stages"]:
        message = ": ".join(filter(None, [stage["status"], stage["reason"]]))
        cases = [(stage["name"], _ELEMENTS.get(stage["status"], "failure"), message)]
        for key, kind in (("findings", "failure"), ("gaps", "error")):
            for one in stage[key]:
                known = one["known"] is not None
                cases.append(
                    (
                        one["id"],
                        "skipped" if known else kind,
                        one["text"] + (f" Known: {one['known']}" if known else ""),
                    )
                )
        _suite(top, result, stage["name"], cases)
    if result["leftovers"]:
        _suite(top, result, "cleanup", [("cleanup", "error", " ".join(result["leftovers"]))])
    if problems := result.get("problems"):
        _suite(top, result, "verify", [("verify", "failure", "\n".join(problems))])
    elif all(stage["status"] == NOT_RUN for stage in result["stages"]):
        _suite(top, result, "verdict", [("verdict", "error", " ".join(result["errors"]))])
    ElementTree.indent(top)
    return _FORBIDDEN.sub("?", ElementTree.tostring(top, encoding="unicode", xml_declaration=True)) + "\n"
