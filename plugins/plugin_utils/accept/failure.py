# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stage C(failure): each redundant link goes down in turn, and one node is reset."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ...module_utils.accept.options import (
    LONGEST_HOLD,
    CanaryOptions,
    Echo,
    FaultOptions,
    FramesOptions,
    Peer,
    PoolOptions,
    Port,
    WatchOptions,
)
from ...module_utils.core.findings import missing
from . import function, redundancy
from .cables import segments
from .cables.wiring import Wiring
from .model import Answers, Data, Finding, Node, Outcome, Plan, Rack, Series, answer_to, error_of, some

_PEERS = 4
_FAULT_SECONDS, _RESET_SECONDS = 15, 420
_PROBES = {
    "traffic": "traffic",
    "cluster": "the cluster's file system",
    "ceph": "Ceph",
    "node": "the node",
    "canary": "the HA canary",
}
_RESET_CAUSES = {
    "node": "Its console shows what it waits for",
    "cluster": "Corosync takes long to give a node up, or the others have no quorum",
    "ceph": "A pool needs this node for its min_size, or the OSDs are slow to report each other",
    "canary": "See 'ha-manager status', and the journal of pve-ha-crm",
}


@dataclass(frozen=True)
class Link:
    """C(name): for the IDs of findings."""

    name: str
    title: str
    options: FaultOptions
    cause: str


def _links(rack: Rack, node: Node) -> Iterator[Link]:
    wiring = Wiring(node)
    for name, bond in node.seen["bonds"].items():
        if len(bond["members"]) < 2 or bond["broadcast"]:
            continue
        slow = ", or LACP is slow (bond_lacp_rate)" if bond["lacp"] and bond["rate"] == "slow" else ""
        cause = f"Another member of {name} does not reach all networks, or the switch is slow to notice{slow}"
        for nic in (one for one in bond["members"] if one in wiring.used()):
            yield Link(nic, nic, _of_member(rack, node, name, nic), cause)
    links = rack.cluster["links"].get(node.hostname, {})
    for number in sorted(links, key=int) if len(links) > 1 else ():
        cause = "The other link does not reach all nodes, or the timeouts of corosync are long"
        options = FaultOptions(fault="corosync", confirm=rack.settings.confirm, link=int(number))
        yield Link(f"corosync{number}", f"corosync link {number}", options, cause)


def _of_member(rack: Rack, node: Node, bond: str, nic: str) -> FaultOptions:
    """Pings show that the bond works, or else frames in a network of guests."""
    fault = FaultOptions(fault="member", confirm=rack.settings.confirm, nic=nic)
    if peers := list(_peers(rack, node, nic)):
        return replace(fault, peers=peers)
    for segment in (one for one in segments.of_guests(rack) if len(one.ports) > 1):
        for port in (one for one in segment.ports.get(node.name, ()) if one.nic == nic):
            return replace(fault, echo=Echo(run=rack.cluster_name, bond=bond, vlan=port.vlan))
    return fault


def _plan_answers(rack: Rack, found: Plan) -> None:
    """For as long as the links may take."""
    if not any("echo" in call["arguments"] for calls in found.calls.get("link", {}).values() for call in calls):
        return
    used = segments.of_guests(rack)
    for node in rack.members:
        uplinks = {port.uplink for one in used for port in one.ports.get(node.name, ())} & set(node.seen["links"])
        ports = [Port(nic=name, id=number) for number, name in enumerate(sorted(uplinks))]
        options = FramesOptions(step="answer", run=rack.cluster_name, ports=ports, timeout=int(found.seconds * 20))
        found.call("answer", node.name, options)


def _peers(rack: Rack, node: Node, nic: str) -> Iterator[Peer]:
    """The next few nodes, in each network that the NIC carries."""
    for segment in segments.of_nodes(rack):
        if any(port.nic == nic for port in segment.ports.get(node.name, ())):
            names = list(segment.addresses)
            at = names.index(node.name)
            for peer in [*names[at + 1 :], *names[:at]][:_PEERS]:
                yield Peer(source=segment.addresses[node.name], address=segment.addresses[peer])


def _objection(rack: Rack, node: Node) -> str:
    """To a reset of this node."""
    quorum = rack.cluster["quorum"]
    left = quorum["total"] - rack.cluster["votes"].get(node.hostname, 1) if quorum else 0
    guests = [one["title"] for one in rack.cluster["guests"] if one["node"] == node.hostname]
    if len(function.hosts(rack)) < 2:
        return "no other node could take over"
    if not quorum or left * 2 <= quorum["expected"]:
        return f"the cluster would lose its quorum without {node.name}"
    if node.controller:
        return f"{node.name} is the controller"
    if guests and not rack.settings.with_guests:
        return f"{node.name} has guests: {some(guests)}. To go on regardless, set pve_accept_with_guests: true"
    return ""


def _victim(rack: Rack) -> tuple[Node, str]:
    """The last of the nodes with the fewest guests, and what stands against it."""
    nodes = function.hosts(rack)
    busy = [one["node"] for one in rack.cluster["guests"]]
    named = [one for one in nodes if one.name == rack.settings.reset_node]
    chosen = min(named or reversed(nodes), key=lambda one: (bool(_objection(rack, one)), busy.count(one.hostname)))
    return chosen, _objection(rack, chosen)


def _observer(rack: Rack, victim: Node) -> Node:
    others = [one for one in function.hosts(rack) if one is not victim]
    return next((one for one in others if one.seen["ceph"]), others[0])


def problems(rack: Rack) -> Iterator[str]:
    settings = rack.settings
    if settings.confirm and rack.cluster and settings.confirm != rack.cluster_name:
        yield f"pve_accept_confirm: expected the name of the cluster, {rack.cluster_name}, found '{settings.confirm}'"
    known = [one.name for one in function.hosts(rack)] if rack.cluster else rack.names
    if settings.reset_node and settings.reset_node not in known:
        yield f"pve_accept_reset_node: {missing('node in service named', settings.reset_node, known)}"


def _refusal(rack: Rack) -> str:
    if not rack.cluster or not function.hosts(rack):
        return "no node is in service"
    if not rack.settings.confirm:
        return f"it needs the name of the cluster: -e pve_accept_confirm={rack.cluster_name}"
    away = [*rack.absent, *rack.outsiders, *(name for name, online in rack.cluster["nodes"].items() if not online)]
    return f"it needs all nodes, and lacks {some(sorted(set(away)))}" if away else ""


def plan(rack: Rack) -> Plan:
    settings, limits = rack.settings, rack.settings.limits
    found = Plan(refusal=_refusal(rack))
    if not rack.cluster or not function.hosts(rack):
        return found
    hold = min(int(limits.link_seconds) + 5, LONGEST_HOLD)
    for node in rack.members:
        links = list(_links(rack, node))
        for link in links:
            found.call("link", node.name, replace(link.options, hold=hold), link.title)
            found.seconds += _FAULT_SECONDS
        if links:
            found.lines.append(f"{node.name}: take down {some([one.title for one in links])}, for up to {hold} s each")
    _plan_answers(rack, found)
    if rack.ceph_nodes:
        found.call("probe_pool", rack.ceph_nodes[0].name, PoolOptions())
    victim, objection = _victim(rack)
    if objection:
        found.lines.append(f"reset no node, because {objection}")
        return found
    observer, nodes = _observer(rack, victim).name, function.hosts(rack)
    shared = [one["storage"] for one in function.storages(rack, "images", nodes) if one["shared"]]
    storage = settings.storage if settings.storage in shared else next(iter(shared), None)
    found.call("ha_canary", observer, function.create_canary(rack, victim, storage), "create")
    found.call("ha_canary", observer, CanaryOptions(action="start", node=victim.hostname), "start")
    found.call("ha_canary", observer, CanaryOptions(action="protect"), "protect")
    timeout = int(max(limits.boot_seconds, limits.ha_seconds, limits.ceph_seconds))
    watch = WatchOptions(step="begin", node=victim.hostname, timeout=timeout, with_guests=settings.with_guests)
    found.call("watch", observer, watch)
    found.call("watched", observer, replace(watch, step="collect"))
    reset = FaultOptions(fault="reset", confirm=settings.confirm, with_guests=settings.with_guests)
    found.call("reset", victim.name, reset)
    found.lines.append(
        f"RESET {victim.name} {'through its BMC' if victim.has_bmc else 'hard'}, with an HA canary on it"
    )
    found.seconds += _RESET_SECONDS
    return found


def judge(rack: Rack, answers: Answers) -> Outcome:
    outcome, limit = Outcome(), rack.settings.limits.link_seconds
    series = {
        name: Series(f"Pause of {_PROBES[name]} without a link", "s", limit=limit, noise=1)
        for name in ("traffic", "cluster", "ceph")
    }
    for node in rack.members:
        if "msg" in (responder := answer_to(answers, "answer", node.name)):
            outcome.gap(f"{node.name}/responder", node.name, "it did not answer the test frames", responder)
        gate = answer_to(answers, "enter", node.name)
        links = list(_links(rack, node))
        if links and "changes" not in gate:
            outcome.gap(f"{node.name}/gate", node.name, "no link was taken down", gate)
            continue
        for link in links:
            _of_link(node.name, link, answer_to(answers, "link", node.name, link.title), series, outcome)
        if links:
            _back(node.name, answer_to(answers, "leave", node.name), outcome)
        for name in (one for one in Wiring(node).outlines if Wiring(node).kind(one) == "OVSBond"):
            problem = "members of a bond of Open vSwitch are not taken down"
            outcome.gaps.append(Finding(f"{node.name}/{name}/failover", f"{node.name} {name}", problem))
    outcome.series = [one for one in series.values() if one.points]
    if all(len(one) < 2 for one in rack.cluster["links"].values()):
        outcome.notes.append("Corosync has no second link to fail over to.")
    if rack.ceph_nodes and "changes" not in (pool := answer_to(answers, "probe_pool", rack.ceph_nodes[0].name)):
        outcome.gap("all/ceph", "cluster", "Ceph was not measured", pool)
    redundancy.judge(rack, outcome)
    _of_reset(rack, answers, outcome)
    return outcome


def _of_link(node: str, link: Link, answer: Data, series: dict[str, Series], outcome: Outcome) -> None:
    name, subject = f"{node}/{link.name}", f"{node} {link.title}"
    if "outages" not in answer:
        outcome.gap(f"{name}/failover", subject, "not tested", answer)
        return
    if link.options.fault == "member" and not (link.options.peers or link.options.echo):
        problem = "no traffic was measured, because no network of the nodes, guest or VNet uses its bond"
        outcome.gaps.append(Finding(f"{name}/traffic", subject, problem))
    outcome.checks += 1
    late = []
    for probe, seconds in answer["outages"].items():
        bad = seconds is None or seconds > (series[probe].limit or 0)
        late += (
            [f"{_PROBES[probe]} {'did not come back' if seconds is None else f'paused for {seconds:g} s'}"]
            if bad
            else []
        )
        if seconds is not None:
            series[probe].add(node, subject, seconds, bad=bad)
    if late:
        expected = f"at most {series['traffic'].limit:g} s"
        outcome.findings.append(
            Finding(f"{name}/failover", subject, "its loss interrupts", ", ".join(late), expected, link.cause)
        )
    if not answer["returned"]:
        cause = "The switch may have disabled its port"
        outcome.findings.append(
            Finding(f"{name}/return", subject, "it is not in use again after the test", cause=cause)
        )
    _unmeasured(name, subject, answer, outcome)


def _unmeasured(name: str, subject: str, answer: Data, outcome: Outcome) -> None:
    for probe in answer["unmeasured"]:
        cause = "Allow pings between the nodes in the firewall" if probe == "traffic" else ""
        problem = f"{_PROBES[probe]} did not work before the fault, and was not measured"
        outcome.gaps.append(Finding(f"{name}/{probe}", subject, problem, cause=cause))


def _back(node: str, answer: Data, outcome: Outcome) -> None:
    if "changes" not in answer:
        outcome.findings.append(Finding(f"{node}/return", node, f"the cluster is not whole again: {error_of(answer)}"))


def _of_reset(rack: Rack, answers: Answers, outcome: Outcome) -> None:
    victim, objection = _victim(rack)
    if objection:
        outcome.gaps.append(Finding("all/reset", "cluster", f"no node was reset, because {objection}"))
        return
    observer, limits = _observer(rack, victim).name, rack.settings.limits
    steps = (
        (answer_to(answers, "arm", observer), "changes"),
        *((answer_to(answers, "ha_canary", observer, one), "seconds") for one in ("create", "start", "protect")),
        (answer_to(answers, "reset_gate", victim.name), "changes"),
        (answer_to(answers, "watch", observer), "watching"),
        (answer_to(answers, "bmc", victim.name), "machine")
        if victim.has_bmc
        else (answer_to(answers, "reset", victim.name), "changes"),
        (watched := answer_to(answers, "watched", observer), "outages"),
    )
    if lacking := [answer for answer, key in steps if key not in answer]:
        # a step that was left out has no answer, and another one knows why
        reason = next((one for one in lacking if "msg" in one), lacking[0])
        outcome.gap(f"{victim.name}/reset", victim.name, "its reset was not tested", reason)
        return
    allowed = {
        "node": limits.boot_seconds,
        "ceph": limits.ceph_seconds,
        "cluster": limits.ceph_seconds,
        "canary": limits.ha_seconds,
    }
    series = Series(f"Back after the reset of {victim.name}", "s", noise=15)
    for probe, seconds in watched["outages"].items():
        bad = seconds is None or seconds > allowed[probe]
        outcome.checks += 1
        if seconds is not None:
            series.add(probe, _PROBES[probe], seconds, bad=bad)
        if bad:
            measured, expected = "not at all" if seconds is None else f"{seconds:g} s", f"at most {allowed[probe]:g} s"
            problem = f"{_PROBES[probe]} came back late after the reset"
            outcome.findings.append(
                Finding(f"{victim.name}/reset/{probe}", victim.name, problem, measured, expected, _RESET_CAUSES[probe])
            )
    outcome.series += [series] if series.points else []
    _unmeasured(f"{victim.name}/reset", victim.name, watched, outcome)
    if "canary" not in watched["outages"]:
        problem = "HA was not tested, because the canary was gone before the reset"
        outcome.gaps.append(Finding(f"{victim.name}/reset/canary", victim.name, problem))
    if not any(one["shared"] for one in function.storages(rack, "images", function.hosts(rack))):
        outcome.notes.append("The HA canary had no disk: without shared storage, HA only recovers replicated guests.")
    if (seconds := watched["outages"].get("canary")) is not None:
        early = ", which was back before HA gave it up" if watched["canary_node"] == victim.hostname else ""
        outcome.notes.append(
            f"{seconds:g} s after the reset of {victim.name}, the HA canary ran on {watched['canary_node']}{early}."
        )
    if watched["outages"]["node"] is not None:
        if "msg" in (login := answer_to(answers, "booted", victim.name)):
            problem = f"no SSH login after the reset: {error_of(login)}"
            outcome.findings.append(Finding(f"{victim.name}/reset/ssh", victim.name, problem))
        _back(victim.name, answer_to(answers, "reset_leave", victim.name), outcome)
