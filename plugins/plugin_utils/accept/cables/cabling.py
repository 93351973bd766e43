# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stage C(cabling): bonds, VLANs and MTUs on each cable."""

from __future__ import annotations

import uuid
from dataclasses import replace

from ....module_utils.accept import frames
from ....module_utils.accept.options import FramesOptions, Port, PortSegment
from ....module_utils.definitions.option import as_arguments
from .. import configuration, link_speeds, nic_errors
from ..model import Answers, Data, Finding, Outcome, Plan, Rack, answer_to, some
from . import cable_faults, frame_counts, lossy_ports, lost_frames, segments
from .arrivals import Arrivals, numbered
from .segments import Segment
from .wiring import Wiring

_LLDP_SECONDS = 35


def _segments(rack: Rack) -> list[Segment]:
    return segments.distinct([*segments.of_nodes(rack), *segments.of_guests(rack)])


def plan(rack: Rack) -> Plan:
    tested, places, run = _segments(rack), numbered(rack), uuid.uuid4().hex
    found, most = Plan(tools=["lldpd"]), 0
    for node in rack.nodes:
        wiring = Wiring(node)
        ports: list[Port] = []
        for nic, used in (one for one in wiring.used().items() if one[0] in node.seen["nics"]):
            own = [
                PortSegment(id=number, vlan=port.vlan, mtu=min(segment.mtu, wiring.mtu(nic)))
                for number, segment in enumerate(tested)
                for port in segment.ports.get(node.name, ())
                if port.nic == nic
            ]
            ports.append(Port(nic=nic, id=places.index((node.name, nic)), bonded=used.bonded, segments=own))
        most = max(most, sum(frames.rounds(port) * frames.per_round(port) for port in map(as_arguments, ports)))
        bare = [replace(port, segments=[]) for port in ports]
        found.call("listen", node.name, FramesOptions(step="listen", run=run, ports=bare))
        found.call("send", node.name, FramesOptions(step="send", run=run, ports=ports))
        found.call("collect", node.name, FramesOptions(step="collect", run=run, ports=bare, lldp_seconds=_LLDP_SECONDS))
    found.lines = [f"read link, error counters, LACP state and switch port of {len(places)} NICs"]
    found.lines += [f"send frames of {one.mtu} bytes in {one.title} on {some(list(one.ports))}" for one in tested]
    found.seconds = most * frames.PAUSE + _LLDP_SECONDS
    return found


def judge(rack: Rack, answers: Answers) -> Outcome:
    tested, outcome = _segments(rack), Outcome()
    arrivals = Arrivals.of(rack, tested, answers)
    excused = set()
    for finding, places in (*cable_faults.find(rack, tested, arrivals), *configuration.small_mtus(rack, tested)):
        outcome.findings.append(finding)
        excused.update(places)
    outcome.findings += configuration.findings(rack)
    losses: list[lost_frames.Loss] = []
    barriers: list[lost_frames.Barrier] = []
    passages = [lost_frames.Passage(rack, number, one, arrivals, excused) for number, one in enumerate(tested)]
    paths = frame_counts.paths(passages, arrivals)
    lossy = lossy_ports.judge(paths, arrivals, rack.settings.limits.frame_loss, outcome)
    for one in passages:
        losses += one.losses()
        barriers += one.barriers()
        outcome.findings += one.misrouted()
        partly = {(path.sender[0], path.receiver[0]) for path in lossy if path.segment == one.number}
        outcome.grids.append(one.grid(partly))
        outcome.checks += len(one.senders)
    outcome.findings += [*lost_frames.of_barriers(barriers, arrivals), *lost_frames.of_ports(losses, arrivals)]
    _limits(rack, arrivals, answers, outcome)
    _single_members(rack, outcome)
    link_speeds.judge(rack, arrivals, excused, outcome)
    rows = [
        (
            node.name,
            nic,
            port.uplink if port.bonded else "",
            _speed(node.seen["nics"].get(nic)),
            arrivals.lldp.get((node.name, nic), "unknown"),
        )
        for node in rack.nodes
        for nic, port in Wiring(node).used().items()
    ]
    outcome.checks += len(rows)
    outcome.table("Switch ports", ("Node", "NIC", "Bond", "Link", "Switch port"), rows)
    readings = {name: [*answers("listen", name), *answers("collect", name)] for name in rack.names}
    nic_errors.judge(rack, readings, arrivals, outcome)
    return outcome


def _single_members(rack: Rack, outcome: Outcome) -> None:
    single = []
    for node in rack.nodes:
        for name, bond in node.seen["bonds"].items():
            if len(bond["members"]) == 1:
                single.append(f"{node.name} {name}")
    if single:
        outcome.notes.append(f"Bonds with one member, which cannot fail over: {some(single)}.")


def _speed(nic: Data | None) -> str:
    return "none" if not (nic and nic["carrier"]) else f"{nic['speed']} Mbit/s" if nic["speed"] else "up"


def _limits(rack: Rack, arrivals: Arrivals, answers: Answers, outcome: Outcome) -> None:
    """What the stage has not proven."""
    for node in rack.nodes:
        wiring = Wiring(node)
        for nic, error in answer_to(answers, "send", node.name).get("errors", {}).items():
            outcome.gap(f"{node.name}/{nic}/send", f"{node.name} {nic}", "not all frames were sent", {"msg": error})
        if node.name not in arrivals.nodes:
            steps = (("listen", "listening"), ("send", "errors"), ("collect", "heard"))
            failed = next(one for step, key in steps if key not in (one := answer_to(answers, step, node.name)))
            outcome.gap(f"{node.name}/frames", node.name, "no frames were tested", failed)
        for name in (one for one in wiring.outlines if wiring.kind(one) == "OVSBond"):
            problem = "the LACP state of Open vSwitch is not read"
            outcome.gaps.append(Finding(f"{node.name}/{name}/lacp", f"{node.name} {name}", problem))
    if not rack.cluster:
        outcome.gaps.append(Finding("all/guests", "cluster", "its guests and VNets could not be read"))
    outcome.gaps += configuration.routed(rack)
    for segment in (*segments.of_nodes(rack), *segments.of_guests(rack)):
        if 0 < len(segment.ports) < len(rack.nodes):
            outcome.notes.append(f"Only {some(list(segment.ports))} have {segment.title}.")
    if len(rack.nodes) < 2:
        outcome.notes.append("Frames need a second node.")
    elif not _segments(rack):
        outcome.gaps.append(
            Finding("all/frames", "cluster", "no two nodes have a network in common, so no frames were sent")
        )
    if not arrivals.lldp:
        outcome.notes.append("No switch has named its ports. Turn LLDP on in the switches.")
