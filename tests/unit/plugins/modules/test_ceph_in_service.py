# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph's modules while another run holds the cluster, a node is in maintenance, or keys count as insecure."""

from __future__ import annotations

import os
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules import ceph_mgr_module
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules.ceph_health import CephHealth
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules.ceph_mgr_module import CephMgrModule
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules.ceph_mon import CephMon
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.identity import VARIABLE, Run
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.record import Holder, Maintenance, Record
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.layout import Daemons
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.world import World, quorum
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_ceph_health_and_modules as managers
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_ceph_mgr_mds as daemons
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_ceph_osd_removal as osds
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_ceph_rgw as gateways
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils import cephs
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_ceph_findings import failures

HOSTS = ("pve1", "pve2", "pve3")
HELD = "held by alice"
world, node = osds.world, gateways.node


@pytest.fixture(autouse=True)
def this_run(monkeypatch):
    monkeypatch.setenv(VARIABLE, Run("ours", "bob", "controller", "2-2").encode())
    monkeypatch.setattr(os, "geteuid", lambda: 0)


def obstruct(machine, reason):
    machine.path("/etc/pve/priv").mkdir(parents=True, exist_ok=True)
    with Record(machine).edit() as state:
        if reason == HELD:
            state.holder = Holder("theirs", "alice", "upgrade", time.time(), time.time(), "controller", "1-1")
        else:
            state.nodes["pve2"] = Maintenance("alice", "new fan", time.time(), False)


@pytest.mark.parametrize("reason", [HELD, "in maintenance: pve2"])
@pytest.mark.parametrize("kind", ["mon", "mgr", "mds"])
def test_a_daemon_is_not_removed(tmp_path, monkeypatch, kind, reason):
    here, module = World(tmp_path, monkeypatch), daemons.MODULES.get(kind, CephMon)
    if kind == "mon":
        here.initialize(*HOSTS).ceph.answers["quorum_status"] = quorum(*HOSTS)
    else:
        daemons.begin(here, kind, "pve1", "pve2", ranks=1, section=True)
    here.ceph.answers[f"{kind} metadata"] = [{"name": host, "hostname": host} for host in HOSTS]
    here.daemon(kind)
    obstruct(here.machine, reason)
    assert not here.run(module)["failed"]
    assert here.run(module, {"state": "absent"}, check=True)["failed"] is (reason != HELD)
    assert reason in here.run(module, {"state": "absent"})["msg"]
    assert here.quiet()


@pytest.mark.parametrize("reason", [HELD, "While pve2 is in maintenance, the pool vm needs 3"])
def test_an_osd_is_not_removed(world, tmp_path, reason):
    obstruct(Machine(tmp_path / "root"), reason)
    assert not world.run({"device": osds.A})["failed"]
    assert reason in osds.absent(world, osds.A)["msg"]
    assert world.writes == []


def test_a_gateway_is_not_restarted(node, monkeypatch):
    gateways.create(node, monkeypatch)
    monkeypatch.setattr(gateways.Node, "has_proxmox", True)
    obstruct(node, HELD)
    result = gateways.run(node, monkeypatch, gateways.query("radosgw", "radosgw"), gateways.show(), ceph_key="new")
    assert HELD in result["msg"]
    assert gateways.KEY in node.read(f"{gateways.FOLDER}/keyring")


def test_the_manager_is_not_restarted(tmp_path, monkeypatch):
    monkeypatch.setattr(ceph_mgr_module, "Machine", lambda: Machine(tmp_path))
    obstruct(Machine(tmp_path), HELD)
    given = {"config": [{"name": "nfs", "enabled": False}]}
    assert HELD in managers.run(monkeypatch, CephMgrModule, managers.modular("nfs"), given)["msg"]


@pytest.mark.parametrize("name", ["AUTH_INSECURE_SERVICE_KEY_TYPE", "AUTH_INSECURE_KEYS_ALLOWED"])
def test_insecure_keys_are_reported_and_stop_nothing(monkeypatch, name):
    health = {"status": "HEALTH_ERR", "checks": {name: {"severity": "HEALTH_ERR", "summary": {"message": "old"}}}}
    result = managers.run(monkeypatch, CephHealth, FakeCeph({"health detail=detail": health}), {"timeout": 0})
    assert not result["failed"]
    assert f"{name}. No key was rotated: see pve-cephx-rotate-service-keys" in result["warnings"][0]
    ceph = cephs.healthy(health={"checks": [cephs.check(name), cephs.check("AUTH_BAD_CAPS")]})
    assert failures({"pve1": ceph}, Daemons()) == ["Ceph: AUTH_BAD_CAPS: about AUTH_BAD_CAPS"]
