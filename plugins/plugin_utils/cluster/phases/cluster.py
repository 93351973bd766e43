# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Creating the cluster, changing its corosync links, and joining nodes."""

from __future__ import annotations

from typing import Any

from ....module_utils.cluster.options import ClusterOptions, LinkOptions, LinksOptions, PeerOptions, QdeviceOptions
from ....module_utils.core.effects import Change
from ...inventory.values import arguments
from ...steps import gate, members, rejoining
from ...steps.context import READ, Data, Host, cached
from ...steps.model import Call, Note, Phase, Problem, Unknown, Work
from ..plan import ClusterPlan, plan_cluster

PHASE = Phase("cluster")
_GATHER = {"gather": ["host", "cluster"]}
_REASON = "change of the corosync links"


@cached
def _plan(host: Host) -> ClusterPlan:
    """Empty without a cluster."""
    run = host.run
    if "pve_cluster_name" not in host.values:
        return ClusterPlan()
    peers = [run.host(name) for name in run.in_order(host.values["pve_cluster_members"])]
    # only a host itself sees the variables of the play and of the role
    wanted = {
        one.name: one.result(READ).get("links") or one.values["pve_cluster_links"]
        for one in peers
        if one.name in run.play
    }
    return plan_cluster({one.name: one.node for one in peers}, host.values["pve_cluster_name"], run.play, wanted)


def _options(host: Host, links: list[LinkOptions], peer: PeerOptions | None = None, *, rejoin: bool = False) -> Data:
    name, names = host.values["pve_cluster_name"], _plan(host).names
    return host.values.fill(
        "pve_cluster", ClusterOptions, name=name, links=links, members=names, peer=peer, rejoin=rejoin
    )


@PHASE.decision
def seed(host: Host) -> str:
    return str(_plan(host).seed or host.name)


@PHASE.decision
def joiners(host: Host) -> list[str]:
    """Nodes that are taken back come first, because their votes count already."""
    return sorted(_plan(host).joiners, key=lambda name: not rejoining.is_rejoining(host.run.host(name)))


def _has_new_nodes_only(host: Host) -> bool:
    """Proxmox VE only removes a QDevice while all nodes are online (PVE/CLI/pvecm.pm), and a node that is taken back is not."""
    return bool(joiners(host)) and not any(rejoining.is_rejoining(host.run.host(name)) for name in joiners(host))


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    yield Call(_GATHER, returns={"links": host.values["pve_cluster_links"]})


@PHASE.step("node_info", reads=True)
def others(host: Host) -> Work:
    """Hosts outside --limit count, too: they decide whether to create a cluster or to join one."""
    if host.name == host.run.play[0]:
        yield from (Call(_GATHER, on=name) for name in host.values["pve_cluster_members"] if name not in host.run.play)


@PHASE.step(once=True)
def check(host: Host) -> Work:
    yield from map(Problem, _plan(host).findings)
    if "pve_cluster_name" in host.values:
        return
    if name := host.node["cluster"]["name"]:
        yield Problem(f"{host.name}: pve_cluster_name: required, because this node is in the cluster '{name}'")
    elif len(host.values["pve_cluster_members"]) > 1:
        yield Problem(f"{host.name}: pve_cluster_name: required for more than one node")


@PHASE.step()
def password(host: Host) -> Work:
    if host.values["pve_cluster_join"] == "password" and "pve_cluster_root_password" not in host.values:
        yield Problem(
            f"{host.name}: pve_cluster_root_password: required because pve_cluster_join is 'password'."
            " Set it to root's password on the cluster members."
        )


@PHASE.decision
def has_cut(host: Host) -> bool:
    return not host.run.check_mode and any(name in host.run.play for name in members.membership(host).cut_off)


@PHASE.step("cluster", part_of="cluster.member")
def reconnect(host: Host) -> Work:
    """The module starts the services of a node that is cut off, and waits for its quorum."""
    if host.name in members.membership(host).cut_off:
        yield from (call for call in member(host) if isinstance(call, Call))


@PHASE.step(reads=True)
def postpone(host: Host) -> Work:
    """Only a whole run of site.yml ends with an error about what it has left undone."""
    staying = [name for name in host.run.play if host.run.host(name).answer("cluster.reconnect").get("missing")]
    result: dict[str, Any] = {"hosts": [*host.run.postponed, *staying]}
    reasons = {name: f"{members.describe_absence(host, name)}. {members.RECONNECT}" for name in staying}
    if not (host.seen and host.run.reaches("verify")):
        yield from map(Problem, reasons.values())
    elif host.name in staying:
        result |= {"unreachable": True, "msg": f"{reasons[host.name]} All that concerns it is postponed."}
    yield Call(returns=result)


@PHASE.step("cluster")
def member(host: Host) -> Work:
    if "pve_cluster_name" in host.values and host.name not in joiners(host):
        if host.node["cluster"]["member"] and not host.node["cluster"]["writable"]:
            yield Unknown("quorum")
        is_member = host.name in _plan(host).members
        yield Call(_options(host, [] if is_member else host.values["pve_cluster_links"]))


@PHASE.step("cluster_links", reads=True)
def link_survey(host: Host) -> Work:
    """In check mode, on one member."""
    present = [name for name in _plan(host).members if name in host.run.play]
    present.sort(key=lambda name: name in members.list_absent(host))
    if [host.name] == present[:1]:
        yield Call(arguments(LinksOptions, nodes=_plan(host).links, variable="pve_cluster_links"))


@PHASE.step("cluster_gate", part_of="cluster.links", checkable=False)
def enter(host: Host) -> Work:
    """No node leaves, and a dead link must not block its replacement. cluster_links checks members and links at each step."""
    if host.answer("cluster.link_survey").get("differs"):
        yield gate.call(host, state="locked", reason=_REASON)
        yield gate.call(host, state="entered", step="network", force=True)


@PHASE.step("cluster_links")
def links(host: Host) -> Work:
    """Before the joins, because new nodes need the links of the cluster."""
    if host.run.planning or host.answer("cluster.link_survey").get("differs"):
        yield from link_survey(host)


@PHASE.step("cluster_gate", part_of="cluster.links", checkable=False)
def unlock(host: Host) -> Work:
    yield gate.call(host, state="unlocked", reason=_REASON)


@PHASE.step("cluster_qdevice", reads=True)
def qdevice_survey(host: Host) -> Work:
    """In check mode."""
    if _has_new_nodes_only(host):
        yield Call(arguments(QdeviceOptions, state="absent"))


@PHASE.step("cluster_qdevice", once=True)
def qdevice(host: Host) -> Work:
    """It would not count the votes of the new nodes. The phase qdevice sets it up again, also for a node that is back."""
    if not joiners(host):
        return
    known = host.run.host(seed(host)).node["cluster"]["qdevice"]
    if not _has_new_nodes_only(host):
        if known and "pve_cluster_qdevice" not in host.values:
            yield Note(
                f"The QDevice will not vote for {', '.join(joiners(host))}. Set pve_cluster_qdevice to its host, and run"
                f" site.yml. Or run 'pvecm qdevice remove' and 'pvecm qdevice setup {known['address']}' after the join."
            )
        return
    if not (known if host.run.planning else host.answer("cluster.qdevice_survey").get("differs")):
        return
    if "pve_cluster_qdevice" in host.values:
        yield Call(
            arguments(QdeviceOptions, state="absent"), [Change("remove", "the QDevice while nodes join")], on=seed(host)
        )
    else:
        yield Problem(
            "The cluster has a QDevice, which has to be removed before nodes join. Set pve_cluster_qdevice to its host, so"
            " that it comes back afterwards, or remove it with 'pvecm qdevice remove'."
        )


@PHASE.step("cluster_join_info", reads=True)
def invitation(host: Host) -> Work:
    return (Call({"joining": [host.run.host(name).node["hostname"]]}, item=name) for name in joiners(host))


def _peer(host: Host) -> Any:
    if host.run.planning:
        return {}
    way, invited = host.values["pve_cluster_join"], host.answer("cluster.invitation")["join"]
    if way == "password":
        return invited | arguments(PeerOptions, password=host.values.get("pve_cluster_root_password"))
    return invited | arguments(PeerOptions, use_ssh=way == "ssh")


@PHASE.step("cluster")
def join(host: Host) -> Work:
    if host.name in joiners(host):
        yield Call(_options(host, host.values["pve_cluster_links"], _peer(host), rejoin=rejoining.is_rejoining(host)))
