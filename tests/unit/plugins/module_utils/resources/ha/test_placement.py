# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One description of HA for two releases."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha import placement

GUESTS: list[dict[str, Any]] = [
    {"sid": "vm:110", "max_restart": 3},
    {"sid": "vm:111", "failback": True},
    {"sid": "ct:120"},
]
FAST = {"name": "fast", "how": "pin", "guests": ["vm:110", "vm:111"], "nodes": ["pve1:2", "pve2"], "comment": "disks"}
NEAR = {"name": "near", "how": "prefer", "guests": ["ct:120"], "nodes": ["pve3"]}
APART = {"name": "apart", "how": "apart", "guests": ["vm:110", "vm:111"]}
BOTH = {"name": "both", "how": "together", "guests": ["vm:110", "ct:120"]}


def define(*places: Any, guests: Any = None, rules: Any = ()) -> dict[str, Any]:
    """The items by module; C(rules) is None on Proxmox VE 8."""
    given = {"placement": places, "guests": GUESTS if guests is None else guests}
    return {name: one["config"] for name, one in placement.options(given, rules=rules).items()}


def test_rules() -> None:
    assert define(FAST, NEAR, APART, BOTH) == {
        "ha_resource": GUESTS,
        "ha_rule": [
            {
                "rule": "fast",
                "type": "node-affinity",
                "resources": ["vm:110", "vm:111"],
                "nodes": ["pve1:2", "pve2"],
                "strict": True,
                "affinity": "positive",
                "comment": "disks",
            },
            {
                "rule": "near",
                "type": "node-affinity",
                "resources": ["ct:120"],
                "nodes": ["pve3"],
                "strict": False,
                "affinity": "positive",
            },
            {"rule": "apart", "type": "resource-affinity", "resources": ["vm:110", "vm:111"], "affinity": "negative"},
            {"rule": "both", "type": "resource-affinity", "resources": ["vm:110", "ct:120"], "affinity": "positive"},
        ],
    }


def test_groups() -> None:
    near = {**NEAR, "guests": ["vm:112"]}
    assert define(FAST, near, rules=None, guests=[*GUESTS, {"sid": "vm:112", "failback": False}]) == {
        "ha_group": [
            {"group": "fast", "nodes": ["pve1:2", "pve2"], "restricted": True, "nofailback": False, "comment": "disks"},
            {"group": "near", "nodes": ["pve3"], "restricted": False, "nofailback": True},
        ],
        "ha_resource": [
            {"sid": "vm:110", "max_restart": 3, "group": "fast"},
            {"sid": "vm:111", "group": "fast"},
            {"sid": "ct:120", "group": None},
            {"sid": "vm:112", "group": "near"},
        ],
    }


def test_a_group_that_has_become_a_rule() -> None:
    rules = {"ha-group-fast", "ha-group-near", "near"}
    assert [one["rule"] for one in define(FAST, NEAR, rules=rules)["ha_rule"]] == ["ha-group-fast", "near"]
    assert placement.notes([FAST, NEAR], rules) == ["HA group 'fast' is now the rule 'ha-group-fast'"]


FINDINGS = [
    ("8.4", [APART], GUESTS, "[apart].how: `apart` requires Proxmox VE 9"),
    (
        "8.4",
        [FAST, {**NEAR, "guests": ["vm:110"]}],
        GUESTS,
        "pve_ha_placement: vm:110 is in several entries: fast, near",
    ),
    (
        "8.4",
        [FAST],
        [{"sid": "vm:110", "failback": False}, {"sid": "vm:111"}],
        "[fast].guests: guests differ in failback",
    ),
    (
        "9.2",
        [{**NEAR, "how": "near"}],
        GUESTS,
        "[near].how: expected one of pin, prefer, exclude, avoid, together, apart, found 'near'",
    ),
    ("9.2", [{**NEAR, "nodes": []}], GUESTS, "[near].nodes: required for `prefer`"),
    ("9.2", [{**APART, "nodes": ["pve1"]}], GUESTS, "[apart].nodes: not valid for `apart`"),
    ("9.2", [{**APART, "guests": ["vm:110", "vm:110"]}], GUESTS, "[apart].guests: expected 2 or more guests, found 1"),
    ("9.2", [{**NEAR, "guests": []}], GUESTS, "[near].guests: expected 1 or more guests, found 0"),
    ("9.2", [{**NEAR, "guests": ["vm:9"]}], GUESTS, "[near].guests: not in pve_ha_guests: vm:9"),
    ("9.2", [NEAR, NEAR], GUESTS, "[near]: listed twice"),
    ("9.2", [], [{"sid": 110}], "pve_ha_guests: expected a guest such as vm:100 or ct:101, found '110'"),
    ("9.2", [], [{"sid": "vm:110"}, {"sid": "vm:110"}], "pve_ha_guests: vm:110 is listed twice"),
]


@pytest.mark.parametrize(("release", "places", "guests", "sentence"), FINDINGS)
def test_findings(release: str, places: Any, guests: Any, sentence: str) -> None:
    with pytest.raises(Refused) as refused:
        define(*places, rules=None if release == "8.4" else (), guests=guests)
    found = refused.value.fields["problems"]
    assert [one for one in found if sentence in one]
    assert all(one.startswith(("pve_ha_guests: ", "pve_ha_placement: ", "pve_ha_placement[")) for one in found)


def test_before_9_guests_stay_where_they_are_if_nothing_is_said_of_places() -> None:
    guests = [{"sid": "vm:110", "max_restart": 2}]
    assert placement.options({"guests": guests}, rules=None)["ha_resource"]["config"] == guests
    assert define(guests=guests, rules=None)["ha_resource"] == [{**guests[0], "group": None}]


def test_lists_that_are_not_given_are_not_managed() -> None:
    assert placement.options({"state": "overridden"}, rules=()) == {}
    assert placement.options({"guests": [], "placement": []}, rules=()) == {}
    found = placement.options({"guests": [], "state": "overridden"}, rules=())
    assert {name: one["state"] for name, one in found.items()} == {"ha_resource": "overridden", "ha_rule": "merged"}
