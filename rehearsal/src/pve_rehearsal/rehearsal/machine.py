# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One machine of the twin: its NICs, and the network that it starts with."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from dataclasses import replace

from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.model import Nic, Node
from pve_rehearsal.rehearsal import disks
from pve_rehearsal.rehearsal.addresses import Subnets, login_address, main_address, parsed
from pve_rehearsal.rehearsal.cabling import MTU, Cabling
from pve_rehearsal.rehearsal.interfaces import VARIABLE, Address, Interfaces, Item
from pve_rehearsal.rehearsal.model import Host, Note

MOST_NICS = 14
_WITH_BRIDGES = ("pve_guests", "pve_guest_defaults", "pve_guest_containers", "pve_guest_vms", "pve_sdn_zones")


def listed(host: Host, source: str = "values") -> list[Item]:
    """pve_network_interfaces for NICs that have the listed names, on a network without DHCP."""
    items = [dict(one) for one in getattr(host, source).get(VARIABLE, ())] if host.group == "pve" else []
    placed = any(parsed(text) == main_address(host) for one in items for text in one.get("addresses") or ())
    for item in items:
        item.pop("match", None)
        item.pop("pin", None)
        if item.get("method6") == "dhcp":
            del item["method6"]
        if item.get("method") == "dhcp":
            del item["method"]
            if not placed:
                subnet = Subnets([host]).of(ipaddress.ip_interface(main_address(host)))
                item["addresses"] = [f"{main_address(host)}/{subnet.net.prefixlen}", *(item.get("addresses") or ())]
                spare = next(one for one in (subnet.net[-2], subnet.net[1]) if one != main_address(host))
                item["gateway"] = str([*subnet.answering, spare][0])
                placed = True
    return items


def _bridges(value: object) -> Iterator[str]:
    """The values of `bridge` at any depth."""
    if isinstance(value, Mapping):
        yield from [value["bridge"]] if isinstance(value.get("bridge"), str) else ()
        value = list(value.values())
    for one in value if isinstance(value, list) else ():
        yield from _bridges(one)


class Machine:
    """A host in all versions of the inventory that have it."""

    def __init__(self, versions: list[Host], subnets: Subnets) -> None:
        self.versions, self.subnets, self.host = versions, subnets, versions[0]
        self.all = [Interfaces(listed(one)) for one in versions]
        self.first = self.all[0]
        self.invented: list[Address] = []
        for later in self.all[1:]:
            self.first.reserved |= {*later.items, *(name for one in later.items.values() for name in later.lower(one))}
        for address in subnets.wanted(self.host, [own.ip for _name, own in self.first.addresses()]):
            self._provide(address)
        for host, later in zip(versions[1:], self.all[1:], strict=True):
            has = [own.ip for one in (self.first, later) for _name, own in one.addresses()]
            for address in subnets.wanted(host, has):
                # Another address in a network that the machine has is rather a mistake
                if not any(one in subnets.of(ipaddress.ip_interface(address)).net for one in has):
                    self._provide(address)
        self.first.complete()
        self.bridges = self._provide_bridges()
        for later in self.all[1:]:
            later.items = self.first.items | later.items
            later.complete()

    def _provide_bridges(self) -> list[str]:
        """Those that guests use, and that no version defines."""
        values = [host.values for host in self.versions if host.group == "pve"]
        used = _bridges([one.get(variable) for one in values for variable in _WITH_BRIDGES])
        known = {name for one in self.all for name in one.items}
        known |= {vnet.get("vnet", vnet.get("name")) for one in values for vnet in one.get("pve_sdn_vnets", ())}
        missing = [name for name in dict.fromkeys(used) if name not in known]
        for name in missing:
            self.first.grant({"name": name, "type": "bridge", "bridge_ports": [self.first.new_nic()]})
            self.first.complete()
        return missing

    def _provide(self, address: Address) -> None:
        """An address that the first version expects. A later one may tell where it is."""
        for later in self.all[1:]:
            if name := later.holder(address):
                later.reserved |= {*self.first.items}
                later.complete()
                for one in later.chain(name):
                    if one not in self.first.items:
                        self.first.grant(later.items[one])
                if self.first.holder(address):
                    return
        subnet = self.subnets.of(ipaddress.ip_interface(address))
        item: Item = {
            "name": self.first.new_nic(),
            "addresses": [f"{address}/{subnet.net.prefixlen}"],
            "mtu": subnet.mtu,
        }
        if address == main_address(self.host):
            if not self.first.with_gateway():
                if not subnet.answering:
                    self.subnets.answer(subnet, self.subnets.free(subnet))
                item["gateway"] = next(map(str, subnet.answering), None)
            # as the installer of Proxmox VE leaves it
            if self.host.group == "pve" and "vmbr0" not in {*self.first.items}:
                self.first.grant({"name": item["name"], "mtu": subnet.mtu})
                item |= {"name": "vmbr0", "bridge_ports": [item["name"]]}
        self.first.grant(item)
        self.invented.append(address)

    def nics(self) -> list[str]:
        """The one to log in through comes first."""
        exits = self.first.exits(str(self.first.holder(login_address(self.host))))
        if not exits:
            raise RackError(f"{self.host.name}: {VARIABLE}: {login_address(self.host)} is on a bridge without ports")
        names = list(dict.fromkeys([exits[0].nic, *(name for one in self.all for name in one.nics())]))
        if len(names) > MOST_NICS:
            raise RackError(
                f"{self.host.name}: {VARIABLE}: {len(names)} NICs, but a machine of the twin can have {MOST_NICS}"
            )
        return names

    def node(self, name: str, cabling: Cabling, *, metal: bool) -> Node:
        host, names = self.host.name, self.nics()
        lags = {nic: bond for one in reversed(self.all) for nic, bond in one.lags().items()}
        nics = [
            Nic(
                cabling.ethernet((host, nic)),
                lag=lags.get(nic),
                native=cabling.native(host, nic),
                mtu=MTU,
                name=nic,
            )
            for nic in names
        ]
        nics[0] = replace(nics[0], address=str(login_address(self.host)))
        needed = [str(self.first.holder(one(self.host))) for one in (login_address, main_address)]
        switch = any(item["type"].startswith("OVS") for one in self.all for item in one.items.values())
        # QEMU's image has these packages, but disables their services
        services = {"corosync": metal and self.host.group == "pve", "openvswitch-switch": switch}
        return Node(
            name,
            nics,
            disks.disks(self.versions),
            memory=2 << 30,
            services=[service for service, needed in services.items() if needed],
            group=str(self.host.group),
            network_file=self.first.file(
                [*needed, *self.first.with_gateway(), *sorted(self.first.granted)], names, vlans=metal
            ),
        )

    def notes(self) -> Iterator[Note]:
        if self.host.group == "pve":
            yield from (Note(self.versions[-1].name, VARIABLE, text) for text in self._assumptions())

    def _assumptions(self) -> Iterator[str]:
        if self.invented:
            networks = ", ".join(str(self.subnets.of(ipaddress.ip_interface(one)).net) for one in self.invented)
            yield f"has no interface in {networks}, so the machine starts with one"
        if main_address(self.host) in self.invented and "vmbr0" in self.first.listed:
            yield "vmbr0 lacks the node's address: a real node that has it there, as after Proxmox's installer, would be cut off"
        yield from (f"has no bridge {name}, so the machine starts with one" for name in self.bridges)
        for item in self.versions[-1].values.get(VARIABLE, ()):
            if item.get("match"):
                yield f"{item['name']} has this name from the start, without `match`"
            if "dhcp" in (item.get("method"), item.get("method6")):
                yield f"{item['name']} does not use DHCP"
        for later in self.all[1:]:
            if early := sorted(self.first.granted & later.listed):
                yield f"the older inventory does not list {', '.join(early)}, which the machine has from the start"
            if new := [name for name in later.nics() if name not in self.first.items]:
                yield f"{', '.join(new)} is new, and taken to exist and to be plugged in"
            gateways = [{one.items[name]["gateway"] for name in one.with_gateway()} for one in (later, self.first)]
            yield from (f"the new gateway {one} is taken to answer" for one in sorted(gateways[0] - gateways[1]))
