# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""When an installed node moves to C(pve_host_address). The phases network and host share it."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ....module_utils.core.effects import Change
from ....module_utils.machine.hosts_file import is_loopback, parse_address
from ....module_utils.network.interfaces.address_checks import addresses
from ....module_utils.renumber.options import AddressOptions
from ...apt.debian import PVE
from ...inventory.values import arguments
from ...steps.context import Host
from ...steps.model import Call, Problem, Work


def get_wanted(host: Host) -> str:
    """In the notation of the resolver. Empty if the host is no node of that name yet, or the variable has no address."""
    node, address = host.node, parse_address(host.values["pve_host_address"])
    is_node = bool(node) and node["proxmox"]["installed"] and node["hostname"] == host.values["pve_host_name"]
    return str(address) if is_node and address else ""


def get_announced(host: Host) -> str:
    """The address by which the other nodes know this one. Empty for a standalone node."""
    own = [one for one in host.node["cluster"]["nodes"] if one["name"] == host.node["hostname"]]
    return "".join(one["address"] or "" for one in own)


def is_listed(host: Host) -> bool:
    """Whether the inventory gives the wanted address to an interface."""
    return get_wanted(host) in [
        str(one.ip) for item in host.values["pve_network_interfaces"] for one in addresses(item)
    ]


def _find_kept(host: Host) -> str:
    """The address that Proxmox VE uses, if the node has it and its name resolves to it."""
    node = host.node
    used = get_announced(host) or next((one for one in node["resolves_to"] if not is_loopback(one)), "")
    return used if used in node["resolves_to"] and used in node["addresses"] else ""


def _list_changes(host: Host, used: str) -> Iterator[Change]:
    announced, certified = get_announced(host), host.node.get("certificate_names")
    if announced not in ("", used):
        yield Change("restart", "pve-cluster", old={"address": announced}, new={"address": used}, options=("address",))
    if certified and parse_address(used) not in map(parse_address, certified):
        yield Change("renew", "the node's certificate")


def _call(host: Host) -> Call:
    """If the name has both families, Proxmox VE may stay with the other one."""
    wanted, kept = get_wanted(host), _find_kept(host)
    used = kept if kept and (":" in kept) != (":" in wanted) else wanted
    return Call(arguments(AddressOptions, fqdn=PVE.fqdn(host), address=wanted), list(_list_changes(host, used)))


def catch_up(host: Host) -> Work:
    """A node without quorum does so in a later run, so that this one can repair the cluster."""
    wanted, node = get_wanted(host), host.node
    is_present = wanted and (wanted in node["addresses"] or (host.run.planning and is_listed(host)))
    if not (is_present and node["cluster"]["writable"]):
        return
    # a name may have several addresses
    kept = _find_kept(host)
    is_settled = wanted in node["resolves_to"] and kept and not any(_list_changes(host, kept))
    if not is_settled and (call := _call(host)).changes:
        yield call


def leave(host: Host, removed: Collection[str]) -> Work:
    """For a change of the network that takes the node's present address, and leaves the wanted one."""
    wanted = get_wanted(host)
    if not wanted or wanted in removed or not host.node["cluster"]["writable"]:
        return
    if any(one in removed for one in [get_announced(host), *host.node["resolves_to"]]):
        yield _call(host)


def check_links(host: Host) -> Work:
    """Only this node would follow its name to the new address, and would be alone after its next boot."""
    wanted, node = get_wanted(host), host.node
    present = [one for one in node["resolves_to"] if one in node["addresses"] and not is_loopback(one)]
    if not (wanted and present) or wanted in present:
        return
    name = node["hostname"].lower()
    for member in node["cluster"]["nodes"]:
        for number, link in member["links"].items():
            if link.partition(".")[0].lower() == name and len(node["cluster"]["nodes"]) > 1:
                yield Problem(
                    f"{host.name}: pve_host_address: cannot change from {present[0]} to {wanted}, because corosync link"
                    f" {number} uses the name {link}. First put the new address in pve_cluster_links, and run cluster.yml."
                )
