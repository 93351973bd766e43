# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stage C(network): each node sends to the next, all at once, in one network after another."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Literal

from ...module_utils.accept.options import NetworkOptions
from . import configuration, nic_errors
from .cables import segments
from .cables.arrivals import Arrivals
from .cables.segments import Segment
from .cables.wiring import Wiring
from .model import Answers, Data, Finding, Limits, Outcome, Plan, Rack, Series, answer_to, load_refusal, some

# The last ports that Proxmox's firewall opens for migrations, and with its macro for Ceph
_MIGRATION_PORT, _CEPH_PORT = 60050, 7300
_RECEIVER_SECONDS = 900
_HEADROOM = 1.15
# The iperf3 of Proxmox VE 8 has one thread, which does not fill a faster link than this
_ONE_THREAD_MBIT = 25000
_BUSY_PERCENT = 90
_SHARED = "Corosync shares a cable, a switch or the processors with this load. Give it a link of its own"


@dataclass(frozen=True)
class Edge:
    """C(link): the speed of the slower link, with a bond that of one member. C(speed): what it should be."""

    sender: str
    receiver: str
    link: int | None
    speed: int | None
    mbit: float
    cpu: float
    retransmitted: float | None


def _networks(rack: Rack) -> list[Segment]:
    """IPv4 and IPv6 on the same wires count once."""
    return segments.distinct(segments.of_nodes(rack))


def _ring(segment: Segment) -> list[tuple[str, str]]:
    nodes = list(segment.addresses)
    return list(zip(nodes, [*nodes[1:], nodes[0]], strict=True))


def _pace(rack: Rack, segment: Segment, sender: str) -> float:
    """In Mbit/s, 0 for as much as passes. Nothing fills a network in service that only corosync uses."""
    limits = rack.settings.limits
    load = min(limits.network_load, limits.network_share * _HEADROOM if segment.purposes == ["cluster"] else 1)
    speed = Wiring(next(node for node in rack.nodes if node.name == sender)).speed(segment.ports[sender])
    return round(load * speed, 3) if load < 1 and speed else 0


def _processes(rack: Rack, segment: Segment) -> Literal[1, 4]:
    """A firewall may allow no other port than C(pve_accept_port)."""
    if rack.settings.port:
        return 1
    for node in rack.nodes:
        has_one_thread = str(node.seen["proxmox"]["version"]).startswith("8.")
        speed = Wiring(node).speed(segment.ports.get(node.name, [])) or 0
        if has_one_thread and speed > _ONE_THREAD_MBIT:
            return 4
    return 1


def plan(rack: Rack) -> Plan:
    settings = rack.settings
    found = Plan(tools=["iperf3"], refusal=load_refusal(rack))
    for segment in _networks(rack):
        for_ceph = rack.ceph_nodes and {"ceph_public", "ceph_cluster"} & set(segment.purposes)
        port = settings.port or (_CEPH_PORT if for_ceph and "management" not in segment.purposes else _MIGRATION_PORT)
        processes = _processes(rack, segment)
        for sender, receiver in _ring(segment):
            own = NetworkOptions(address=segment.addresses[sender], port=port, processes=processes)
            peer = segment.addresses[receiver]
            found.call("receive", sender, replace(own, ping=peer, seconds=_RECEIVER_SECONDS), segment.name)
            if peer != own.address:
                mbit, stop_ms = _pace(rack, segment, sender), settings.limits.corosync_stop_ms
                load = replace(own, peer=peer, seconds=settings.seconds, mbit=mbit, stop_ms=stop_ms)
                found.call("load", sender, load, segment.name)
        found.lines.append(
            f"fill {segment.title} for {settings.seconds} s, in a ring of {len(segment.addresses)} nodes"
        )
        found.seconds += settings.seconds
    return found


def judge(rack: Rack, answers: Answers) -> Outcome:
    outcome = Outcome()
    limits, wirings = rack.settings.limits, {node.name: Wiring(node) for node in rack.nodes}
    for segment in _networks(rack):
        edges = []
        latency = Series(f"Corosync under load on {segment.title}", "ms", limit=limits.corosync_ms, noise=1)
        for sender, receiver in _ring(segment):
            answer, name = answer_to(answers, "load", sender, segment.name), f"{sender}/{segment.name}"
            if segment.addresses[sender] == segment.addresses[receiver]:
                outcome.gap(
                    f"{name}/throughput",
                    sender,
                    f"{segment.title} was not measured",
                    {"msg": f"{receiver} has the same address"},
                )
            elif "mbit" in answer:
                speeds = [wirings[node].speed(segment.ports[node]) for node in (sender, receiver)]
                link = min(filter(None, speeds), default=None)
                measured = answer["mbit"], answer.get("cpu", 0), answer.get("retransmitted")
                edges.append(Edge(sender, receiver, link, _expected(rack, segment, link), *measured))
                _latencies(sender, segment, answer, latency, outcome)
            elif "stopped" in answer:
                outcome.checks += 1
                problem = f"the load on {segment.title} was stopped, because {answer['stopped']}"
                outcome.findings.append(Finding(f"{name}/corosync", sender, problem, cause=_SHARED))
            else:
                ready = answer_to(answers, "receive", receiver, segment.name)
                what = f"{segment.title} was not measured to {receiver}"
                outcome.gap(f"{name}/throughput", sender, what, answer if "listening" in ready else ready)
        _throughput(segment, edges, limits.network_share, outcome)
        outcome.series += [latency] if latency.points else []
        _retransmits(segment, edges, limits, outcome)
        _idle_latencies(segment, answers, limits.corosync_ms, outcome)
    if _networks(rack):
        readings = {name: _around_load(rack, answers, name) for name in rack.names}
        nic_errors.judge(rack, readings, Arrivals.of(rack, [], answers), outcome)
    else:
        outcome.notes.append("No two nodes have a network in common.")
    outcome.gaps += configuration.routed(rack)
    return outcome


def _around_load(rack: Rack, answers: Answers, node: str) -> list[Data]:
    found = []
    for segment in _networks(rack):
        found += [answer_to(answers, step, node, segment.name) for step in ("receive", "load")]
    return found


def _expected(rack: Rack, segment: Segment, link: int | None) -> int | None:
    if declared := rack.networks.get(segment.name, {}).get("speed"):
        return int(declared)
    return link and max(link, round(rack.settings.limits.link_mbit))


def _idle_latencies(segment: Segment, answers: Answers, limit: float, outcome: Outcome) -> None:
    series, unanswered = Series(f"Idle latency of {segment.title}", "ms", limit=limit, noise=1), []
    for sender, receiver in _ring(segment):
        ms, subject = answer_to(answers, "receive", sender, segment.name).get("idle_ms"), f"{sender} to {receiver}"
        if ms is None:
            unanswered.append(sender)
            continue
        outcome.checks += 1
        series.add(sender, subject, ms, bad=ms > limit)
        if ms > limit:
            name, problem = f"{sender}/{segment.name}/latency", f"{segment.title} has a high latency without load"
            cause = "The way leads through a full link, a tunnel or another site"
            outcome.findings.append(Finding(name, subject, problem, f"{ms:g} ms", f"at most {limit:g}", cause))
    if series.points:
        outcome.series.append(series)
    if unanswered:
        outcome.notes.append(f"The idle latency of {segment.title} could not be measured on {some(unanswered)}.")


def _retransmits(segment: Segment, edges: list[Edge], limits: Limits, outcome: Outcome) -> None:
    """TCP finds the capacity of a link by losing segments, so a few are no fault."""
    limit = 100 * limits.retransmit_share
    series, unread = Series(f"TCP retransmissions in {segment.title}", "%", limit=limit, noise=1), []
    for edge in edges:
        if edge.retransmitted is None:
            unread.append(edge.sender)
            continue
        percent, subject = round(100 * edge.retransmitted, 3), f"{edge.sender} to {edge.receiver}"
        outcome.checks += 1
        series.add(edge.sender, subject, percent, bad=percent > limit)
        if percent > limit:
            name, problem = (
                f"{edge.sender}/{segment.name}/retransmits",
                f"too many TCP retransmissions in {segment.title}",
            )
            cause = "A cable or a switch loses frames under load, or a bond reorders them"
            outcome.findings.append(Finding(name, subject, problem, f"{percent:g}%", f"at most {limit:g}%", cause))
    if series.points:
        outcome.series.append(series)
    if unread:
        outcome.notes.append(f"The retransmissions in {segment.title} could not be read on {some(unread)}.")


def _without_busy(segment: Segment, slow: list[Edge], outcome: Outcome) -> list[Edge]:
    """A measurement that the processor has limited proves nothing about the network."""
    found = []
    for edge in slow:
        if edge.cpu < _BUSY_PERCENT:
            found.append(edge)
            continue
        name, subject = f"{edge.sender}/{segment.name}/throughput", f"{edge.sender} to {edge.receiver}"
        problem = f"{segment.title} is only proven up to {edge.mbit:g} of {edge.speed} Mbit/s"
        cause = f"iperf3 was limited by the processor, at {edge.cpu:.0f}%"
        outcome.gaps.append(Finding(name, subject, problem, cause=cause))
    return found


def _latencies(node: str, segment: Segment, answer: Data, series: Series, outcome: Outcome) -> None:
    for link, ms in answer["corosync"].items():
        name, subject = f"{node}/{segment.name}/corosync{link}", f"{node} corosync link {link}"
        if ms is None:
            problem = f"its latency was not measured under load on {segment.title}"
            outcome.gaps.append(Finding(name, subject, problem, cause="Allow pings between the nodes in the firewall"))
            continue
        slow = ms > (series.limit or 0)
        outcome.checks += 1
        series.add(node, f"{node} link {link}", ms, bad=slow)
        if slow:
            problem = f"slow under load on {segment.title}"
            outcome.findings.append(Finding(name, subject, problem, f"{ms:g} ms", f"at most {series.limit:g}", _SHARED))


def _throughput(segment: Segment, edges: list[Edge], share: float, outcome: Outcome) -> None:
    if not edges:
        return
    slow = [one for one in edges if one.speed and one.mbit < share * one.speed]
    slow = _without_busy(segment, slow, outcome)
    lowest = min((one.speed for one in edges if one.speed), default=None)
    series = Series(f"Throughput of {segment.title}", "Mbit/s", True, lowest and round(share * lowest, 1))
    outcome.series.append(series)
    for edge in edges:
        series.add(edge.sender, f"{edge.sender} to {edge.receiver}", edge.mbit, bad=edge in slow)
        outcome.checks += bool(edge.speed)
        if not edge.speed:
            problem = f"the link speed in {segment.title} is unknown, so {edge.mbit:g} Mbit/s are not judged"
            outcome.gaps.append(Finding(f"{edge.sender}/{segment.name}/speed", edge.sender, problem))

    def ports(node: str) -> str:
        return f"{node} {'+'.join(port.nic for port in segment.ports[node])}"

    def finding(node: str, subject: str, own: list[Edge], cause: str) -> Finding:
        worst = min(own, key=lambda one: one.mbit)
        expected = f"at least {share * (worst.speed or 0):g} ({share:.0%} of {worst.speed})"
        name = f"{node}/{segment.name}/throughput"
        if worst.link and worst.speed and worst.link < worst.speed:
            cause = f"The link runs at {worst.link} Mbit/s. If that is intended, set this speed in pve_networks"
        return Finding(name, subject, f"{segment.title} is slow", f"{worst.mbit:g} Mbit/s", expected, cause)

    if len(slow) == len(edges) > 1:
        cause = "A switch or the link between two is the bottleneck, or the processors are"
        outcome.findings.append(finding("all", "all nodes", slow, cause))
        return
    for node in segment.addresses:
        if len(both := [one for one in slow if node in (one.sender, one.receiver)]) == 2:
            cause = "It sends and receives slowly: look at its cable, its PCIe slot, and the errors of its switch port"
            outcome.findings.append(finding(node, ports(node), both, cause))
            slow = [one for one in slow if one not in both]
    for edge in slow:
        cause = "One of these ports loses frames, or the link between their switches is full"
        outcome.findings.append(finding(edge.sender, f"{ports(edge.sender)} to {ports(edge.receiver)}", [edge], cause))
