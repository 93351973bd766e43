# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the live cluster says about a step on this node, before and after it."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any

from ..api.connection import Api
from ..cluster.corosync import parse_qdevice_states
from ..cluster.membership import MAYBE_CUT_OFF, corosync_status, read_membership
from ..core.errors import Timeout
from ..core.findings import Finding, listed
from ..core.wait import Deadline
from ..definitions.running_module import RunningModule
from ..lease.losses import describe_risk
from ..lease.record import Disruption
from ..machine.commands import QUORUMTOOL
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from ..view.ha import HaService
from .links import links


def patiently(module: RunningModule, seconds: int, wait: Callable[[Deadline], None]) -> None:
    """In check mode, there is no wait, and no error about what may be over when the run gets there."""
    try:
        wait(Deadline(0 if module.check_mode else seconds))
    except Timeout as error:
        if not module.check_mode:
            raise
        module.warn(str(error))


def until_idle(api: Api, node: str, deadline: Deadline) -> None:
    """Backups, migrations and other tasks on the node."""

    def running() -> tuple[bool, str]:
        # an update of the package lists harms nobody if it ends
        tasks = [task for task in ClusterView(api).tasks.list_working(node) if task.type != "aptupdate"]
        return not tasks, listed(tasks)

    deadline.until(f"the tasks on {node} to end", running, interval=2)


def check_held_guests(view: ClusterView) -> Iterator[Finding]:
    """HA moves the guests of a node that shuts down with the policy migrate, and of one that does not come back in time."""
    own = view.machine.hostname
    for vmid in view.replication.losses.guests:
        for node in view.replication.list_held_nodes(vmid):
            for sid in (f"vm:{vmid}", f"ct:{vmid}"):
                service = view.ha.status.services.get(sid, HaService())
                if (service.node, service.state) == (own, "started") and node != own and view.nodes.is_online(node):
                    yield describe_risk(sid, node).inside(f"reboot of {own}")


def advise_without_quorum(hint: str) -> str:
    """C(hint): what helps if the other nodes really are down."""
    return f"{MAYBE_CUT_OFF}. Otherwise, {hint[:1].lower()}{hint[1:]}"


def quorum(machine: Machine, away: Mapping[str, str], hint: str, *, strict: bool = True) -> Iterator[Finding]:
    """Whether the others keep it, without those that are C(away). Unless C(strict), a complete cluster may be too small."""
    local, votes = read_membership(machine), corosync_status(machine)[1]
    if local.conf is None or votes is None or len(local.conf.nodes) < 2:
        return
    nodes = local.conf.nodes
    away = {name: why for name, why in away.items() if name in nodes and name != machine.hostname}
    voting = [name for name in away if name in local.members and local.members[name].online]
    others = votes["total"] - sum(nodes[name].votes for name in (machine.hostname, *voting))
    staying = [node.nodeid for name, node in nodes.items() if name not in (machine.hostname, *away)]
    difference = _qdevice_difference(machine, votes.get("qdevice"), staying) if local.conf.qdevice else 0
    others += difference
    needed = votes["expected"] // 2 + 1
    if others >= needed or (not strict and not away and votes["total"] + difference == votes["expected"]):
        return
    problem = f"without {machine.hostname}, the cluster has {others} votes, and needs {needed} for quorum"
    if votes["total"] < needed:
        hint = advise_without_quorum(hint)
    elif away:
        problem += "".join(f". {name} is in maintenance ({why})" for name, why in sorted(away.items()))
        hint = "End that first: with node_maintenance and state: absent, or with upgrade.yml if that was interrupted"
    elif difference < 0:
        hint = "The QDevice does not vote for all other nodes. Check the service corosync-qdevice there"
    yield Finding("", problem, hint)


def _qdevice_difference(machine: Machine, device: Mapping[str, Any] | None, staying: Collection[int]) -> int:
    """How many more votes the nodes with the IDs C(staying) have than this one. Each gets the QDevice's from its own client."""
    if not device:
        return 0
    states = parse_qdevice_states(machine.cli.run(QUORUMTOOL).stdout)
    served = [state.startswith("A,V") for nodeid, state in states.items() if nodeid in staying]
    if device["state"].startswith("A,V"):
        return 0 if all(served) else -int(device["votes"])
    # if the client runs here and gets no vote, the others may be about to lose theirs
    stopped = not device["state"].startswith("A,")
    return int(device["votes"]) if stopped and served and all(served) else 0


def until_back(machine: Machine, step: Disruption | None, deadline: Deadline) -> None:
    """Quorum, and the members and links that were up before the step and are still configured."""

    def back() -> tuple[bool, str]:
        local = read_membership(machine)
        if not local.writable or (local.listed and not local.online):
            return False, "no quorum"
        if step is None or local.conf is None:
            return True, ""
        nodes, now = local.conf.nodes, links(machine)
        names = {node.nodeid: name for name, node in nodes.items()}
        online = {name for name, member in local.members.items() if member.online}
        missing = [f"{name} is offline" for name in step.members if name in nodes and name not in online]
        missing += [
            f"corosync link {number} to {names[peer]} is down"
            for peer, number in step.links
            if peer in names and number in nodes[names[peer]].links and not now.get((peer, number))
        ]
        return not missing, "; ".join(missing)

    deadline.until(f"{machine.hostname} to be back in its cluster", back, interval=1)
