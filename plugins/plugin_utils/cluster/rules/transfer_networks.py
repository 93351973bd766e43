# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each node has one address in the networks of migrations and replication.

These are only warnings: the inventory need not list all addresses, and a change of an address passes through having two.
"""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.core.findings import Finding
from ....module_utils.datacenter.datacenter import DatacenterOptions
from ....module_utils.network import transfers
from ...common.ip import address, network
from ...inventory.design import design_warning
from ...inventory.inventory import Host, Inventory
from ...inventory.resources import readable
from ...network.rules import addresses
from ...network.rules.addresses import INTERFACES, LINKS

_SHARED = "pve_ceph_rgw_address"
_FABRIC_NODES = "pve_sdn_fabric_nodes"


def one_address(inventory: Inventory) -> Iterator[Finding]:
    if len(inventory) < 2:
        return
    hosts = [host for host in inventory if not {INTERFACES, LINKS, _FABRIC_NODES} & host.broken]
    for host in hosts:
        options = next(iter(readable(host, DatacenterOptions()).values()), {})
        for purpose, subnet in transfers.list_networks(options).items():
            if network(subnet) is not None:
                yield from _check(host, hosts, purpose, subnet)


def _check(host: Host, hosts: list[Host], purpose: str, subnet: str) -> Iterator[Finding]:
    inside = transfers.select_inside(_list_addresses(host), subnet)
    place, hint = host.place(f"pve_datacenter_options.{purpose}.network"), transfers.advise(purpose)
    consequence = f"so Proxmox refuses each {purpose} to it"
    if len(inside) > 1 or (not inside and _would_know(host, hosts, subnet)):
        problem = f"the node has {transfers.describe(purpose, subnet, inside)}, {consequence}"
        if inside:
            hint += ". If you are changing its address, this ends when you remove the old one"
        yield design_warning("transfer-address", place, problem, hint)
    shared = address(host.get(_SHARED)) if host.name in host.get("pve_ceph_rgw", ()) else None
    if shared is not None and transfers.select_inside([str(shared)], subnet):
        problem = f"the node that holds {shared} has a second address in the {purpose} network {subnet}, {consequence}"
        yield design_warning("transfer-address", host.place(_SHARED), problem, "Choose an address in another network")


def _list_addresses(host: Host) -> list[str]:
    found = [use.ip for use in addresses.uses(host)]
    for _place, node in host.items(_FABRIC_NODES):
        if node.get("node_id") == host.get("pve_host_name"):
            found += [address(node.get("ip")), address(node.get("ip6"))]
    return [str(ip) for ip in found if ip is not None]


def _would_know(host: Host, hosts: list[Host], subnet: str) -> bool:
    """Return whether the inventory would list this host's address in the network, if it had one."""
    methods = {str(interface.get(key)) for interface in addresses.interfaces(host) for key in ("method", "method6")}
    if methods & {"dhcp", "auto"}:
        return False
    lists_addresses = any(addresses.interface_uses(host))
    return lists_addresses or any(transfers.select_inside(_list_addresses(other), subnet) for other in hosts)


RULES = (one_address,)
