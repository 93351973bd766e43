# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Templates and their clones wait for the packages."""

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of

GUESTS = [
    {"name": "base", "kind": "vm", "vmid": 900, "template": True, "packages": ["vim"]},
    {"name": "php", "kind": "vm", "vmid": 901, "template": True, "packages": ["php"], "clone": "base"},
    {"name": "git", "kind": "vm", "vmid": 110, "clone": "900"},
    {"name": "shop", "kind": "vm", "vmid": 111, "clone": "php"},
]


@pytest.mark.parametrize(
    ("ready", "late"),
    [
        ([], {}),
        ([900], {"base": True, "php": False, "git": False}),
        ([900, 901], {"base": True, "php": True, "git": False, "shop": False}),
    ],
)
def test_only_ready_templates_are_converted_and_cloned(ready, late):
    found = stages_of(GUESTS, ready=ready)
    assert [one["name"] for one in found.first["vm"]] == ["base"]
    assert {one["name"]: "template" in one for one in found.late["vm"]} == late


def test_removal_waits_for_nothing_and_creates_nothing():
    for found in (stages_of(GUESTS, state="deleted"), stages_of([one | {"state": "absent"} for one in GUESTS])):
        assert (len(found.first["vm"]), found.late["vm"], found.hosts) == (4, [], [])
