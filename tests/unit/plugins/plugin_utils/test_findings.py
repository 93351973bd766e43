# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.findings import Finding, nearest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common.findings import (
    Place,
    missing_reference,
    sentences,
    show,
)


def test_what_is_the_same_is_told_once():
    findings = [Finding("v", "gone", host=host) for host in ("a", "b", "a")] + [Finding("v", "wrong", "Fix it", "a")]
    assert sentences(findings, ["a", "b", "c"], "pve") == [
        "a, b: v: gone",
        "a: v: wrong. Fix it",
    ]


def test_many_hosts_are_counted_only_if_it_is_all_of_them():
    names = [f"n{number}" for number in range(9)]
    assert sentences([Finding("v", "gone", host=name) for name in names], names, "pve") == [
        "all 9 hosts of pve: v: gone"
    ]
    assert sentences([Finding("v", "gone", host=name) for name in names], [*names, "n9"], "pve")[0].startswith(
        "n0, n1, "
    )


def test_a_reference_to_nothing():
    place = Place("h", "v.group")
    finding = missing_reference(place, "group", "operatros", ["admins", "operators"])
    assert (str(finding), finding.warning) == ("h: v.group: no group `operatros` (did you mean `operators`?)", False)
    finding = missing_reference(place, "host", "x", [], scope="in pve", unlisted="groups")
    hint = "groups does not list it, so it must exist already"
    assert (str(finding), finding.warning) == (f"h: v.group: no host `x` in pve. {hint}", True)


def test_values_in_a_sentence():
    assert [show(value) for value in (None, True, 1, "a\nb", ["x"], {"x": 1})] == [
        "null",
        "true",
        "1",
        "'a b'",
        "a list",
        "a dictionary",
    ]
    assert len(show("x" * 1000)) < 100
    assert [show(value, secret=True) for value in (None, ["x"], "x", 1)] == [
        "null",
        "a list",
        "a hidden value",
        "a hidden value",
    ]


def test_the_nearest_name():
    assert nearest("pve_storge_config", ["pve_storage_definitions", "pve_host_name"]) == "pve_storage_definitions"
    assert nearest("frobnicate", ["pve_storage_definitions"]) is None
