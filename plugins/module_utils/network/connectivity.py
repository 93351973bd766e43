# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Records which connections of corosync and Ceph work before a network change, and finds those that it has cut."""

from __future__ import annotations

import contextlib
import socket
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple, TypedDict

from ..cluster import running
from ..core.errors import Timeout
from ..core.wait import Deadline
from ..machine.machine import Machine
from .in_use import InUse, Peer
from .ping import Pinger, Target

SECONDS = 1.0
# Corosync reports a cut link as connected for some seconds, so only new traffic counts. One packet may have been under way.
FRESH = 2
# bytes of the IP and TCP headers
HEADERS = {socket.AF_INET: 40, socket.AF_INET6: 60}


class Baseline(TypedDict):
    """Stored as JSON with the transaction."""

    # the user of each address
    addresses: dict[str, str]
    # the other members: name, node ID, numbers of the connected links
    members: list[tuple[str, int, list[int]]]
    # each with whether it answered a ping of the full size
    peers: list[tuple[Peer, bool]]


class Reach(NamedTuple):
    """C(size) is the packet size that both ends of a TCP connection agree on, None if the port is closed."""

    size: int | None
    passes: bool


def record(use: InUse) -> Baseline:
    members = []
    if use.corosync:
        now = running.traffic(use.machine)
        members = [
            (node.name, node.nodeid, sorted(link for nodeid, link in now.answers if nodeid == node.nodeid))
            for node in use.corosync.nodes.values()
            if node.nodeid in now.members and node.name != use.machine.hostname
        ]
    return {
        "addresses": {address: one.user for address, one in use.addresses.items()},
        "members": members,
        "peers": [(peer, found.passes) for peer, found in _reachable(use.peers()).items() if found.size],
    }


def lost(machine: Machine, before: Baseline, deadline: Deadline) -> list[str]:
    """What worked before and does not work again by the deadline, in words."""
    if not any(before.values()):
        return []
    start = running.traffic(machine)

    def restored() -> tuple[bool, list[str]]:
        own = machine.addresses()
        problems[:] = [
            *(f"{user} lost its address {one}" for one, user in before["addresses"].items() if one not in own),
            *_of_peers(before),
            *_of_corosync(before, start, running.traffic(machine)),
        ]
        return not problems, problems

    problems = ["corosync did not answer"]
    with contextlib.suppress(Timeout):
        deadline.until("corosync and Ceph", restored, interval=0.5)
    return problems


def _of_corosync(before: Baseline, start: running.Traffic, now: running.Traffic) -> list[str]:
    problems = []
    for name, nodeid, links in before["members"]:
        cut = [n for n in links if now.answers.get((nodeid, n), 0) < start.answers.get((nodeid, n), 0) + FRESH]
        problems += [f"corosync link {number} to {name} is down" for number in cut]
        if not cut and nodeid not in now.members:
            problems.append(f"corosync lost the member {name}")
    if before["members"] and not problems and now.tokens < start.tokens + FRESH:
        problems.append("corosync receives no token from the other members")
    return problems


def _of_peers(before: Baseline) -> Iterator[str]:
    passed = {Peer(*peer): passes for peer, passes in before["peers"]}
    now = _reachable(list(passed))
    for peer in passed:
        if peer not in now:
            yield f"{peer.what} at {peer.address} is unreachable"
        elif passed[peer] and now[peer].size and not now[peer].passes:
            yield f"packets of {now[peer].size} bytes to {peer.what} at {peer.address} are lost"


def _reachable(peers: Sequence[Peer]) -> dict[Peer, Reach]:
    with ThreadPoolExecutor(max_workers=32) as pool:
        return {peer: found for peer, found in zip(peers, pool.map(reach, peers), strict=True) if found}


def reach(peer: Peer) -> Reach | None:
    """None if the address does not answer. TCP tells the smaller of both MTUs, which the switches have to carry."""
    try:
        with socket.create_connection((peer.address, peer.port), SECONDS) as connection:
            size = connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG) + HEADERS[connection.family]
            address = connection.getpeername()[0]
    except ConnectionRefusedError:
        # an OSD takes another port after it was marked down
        return Reach(None, passes=False)
    except OSError:
        return None
    with contextlib.closing(Pinger(SECONDS)) as pinger:
        return Reach(size, bool(pinger.measure([Target("", address, size)], 2)[0]["passed"]))
