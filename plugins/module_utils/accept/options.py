# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules of the acceptance tests can be asked."""

from __future__ import annotations

import ipaddress
from dataclasses import dataclass
from typing import Literal

from ..core.findings import Invalid, expected
from ..core.identifiers import read_vmid
from ..core.parsers import matching
from ..definitions.option import option
from ..restore.options import SPARE_VMID

Tool = Literal["fio", "iperf3", "lldpd", "stress-ng"]
CanaryAction = Literal["create", "start", "migrate", "backup", "restore", "protect"]
SMALL_FRAME = 64
# Nodes fence after 60 seconds without quorum
LONGEST_HOLD = 45
_NAME = r"[A-Za-z][\w.-]*"


def _read_address(text: str) -> str:
    try:
        ipaddress.ip_address(text)
    except ValueError as error:
        raise Invalid(str(error)) from None
    return text


def _read_memory_share(share: float) -> float:
    if not 0 < share <= 0.9:
        raise expected("a number above 0 and up to 0.9", share)
    return share


@dataclass(frozen=True, kw_only=True)
class LoadOptions:
    stop_ms: float = 100.0
    """Stop the load if a corosync link is lost, or exceeds this latency in milliseconds twice in a row."""


@dataclass(frozen=True, kw_only=True)
class InfoOptions:
    gather: Literal["node", "cluster"] = "node"
    """V(node) reads this machine. V(cluster) reads what all nodes share, so one of them is enough."""


@dataclass(frozen=True, kw_only=True)
class ToolsOptions:
    name: list[Tool]
    """The packages."""


@dataclass(frozen=True, kw_only=True)
class PortSegment:
    id: int = option(least=0, most=65535)
    """The number of the network, on all nodes."""
    vlan: int = option(0, least=0, most=4094)
    """Its tag on this NIC, V(0) for none."""
    mtu: int = option(1500, least=SMALL_FRAME + 4, most=65535)
    """The largest payload to send."""


@dataclass(frozen=True, kw_only=True)
class Port:
    nic: str
    """Its name."""
    id: int = option(least=0, most=65535)
    """A number that no other NIC of any node has."""
    bonded: bool = False
    """Whether it is a member of a bond."""
    segments: list[PortSegment] = option([])
    """The networks to send on."""


@dataclass(frozen=True, kw_only=True)
class FramesOptions:
    step: Literal["listen", "send", "collect", "answer"]
    """V(listen) starts a process that V(collect) ends.

    V(answer) starts one that answers M(baremetal.proxmox.accept_fault) on these bonds or NICs."""
    run: str
    """Any text that is the same on all nodes, and differs from that of other runs."""
    ports: list[Port]
    """The NICs of this node."""
    timeout: int = 900
    """Listener timeout in seconds."""
    lldp_seconds: int = 35
    """Time that V(collect) waits for the switches to name their ports."""


@dataclass(frozen=True, kw_only=True)
class NetworkOptions(LoadOptions):
    address: str
    """The address of this node in the network."""
    peer: str | None = option(None, read=_read_address)
    """The address to send to. Without it, this node starts to receive."""
    port: int = option(60050, least=1, most=65535)
    """TCP port of the receiver. By default, the last one for migrations."""
    processes: Literal[1, 2, 4, 8] = option(1, added="0.4.0")
    """Number of iperf3 processes that share the streams, the same at both ends. They use the ports from O(port) down."""
    ping: str | None = option(None, read=_read_address, added="0.4.0")
    """An address to which the latency is measured first."""
    seconds: int = option(10, least=1)
    """How long to send, or the time after which the receiver ends by itself."""
    mbit: float = option(0.0, least=0)
    """The most to send, in Mbit/s. V(0) fills the network."""

    def __post_init__(self) -> None:
        if self.port < self.processes:
            raise expected(f"{self.processes} or more, which is a port for each process", self.port).inside("port")


@dataclass(frozen=True, kw_only=True)
class DisksOptions(LoadOptions):
    test: Literal["latency", "osds", "burn_in", "memory"] = "latency"
    """V(latency) measures synchronous writes of 4 KiB with fio on one disk after another, and V(osds) with Ceph on each OSD.

    V(burn_in) writes to all empty disks at once and reads the data back. V(memory) does that with stress-ng."""
    seconds: int = option(3, least=1)
    """Duration for each disk, or of the burn-in."""
    skip: list[str] = option([])
    """Kernel names of disks to skip, such as V(sdb)."""
    memory_share: float = option(0.75, read=_read_memory_share)
    """The part of the available memory to test."""


@dataclass(frozen=True, kw_only=True)
class PoolOptions(LoadOptions):
    seconds: int = 0
    """How long C(rados bench) writes, and then reads. It fills at most a tenth of the free space."""


@dataclass(frozen=True, kw_only=True)
class CanaryOptions:
    action: CanaryAction
    """V(create) replaces an earlier canary. V(start) stops it first, and moves it to O(node) if it is elsewhere.

    V(restore) starts a copy from its backup, as M(baremetal.proxmox.guest_drill) does. V(protect) hands it to HA."""
    node: str | None = None
    """Where it is created or started, or where it migrates to."""
    storage: str | None = option(None, read=matching(_NAME, "the name of a storage"))
    """The storage for its disk of 1 GiB, or for its backup. Without one, it has no disk."""
    bridge: str | None = option(None, read=matching(_NAME, "the name of a bridge"))
    """The bridge for its network device, whose link is down. Without one, it has none."""
    kvm: bool = True
    """Whether the canary uses hardware virtualization."""
    spare_vmid: int = option(SPARE_VMID, read=read_vmid, variable="pve_accept_spare_vmid")
    """First VMID to try for the test guest (canary) and its restored copy."""
    timeout: int = 600
    """Seconds for each task, and for HA."""


@dataclass(frozen=True, kw_only=True)
class Peer:
    source: str
    """An address of this node."""
    address: str
    """The address of the peer."""


@dataclass(frozen=True, kw_only=True)
class Echo:
    run: str
    """Must match the C(run) passed to M(baremetal.proxmox.accept_frames)."""
    bond: str
    """The bond to send on."""
    vlan: int = 0
    """The tag, V(0) for none."""


@dataclass(frozen=True, kw_only=True)
class FaultOptions:
    fault: Literal["member", "corosync", "reset"]
    """V(member) takes O(nic) down. V(corosync) drops the packets of O(link).

    V(reset) restarts the node three seconds later, without stopping anything. See M(baremetal.proxmox.accept_watch)."""
    confirm: str
    """The name of the cluster."""
    nic: str | None = None
    """A member of a bond."""
    link: int | None = None
    """The number of a corosync link."""
    peers: list[Peer] = option([])
    """Addresses to ping meanwhile."""
    echo: Echo | None = None
    """If O(peers) is empty, probe with Ethernet frames. M(baremetal.proxmox.accept_frames) must answer them."""
    hold: int = option(15, least=1, most=LONGEST_HOLD)
    """Seconds that the link stays down at most, up to 45. It comes back as soon as everything works without it."""
    with_guests: bool = False
    """Reset the node even if it has guests."""


@dataclass(frozen=True, kw_only=True)
class WatchOptions:
    step: Literal["begin", "collect"]
    """V(begin) starts a process, which waits three minutes for the reset. V(collect) waits for its end."""
    node: str
    """The node that is reset."""
    timeout: int = 900
    """Seconds from the reset until the module stops observing the node."""
    with_guests: bool = False
    """Start even if O(node) has guests."""


@dataclass(frozen=True, kw_only=True)
class CleanupOptions:
    scope: Literal["node", "guests", "pool"] = "node"
    """V(node) undoes a fault on this node, and ends the processes of the tests.

    V(guests) removes the canary with its backups, and V(pool) the scratch pool. One node is enough for these."""
