# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan marks what destroys, interrupts or moves data, whatever the change is called."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd import steps
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import errors
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.plan_lines import with_effects
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import (
    test_ceph_osd_removal,
    test_ceph_rgw,
    test_planned_changes,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_planned_changes import planned

api, world, node = test_planned_changes.api, test_ceph_osd_removal.world, test_ceph_rgw.node


@pytest.fixture
def lines(monkeypatch):
    """What the plan makes of the result of the last module that ran."""
    found, run = [], errors.run

    def watched(main, module):
        result = main(module)
        found[:] = with_effects(result)
        return result

    monkeypatch.setattr(errors, "run", lambda module, main, *_rest: run(module, lambda one: watched(main, one)))
    return found


def test_destroyed_osd(world, lines):
    test_ceph_osd_removal.absent(world, test_ceph_osd_removal.A, check=True)
    assert lines == [("destroy osd.0 on /dev/disk/by-id/ata-SDA", ("destroys", "moves data"))]


def test_every_osd_step_declares_effects():
    assert [one for one in steps.OsdStep.__subclasses__() if "effects" not in vars(one)] == []


def test_only_a_running_gateway_is_interrupted(node, lines, monkeypatch):
    test_ceph_rgw.create(node, monkeypatch)
    assert {effects for _line, effects in lines} == {()}
    test_ceph_rgw.run(node, monkeypatch, test_ceph_rgw.show(), state="absent", _ansible_check_mode=True)
    assert {effects for _line, effects in lines} == {("interrupts",)}


@pytest.mark.parametrize(
    ("module", "item", "line"),
    [
        ("group", {"groupid": "reboot"}, "create group reboot"),
        ("group", {"groupid": "OSD"}, "create group OSD"),
        ("storage", {"storage": "data", "disable": True}, "update storage data: disable interrupts"),
        ("storage", {"storage": "data", "nodes": ["pve1"]}, "update storage data: nodes interrupts"),
        ("storage", {"storage": "data", "shared": True}, "update storage data: shared"),
        ("ha_resource", {"sid": "vm:100", "state": "stopped"}, "update ha_resource vm:100: state interrupts"),
        ("ha_resource", {"sid": "vm:100", "comment": "web"}, "update ha_resource vm:100: comment"),
    ],
)
def test_resources(api, monkeypatch, module, item, line):
    api.write("storage.cfg", "dir: data\n\tpath /srv\n\tcontent images\n")
    api.write("nodes/pve1/qemu-server/100.conf", "name: web\n")
    api.write("ha/resources.cfg", "vm: 100\n")
    step = {"step": "all", "modules": {module: {"config": [item]}}}
    assert planned(api, monkeypatch, step) == [("all", "change", line)]


def test_removed_zone(api, monkeypatch):
    api.call("POST", "/cluster/sdn/zones", zone="lab", type="simple")
    api.call("PUT", "/cluster/sdn")
    step = {"step": "sdn", "modules": {"sdn": {"zones": [{"zone": "lab"}], "state": "deleted"}}}
    assert planned(api, monkeypatch, step) == [("sdn", "change", "delete sdn lab")]


def test_removed_fabric_interrupts_and_changed_plugin_does_not(api, monkeypatch):
    api.call("POST", "/cluster/sdn/fabrics/fabric", id="vpn", protocol="wireguard")
    api.call("POST", "/cluster/sdn/ipams", ipam="netbox", type="netbox", url="http://127.0.0.1:1", token="old")
    api.call("PUT", "/cluster/sdn")
    lists = {"fabrics": [], "ipams": [{"ipam": "netbox", "token": "new"}], "state": "overridden"}
    assert planned(api, monkeypatch, {"step": "sdn", "modules": {"sdn": lists}}) == [
        ("sdn", "change", "delete sdn vpn interrupts"),
        ("sdn", "change", "update sdn netbox: token"),
    ]


@pytest.mark.parametrize(
    ("keep", "effect"), [({"keep_last": 1}, " destroys"), ({"keep_last": 60}, ""), ({"keep_all": True}, "")]
)
@pytest.mark.parametrize("module", ["storage", "backup_job"])
def test_shorter_retention_destroys(api, monkeypatch, module, keep, effect):
    old = "\tprune-backups keep-last=30\n"
    api.write("storage.cfg", f"dir: data\n\tpath /srv\n\tcontent backup\n{old}")
    api.write("jobs.cfg", f"vzdump: data\n\tall 1\n\tschedule daily\n\tstorage data\n{old}")
    step = {"step": "all", "modules": {module: {"config": [{"name": "data", "prune_backups": keep}]}}}
    assert planned(api, monkeypatch, step) == [("all", "change", f"update {module} data: prune_backups{effect}")]
