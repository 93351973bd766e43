# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the lists of the module sdn have in common, and its documentation."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping
from typing import Any, ClassVar

from ..api.connection import Api
from ..core.effects import INTERRUPTS
from ..core.findings import Invalid, expected
from ..definitions.changes import Change
from ..definitions.resource import Item, Resource

Row = Mapping[str, Any]

PATH = "/cluster/sdn"


def read_ip(value: object) -> str:
    try:
        return str(ipaddress.ip_address(str(value).strip()))
    except ValueError:
        raise expected("an IP address", value) from None


def read_network(value: object) -> str:
    text = str(value).strip()
    try:
        network = ipaddress.ip_network(text, strict=False)
    except ValueError:
        network = None
    if network is None or "/" not in text:
        raise expected("a network such as 10.0.0.0/24", value)
    if ipaddress.ip_address(text.partition("/")[0]) != network.network_address:
        raise Invalid(f"expected a network, found '{text}'", f"Use {network}")
    return str(network)


def staged(row: Row) -> Row | None:
    """An item as it will be once everything is applied; None for one that will be deleted."""
    if row.get("state") == "deleted":
        return None
    pending = row.get("pending") or {}
    kept = {key: value for key, value in row.items() if key not in pending and key not in ("pending", "state")}
    return {**kept, **{key: value for key, value in pending.items() if value != "deleted"}}


class SdnObject(Resource):
    """What the module C(sdn) manages in its list C(option). C(immediate): Proxmox does not stage its changes."""

    option: ClassVar[str]
    immediate: ClassVar[bool] = False
    together = "SDN objects"

    module = "sdn"
    only_settings = True
    runner = "sdn.run.SdnModule"
    state_variable = "pve_sdn_state"
    description = (
        "Creates, changes and removes SDN fabrics, controllers, zones, VNets and subnets, and IPAM and DNS plugins.",
        "All changes are checked first, then staged in the right order, and applied together at the end.",
    )
    notes = (
        "Proxmox always applies all pending changes. If some of them do not match the given lists, the module changes nothing and"
        " fails, unless O(apply_pending=true). The next run applies what an interrupted one has staged.",
        "Applying SDN reloads the network of every node. The module refuses to apply while a node has pending changes of its host"
        " network, and applies again if the last reload of a node has failed.",
        "The module warns of each guest that loses its VNet, uplink, gateway, NAT or DHCP. It refuses the change if a running"
        " guest would lose one of these only because an option is omitted.",
        "If Proxmox refuses a change, the module rolls back what it has staged. Proxmox VE 8 has no rollback: there, the changes"
        " stay pending until the next run.",
        "Lists that are not given are not changed. With O(state=overridden), an empty list removes everything of its kind, except"
        " for VNets that a guest uses, and the objects that these need.",
        "Changes of IPAM and DNS plugins take effect at once and are not rolled back. Proxmox connects to the server before it"
        " saves a plugin. Plugins are removed last, after the other changes are applied.",
        "Fabrics require Proxmox VE 9.0 or later. Proxmox generates the keys of WireGuard interfaces.",
        "RV(before) and RV(after) only have fabrics, their nodes and plugins if that list is given.",
        "The module does not manage prefix lists and route maps.",
    )
    examples = """
- name: Create a VLAN network, and one behind the nodes
  baremetal.proxmox.sdn:
    zones:
      - {zone: lan, type: vlan, bridge: vmbr0}
      - {zone: inner, type: simple, dhcp: dnsmasq, ipam: pve}
    vnets:
      - {vnet: web, zone: lan, tag: 30, alias: Web servers}
      - {vnet: lab, zone: inner}
    subnets:
      - vnet: lab
        subnet: 10.50.0.0/24
        gateway: 10.50.0.1
        snat: true
        dhcp_range:
          - {start_address: 10.50.0.100, end_address: 10.50.0.199}
  run_once: true

- name: Route a full mesh with OpenFabric, and run VXLAN over it
  baremetal.proxmox.sdn:
    fabrics:
      - {id: mesh, protocol: openfabric, ip_prefix: 10.15.15.0/24}
    fabric_nodes:
      - {fabric_id: mesh, node_id: pve1, ip: 10.15.15.1, interfaces: [{name: ens19}, {name: ens20}]}
      - {fabric_id: mesh, node_id: pve2, ip: 10.15.15.2, interfaces: [{name: ens19}, {name: ens20}]}
      - {fabric_id: mesh, node_id: pve3, ip: 10.15.15.3, interfaces: [{name: ens19}, {name: ens20}]}
    zones:
      - {zone: tunnel, type: vxlan, fabric: mesh}
  run_once: true

- name: Register guests in NetBox and PowerDNS
  baremetal.proxmox.sdn:
    ipams:
      - {ipam: netbox, type: netbox, url: "https://netbox.example.org/api", token: "{{ vault_netbox_token }}"}
    dns:
      - dns: pdns
        type: powerdns
        url: https://ns.example.org:8081/api/v1/servers/localhost
        key: "{{ vault_powerdns_key }}"
    zones:
      - {zone: office, type: simple, ipam: netbox, dns: pdns, dnszone: office.example.org}
  run_once: true

- name: Remove all other VNets, and all subnets
  baremetal.proxmox.sdn:
    vnets:
      - {vnet: web, zone: lan, tag: 30}
    subnets: []
    state: overridden
  run_once: true
"""
    options = {
        "apply_pending": {
            "description": [
                "Also apply pending changes that are not from this module, even if it has nothing to change itself.",
                "With O(state=overridden), pending objects that are not listed are removed.",
            ],
            "type": "bool",
            "default": False,
        }
    }
    returns = {
        "changes": {
            "description": "The changes in the order in which they were staged.",
            "returned": "unless O(state=gathered)",
            "type": "list",
            "elements": "dict",
            "sample": [{"table": "zones", "action": "create", "item": "lan", "set": ["bridge"]}],
        },
        "applied": {
            "description": "Whether the module applied changes, its own or those of an interrupted run.",
            "returned": "unless O(state=gathered)",
            "type": "bool",
        },
    }

    def effects(self, change: Change) -> Iterable[str]:
        yield from super().effects(change)
        # guests may be connected to it
        if change.action in ("update", "recreate") and {*change.to_set, *change.to_unset} != {"alias"}:
            yield INTERRUPTS

    def summary(self, change: Change) -> str:
        """The subject does not tell a zone from a VNet."""
        return {"delete": f"removes the {self.name}", "create": ""}.get(change.action, f"changes the {self.name}")

    def pending(self, api: Api) -> Iterable[Row]:
        """All items, running and staged."""
        return api.get(self.path, pending=1)

    def rows(self, api: Api, identity: str | None = None) -> Iterable[Row]:
        return [row for row in map(staged, self.pending(api)) if row]

    def parents(self, item: Item) -> set[tuple[str, str]]:
        """The SDN objects that an item is built on, each as its list and its identifier."""
        return {(one.resource.option, one.name) for one in self.references(item) if issubclass(one.resource, SdnObject)}
