# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the inventory has the management address of a machine: its network, its VLAN tags, and the NICs below it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils.interfaces import terms
from ..common.ip import address, network

Item = Mapping[str, Any]


class Management:
    """C(net): the address with its prefix. C(nic): udev properties of the NIC that the installer has to use."""

    def __init__(self, given: Mapping[str, Any]) -> None:
        self.ip = address(given.get("pve_host_address"))
        items = [one for one in given.get("pve_network_interfaces") or () if isinstance(one, Mapping)]
        interfaces = [one for one in items if one.get("state") != "absent"]
        self.by_name = {str(one.get("name")): one for one in interfaces}
        nets = ((one, network(text)) for one in interfaces for text in terms.name_list(one.get("addresses")))
        own = [(one, net) for one, net in nets if net and net.ip == self.ip]
        self.interface: Item | None = own[0][0] if own else None
        self.net: Any = own[0][1] if own else None
        home: Item = next((one for one in (given.get("pve_networks") or {}).values() if self._within(one)), {})
        if self.net is None and home:
            self.net = network(f"{self.ip}/{home['cidr'].partition('/')[2]}")
        key = "gateway6" if self.ip and self.ip.version == 6 else "gateway"
        self.gateway = (self.interface or {}).get(key) or home.get("gateway")
        layers = list(self._layers(self.interface, set())) if self.interface else []
        self.nics = [one for one in layers if terms.type_of(one) in ("eth", "OVSPort")]
        # a bridge may have further ports, which do not lead to the controller
        first = layers[: layers.index(self.nics[0])] if self.nics else layers
        # a bridge sends VLAN 1 untagged
        self.tags = [tag for tag in map(_tag, first) if tag not in ("", "1")]
        mac = given.get("pve_install_mac")
        self.nic = _by_mac(mac) if mac else _properties(self.nics[0]) if self.nics else None

    def name_of(self, mac: object) -> str | None:
        """Of the NIC that the inventory matches by this address."""
        return next((name for name, one in self.by_name.items() if _by_mac(mac_of(one)) == _by_mac(mac)), None)

    def _within(self, one: Item) -> bool:
        net = network(one.get("cidr")) if isinstance(one, Mapping) else None
        return bool(net and self.ip and self.ip in net)

    def _layers(self, one: Item, seen: set[str]) -> Iterator[Item]:
        """The interface and all below it, depth first."""
        name = str(one.get("name"))
        seen.add(name)
        yield one
        below = [terms.parent_of(one), *(port for key in terms.PORT_FIELDS for port in terms.name_list(one.get(key)))]
        if terms.type_of(one) == "OVSIntPort":
            owners = [key for key, other in self.by_name.items() if name in terms.name_list(other.get("ovs_ports"))]
            below += [one.get("ovs_bridge"), *owners]
        below += [key for key, other in self.by_name.items() if other.get("ovs_bridge") == name]
        for port in (str(port) for port in below if port and port != "none"):
            item = self.by_name.get(port, {"name": port})
            if port not in seen and terms.type_of(item) != "OVSIntPort":
                yield from self._layers(item, seen)


def mac_of(item: Item) -> str:
    match = item.get("match")
    return str(match.get("mac") or "") if isinstance(match, Mapping) else ""


def _tag(item: Item) -> str:
    kind = terms.type_of(item)
    return str((terms.vlan_id(item) if kind == "vlan" else kind == "OVSIntPort" and item.get("ovs_tag")) or "")


def _properties(nic: Item) -> dict[str, str]:
    match = nic.get("match") or {}
    if match.get("mac"):
        return _by_mac(match["mac"])
    return {"ID_PATH": f"pci-{match['pci']}".lower()} if match.get("pci") else _by_name(str(nic["name"]))


def _by_mac(mac: object) -> dict[str, str]:
    return {"ID_NET_NAME_MAC": "*" + re.sub(r"\W", "", str(mac).lower())}


def _by_name(name: str) -> dict[str, str]:
    """It may be an alternative name of the NIC. Any property counts."""
    found = {"INTERFACE": name}
    if name.startswith("enx"):
        found["ID_NET_NAME_MAC"] = name
    elif name.startswith(("enp", "enP")):
        found["ID_NET_NAME_PATH"] = name
    return found
