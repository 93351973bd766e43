# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that are each valid and defeat each other, as far as the inventory tells. Modules repeat this with what exists."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ....module_utils.backups.jobs import BackupJob
from ....module_utils.core.findings import Finding
from ....module_utils.definitions.resource import Item
from ....module_utils.interfaces import terms
from ....module_utils.pbs.resources.jobs import PruneJob
from ....module_utils.resources.relations import guest_vlans, losses
from ....module_utils.sdn.objects import Vnet, Zone
from ....module_utils.storage.resources.storage import Storage
from ...backups import conflicts
from ...backups.rules.sync_retention import as_server
from ...guests import ha_states
from ...guests.rules import guests
from ...inventory.inventory import Host, Inventory
from ...inventory.resources import HELD, readable
from ..declared import DeclaredState


def of_cluster(inventory: Inventory) -> Iterator[Finding]:
    """These variables are the same on all nodes, so the first one speaks for the cluster."""
    first = next(iter(inventory), None)
    if first is None:
        return
    items, short_places = guests.declared(first)
    state = DeclaredState(inventory, first, items)
    findings = [
        *_cautions(state, first, of_server=False),
        *guest_vlans.findings(state, short_places),
        *_vnets(state),
        *_power_states(first, items),
        *_pruned_twice(inventory, first),
    ]
    for host in inventory:
        yield from (replace(finding, host=host.name) for finding in (*findings, *_own_vlans(state, host)))


def of_servers(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.servers.values():
        for finding in _cautions(DeclaredState(inventory, host, {}), host, of_server=True):
            yield replace(finding, host=host.name)


def _cautions(state: DeclaredState, host: Host, *, of_server: bool) -> Iterator[Finding]:
    for resource in (one() for one in HELD if (one.part == "backup_server") == of_server):
        if not host.get(resource.variable) or host.get(resource.state_variable) == "deleted":
            continue
        places = {key: f"{resource.variable}[{key}]" for key in readable(host, resource)}
        yield from resource.cautions(state, places)


def _power_states(host: Host, guests: Mapping[str, Item]) -> Iterator[Finding]:
    resources = [resource for _place, resource in host.items("pve_ha_guests")]
    for _vmid, resource in ha_states.list_contradictions(resources, guests.values()):
        problem = f"{resource['state']} contradicts running of the guest, which therefore has no effect"
        yield Finding(f"pve_ha_guests[{resource['sid']}].state", problem, "Remove one of them", warning=True)


def _vnets(state: DeclaredState) -> Iterator[Finding]:
    """The VNets of a VLAN zone are VLANs on its bridge."""
    for name, vnet in state.items(Vnet).items():
        zone = state.items(Zone).get(vnet.get("zone", ""), {})
        if zone.get("type") == "vlan":
            nodes = state.nodes().intersection(zone.get("nodes") or state.nodes())
            network = {"bridge": zone.get("bridge"), "tag": vnet.get("tag")}
            yield from guest_vlans.of_network(state, nodes, network, f"{Vnet.variable}[{name}].tag")


def _own_vlans(state: DeclaredState, host: Host) -> Iterator[Finding]:
    node = str(host.get("pve_host_name"))
    for name, interface in state.interfaces(node).items():
        if interface["type"] == "vlan":
            network = {"bridge": terms.parent_of(interface), "tag": terms.vlan_id(interface)}
            yield from guest_vlans.of_network(state, [node], network, f"pve_network_interfaces[{name}]")


def _pruned_twice(inventory: Inventory, host: Host) -> Iterator[Finding]:
    if host.broken & {BackupJob.variable, Storage.variable}:
        return
    servers = [as_server(server) for server in inventory.servers.values() if PruneJob.variable not in server.broken]
    for found in conflicts.list_double_pruning(host.values, servers):
        job = found.loss.jobs[0]
        yield from losses.as_findings([found.loss], {job: f"{BackupJob.variable}[{job}]"}, warning=True)


RULES = (of_cluster, of_servers)
