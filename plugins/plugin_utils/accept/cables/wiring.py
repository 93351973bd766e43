# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Through which NICs, and with which VLAN tag, an interface of a node reaches the switch."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ....module_utils.interfaces import stack, terms
from ..model import Data, Node

_BONDS = ("bond", "OVSBond")


@dataclass(frozen=True)
class Port:
    """C(uplink): its bond, or itself. C(vlan): the outer tag, 0 for none. C(path): the interfaces from the top down to it."""

    nic: str
    uplink: str
    vlan: int
    path: tuple[str, ...]

    @property
    def bonded(self) -> bool:
        return self.uplink != self.nic


class Wiring:
    """From the node's own configuration, which has the real names of the NICs."""

    def __init__(self, node: Node) -> None:
        self.node, self.links = node, node.seen["links"]
        self.outlines: dict[str, Data] = {one["name"]: one for one in node.seen["interfaces"]}
        self._real = {other: name for name, link in self.links.items() for other in link["altnames"]}

    def kind(self, name: str) -> str:
        return terms.type_of(self.outlines.get(name, {"name": name}))

    def ports(self, name: str, vlan: int = 0, above: tuple[str, ...] = ()) -> list[Port]:
        if name in above or name == "none" or self.links.get(name, {}).get("service_tag"):
            return []
        vlan = 0 if vlan == self._untagged(name) else vlan
        path, outline = (*above, self._real.get(name, name)), self.outlines.get(name, {"name": name, "ports": []})
        kind = self.kind(name)
        if kind in ("eth", "OVSPort"):
            bonded = bool(above) and self.kind(above[-1]) in _BONDS
            virtual = path[-1] in self.links and path[-1] not in self.node.seen["nics"]
            return [] if virtual else [Port(path[-1], above[-1] if bonded else path[-1], vlan, path)]
        if kind == "vlan":
            vlan = int(self.links.get(name, {}).get("vlan") or terms.vlan_id(outline) or 0)
            lower = [terms.parent_of(outline) or "none"]
        elif kind == "OVSIntPort":
            tag = re.search(r"\btag=(\d+)", str(outline.get("ovs_options", "")))
            vlan, lower = int(tag[1]) if tag else 0, [outline.get("ovs_bridge", "none")]
        else:
            inside = (other for other, one in self.outlines.items() if one.get("ovs_bridge") == name)
            lower = [one for one in dict.fromkeys([*outline["ports"], *inside]) if self.kind(one) != "OVSIntPort"]
        return [port for one in lower for port in self.ports(one, vlan, path)]

    def _untagged(self, name: str) -> int | None:
        """The VLAN that loses its tag on the way through this bridge, or this port of Open vSwitch."""
        options = str(self.outlines.get(name, {}).get("ovs_options", ""))
        tag = re.search(r"\btag=(\d+)", options)
        mode = re.search(r"\bvlan_mode=(\S+)", options)
        if tag and self.kind(name) != "OVSIntPort" and (not mode or mode[1] in ("access", "native-untagged")):
            return int(tag[1])
        pvid: int | None = self.node.seen["pvids"].get(name)
        return pvid

    def used(self) -> dict[str, Port]:
        """By NIC: all that the interfaces which start at boot need."""
        found: dict[str, Port] = {}
        for name, outline in self.outlines.items():
            idle = self.kind(name) == "eth" and not (outline["addresses"] or outline.get("dhcp"))
            for port in (
                self.ports(name) if outline["autostart"] and not idle and self.kind(name) != stack.OTHER else ()
            ):
                if port.bonded or port.nic not in found:
                    found[port.nic] = port
        return dict(sorted(found.items()))

    def mtu(self, name: str) -> int:
        return int(self.links.get(name, {}).get("mtu") or 1500)

    def takes(self, bridge: str, vlan: int) -> bool:
        """Whether the ports of the bridge carry this VLAN."""
        ranges = re.findall(r"(\d+)(?:-(\d+))?", self.node.seen["vids"].get(bridge, "1-4094"))
        return vlan in (0, self._untagged(bridge)) or any(
            int(first) <= vlan <= int(last or first) for first, last in ranges
        )

    def speed(self, ports: list[Port]) -> int | None:
        """Of the slowest link that is up, in Mbit/s. A member on standby does not count."""
        active = {name: one["active"] for name, one in self.node.seen["bonds"].items() if one["standby"]}
        ports = [port for port in ports if active.get(port.uplink, port.nic) == port.nic]
        nics = (self.node.seen["nics"].get(port.nic, {}) for port in ports)
        return min((int(one["speed"]) for one in nics if one.get("speed") and one["carrier"]), default=None)
