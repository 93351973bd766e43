# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which addresses answer. A firewall may drop pings and connections, but lets the questions of ARP through."""

from __future__ import annotations

import contextlib
import ipaddress
import json
import socket
from collections.abc import Collection, Iterable

from ..machine.commands import Command
from ..machine.machine import Machine
from ..network.ping import Pinger, Target

SECONDS = 1.5
_PINGS = 3
_PORTS = (22, 8006)
_NEIGHBORS = Command(
    ("ip", "-json", "neighbor", "show", "nud", "reachable", "nud", "stale", "nud", "delay", "nud", "probe")
)
_FORGET = Command(("ip", "neighbor", "flush", "to"), ("address",))


def resolve(names: Iterable[str]) -> set[str]:
    """Return the IP addresses that other machines can have. A name may come with a prefix length."""
    found: set[str] = set()
    for name in filter(None, names):
        with contextlib.suppress(OSError, UnicodeError):
            rows = socket.getaddrinfo(name.partition("/")[0], None, type=socket.SOCK_STREAM)
            found.update(str(row[4][0]) for row in rows)
    parsed = map(ipaddress.ip_address, found)
    return {str(one) for one in parsed if not (one.is_loopback or one.is_link_local or one.is_unspecified)}


def probe(machine: Machine, addresses: Collection[str]) -> dict[str, str]:
    """Return how each address has answered. A refused connection is no answer, because a router may have sent it."""
    foreign = sorted(set(addresses) - resolve(machine.addresses()))
    if not foreign:
        return {}
    # the kernel remembers an answer for minutes, and would not ask again
    for address in _list_neighbors(machine, foreign):
        machine.cli.run(_FORGET, address=address)
    found = {}
    with contextlib.ExitStack() as stack:
        connections = {}
        for address in foreign:
            for port in _PORTS:
                with contextlib.suppress(OSError):
                    connections[address, port] = stack.enter_context(_connect(address, port))
        # the connections are made during this wait
        pinger = stack.enter_context(contextlib.closing(Pinger(SECONDS)))
        targets = [Target("::" if ":" in address else "0.0.0.0", address) for address in foreign]
        for row in pinger.measure(targets, _PINGS):
            if row["received"]:
                found[row["address"]] = "answers a ping"
        for (address, port), connection in connections.items():
            with contextlib.suppress(OSError):
                connection.getpeername()
                found.setdefault(address, f"accepts connections on port {port}")
    return _list_neighbors(machine, foreign) | found


def _list_neighbors(machine: Machine, addresses: Collection[str]) -> dict[str, str]:
    rows = json.loads(machine.cli.run(_NEIGHBORS).stdout or "[]")
    known = (row for row in rows if row.get("dst") in addresses and row.get("lladdr"))
    return {row["dst"]: f"answers on {row.get('dev')} as {row['lladdr']}" for row in known}


def _connect(address: str, port: int) -> socket.socket:
    connection = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
    connection.setblocking(False)
    connection.connect_ex((address, port))
    return connection
