# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""HA resources and managers. The states are from PVE/HA/Manager.pm and PVE/API2/HA/Status.pm."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ..check import NEEDS_INVENTORY, Context, Fault, Faults, Quiet, Rows, Severity, typed

if TYPE_CHECKING:
    from ...machine.answer import NodeInfo

ROWS = Rows()
UNITS = {"lrm": "pve-ha-lrm", "master": "pve-ha-crm"}
_UNREPORTED = "unable to read"
_STUCK = ("old timestamp", "detected time drift", _UNREPORTED, "lost_agent_lock")


@dataclass
class Resource:
    sid: str
    node: str
    state: str


@dataclass
class Manager:
    role: str
    node: str
    state: str


@dataclass
class Ha:
    """C(wanted): the resources of the inventory. C(optional): the nodes that need no LRM while HA manages nothing."""

    resources: list[Resource]
    managers: list[Manager]
    disarmed: bool
    online: Collection[str]
    optional: Collection[str]
    wanted: Sequence[str]

    @classmethod
    def of(cls, node: NodeInfo, optional: Collection[str], wanted: Sequence[str] = ()) -> Ha:
        """Read the parts C(ha) and C(cluster) of node_info."""
        resources = [typed(Resource, one) for one in node["ha"]]
        managers = [typed(Manager, one) for one in node["ha_managers"]]
        online = {one["name"] for one in node["cluster"]["nodes"] if one["online"]}
        return cls(resources, managers, bool(node.get("ha_disarmed")), online, optional, wanted)


@ROWS.add(
    "ha-missing/{sid}",
    Ha,
    title="A guest in `pve_verify_ha_guests` is not an HA resource",
    advice="Run site.yml",
    left_out=NEEDS_INVENTORY,
)
def missing(reading: Ha, _context: Context) -> Faults:
    present = {one.sid for one in reading.resources}
    for sid in reading.wanted:
        if sid not in present:
            yield Fault(f"{sid} is not an HA resource", {"sid": sid})


@ROWS.add(
    "ha/{sid}",
    Ha,
    title="An HA resource is in the state `fence`, `freeze`, `error` or `recovery`. Alerts for `error` and `recovery` are never"
    " suppressed",
    advice="Check 'ha-manager status' and the guest's last task",
    severity=Severity.CRITICAL,
    quiet=Quiet.NODE,
    explained_by=["node/{node}", "ha-disarmed", "service/{node}/pve-ha-lrm"],
)
def resource(reading: Ha, _context: Context) -> Faults:
    for one in reading.resources:
        needs_help = one.state in ("error", "recovery")
        if needs_help or one.state in ("fence", "freeze"):
            text = f"HA resource {one.sid} on {one.node} is in state {one.state}"
            yield Fault(text, {"sid": one.sid, "node": one.node}, independent=needs_help)


@ROWS.add(
    "ha-disarmed",
    Ha,
    title="HA is disarmed",
    advice="After an interrupted run, run site.yml or network.yml again. Otherwise, run 'ha-manager crm-command arm-ha'",
    quiet=Quiet.RUN,
)
def disarmed(reading: Ha, context: Context) -> Faults:
    if reading.disarmed:
        yield Fault("HA is disarmed, and recovers no guests", hint=context.check.advice)


@ROWS.add(
    "ha-manager/{node}/{unit}",
    Ha,
    title="An HA manager has stopped reporting, or has lost its lock",
    advice="Read its journal",
    quiet=Quiet.RUN,
    explained_by=["service/{node}/{unit}", "node/{node}", "ha-disarmed"],
)
def manager(reading: Ha, _context: Context) -> Faults:
    manages_guests = any(one.state not in ("queued", "ignored", "deleting") for one in reading.resources)
    for one in reading.managers:
        # Proxmox also lists removed nodes
        if one.node not in reading.online or not one.state.startswith(_STUCK):
            continue
        # without managed guests there is no master, and the LRM of a new node may not have reported yet
        may_rest = one.role == "master" or one.node in reading.optional or one.state.startswith(_UNREPORTED)
        if manages_guests or not may_rest:
            unit = UNITS[one.role]
            names = {"node": one.node, "unit": unit}
            yield Fault(f"{unit} is in state '{one.state}'", names, f"Check journalctl -u {unit}", host=one.node)
