# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Queries of a site on the data of a report."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.decisions.verify_checks import verify_checks

from .test_report import guest, rack


@pytest.mark.parametrize(
    ("check", "finding"),
    [
        ({"query": "guests[?!backup].name", "expect": ["guest111"]}, None),
        ({"query": "length(nodes) == `3`"}, None),
        ({"query": "guests[?!backup].name", "expect": [], "message": "No backup."}, 'No backup (found ["guest111"])'),
        ({"query": "length(guests)"}, "expected true (found 2)"),
        ({"query": "nodes[0].answers", "expect": 1}, "expected 1 (found true)"),
        ({"query": "nodes[0].nothing", "expect": 1}, "expected 1 (found null)"),
        (
            {"query": "length(nothing)"},
            "the query fails: In function length(), invalid type for value: None, expected one of:",
        ),
    ],
)
def test_what_differs_is_a_finding(check: dict[str, Any], finding: str | None) -> None:
    found = verify_checks(*rack(guest(110), guest(111, backup=None)), [{"name": "own", **check}])
    assert [one.partition(" ['string'")[0] for one in found] == ([f"own: {finding}"] if finding else [])


def test_a_long_result_is_cut() -> None:
    (found,) = verify_checks(*rack(), [{"name": "all", "query": "@"}])
    assert (len(found) < 300, found.endswith("…)")) == (True, True)
