# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Quorum, members and links, from the part C(cluster) of node_info."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ...lease import shutdown_record
from ...lease.lost_node import advice
from ...network import transfers
from ..check import NEEDS_INVENTORY, OFTEN, SELDOM, Consumer, Context, Fault, Faults, Quiet, Rows, Severity

if TYPE_CHECKING:
    from ...machine.answer import ClusterInfo

ROWS = Rows()
# With more, a new membership may come too late for HA's watchdog (pve-docs, pvecm.adoc, "Changing the Token Coefficient")
_FENCING_SECONDS = 45


@dataclass
class Installation:
    """C(cluster): the one that the host is in or has begun to join. C(wanted) is empty for a standalone node."""

    installed: bool
    member: bool
    cluster: str | None
    wanted: str

    @property
    def has_joined(self) -> bool:
        return self.member and self.cluster == self.wanted


@dataclass
class Quorum:
    """The votes are None if corosync is not running."""

    quorate: bool
    writable: bool
    votes: int | None
    expected: int | None

    @classmethod
    def of(cls, cluster: ClusterInfo) -> Quorum:
        return cls(cluster["quorate"], cluster["writable"], cluster["votes"]["total"], cluster["votes"]["expected"])


@dataclass
class Members:
    online: Mapping[str, bool]
    expected: Collection[str] = ()

    @classmethod
    def of(cls, cluster: ClusterInfo, expected: Collection[str] = ()) -> Members:
        return cls({node["name"]: node["online"] for node in cluster["nodes"]}, expected)


@dataclass
class OwnAddress:
    """C(announced): the one by which the other nodes know this node."""

    announced: str
    resolved: list[str]
    is_present: bool


@dataclass
class Link:
    number: int
    address: str | None
    peer: str
    connected: bool


@dataclass
class Corosync:
    links: list[Link]
    expected_votes: int | None
    qdevice_state: str | None
    qdevice_votes: int | None

    @classmethod
    def of(cls, cluster: ClusterInfo) -> Corosync:
        names = {node["nodeid"]: node["name"] for node in cluster["nodes"]}
        links = []
        for one in cluster["links"]:
            for peer in one["peers"]:
                name = names.get(peer["nodeid"], str(peer["nodeid"]))
                links.append(Link(one["number"], one["address"], name, peer["connected"]))
        device = cluster["qdevice"] or {}
        return cls(links, cluster["votes"]["expected"], device.get("state"), device.get("votes"))


@dataclass
class MembershipTime:
    seconds: float
    nodes: int


@dataclass
class TransferNetwork:
    """C(purpose): V(migration) or V(replication). C(addresses): those of this node in it."""

    purpose: str
    network: str
    addresses: Sequence[str]


@dataclass
class Shutdown:
    is_open: bool


@dataclass
class Releases:
    by_host: Mapping[str, str | None]


@dataclass
class Versions:
    by_host: Mapping[str, str]


@ROWS.add(
    "shutdown",
    Shutdown,
    title="The cluster has not been fully started after `shutdown.yml`",
    advice=shutdown_record.REMEDY,
    left_out={Consumer.WATCH: "No alerts are sent during a shutdown"},
)
def shutdown(reading: Shutdown, context: Context) -> Faults:
    if reading.is_open:
        yield Fault(shutdown_record.OPEN, hint=context.check.advice)


@ROWS.add(
    "member/{node}",
    Installation,
    title="A host lacks Proxmox VE, or is not in the cluster",
    advice="Run site.yml",
    left_out=NEEDS_INVENTORY,
)
def member(reading: Installation, _context: Context) -> Faults:
    if not reading.installed:
        yield Fault("Proxmox VE is not installed")
    elif reading.wanted and not reading.has_joined:
        text = f"not in the cluster '{reading.wanted}'"
        if reading.cluster:
            text += f", but in '{reading.cluster}'"
        yield Fault(text)


@ROWS.add(
    "quorum",
    Quorum,
    title="A node has no quorum",
    advice="Bring the missing nodes back. See 'pvecm status'",
    severity=Severity.CRITICAL,
    quiet=Quiet.NODE,
    explained_by=["service/{node}/corosync", "service/{node}/pve-cluster"],
)
def quorum(reading: Quorum, _context: Context) -> Faults:
    if reading.quorate:
        return
    if reading.votes is None:
        yield Fault("no quorum (corosync is not running)")
    else:
        yield Fault(f"no quorum ({reading.votes} of {reading.expected} votes)")


@ROWS.add(
    "pmxcfs/{node}",
    Quorum,
    title="`/etc/pve` is read-only",
    advice="Check 'journalctl -u pve-cluster'",
    quiet=Quiet.NODE,
    explained_by=["quorum"],
)
def pmxcfs(reading: Quorum, _context: Context) -> Faults:
    if not reading.writable:
        yield Fault("/etc/pve is read-only", independent=reading.quorate)


@ROWS.add(
    "node/{node}",
    Members,
    title="A node is offline",
    advice=f"Check its power and network. If it is lost: {advice('NODE')}",
    severity=Severity.CRITICAL,
    quiet=Quiet.NODE,
    explained_by=["member/{node}"],
)
def offline(reading: Members, _context: Context) -> Faults:
    for name in sorted({*reading.expected, *reading.online}):
        if name not in reading.online:
            yield Fault(f"{name} is not in the cluster", {"node": name})
        elif not reading.online[name]:
            yield Fault(f"{name} is offline", {"node": name})


@ROWS.add(
    "address/{node}",
    OwnAddress,
    title="The cluster knows a node by an address that it no longer has, or that its name no longer resolves to",
    advice="Set pve_host_address to its present address, and run site.yml",
    rounds=SELDOM,
    quiet=Quiet.RUN,
    lenient=True,
)
def own_address(reading: OwnAddress, context: Context) -> Faults:
    known = f"the other nodes know it as {reading.announced}"
    if reading.announced not in reading.resolved:
        text = f"{known}, but its name resolves to {', '.join(reading.resolved) or 'nothing'}"
        yield Fault(text, hint=context.check.advice)
    elif not reading.is_present:
        yield Fault(f"{known}, which none of its interfaces has", hint=context.check.advice)


@ROWS.add(
    "link/{number}",
    Corosync,
    title="A corosync link is disconnected",
    advice="Check cable and switch. See 'corosync-cfgtool -s'",
    quiet=Quiet.RUN,
    explained_by=["node/{peer}", "node/{node}"],
)
def link(reading: Corosync, _context: Context) -> Faults:
    for one in reading.links:
        if not one.connected:
            text = f"corosync link {one.number} ({one.address}) to {one.peer} is disconnected"
            yield Fault(text, {"number": one.number, "peer": one.peer}, brief="its corosync links are disconnected")


@ROWS.add(
    "qdevice",
    Corosync,
    title="The QDevice is not providing its vote",
    advice="Check its QNetd host (corosync-qdevice-tool -s)",
    quiet=Quiet.RUN,
)
def qdevice(reading: Corosync, context: Context) -> Faults:
    """States from corosync-quorumtool(8): NR not registered; A or NA alive; V or NV casting its vote."""
    if reading.qdevice_state == "NR":
        yield Fault(
            f"not registered with the QDevice, which has {reading.qdevice_votes} of {reading.expected_votes} votes",
            hint="Start corosync-qdevice on this node, or remove the QDevice and set it up again (pvecm qdevice)",
        )
    elif reading.qdevice_state and not reading.qdevice_state.startswith("A,V"):
        yield Fault("the QDevice does not vote", hint=context.check.advice)


@ROWS.add(
    "corosync-timeout",
    MembershipTime,
    title="Corosync needs more than {limit} seconds to go on without a failed node, as in a large cluster from before 9.2",
    advice="Set 'token_coefficient: 125' or less in the totem section of /etc/pve/corosync.conf, and increase config_version."
    " Before corosync 3.1.10-pve1, then restart it on one node after another",
    severity=Severity.WARNING,
    limit=30,
    rounds=SELDOM,
)
def membership_time(reading: MembershipTime, context: Context) -> Faults:
    if reading.seconds <= context.check.limit:
        return
    text = f"with {reading.nodes} nodes, corosync needs {reading.seconds:.1f} s to go on after one has failed"
    if reading.seconds > _FENCING_SECONDS:
        text += ", so HA can fence all of them"
    else:
        text += f". From {_FENCING_SECONDS} s on, HA can fence all of them"
    yield Fault(text, hint=context.check.advice)


@ROWS.add(
    "transfer-address/{node}/{purpose}",
    TransferNetwork,
    title="A node has no address, or several, in the `migration` or `replication` network, so it cannot receive guests",
    advice="Give the node exactly one address there, or change the network in pve_datacenter_options",
    rounds=OFTEN,
    quiet=Quiet.RUN,
    lenient=True,
)
def transfer_address(reading: TransferNetwork, context: Context) -> Faults:
    if state := transfers.describe(reading.purpose, reading.network, reading.addresses):
        text = f"it has {state}, so Proxmox refuses each {reading.purpose} to it"
        yield Fault(text, {"purpose": reading.purpose}, context.check.advice)


@ROWS.add(
    "releases",
    Releases,
    title="The nodes have different major releases",
    advice="Finish the upgrade",
    left_out={Consumer.WATCH: "Releases only differ during an upgrade"},
)
def releases(reading: Releases, _context: Context) -> Faults:
    majors = {(release or "").partition(".")[0] for release in reading.by_host.values()}
    if len(majors) > 1:
        found = ", ".join(f"{host} {release}" for host, release in reading.by_host.items())
        yield Fault(f"the nodes have different major releases of Proxmox VE: {found}")


@ROWS.add(
    "versions",
    Versions,
    title="The nodes have different versions of the same major release. Guests may not migrate to the older ones",
    advice="Run upgrade.yml",
    severity=Severity.WARNING,
    left_out={Consumer.WATCH: "Versions differ during each upgrade"},
)
def versions(reading: Versions, context: Context) -> Faults:
    hosts: dict[str, list[str]] = {}
    for host, version in reading.by_host.items():
        hosts.setdefault(version, []).append(host)
    if len(hosts) > 1 and len({version.partition(".")[0] for version in hosts}) == 1:
        found = "; ".join(f"{version} on {', '.join(names)}" for version, names in hosts.items())
        yield Fault(f"the nodes have different versions of Proxmox VE: {found}", hint=context.check.advice)
