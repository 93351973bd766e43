# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lines name what happens, once, and the words of 0.3.0 still approve them."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Command
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.configuration import (
    Configuration,
    Refresh,
    Setting,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.members import Members
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common import repeats
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval, stored, tasks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import line

from .test_plan_outlook import Hosts, run

APPLY = "apply settings to the running system"
NODES = [f"pve{number}" for number in range(1, 31)]


def said(step, words, **more):
    return line(STEPS[step], "pve1", Change(*words.split(" ", 1), **more))


@pytest.mark.parametrize(
    ("step", "before", "now"),
    [
        ("ceph.manager", "create the manager", "start the manager"),
        ("ceph.monitor", "create the monitor", "repair the monitor"),
        ("ceph.metadata_server", "create the metadata server", "enable the metadata server"),
        ("ceph.init", "initialize Ceph", "update the configuration of Ceph"),
        ("ceph.osds", "update osd.3", "update osd.3: device class ssd -> hdd"),
    ],
)
def test_broader_words_approve_the_same_change_and_no_more(step, before, now):
    more = [said(step, now, new={"a": 1}), said(step, now, effects=("destroys",))]
    assert approval.unapproved([said(step, now), *more], [said(step, before)]) == more
    assert approval.unapproved([said(step, now), said(step, before)], [said(step, now)]) == [said(step, before)]


@pytest.mark.parametrize(
    ("step", "before", "now"),
    [
        ("ceph.manager_modules", "change ceph mgr module", "disable manager modules"),
        ("gateways.gateway", "change ceph rgw", "start the object gateway"),
        ("gateways.removal", "change ceph rgw", "remove the object gateway"),
        ("host.settings", "change node settings", APPLY),
        ("security.machine", "change node security", APPLY),
        ("base.machine", "change /etc/apt/apt.conf.d/proxy", "remove /etc/apt/apt.conf.d/proxy"),
        ("backup_server.subscription", "change pbs subscription", "set the subscription key"),
        ("resources.cluster", "change sdn", "apply the SDN configuration"),
    ],
)
def test_words_of_format_1_approve_the_same_change_and_no_more(step, before, now):
    more = [said(step, now, new={"a": 1}), said(step, now, effects=("destroys",))]
    assert approval.unapproved([said(step, now), *more], stored.read([said(step, before)], "plan")) == more
    for approved, refused in ((now, before), (before, now)):
        current = stored.read([stored.FORMAT.stamp(said(step, approved))], "plan")
        assert approval.unapproved([said(step, now), said(step, before)], current) == [said(step, refused)]


def test_line_with_only_its_text_is_migrated():
    (approved, now) = (said("resources.cluster", words) for words in ("change sdn", "apply the SDN configuration"))
    text = {key: approved[key] for key in ("step", "host", "change", "kind", "effects")}
    assert approval.unapproved([now], stored.read([text], "plan")) == []


def test_words_of_format_1_apply_no_settings_of_another_module():
    approved = stored.read([said("host.settings", "change node settings")], "plan")
    assert approval.unapproved([said("security.machine", APPLY)], approved)


@pytest.mark.parametrize("number", [1, 2])
@pytest.mark.parametrize("damage", [{"subject": 7}, {"id": []}, {"parts": [7]}, {"old": None}, {"meanings": 7}])
def test_damaged_line_is_no_plan(number, damage):
    with pytest.raises(ValueError, match="not a line"):
        stored.read([{"format": number, **said("host.settings", APPLY), **damage}], "plan")


def test_settings_of_one_module_do_not_approve_those_of_another():
    assert approval.unapproved([said("security.machine", APPLY)], [said("host.settings", APPLY)])


@pytest.mark.parametrize(
    ("missing", "verb"),
    [
        ([], "create"),
        (["running unit", "seen by Ceph"], "start"),
        (["enabled unit"], "enable"),
        (["key", "running unit"], "repair"),
    ],
)
def test_verb_for_a_manager(missing, verb):
    rows = [{"name": "pve1", "missing": missing}] if missing else []
    ceph = {"initialized": True, "answers": True, "mgrs": [], "incomplete": {"mgr": rows}}
    assert Members({"pve1": {"hostname": "pve1"}}, {"pve1": ceph}).remedy("mgrs", "pve1") == verb


def test_removed_file_and_restart_are_named(tmp_path):
    (tmp_path / "old.conf").write_text("old\n")
    restart = Refresh("chrony", Command(("systemctl", "restart", "chrony")))
    settings = {
        "remove /old.conf": Setting("ntp", {"/old.conf": None}),
        f"{APPLY}: systemctl restart chrony": Setting("ntp", refresh=[restart], stale=True),
    }
    for words, setting in settings.items():
        assert list(map(str, Configuration(Machine(root=tmp_path), [setting]).result(check=True).changes)) == [words]


def test_plan_has_the_warning_of_all_nodes_once():
    hosts = Hosts()
    for name in NODES:
        compared = {"planned": [], "declared": [], "warned": [f"host-{name}: this is a prediction."]}
        hosts[name] = {"__pve_compared": compared, "__pve_seen": {"node": {"hostname": f"host-{name}"}}}
    given = {
        "hostvars": hosts,
        "ansible_play_hosts_all": NODES,
        "__pve_planning": True,
        "ansible_run_tags": ["cluster"],
    }
    (call,) = tasks.task(run(**given, **hosts["pve1"]), "compare.plan").calls
    assert call.returns["warnings"] == [f"{', '.join(NODES)}: this is a prediction."]


def test_problems_of_many_nodes_are_merged():
    others = ["pve1: full", "pve2: full", "Ceph: no NTP", "again", "again"]
    problems = [*(f"{name}: no NTP" for name in NODES), *others]
    assert repeats.merged(problems, NODES) == [f"{', '.join(NODES)}: no NTP", *others]
