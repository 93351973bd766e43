# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the steps for the whole cluster away from hosts that have not joined it, or that are cut off from it.

The playbooks go on without such a host, so that C(run_once) picks a member. A role cannot take a host out of somebody else's
play, and stops instead.
"""

from __future__ import annotations

from dataclasses import dataclass

from ...module_utils.core.findings import listed
from ...module_utils.machine.answer import NodeInfo
from ..common import ledger
from .context import READ, SEEN, Host, cached, node_of
from .membership import has_joined, lacks_quorum
from .model import Call, Phase, Problem, Work

PHASE = Phase("members", hosts="machines", compared=False)
_QUESTION = {"gather": ["cluster"]}
_JOIN = "Run site.yml without tags to join it."
RECONNECT = "Check its corosync links ('corosync-cfgtool -n'), and its services corosync and pve-cluster."


@dataclass(frozen=True)
class Membership:
    """The nodes of the inventory, in its order.

    C(outsiders) have answered, and are no members of a cluster that exists. C(cut_off) are the members that lack the quorum
    which those in C(quorate) have.
    """

    title: str
    members: list[str]
    outsiders: list[str]
    standalone: list[str]
    unread: list[str]
    quorate: list[str]
    cut_off: list[str]

    def describe_cut(self, name: str) -> str:
        verb = "has" if len(self.quorate) == 1 else "have"
        return f"{name} is cut off from {self.title}, while {listed(self.quorate)} {verb} quorum"


def cluster_name(host: Host) -> str:
    """A backup server does not have the variables of the nodes."""
    nodes = host.run.nodes
    source = host if host.name in nodes or not nodes else host.run.host(nodes[0])
    return str(source.values.get("pve_cluster_name") or "")


def newest_answer(host: Host, name: str) -> NodeInfo:
    """No run takes a node out of its cluster, so any answer that shows a member still holds."""
    other = host.run.host(name)
    results = [other.answer("members.read"), other.result(READ), other.result(SEEN)]
    for asking in _in_play(host):
        for result in host.run.host(asking).answer("members.others").get("results", ()):
            if result.get("item") == name:
                results.insert(0, result)
    if name not in host.run.play:
        results.append({"node": other.node})
    answers = [node_of(result) for result in results if node_of(result).get("cluster")]
    for answer in answers:
        if has_joined(answer, cluster_name(host)):
            return answer
    return answers[0] if answers else {}


def _in_play(host: Host) -> list[str]:
    return [name for name in host.run.play if name in host.run.nodes]


@cached
def membership(host: Host) -> Membership:
    name = cluster_name(host)
    members, standalone, unread, quorate, minority = [], [], [], [], []
    for node in host.run.nodes:
        answer = newest_answer(host, node)
        if has_joined(answer, name):
            members.append(node)
            if answer["cluster"].get("quorate"):
                quorate.append(node)
            elif lacks_quorum(answer):
                minority.append(node)
        elif answer:
            standalone.append(node)
        else:
            unread.append(node)
    title = f"the cluster '{name}'" if name else "the cluster"
    outsiders, cut_off = standalone if members else [], minority if quorate else []
    return Membership(title, members, outsiders, standalone, unread, quorate, cut_off)


def list_absent(host: Host) -> list[str]:
    """Return the hosts that site.yml goes on without. A plan expects that of the nodes that are cut off, too."""
    expected = membership(host).cut_off if host.run.planning else []
    return [*host.run.postponed, *expected]


def describe_absence(host: Host, name: str) -> str:
    """Return why a host is postponed."""
    found = membership(host)
    return found.describe_cut(name) if name in found.cut_off else f"{name} is offline"


def _has_member_in_play(host: Host) -> bool:
    return any(name in membership(host).members for name in _in_play(host))


def _joins_first(host: Host) -> bool:
    """Whether this is the check mode of a run that would have joined the hosts by now."""
    variables = host.run.variables
    if not (host.run.check_mode and variables.get("__pve_site")) or "cluster" in variables["ansible_skip_tags"]:
        return False
    return bool({"all", "cluster"} & set(variables["ansible_run_tags"]))


def _works_alone(host: Host) -> bool:
    """A playbook that only changes the host itself also serves a new one, with --limit."""
    return bool(host.run.variables.get("__pve_per_host")) and not _has_member_in_play(host)


def _list_cut_off(host: Host) -> list[str]:
    return [name for name in _in_play(host) if name in membership(host).cut_off]


def _list_displaced(host: Host) -> list[str]:
    """Return the hosts that are cut off, and that would run the tasks with C(run_once) instead of a member with quorum."""
    play = _in_play(host)
    if host.run.variables.get("__pve_per_host") or speaker(host) not in play:
        return []
    return [name for name in _list_cut_off(host) if play.index(name) < play.index(speaker(host))]


def left_out(host: Host) -> list[str]:
    """Return the hosts that the plays for the whole cluster go on without, because they have not joined it."""
    found = membership(host)
    if _works_alone(host):
        return []
    if not (_joins_first(host) and _has_member_in_play(host)):
        return found.outsiders
    # the others are never the first host of a task, and keep the predictions for their own disks and settings
    play = _in_play(host)
    return [name for name in play[: play.index(speaker(host))] if name in found.outsiders]


@PHASE.decision
def unknown(host: Host) -> bool:
    """Whether a node of the play may be no member, or cut off.

    One that has not answered in an earlier play is not awaited again.
    """
    if len(host.run.nodes) < 2:
        return False
    if _list_cut_off(host):
        return True
    for name in _in_play(host):
        answer = host.run.host(name).answer("members.read")
        is_silent = bool(answer) and "node" not in answer
        if name not in membership(host).members and not is_silent:
            return True
    return False


@PHASE.decision
def first_unknown(host: Host) -> bool:
    """The same for the host that runs the tasks with C(run_once), in a play that has not checked its hosts."""
    if len(host.run.nodes) < 2 or host.run.variables.get("__pve_site") or not _in_play(host):
        return False
    return _in_play(host)[0] not in membership(host).members


@PHASE.decision
def recorder_unknown(host: Host) -> bool:
    """The same for the end of a run, which is only recorded if the run has changed something."""
    return bool(ledger.get(ledger.CHANGED)) and first_unknown(host)


@PHASE.decision
def has_not_joined(host: Host) -> bool:
    return host.name in left_out(host)


@PHASE.decision
def leaves(host: Host) -> bool:
    return has_not_joined(host) or host.name in _list_displaced(host)


@PHASE.decision
def speaker(host: Host) -> str:
    """Return the first member of the play, if possible one that is not cut off, or the host itself if none is known."""
    found = membership(host)
    candidates = [name for name in _in_play(host) if name in found.members]
    return min(candidates, key=lambda name: name in found.cut_off, default=host.name)


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    if host.name in host.run.nodes:
        yield Call(_QUESTION)


@PHASE.step("node_info", reads=True)
def others(host: Host) -> Work:
    """Only the nodes outside --limit can tell whether there is a cluster, or whether it has quorum."""
    play = _in_play(host)
    if play[:1] == [host.name] and not membership(host).quorate and not _works_alone(host):
        for name in host.run.nodes:
            if name not in play and name not in host.run.postponed:
                yield Call(_QUESTION, on=name)


def _doubts(host: Host) -> Work:
    """A host without an answer may be a member."""
    found, play = membership(host), _in_play(host)
    if found.members or not found.unread or _joins_first(host) or _works_alone(host):
        return
    if play and play[0] in found.standalone and cluster_name(host):
        yield Problem(
            f"{play[0]}: pve_cluster_name: this host is not a member of {found.title}, and {', '.join(found.unread)} cannot"
            " be asked. Start the members and try again. To create the cluster, run site.yml without tags."
        )


def _warn_of_cuts(host: Host, leaving: list[str]) -> Work:
    warnings = []
    for name in _list_cut_off(host):
        outcome = " It is left out." if name in leaving else ""
        warnings.append(f"{membership(host).describe_cut(name)}.{outcome} {RECONNECT}")
    if warnings:
        yield Call(returns={"warnings": warnings})


@PHASE.step(reads=True)
def cuts(host: Host) -> Work:
    return _warn_of_cuts(host, _list_displaced(host))


@PHASE.step(reads=True, run_by="playbooks/shutdown.yml")
def kept_cuts(host: Host) -> Work:
    """For the playbooks that must not skip a node. Their own checks decide."""
    return _warn_of_cuts(host, [])


@PHASE.step(reads=True)
def check(host: Host) -> Work:
    yield from _doubts(host)
    found = membership(host)
    leaving = [name for name in _in_play(host) if name in left_out(host)]
    if _joins_first(host) or not leaving:
        return
    if _has_member_in_play(host):
        warnings = [f"{name} is left out, because it is not a member of {found.title}. {_JOIN}" for name in leaving]
        yield Call(returns={"warnings": warnings})
    else:
        yield Problem(
            f"{leaving[0]}: pve_cluster_name: this host is not a member of {found.title}, and no member takes part in this"
            f" run ({', '.join(found.members)}). {_JOIN}"
        )


@PHASE.step(reads=True)
def check_first(host: Host) -> Work:
    yield from _doubts(host)
    found, first = membership(host), _in_play(host)[0]
    if first in found.outsiders:
        yield Problem(
            f"{first}: pve_cluster_name: this host is not a member of {found.title}, but the role would configure the"
            f" cluster on it. Join it with the role pve_cluster first, or limit the play to {', '.join(found.members)}."
        )
    elif first in found.cut_off:
        warning = (
            f"{found.describe_cut(first)}. The role reads the cluster on {first}, where the other nodes seem to be offline"
            f" and nothing can be changed. Limit the play to {listed(found.quorate)}."
        )
        yield Call(returns={"warnings": [warning]})
