# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a backup server has in common with a node: network, settings and certificate."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.core.findings import Finding
from ....module_utils.host.options import map_variables
from ...backups import storages
from ...inventory.inventory import Inventory
from ...network.rules.addresses import interface_list

# With the variable that a node has for it
_OF_NODE = {
    **{variable: f"pve_host_{name}" for name, variable in map_variables("pbs_server").items()},
    "pbs_server_interfaces": "pve_network_interfaces",
    "pbs_server_iso": "pve_install_iso",
    "pbs_server_dns": "pve_datacenter_node_dns",
}


def on_nodes(inventory: Inventory) -> Iterator[Finding]:
    """Two roles would write the same files, and only that of the node asks the cluster before a reboot."""
    for host in (one for one in inventory if one.name in inventory.installed_servers):
        for variable in (name for name in _OF_NODE if host.get(name)):
            yield host.place(variable).finding("not valid on a node", f"Use {_OF_NODE[variable]}")


def interfaces(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.servers.values():
        yield from interface_list(host, "pbs_server_interfaces", "pbs_server_network_state")


def renewals(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        for place, storage in host.items("pve_backup_storages"):
            server = inventory.servers.get(storage["host"])
            if not server:
                continue
            described = storages.Server.read(server.name, {**server.connection, **server.values})
            if problem := storages.Storage(storage, described, "").renewal_problem:
                yield place.inside(problem.path).finding(problem.problem, problem.hint, warning=True)


RULES = (on_nodes, interfaces, renewals)
