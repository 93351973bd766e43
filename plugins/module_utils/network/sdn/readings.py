# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of SDN on one node, as the table of health judges them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass


@dataclass
class Bridge:
    """C(state): V(up), V(down) or V(missing)."""

    name: str
    state: str


@dataclass
class Tunnel:
    """C(state): as of a bridge, or V(detached) from it."""

    name: str
    bridge: str
    state: str


@dataclass
class DhcpServer:
    """C(state): that of its systemd unit."""

    zone: str
    state: str


@dataclass
class Router:
    """FRR on a node that needs BGP and does not run it."""

    error: str


@dataclass
class BgpSession:
    """C(member): the node behind C(peer), if known. C(offline): the offline nodes. C(isolated): no session is established."""

    peer: str
    state: str
    member: str
    offline: Sequence[str]
    isolated: bool


Reading = Bridge | Tunnel | DhcpServer | Router | BgpSession  # pylint: disable=unsupported-binary-operation
KINDS: dict[str, type] = {"bridge": Bridge, "tunnel": Tunnel, "dhcp": DhcpServer, "frr": Router, "bgp": BgpSession}
