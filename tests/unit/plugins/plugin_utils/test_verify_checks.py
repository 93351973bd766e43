# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Queries of a site on the data of a report."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.phases import verify
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report.checks import findings
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report.document import Readings
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run

from .test_power_steps import Hostvars
from .test_report import guest, rack, report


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
    found = map(str, findings([{"name": "own", **check}], Readings(*rack(guest(110), guest(111, backup=None))).data()))
    assert [one.partition(" ['string'")[0] for one in found] == ([f"own: {finding}"] if finding else [])


def test_a_long_result_is_cut() -> None:
    (found,) = map(str, findings([{"name": "all", "query": "@"}], Readings(*rack()).data()))
    assert (len(found) < 300, found.endswith("…)")) == (True, True)


@pytest.mark.parametrize(("more", "passed"), [({}, True), ({"pve_verify_backup_max_age": "1d"}, False)])
def test_verify_and_report_name_what_backups_leave_out(more: dict[str, str], passed: bool) -> None:
    nodes, facts, usage = rack(guest(120, left_out=[{"slot": "mp0", "path": "/srv", "intended": False}]))
    shared = {"pve_verify_members": list(nodes), "pve_verify_cluster_name": nodes["pve1"]["cluster"]["name"], **more}
    hosts = {
        name: {**shared, "inventory_hostname_short": name, "__pve_verify": {"node": node}, "__pve_verify_used": usage}
        for name, node in nodes.items()
    }
    run = Run({"inventory_hostname": "pve1", "hostvars": Hostvars(hosts), **hosts["pve1"]}, DataLoader())
    assert verify.own_checks(run.own)
    (call,) = verify.verdict(run.own)
    sentence = "Backups of 120 guest120 leave out mp0 (/srv)"
    assert call.returns["passed"] is passed
    assert sentence in str(call.returns["summary" if passed else "findings"])
    for kind in ("html", "md", "json"):
        assert sentence in report(nodes, facts, usage, format=kind)
