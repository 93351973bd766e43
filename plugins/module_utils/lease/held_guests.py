# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The replicated guests that HA must not move, because a recovery keeps their old volumes on another node."""

from __future__ import annotations

from collections.abc import Iterator

from ..api.connection import Api
from ..core.findings import Finding
from ..core.lost_node import advice
from ..node.machine import Machine
from . import losses


def read(api: Api, machine: Machine) -> dict[str, list[str]]:
    """Return those nodes by VMID. Any job counts, because a migration also runs one that the user has disabled."""
    held = {vmid: guest.outdated for vmid, guest in losses.read(machine).guests.items() if guest.outdated}
    replicated = {str(row["guest"]) for row in api.get("/cluster/replication")} if held else set()
    return {vmid: nodes for vmid, nodes in held.items() if vmid in replicated}


def advise(node: str) -> str:
    return f"Finish the recovery first. {advice(node)}"


def describe_risk(sid: str, node: str) -> Finding:
    return Finding("", f"HA could then move {sid} to {node}, whose volumes of it may be newer", advise(node))


def list_online_targets(api: Api, machine: Machine, vmid: str) -> list[str]:
    nodes = read(api, machine).get(vmid, [])
    online = {row["node"] for row in api.get("/nodes") if row["status"] != "offline"} if nodes else set()
    return [node for node in nodes if node in online]


def check_reboot(api: Api, machine: Machine) -> Iterator[Finding]:
    """HA moves the guests of a node that shuts down with the policy migrate, and of one that does not come back in time."""
    if not read(api, machine):
        return
    status = api.get("/cluster/ha/status/manager_status")["manager_status"]
    for sid, service in sorted((status.get("service_status") or {}).items()):
        if service["node"] == machine.hostname and service["state"] == "started":
            for node in list_online_targets(api, machine, sid.partition(":")[2]):
                if node != machine.hostname:
                    yield describe_risk(sid, node).inside(f"reboot of {machine.hostname}")
