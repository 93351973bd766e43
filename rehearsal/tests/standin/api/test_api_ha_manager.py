"""Disarming the HA stack, and where the manager runs a service (PVE/HA/Manager.pm)."""

from __future__ import annotations

import os
import sys

import pytest
from pvestandin import dispatch, ha, maintenance, paths, registry
from pvestandin.cli import ha_manager
from pvestandin.ha_placement import Placement


def call(method, name, **params):
    registry.load()
    return dispatch.answer(dispatch.Call(method, f"/cluster/ha/status/{name}", params, "root@pam"))


def fencing():
    return next(row["armed-state"] for row in call("GET", "current").data if row["type"] == "fencing")


def test_disarming_waits_for_the_manager_and_the_lrms(node, monkeypatch):
    paths.at("/run").mkdir(exist_ok=True)
    paths.at("/run/pve-ha-crm.pid").write_text(str(os.getpid()))
    node.write("nodes/pve1/qemu-server/310.conf", "name: shop\n")
    node.write("ha/resources.cfg", "vm: 310\n\tstate stopped\n")
    call("POST", "disarm-ha", **{"resource-mode": "freeze"})
    assert fencing() == "armed"
    maintenance.take_requests("pve1")
    assert fencing() == "disarming"
    maintenance.ask("enable", "pve1")
    ha.turn("pve1")
    found = call("GET", "manager_status").data
    assert found["manager_status"]["disarm"] == {"mode": "freeze", "state": "disarmed"}
    assert found["manager_status"]["service_status"]["vm:310"]["state"] == "freeze"
    assert found["lrm_status"]["pve1"]["mode"] == "disarm"
    monkeypatch.setattr(sys, "argv", ["ha-manager", "crm-command", "arm-ha"])
    assert (ha_manager.main(), fencing()) == (0, "disarmed")
    ha.turn("pve1")
    assert (fencing(), ha.lrm_status("pve1")["mode"]) == ("armed", "active")
    node.set_release("8.4")
    assert (ha_manager.main(), call("POST", "arm-ha").status) == (255, 501)


def rule(services, affinity="", strict=False, **nodes):
    return ha.Rule(frozenset(services.split()), nodes, affinity, strict)


@pytest.mark.parametrize(
    ("rules", "target"),
    [
        ([], "c"),
        ([rule("web", a=2, b=1)], "b"),
        ([rule("web", a=0)], "c"),
        ([rule("web", strict=True, a=0)], "a"),
        ([rule("web db", a=0, b=0), rule("web db", "negative")], "a"),
        ([rule("web spare", "negative")], "c"),
        ([rule("web db", "positive")], "b"),
        ([rule("web spare", "positive"), rule("spare", d=0)], "d"),
        ([rule("web", b=0), rule("web spare", "positive"), rule("spare db", "negative")], "a"),
    ],
)
def test_a_service_leaves_a_node_in_maintenance(rules, target):
    services = {
        "web": {"node": "a", "state": "started"},
        "db": {"node": "b", "state": "started"},
        "spare": {"node": "c", "state": "stopped"},
    }
    status = {"node_status": {"a": "maintenance", **dict.fromkeys("bcd", "online")}, "service_status": services}
    assert Placement(rules, status).select("web") == target
