# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import wording
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import (
    DESTROYS,
    INTERRUPTS,
    Change,
    Declared,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.plan_lines import changes


def settings(action, item, kind, **more):
    return wording.settings({"action": action, "item": item, **more}, kind, ({}, {}))


@pytest.mark.parametrize(
    ("entry", "line"),
    [
        (settings("update", "nas", "storage", set=["content"], unset=["nodes"]), "update storage nas: content, nodes"),
        (settings("create", "nas", "storage", set=["content"]), "create storage nas"),
        (settings("update", "node options", "node_options"), "update node options"),
        (wording.item("arm", "HA"), "arm HA"),
        (wording.item("remove", "link 1", kind="cluster_links"), "remove cluster_links link 1"),
        (wording.guest({"vmid": 110, "name": "web"}, "migrate", place="to pve2"), "migrate guest 110 web to pve2"),
        (wording.guest({"vmid": 111, "name": None}, "stop"), "stop guest 111"),
    ],
)
def test_entries(entry, line):
    assert changes({"changes": [entry]}) == [line]


def test_details_and_effects_of_an_entry():
    entry = wording.entry({"action": "wipe", "device": "/dev/sdb"}, "wipe", "on /dev/sdb", [INTERRUPTS, DESTROYS])
    assert entry == {"action": "wipe", "device": "/dev/sdb"}
    assert entry.changes == (Change("wipe", "on /dev/sdb", (DESTROYS, INTERRUPTS), new={"device": "/dev/sdb"}),)


def test_a_changed_module_always_has_a_line():
    modules = {
        "cluster": Declared({"changed": True}, Change("join", "cluster prod")),
        "node_network": Declared({"changed": False}, Change("change", "the network")),
        "ceph_mgr_module": Declared({"changed": True, "modules": ["prometheus"]}),
    }
    assert changes({"modules": modules}) == ["join cluster prod", "change ceph mgr module"]


@pytest.mark.parametrize("copy", [lambda one: {**one}, lambda one: one | {"more": 1}, dict, dict.copy])
def test_a_copy_that_has_lost_its_changes_is_an_error(copy):
    wipe = Declared({"changed": True}, Change("wipe", "/dev/sdb", (DESTROYS,)))
    with pytest.raises(wording.UndeclaredChange, match="result of ceph_osd"):
        changes({"modules": {"ceph_osd": copy(wipe)}})
    with pytest.raises(wording.UndeclaredChange, match="entry of 'changes'"):
        changes({"changes": [copy(wipe)]})


def test_nothing_is_guessed_from_the_keys_of_a_result():
    assert changes({"changed": True, "files": ["/etc/localtime"], "packages": [{}], "missing": ["x"]}) == []


@pytest.mark.parametrize(("changed", "done"), [(True, ["arm HA"]), (False, [])])
def test_the_controller_gets_the_words(changed, done):
    assert wording.done(wording.with_done({"changed": changed, "changes": [wording.item("arm", "HA")]})) == done


@pytest.mark.parametrize("odd", ["text", None, {"a": 1}, 3])
def test_a_host_may_answer_anything(odd):
    assert wording.done({"done": odd}) == []


def test_lines_of_a_file_have_no_password():
    diff = {"after_header": "/a.list", "before": "# same\n", "after": "# same\ndeb https://me:secret@mirror/pve\n"}
    [change] = wording.files({"files": ["/a.list"], "diff": [diff]})
    assert (change.old, change.new) == ({"/a.list": []}, {"/a.list": ["deb https://********@mirror/pve"]})
