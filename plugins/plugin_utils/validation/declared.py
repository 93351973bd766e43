# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an inventory declares, as the state for the checks in module_utils/resources/relations."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace

from ...module_utils.ceph.resources.pools import CephPool
from ...module_utils.definitions.resource import Item, Resource
from ...module_utils.guest_config.needs import Needs
from ...module_utils.ha import placement
from ...module_utils.ha.objects import HaResource, HaRule
from ...module_utils.interfaces import terms
from ...module_utils.resources.relations.cluster_state import KnownGuest
from ...module_utils.storage.resources.storage import Storage
from ...module_utils.view.fit import Obstacle, check_vlans, lacking_bridge
from ...module_utils.view.replication import Job
from ..backups import storages as backups
from ..inventory.inventory import Host, Inventory
from ..inventory.resources import readable

# The types of the storages that Proxmox's installer creates
_INSTALLED = {"local": "dir", "local-lvm": "lvmthin", "local-zfs": "zfspool", "local-btrfs": "btrfs"}
_INTERFACES = "pve_network_interfaces"


def _rows(host: Host, variable: str) -> list[Item]:
    """Return no rows for a variable that has findings of its own."""
    if variable in host.broken:
        return []
    return [dict(row) for row in host.get(variable, ()) if isinstance(row, Mapping)]


def index_interfaces(rows: Iterable[Item]) -> dict[str, Item]:
    """Return the network interfaces of an inventory by name, as they will be."""
    found = {}
    for row in map(dict, rows):
        row["type"] = terms.type_of(row)
        if row["type"] == "bridge" and not terms.given(row, "bridge_vids"):
            row["bridge_vids"] = "2-4094"
        found[str(row.get("name"))] = row
    return found


class DeclaredState:
    """C(host) speaks for the cluster or the backup server. C(guests): items of their modules, by VMID."""

    pins_guests = True

    def __init__(self, inventory: Inventory, host: Host, guests: Mapping[str, Item]) -> None:
        self._inventory = inventory
        self._host = host
        self._guests = guests
        self._nodes = {str(node.get("pve_host_name")): node for node in inventory}
        self._derived: dict[type[Resource], Mapping[str, Item]] = {
            Storage: self._storages(),
            HaRule: self._ha_rules(),
            CephPool: self._ceph_pools(),
        }

    def items(self, resource: type[Resource]) -> Mapping[str, Item]:
        if resource in self._derived:
            return self._derived[resource]
        return readable(self._host, resource()) if resource.variable else {}

    def nodes(self) -> set[str]:
        return set(self._nodes)

    def guest(self, vmid: str) -> KnownGuest | None:
        return KnownGuest(self._guests[vmid], is_item=True) if vmid in self._guests else None

    def homes(self, vmid: str) -> set[str]:
        node = self._guests.get(vmid, {}).get("node")
        return {node} if node in self._nodes else self.nodes()

    def list_obstacles(self, needs: Needs, node: str) -> list[Obstacle]:
        """A node that declares no bridge at all has its network from elsewhere."""
        own = self.interfaces(node) if node in self._nodes else {}
        obstacles = list(check_vlans(needs, node, own))
        for bridge in sorted({nic.bridge for nic in needs.nics} - own.keys()):
            has_others = any("bridge" in str(row["type"]).lower() for row in own.values())
            if has_others and any(bridge in self.interfaces(other) for other in self._nodes):
                obstacles.append(lacking_bridge(node, bridge))
        return obstacles

    def lagging_jobs(self, vmid: str) -> list[Job]:
        return []

    def find_pci_devices(self, node: str) -> None:
        return None

    def interfaces(self, node: str) -> Mapping[str, Item]:
        return self._inventory.once(
            ("interfaces of", node), (), lambda: index_interfaces(_rows(self._nodes[node], _INTERFACES))
        )

    def _storages(self) -> dict[str, Item]:
        found: dict[str, Item] = {name: {"type": kind} for name, kind in _INSTALLED.items()}
        for name, node in self._nodes.items():
            for row in _rows(node, "pve_storage_local"):
                # to the checks, all local storages without ZFS are alike
                kind = "zfspool" if str(row.get("type")).startswith("zfs") else "dir"
                found.setdefault(str(row.get("name")), {"type": kind}).setdefault("nodes", []).append(name)
        on_servers = [
            backups.Storage(row, backups.Server(row["host"], address=row["host"]), "any@pbs").definition(None)
            for row in _rows(self._host, backups.STORAGES)
        ]
        for host in (replace(self._host, values={Storage.variable: on_servers}), self._host):
            for name, item in readable(host, Storage()).items():
                given = {option: value for option, value in item.items() if value is not None}
                found[name] = {**found.get(name, {}), **given}
        return found

    def _ha_rules(self) -> dict[str, Item]:
        entries, guests = _rows(self._host, "pve_ha_placement"), _rows(self._host, HaResource.variable)
        if list(placement.placement_findings(entries, guests)):
            return {}
        return {rule["rule"]: rule for rule in placement.by_rules(entries, guests)["ha_rule"]["config"]}

    def _ceph_pools(self) -> dict[str, Item]:
        """The two pools of a file system have the default rule, unless they are listed."""
        found: dict[str, Item] = {}
        for row in _rows(self._host, "pve_ceph_filesystems"):
            found[f"{row.get('name')}_data"] = {}
            found[f"{row.get('name')}_metadata"] = {}
        return found | readable(self._host, CephPool())
