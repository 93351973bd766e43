# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that do not do what the inventory says. A run refuses to create them, but leaves those that exist."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ..check import NEEDS_INVENTORY, Consumer, Context, Fault, Faults, Rows

ROWS = Rows()


@dataclass(frozen=True)
class RiskyFailover:
    """C(reasons): one for each node. C(rule): the title of the rule that allows them, unless the role sets it."""

    sid: str
    reasons: Sequence[str]
    rule: str


@dataclass(frozen=True)
class ShadowedRule:
    """C(place): V(cluster), or V(node) or V(guest) with its name after a slash."""

    place: str
    problem: str
    hint: str


@dataclass(frozen=True)
class IdleFirewall:
    vmid: str
    reason: str
    hint: str


@dataclass(frozen=True)
class MisdirectedJob:
    """C(wanted): the target in the inventory."""

    job: str
    wanted: str
    target: str


@ROWS.add(
    "ha-placement/{sid}",
    RiskyFailover,
    title="HA may recover a guest on a node that lacks its disks, bridges, VLANs or hardware mappings",
    advice="List the guest in pve_ha_guests, and run site.yml",
    left_out={Consumer.WATCH: "This is a setting, not an event", Consumer.REPORT: "The plan warns of it"},
    lenient=True,
)
def risky_failover(reading: RiskyFailover, context: Context) -> Faults:
    hint = f"Add what is missing, or pin the guest to the other nodes in {reading.rule}"
    text = f"HA may recover {reading.sid} on a node that does not suit it: {', '.join(reading.reasons)}"
    yield Fault(text, {"sid": reading.sid}, hint if reading.rule else context.check.advice)


@ROWS.add(
    "shadowed-rule/{place}",
    ShadowedRule,
    title="A listed firewall rule has no effect behind an unlisted one that differs only in its action",
    advice="Add the old rule with state: absent, and run site.yml",
    left_out=NEEDS_INVENTORY,
    lenient=True,
)
def shadowed_rule(reading: ShadowedRule, _context: Context) -> Faults:
    text = f"firewall of {reading.place.replace('/', ' ')}: {reading.problem}"
    yield Fault(text, {"place": reading.place}, reading.hint)


@ROWS.add(
    "guest-firewall/{vmid}",
    IdleFirewall,
    title="The firewall that the inventory gives to a guest filters nothing",
    advice="Enable it for the cluster, the guest and its interfaces",
    left_out=NEEDS_INVENTORY,
    lenient=True,
)
def idle_firewall(reading: IdleFirewall, _context: Context) -> Faults:
    text = f"the firewall of guest {reading.vmid} filters nothing, because {reading.reason}"
    yield Fault(text, {"vmid": reading.vmid}, reading.hint)


@ROWS.add(
    "replication-target/{job}",
    MisdirectedJob,
    title="The `target` of a replication job in the inventory has neither the guest nor a replica",
    advice="Correct target, or add a job with a new ID",
    left_out=NEEDS_INVENTORY,
    lenient=True,
)
def misdirected_job(reading: MisdirectedJob, context: Context) -> Faults:
    text = f"replication job {reading.job} leads to {reading.target}, so {reading.wanted} has no replica"
    yield Fault(text, {"job": reading.job}, context.check.advice)
