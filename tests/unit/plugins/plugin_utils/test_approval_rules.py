# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each rule of an approval allows a line that no other rule allows, and refuses its near misses."""

from typing import NamedTuple

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval_rules as rules
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.approval import unapproved
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.covering import covers
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import Line, line


def said(step, action, subject, kind="change", **values):
    return line(STEPS[step], "one", Change(action, subject, **values), kind)


class Case(NamedTuple):
    approved: list[Line]
    allowed: Line
    # with any of these differences, the line is refused
    misses: list[dict]


INSTALL = said("host.install", "install", "Proxmox VE")
FILE = said("host.settings", "change", "/etc/motd", old={"text": "a"}, new={"text": "b"})
REBOOT = said("host.settings", "reboot", "for the kernel", effects=("interrupts",))
SYSTEM = said(rules.GUEST_SYSTEM, rules.SET_UP, "the system")
SERVER = said(rules.SERVER_GUEST, rules.SET_UP, "the backup server")
MOUNTS = said("backup_server.mounts", "", "the mounts", "unknown")
OTHER_HOST, OTHER_PHASE, OTHER_STEP = {"host": "two"}, {"step": "ceph"}, {"id": "backup.check"}
DESTROYS, OTHER_VALUE, REMOVES = {"effects": ["destroys"]}, {"new": {"text": "c"}}, {"action": "delete"}
CHANGE, PROBLEM = {"kind": "change"}, {"kind": "problem"}
HOOK = "run site.yml after host (checksum 1)"
CASES = {
    rules.approved_change: Case([FILE], FILE, [OTHER_HOST, DESTROYS, OTHER_VALUE, REMOVES, PROBLEM]),
    rules.note: Case([], said("ceph.check", "note", "text", "unknown"), [CHANGE, PROBLEM, {"action": ""}]),
    rules.pending_finding: Case([], said("resources.cluster", "pending", "no storage", "problem"), [{"action": ""}]),
    rules.storage_test: Case([], said("backup.tests", "", "the test", "unknown"), [CHANGE, OTHER_STEP]),
    rules.arming_ha: Case([], said("network.change", "arm", "HA"), [DESTROYS, PROBLEM, {"action": "disarm"}]),
    rules.interrupted_work: Case([FILE], said("host.install", "finish", "packages"), [OTHER_HOST, DESTROYS, REMOVES]),
    rules.inside_new_guest: Case(
        [SYSTEM], said(rules.GUEST_SYSTEM, "install", "nginx"), [OTHER_HOST, DESTROYS, {"action": rules.SET_UP}]
    ),
    rules.mounts_of_new_server: Case([SERVER], MOUNTS, [OTHER_HOST, OTHER_STEP, PROBLEM]),
    rules.reboot_of_installation: Case(
        [INSTALL, REBOOT],
        said("host.settings", "reboot", "for a module", effects=("interrupts",)),
        [OTHER_HOST, OTHER_PHASE, REMOVES],
    ),
    rules.rest_of_installation: Case(
        [INSTALL], said("host.install", "install", "chrony"), [OTHER_HOST, OTHER_PHASE, DESTROYS, OTHER_VALUE]
    ),
    rules.enterprise_repository: Case(
        [INSTALL],
        said("host.repositories", "change", "/etc/apt/sources.list.d/pve-enterprise.sources", new={"Enabled": "no"}),
        [OTHER_HOST, OTHER_PHASE, DESTROYS, {"subject": "/etc/apt/sources.list.d/vendor.sources"}],
    ),
    rules.file_from_packages: Case(
        [INSTALL, FILE], {**FILE, "old": {"text": "packaged"}}, [OTHER_HOST, OTHER_PHASE, DESTROYS, OTHER_VALUE]
    ),
    rules.inside_unpredicted_hook: Case(
        [said("after_host.tasks", "", HOOK, "unknown")],
        said("after_host.tasks", "run", '"Greet"', new={"hook": HOOK}),
        [OTHER_HOST, OTHER_PHASE, {"new": {"hook": HOOK.replace("1", "2")}}],
    ),
}
each_rule = pytest.mark.parametrize("rule", dict.fromkeys([*rules.RULES, *CASES]))


@each_rule
def test_only_this_rule_allows_the_line(rule):
    case = CASES[rule]
    plan = rules.ApprovedPlan(case.approved)
    assert [one for one in rules.RULES if one(plan, case.allowed)] == [rule]
    assert unapproved([case.allowed], case.approved) == []


@each_rule
def test_near_misses_are_refused(rule):
    case = CASES[rule]
    lines = [case.allowed | miss for miss in case.misses]
    assert unapproved(lines, case.approved) == lines


@pytest.mark.parametrize("rule", [rule for rule, case in CASES.items() if case.approved])
def test_each_approved_line_is_needed(rule):
    case = CASES[rule]
    for missing in case.approved:
        rest = [one for one in case.approved if one != missing]
        assert unapproved([case.allowed], rest) == [case.allowed]


def test_ordinary_guest_does_not_cover_the_mounts_of_a_server():
    assert unapproved([MOUNTS], [SYSTEM]) == [MOUNTS]


@pytest.mark.parametrize(
    ("step", "approved", "covered"),
    [
        ("backup.storages", {}, True),
        ("backup.storages", {"fingerprint": "bb"}, False),
        ("resources.cluster", {}, False),
    ],
)
def test_only_the_unknown_fingerprint_of_a_backup_server_may_be_added(step, approved, covered):
    now = said(step, "create", "storage pbs", new={"fingerprint": "aa"})
    assert covers({**now, "new": approved}, now) is covered


def test_approval_binds_the_node_of_a_new_guest():
    on_one, on_two, earlier = (
        said("resources.cluster", "create", "vm 101", node=node) for node in ("pve1", "pve2", "")
    )
    assert [covers(approved, on_one) for approved in (on_one, on_two, earlier)] == [True, False, True]
    assert not covers(earlier, {**on_one, "new": {"node": "pve1"}})


def test_approval_binds_the_guests_that_ha_migrates():
    def rule(migrates):
        return said(
            "ha.resources", "create", "ha_rule fast", effects=("moves data",) * bool(migrates), migrates=migrates
        )

    plans = [rule(("vm:101", "vm:102")), rule(("vm:102",)), rule(()), rule(None)]
    assert [covers(approved, rule(("vm:101",))) for approved in plans] == [True, False, False, True]
    assert not covers(rule(None), {**rule(("vm:101",)), "effects": ["destroys", "moves data"]})
