"""What GET /cluster/ha/status/current says of the managers on each node (PVE/API2/HA/Status.pm)."""

from __future__ import annotations

import json
import time
from typing import Any

import pytest
from pvestandin import dispatch, registry
from pvestandin.dispatch import Call

NODES = {"pve1": "online", "pve2": "online", "pve3": "online"}


@pytest.mark.parametrize(("release", "watchdog"), [("8.4", ""), ("9.2", " watchdog standby,")])
def test_managers(node: Any, release: str, watchdog: str) -> None:
    registry.load()
    node.set_release(release)
    now = int(time.time())
    node.write("ha/manager_status", json.dumps({"master_node": "pve1", "node_status": NODES, "timestamp": now - 90}))
    node.write("nodes/pve1/lrm_status", json.dumps({"mode": "active", "timestamp": now}))
    node.write("nodes/pve2/lrm_status", json.dumps({"mode": "restart", "timestamp": now - 60}))
    rows = dispatch.answer(Call("GET", "/cluster/ha/status/current", {}, "root@pam")).data
    assert {row["id"]: row["status"] for row in rows if row["type"] in ("master", "lrm")} == {
        "master": f"pve1 (idle, {time.ctime(now - 90)})",
        "lrm:pve1": f"pve1 (idle,{watchdog} {time.ctime(now)})",
        "lrm:pve2": f"pve2 (old timestamp - dead?,{watchdog} {time.ctime(now - 60)})",
        "lrm:pve3": "pve3 (unable to read lrm status)",
    }
