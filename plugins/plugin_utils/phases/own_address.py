# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""When an installed node moves to C(pve_host_address). The phases network and host share it."""

from __future__ import annotations

from collections.abc import Collection

from ...module_utils.core.effects import Change
from ...module_utils.node.hosts_file import parse_address
from .context import Host
from .debian import PVE
from .model import Call


def get_wanted(host: Host) -> str:
    """In the notation of the resolver. Empty if the host is no node of that name yet, or the variable has no address."""
    node, address = host.node, parse_address(host.values["pve_host_address"])
    is_node = bool(node) and node["proxmox"]["installed"] and node["hostname"] == host.values["pve_host_name"]
    return str(address) if is_node and address else ""


def get_announced(host: Host) -> str:
    """The address by which the other nodes know this one. Empty for a standalone node."""
    own = [one for one in host.node["cluster"]["nodes"] if one["name"] == host.node["hostname"]]
    return "".join(one["address"] or "" for one in own)


def is_outdated(host: Host) -> bool:
    """A node without quorum moves in a later run, so that this one can repair the cluster."""
    wanted, node = get_wanted(host), host.node
    if not wanted or wanted not in node["addresses"] or not node["cluster"]["writable"]:
        return False
    announced = get_announced(host)
    is_usable = announced in node["resolves_to"] and announced in node["addresses"]
    return wanted not in node["resolves_to"] or bool(announced and not is_usable)


def is_losing(host: Host, removed: Collection[str]) -> bool:
    """Whether a change of the network takes the node's present address, and leaves the wanted one."""
    wanted = get_wanted(host)
    if not wanted or wanted in removed or not host.node["cluster"]["writable"]:
        return False
    return any(one in removed for one in [get_announced(host), *host.node["resolves_to"]])


def call(host: Host) -> Call:
    wanted, announced = get_wanted(host), get_announced(host)
    changes = (
        [Change("restart", "pve-cluster", old={"address": announced}, new={"address": wanted})] if announced else []
    )
    return Call({"fqdn": PVE.fqdn(host), "address": wanted}, [*changes, Change("renew", "the node's certificate")])
