# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The networks of migrations and replication, in which Proxmox needs exactly one address of the receiving node.

See mtunnel in PVE/CLI/pvecm.pm, get_local_ip_from_cidr in PVE/Network.pm, and replicate in PVE/Replication.pm.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from ipaddress import ip_address, ip_network
from typing import Any

from ..guest_config.values import split_keys

MIGRATION, REPLICATION = "migration", "replication"


def list_networks(options: Mapping[str, Any]) -> dict[str, str]:
    """Return the networks by their datacenter option. Replication without an option of its own goes with migrations."""
    networks = {}
    for name in (MIGRATION, REPLICATION):
        option = options.get(name) or {}
        keys = option if isinstance(option, Mapping) else split_keys(str(option), "type")
        if keys.get("network"):
            networks[name] = str(keys["network"])
    return networks


def list_addresses(links: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return those of the interfaces that are up. C(links): as iproute2 lists them."""
    active = [link for link in links if "UP" in link.get("flags", ())]
    return [info["local"] for link in active for info in link.get("addr_info", ()) if "local" in info]


def select_inside(addresses: Iterable[str], network: str) -> list[str]:
    """The same address on several interfaces counts once, as in a routed mesh."""
    subnet = ip_network(network, strict=False)
    return [str(address) for address in dict.fromkeys(map(ip_address, addresses)) if address in subnet]


def describe(purpose: str, network: str, inside: Sequence[str]) -> str:
    """Return what a node has, if that is not one address."""
    if len(inside) == 1:
        return ""
    what = f"{len(inside)} addresses ({', '.join(inside)})" if inside else "no address"
    return f"{what} in the {purpose} network {network}"


def advise(purpose: str) -> str:
    return f"Give the node exactly one address there, or change the network in the datacenter option {purpose}"
