# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From the versions of an inventory, the older one first, to the rack that all of them can run on."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

from rack import network
from rack.errors import RackError
from rack.model import Nic, Node, Spec

from rehearsal import disks
from rehearsal.addresses import Subnets, login_address, main_address, parsed
from rehearsal.cabling import Cabling, guests
from rehearsal.interfaces import VARIABLE, Address, Interfaces, Item
from rehearsal.model import Host, Note

MOST_NICS = 14
PORT_MTU = 9216
CONTROLLER = "rehearsal_controller_address"


@dataclass(frozen=True)
class Twin:
    """nodes: {inventory name: name in the rack}. routes: commands of `ip` for the rack's router."""

    spec: Spec
    nodes: dict[str, str]
    routes: list[str]
    notes: list[Note]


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
                item |= {"gateway": str(subnet.answering[0])} if subnet.answering else {}
                placed = True
    return items


class _Machine:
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
        self.first.complete()
        for later in self.all[1:]:
            later.items = {name: self.first.items[name] for name in self.first.items} | later.items
            later.complete()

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

    def node(self, name: str, cabling: Cabling) -> Node:
        host, names = self.host.name, self.nics()
        lags = {nic: bond for one in reversed(self.all) for nic, bond in one.lags().items()}
        nics = [
            Nic(
                cabling.ethernet((host, nic)),
                lag=lags.get(nic),
                native=cabling.native(host, nic),
                mtu=PORT_MTU,
                name=nic,
            )
            for nic in names
        ]
        nics[0] = replace(nics[0], address=str(login_address(self.host)))
        needed = [str(self.first.holder(one(self.host))) for one in (login_address, main_address)]
        switch = any(item["type"].startswith("OVS") for one in self.all for item in one.items.values())
        return Node(
            name,
            nics,
            disks.disks(self.versions),
            memory=2 << 30,
            services=["openvswitch-switch"] if switch else [],
            group=str(self.host.group),
            network_file=self.first.file([*needed, *self.first.with_gateway(), *sorted(self.first.granted)], names),
        )

    def notes(self) -> Iterator[Note]:
        if self.invented and self.host.group == "pve":
            networks = ", ".join(str(self.subnets.of(ipaddress.ip_interface(one)).net) for one in self.invented)
            yield Note(self.host.name, VARIABLE, f"has no interface in {networks}, so the machine starts with one")
        for item in self.versions[-1].values.get(VARIABLE, ()) if self.host.group == "pve" else ():
            if item.get("match"):
                yield Note(self.host.name, VARIABLE, f"{item['name']} has this name from the start, without `match`")
            if "dhcp" in (item.get("method"), item.get("method6")):
                yield Note(self.host.name, VARIABLE, f"{item['name']} does not use DHCP")


def _needs_kernel(machines: list[_Machine]) -> Iterator[str]:
    for machine in machines:
        for interfaces in machine.all:
            yield from (f"{machine.host.name}: {VARIABLE}[{name}]" for name in interfaces.needs_kernel())
        for host in machine.versions:
            if any(one.get("vlan") for one in host.values.get("pve_networks", {}).values()) and any(guests(host)):
                yield f"{host.name}: pve_networks"
            yield from (f"{host.name}: pve_guests[{one['name']}].vlan" for one in guests(host) if one.get("vlan"))


def _node_names(hosts: list[str]) -> dict[str, str]:
    names: dict[str, str] = {}
    for number, host in enumerate(hosts, 1):
        name = re.sub("[^a-z0-9]+", "-", host.lower().partition(".")[0])[:20].strip("-")
        names[host] = name if name[:1].isalpha() and name not in names.values() else f"machine-{number}"
    return names


def _routes(spec: Spec, cabling: Cabling, machines: dict[str, _Machine], controller: str | None) -> Iterator[str]:
    source = f" src {controller}" if controller else ""
    if controller:
        yield f"address add {controller}/32 dev lo"
        for one in spec.networks:
            nets = dict.fromkeys(ipaddress.ip_interface(own).network for own in one.own if ":" not in own)
            yield from (f"route replace {net} dev {network.bridge(spec, one.name)}{source}" for net in nets)
    for net, host in cabling.routed.items():
        if ":" not in net:
            yield f"route replace {net} via {login_address(machines[host].host)}{source}"


def _controller(hosts: list[Host]) -> str | None:
    for host in hosts:
        if (text := host.others.get(CONTROLLER)) is not None:
            if not isinstance(parsed(text), ipaddress.IPv4Address) or "/" in text:
                raise RackError(f"{host.name}: {CONTROLLER}: expected an IPv4 address, found {text!r}")
            return text
    return None


def derive(name: str, inventories: list[list[Host]], release: str, backend: str | None = None) -> Twin:
    """`backend`: by default containers, if they suffice."""
    used = [[host for host in hosts if host.group] for hosts in inventories]
    everyone = [host for hosts in used for host in hosts]
    subnets = Subnets(everyone)
    machines = {
        host: _Machine([one for one in everyone if one.name == host], subnets)
        for host in dict.fromkeys(one.name for one in everyone)
    }
    cabling = Cabling(subnets)
    for hosts in used:
        for host in hosts:
            machine = machines[host.name]
            cabling.add(host.name, machine.all[[id(one) for one in machine.versions].index(id(host))])
        for host in hosts:
            cabling.add_guests(host)
        cabling.fix()

    reason = next(_needs_kernel(list(machines.values())), None)
    if reason and backend == "container":
        raise RackError(f"{reason}: containers have no bonds, VLANs or Open vSwitch. Leave out the backend.")
    backend = backend or ("metal" if reason else "container")
    first = subnets.of(ipaddress.ip_interface(login_address(everyone[0])))
    for host in everyone:
        for text in host.values.get("pve_network_confirm_pings", ()):
            subnets.answer(((address := parsed(text)) and subnets.find(address)) or first, text)
    names = _node_names(list(machines))
    nodes = [machine.node(names[host], cabling) for host, machine in machines.items()]
    networks = cabling.networks(first, [(host, nic) for host, one in machines.items() for nic in one.nics()])
    zfs = backend == "metal" and any(map(disks.has_zfs, everyone))
    notes = [note for host in used[-1] for note in machines[host.name].notes()]
    notes += [
        Note(one.name, "", "has no machine") for one in inventories[-1] if not one.group and one.name != "localhost"
    ]
    spec = Spec(name, release, networks, nodes, backend, zfs=zfs)
    return Twin(spec, names, list(_routes(spec, cabling, machines, _controller(used[-1]))), notes)
