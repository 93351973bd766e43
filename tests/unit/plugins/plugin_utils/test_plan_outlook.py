# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the plan says about the success of site.yml, and how it shows changed lists."""

import json

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import awaited
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval, comparison, tasks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import line, remark
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.page import page
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run

NODE = {"node": {"cluster": {"member": True}}}
FAILED = {"problems": [{"host": "pve1", "sentence": "pve1: memory: expected at least 2 GiB, found 1 GiB"}]}


class Hosts(dict):
    raw_get = dict.get


def run(lines=(), **variables):
    own = {"inventory_hostname": "pve1", "__pve_seen": NODE, "__pve_compared": {"planned": list(lines), "declared": []}}
    own |= {"__pve_plan": {"lines": list(lines)}, **variables}
    play = {"ansible_play_hosts": ["pve1"], "ansible_play_hosts_all": ["pve1"], "groups": {"pve": ["pve1"]}}
    return Run(
        {"ansible_run_tags": ["all"], "ansible_skip_tags": [], "hostvars": Hosts(pve1=own), **play, **own}, DataLoader()
    )


def change(subject, step="resources.cluster"):
    return line(STEPS[step], "pve1", Change("create", subject))


def update(subject, old, new, action="update"):
    return line(STEPS["resources.cluster"], "pve1", Change(action, subject, old=old, new=new))


def pending(absent="", awaits=()):
    found = remark(STEPS["resources.cluster"], "pve1", "something is missing", "problem", "pending")
    return found | {"new": {"absent": absent, "awaits": list(awaits)}}


@pytest.mark.parametrize(
    ("absent", "others", "kinds"),
    [
        ("storage tank", [], ["problem"]),
        ("storage tank", [change("ZFS pool tank", "storage.disks")], []),
        ("storage thin", [change("ZFS pool tank", "storage.disks")], ["problem"]),
        ("volume nas:iso/a.iso", [change("storage nas")], ["unknown"]),
        ("volume tank:iso/a.iso", [change("the settings", "host.install")], ["unknown"]),
        ("volume local:iso/a.iso", [change("storage nas")], ["problem"]),
        ("dataset tank/a", [change("dataset tank/a", "storage.datasets")], ["problem"]),
        ("group ops", [change("pool ops")], ["problem"]),
        ("guest 900", [change("vm 900")], []),
        ("ceph_pool cold-data", [change("ceph_pool cold", "ceph.osds")], []),
        ("token ci@pve!a", [remark(STEPS["resources.cluster"], "pve1", "the API tokens", "unknown")], ["unknown"]),
        ("", [change("vm 900")], ["problem"]),
        ("", [change("MDS", "ceph.osds")], ["problem"]),
        ("", [remark(STEPS["resources.cluster"], "pve1", "the API tokens", "unknown")], ["problem"]),
        ("MDS", [change("MDS", "ceph.metadata_server")], []),
        ("MDS", [change("OSD", "ceph.osds")], ["problem"]),
        ("storage tank", [change("the network", "network.change")], ["problem"]),
        ("guest 900", [change("vm 900", "templates.finish")], ["problem"]),
    ],
)
def test_what_is_missing_fails_unless_the_run_provides_it(absent, others, kinds):
    local = [{"name": "tank", "type": "zfs", "devices": ["/dev/sdb"]}]
    lines = comparison.collect(run([*others, pending(absent)], pve_storage_local=local))
    assert [one["kind"] for one in lines if one["action"] == "pending"] == kinds


DISKS = {"scsi0": {"storage": "nas"}, "scsi1": {"storage": "nas"}}
MOVED = update("vm 101", {"disks": DISKS}, {"disks": DISKS | {"scsi1": {"storage": "tank"}}})


@pytest.mark.parametrize(
    ("awaits", "other", "kind"),
    [
        (awaited.HOOKS, change("hooks/zfs.yml", "before_resources.tasks"), "unknown"),
        (awaited.HOOKS, change("hooks/zfs.yml", "after_resources.tasks"), "problem"),
        (awaited.phases("network"), change("the network", "network.change"), "unknown"),
        (awaited.phases("network"), change("group ops"), "problem"),
        (["firewall_node_rule"], change("firewall_node_rule pve1", "node_options.node"), "problem"),
        (["firewall_rule"], change("firewall_rule"), "unknown"),
        (awaited.guest(101, "scsi1"), MOVED, "unknown"),
        (awaited.guest(101, "scsi0"), MOVED, "problem"),
        (awaited.guest(102, "scsi1"), MOVED, "problem"),
        (awaited.guest(101, "pool"), update("vm 101", {"memory": 512}, {"memory": 1024}), "problem"),
        (awaited.guest(101, "pool"), update("vm 101", {"memory": 512}, {}, "delete"), "unknown"),
        (["ha_resource vm:101: group"], update("ha_resource vm:101", {"group": "a"}, {"group": "b"}), "unknown"),
    ],
)
def test_only_the_change_that_a_finding_names_makes_it_uncertain(awaits, other, kind):
    (call,) = tasks.task(run(comparison.collect(run([other, pending(awaits=awaits)]))), "outlook.plan").calls
    assert [one["kind"] for one in call.returns["lines"] if one["action"] == "pending"] == [kind]
    assert call.returns["last_line"].startswith("site.yml may fail" if kind == "unknown" else "site.yml would fail")


@pytest.mark.parametrize(
    ("lines", "variables", "last"),
    [
        ([], {"__pve_plan_health": {"findings": []}}, "Nothing to do. site.yml would not fail."),
        ([], {}, "Nothing to do. site.yml would not fail, as far as the plan can tell."),
        (
            [remark(STEPS["ceph_end.health"], "pve1", "Ceph reports OSD_DOWN", "unknown", "note")],
            {},
            "site.yml may fail at its end, because Ceph is not healthy. Before that: 0 changes.",
        ),
        (
            [remark(STEPS["resources.cluster"], "pve3", "is off", "unknown", "postpone"), change("vm 100")],
            {},
            "site.yml would fail, because it has to postpone pve3. Besides: 1 change.",
        ),
        ([change("vm 100")], {}, "site.yml would not fail, as far as the plan can tell: 1 change."),
        ([change("vm 100"), pending()], {}, "site.yml would fail: 1 problem, marked with x."),
        ([pending()], {"__pve_preflight_verdict": FAILED}, "site.yml would fail: 2 problems, marked with x."),
        (
            [],
            {"__pve_plan_health": {"findings": ["pve1: no quorum"]}},
            "site.yml would fail: 1 problem, marked with x.",
        ),
        ([pending()], {"__pve_compared": {}}, "site.yml may fail: pve1 cannot be compared."),
        (
            [pending()],
            {"__pve_compared": {}, "__pve_seen": {"unreachable": True}},
            "site.yml would fail: 1 problem, marked with x.",
        ),
    ],
)
def test_last_line_says_whether_the_run_would_fail(lines, variables, last):
    (call,) = tasks.task(run(lines, **variables), "outlook.plan").calls
    assert call.returns["last_line"] == last


def test_failed_checks_are_lines_of_a_plan_that_can_be_approved():
    lines = [change("vm 100")]
    (call,) = tasks.task(run(lines, __pve_preflight_verdict=FAILED), "outlook.plan").calls
    assert page(call.returns["lines"])[:2] == ["preflight on pve1:", "x memory: expected at least 2 GiB, found 1 GiB"]
    assert approval.refusal(run(proxmox_plan=json.loads(json.dumps(call.returns["lines"]))).own, lines) == []


def test_plan_of_an_earlier_release_lacks_no_approval_for_what_is_missing():
    assert approval.unapproved([change("vm 100"), pending("storage thin")], [change("vm 100")]) == []


@pytest.mark.parametrize(
    ("work", "variables", "checks"),
    [
        ({}, {}, [False, True]),
        ({"host.install": ["pve1"]}, {}, [True, False]),
        ({"resources.cluster": ["pve1"]}, {}, [False, False]),
        ({"host.install": ["pve1"]}, {"ansible_skip_tags": ["preflight"]}, [False, False]),
        ({"host.install": ["pve1"]}, {"__pve_seen": {}}, [False, False]),
    ],
)
def test_plan_makes_the_checks_that_the_run_would_make(work, variables, checks):
    plan = {"complete": True, "work": work, "prepares": list(work)}
    found = run(__pve_site=True, __pve_plan=plan, **variables)
    assert [tasks.decided(found, f"outlook.checks_{name}") for name in ("hosts", "health")] == checks


RULES = [{"type": "in", "action": "ACCEPT", "dport": str(port)} for port in range(8000, 8030)]


@pytest.mark.parametrize(
    ("old", "new", "rows"),
    [
        (
            RULES,
            [*RULES[:9], {**RULES[9], "action": "DROP"}, *RULES[10:]],
            [
                "- in ACCEPT, dport 8009",
                "+ in DROP, dport 8009",
                "after: in ACCEPT, dport 8008",
                "before: in ACCEPT, dport 8010",
            ],
        ),
        (
            RULES,
            [*RULES[1:], RULES[0]],
            ["- in ACCEPT, dport 8000", "+ in ACCEPT, dport 8000", "after: in ACCEPT, dport 8029", "at the end"],
        ),
        (None, RULES[:1], ["+ in ACCEPT, dport 8000"]),
        (list(range(100, 130)), list(range(101, 131)), ["- 100", "+ 130"]),
        ("one\ntwo\nthree", "one\n2\nthree", ["- two", "+ 2"]),
    ],
)
def test_page_shows_the_changed_lines_of_a_list(old, new, rows):
    key = "rules" if isinstance(new[0], dict) else "members"
    one = line(STEPS["resources.cluster"], "pve1", Change("update", "firewall", (), {key: old}, {key: new}))
    assert [row.strip() for row in page([one])[2:]] == rows


def test_plan_file_has_the_number_of_its_format(tmp_path):
    planned = {"host": "pve1", "change": "create group night"}
    host = run(pve_plan_file=str(tmp_path / "plan.json"), __pve_plan={"lines": [planned]}).own
    (call,) = comparison.file(host)
    assert json.loads(call.arguments["content"]) == [{"format": 2, **planned}]
