# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a node has the one address in the migration network that Proxmox needs to move a guest there."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from functools import lru_cache

from ..core.errors import ApiError, ProxmoxError
from ..core.findings import Finding
from ..guest_config.values import get_text
from ..machine.commands import IP_ADDRESS
from ..machine.member_commands import run_on_member
from ..view.cluster import ClusterView
from . import transfers

# The answers of one view, for all nodes of a large cluster
_MOST_NODES = 64


def check_addresses(view: ClusterView, node: str, *, is_replicated: bool = False) -> Iterator[Finding]:
    """The migration of a guest runs its replication job first, if that leads to the same node."""
    if not view.nodes.is_online(node):
        return
    try:
        networks = transfers.list_networks(view.datacenter.options)
    except ApiError:
        # a token may lack Sys.Audit
        return
    for purpose, network in networks.items():
        if purpose == transfers.REPLICATION and not is_replicated:
            continue
        addresses, is_complete = _read_addresses(view, node)
        inside = transfers.select_inside(addresses or (), network)
        if addresses is None or not (inside or is_complete or _is_listed_by_api(view, network)):
            problem = f"cannot tell whether {node} has an address in the {purpose} network {network}"
            yield Finding("", problem, "The migration fails if it has none", warning=True)
        elif state := transfers.describe(purpose, network, inside):
            yield Finding("", f"{node} has {state}, so Proxmox moves no guest there", transfers.advise(purpose))


def _is_listed_by_api(view: ClusterView, network: str) -> bool:
    """The API knows no addresses from DHCP, SDN or included files. It then misses them on the other nodes, too."""
    return any(transfers.select_inside(_list_configured(view, node) or (), network) for node in view.nodes.online)


def _list_configured(view: ClusterView, node: str) -> list[str] | None:
    """The API has one address of each family for each interface in /etc/network/interfaces. None without an answer."""
    try:
        interfaces = view.nodes.read_interfaces(node).values()
    except ProxmoxError:
        return None
    return [get_text(row, key) for row in interfaces for key in ("address", "address6") if row.get(key)]


@lru_cache(maxsize=_MOST_NODES)
def _read_addresses(view: ClusterView, node: str) -> tuple[list[str] | None, bool]:
    """Return the addresses, and whether these are all. Like Proxmox, this asks the node's kernel over SSH."""
    if view.machine.has_proxmox and not view.is_remote:
        with contextlib.suppress(ProxmoxError, ValueError):
            output = run_on_member(view.machine, node, view.nodes.addresses.get(node), IP_ADDRESS)
            return transfers.list_addresses(json.loads(output)), True
    return _list_configured(view, node), False
