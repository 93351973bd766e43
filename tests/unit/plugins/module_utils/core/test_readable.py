# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What people read of a change, while its stored words stay."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.words.readable import describe_line
from ansible_collections.baremetal.proxmox.plugins.module_utils.history import reading
from ansible_collections.baremetal.proxmox.plugins.module_utils.history.events import Event, Origin
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common.task_output import STEP, TaskOutput
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report import history
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report.change_summary import plan_summary
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import complete
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.page import page


@pytest.mark.parametrize(
    ("stored", "shown"),
    [
        ("create ceph_config osd osd_max_backfills", "create Ceph setting osd osd_max_backfills"),
        ("update ha_resource vm:100: state started -> stopped", "update HA resource vm:100: state started -> stopped"),
        ("update firewall_rule firewall rules: rules", "update firewall rules: rules"),
        ("create ceph_pool pool", "create Ceph pool pool"),
        ("delete pbs_user ana@pbs", "delete backup server user ana@pbs"),
        ("create pbs_datastore main", "create datastore main"),
        ("update pbs_dns node dns: search", "update backup server DNS settings: search"),
        ("remove cluster_links link 1", "remove corosync link 1"),
        ("update the program of the watch", "update the health monitor"),
        ("create group ceph_pool", "create group ceph_pool"),
        ("reboot", "reboot"),
    ],
)
def test_line_has_the_users_terms(stored, shown):
    assert describe_line(stored) == shown


@pytest.mark.parametrize("show", [plan_summary, page])
def test_plan_shows_them_and_stores_the_module(show):
    change = Change("update", "ceph_pool vms", old={"size": 2}, new={"size": 3}, options=("size",))
    line = {"step": "ceph", "host": "pve1", "kind": "change", **change.as_dict()}
    assert "Ceph pool vms" in show([complete(line)])[-1]
    assert (line["subject"], line["change"]) == ("ceph_pool vms", "update ceph_pool vms: size")


@pytest.mark.parametrize("action", [STEP, "baremetal.proxmox.ceph_pool"])
def test_run_shows_them(action):
    output, task = TaskOutput(), SimpleNamespace(action=action, check_mode=False)
    output.add("pve1", SimpleNamespace(task=task, result={"changed": True, "done": ["create ceph_pool vms"]}))
    assert output.changes() == ["pve1: create Ceph pool vms"]


@pytest.mark.parametrize("wanted", ["ceph_config", "Ceph setting osd"])
def test_history_shows_them_and_finds_both_words(wanted):
    record = reading.Record(Origin.of({"run": "a"}), 0)
    record.add(Event(1, 0, 0, "failed", "pve1", "create", "ceph_config osd"))
    found = {"runs": [record.as_dict(wanted)], "total": 1, "trimmed": False, "quorate": True}
    _heading, change, failure, _claim = history.page(found, wanted)
    assert "pve1: create Ceph setting osd [failed" in change
    assert failure == "  Failed on pve1: create Ceph setting osd"
