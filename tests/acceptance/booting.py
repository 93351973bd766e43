"""Waits until a deployed rack whose machines have just been turned on works as it did before."""

from __future__ import annotations

import json
from typing import Any

from pve_rehearsal.rack.processes import wait_until
from pve_rehearsal.rack.rack import Rack

SECONDS = 300


def until_ready(rack: Rack) -> None:
    nodes = [node.name for node in rack.spec.nodes if node.group == "pve"]
    for node in rack.spec.nodes:
        _until_booted(rack, node.name)
    wait_until(lambda: _all_connected(rack, nodes), SECONDS, "all nodes are in the cluster", interval=1)
    if rack.exec(nodes[0], ["test", "-e", "/etc/pve/ceph.conf"]).returncode == 0:
        _until_ceph_is_healthy(rack, nodes[0])


def _until_ceph_is_healthy(rack: Rack, node: str) -> None:
    wait_until(lambda: _osds_are_active(rack, node), SECONDS, "all OSDs are active", interval=2)
    wait_until(lambda: _ceph_is_healthy(rack, node), SECONDS, "Ceph is healthy", interval=2)


def _output(rack: Rack, node: str, *command: str) -> str:
    return str(rack.exec(node, ["timeout", "20", *command], capture_output=True, text=True).stdout).strip()


def _until_booted(rack: Rack, node: str) -> None:
    """That includes the start of its guests."""

    def booted() -> bool:
        return _output(rack, node, "systemctl", "is-system-running") in ("running", "degraded")

    wait_until(booted, SECONDS, f"{node} has booted", interval=1)


def _all_connected(rack: Rack, nodes: list[str]) -> bool:
    for node in nodes:
        members = json.loads(_output(rack, node, "cat", "/etc/pve/.members") or "{}")
        online = {name for name, member in members.get("nodelist", {}).items() if member["online"]}
        if online != set(nodes) or "disconnected" in _output(rack, node, "corosync-cfgtool", "-s"):
            return False
    return True


def _ceph(rack: Rack, node: str, *words: str) -> Any:
    """Return an empty dict if there is no answer."""
    return json.loads(_output(rack, node, "ceph", *words, "--format", "json") or "{}")


def _osds_are_active(rack: Rack, node: str) -> bool:
    """Asks each of them, because at first the monitors still tell how it was before the power went."""
    numbers = _ceph(rack, node, "osd", "ls")
    for number in numbers:
        if _ceph(rack, node, "tell", f"osd.{number}", "status").get("state") != "active":
            return False
    return bool(numbers)


def _ceph_is_healthy(rack: Rack, node: str) -> bool:
    # The manager answers this one, and only with what it has heard since its start
    groups = _ceph(rack, node, "pg", "stat")
    if not groups.get("pg_ready"):
        return False
    if any(state["name"] != "active+clean" for state in groups["pg_summary"]["num_pg_by_state"]):
        return False
    return bool(_ceph(rack, node, "health").get("status") == "HEALTH_OK")
