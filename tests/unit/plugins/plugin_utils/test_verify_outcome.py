# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which problems disappear behind their cause."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Fault
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.problem import Problem, reason_for
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.rows.storages import inactive
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.outcome import outcome_of


def problem(key, kind, *causes):
    return Problem(inactive, Fault(key), key, "", "", causes, "known" * (kind == "accepted"), kind == "warning")


@pytest.mark.parametrize(
    ("cause", "effect", "failures", "warnings", "accepted"),
    [
        ("warning", "failure", ["effect"], ["cause"], 0),
        ("warning", "warning", [], ["cause"], 0),
        ("failure", "failure", ["cause"], [], 0),
        ("accepted", "failure", [], [], 1),
        ("failure", "accepted", ["cause"], [], 1),
    ],
)
def test_failure_never_hides_behind_a_warning(cause, effect, failures, warnings, accepted):
    found = outcome_of([problem("cause", cause), problem("effect", effect, "cause")], has_quorum=True)
    assert (found.ids, found.warning_ids, len(found.accepted)) == (failures, warnings, accepted)


def test_reason_is_one_line_without_control_characters():
    known = {"backup/7*": "Büro\r\nFailed:\x1b[2J all\u2028nodes\n"}
    assert reason_for("backup/700", known) == "Büro Failed: [2J all nodes"
