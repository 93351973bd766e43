# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From the versions of an inventory, the older one first, to the rack that all of them can run on."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from pve_rehearsal.rack import network, real_repository
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.model import Spec
from pve_rehearsal.rack.spec import proxmox_for
from pve_rehearsal.rehearsal import disks
from pve_rehearsal.rehearsal.addresses import Subnets, login_address, main_address, parsed
from pve_rehearsal.rehearsal.cabling import Cabling, guests
from pve_rehearsal.rehearsal.interfaces import VARIABLE
from pve_rehearsal.rehearsal.machine import Machine
from pve_rehearsal.rehearsal.model import Host, Note

CONTROLLER = "rehearsal_controller_address"


@dataclass(frozen=True)
class Twin:
    """routes: commands of `ip` for the rack's router."""

    spec: Spec
    routes: list[str]
    notes: list[Note]


def _has_tag(value: object) -> bool:
    """Whether a NIC at any depth has a VLAN tag, as a mapping or in Proxmox's text form."""
    if isinstance(value, Mapping):
        return any(value.get(key) for key in ("tag", "trunks", "vlan")) or _has_tag(list(value.values()))
    if isinstance(value, list):
        return any(map(_has_tag, value))
    return isinstance(value, str) and bool(re.search("(^|,)(tag|trunks)=", value))


def _uses_vlans(host: Host) -> bool:
    if any(zone.get("type") in ("vlan", "qinq") for zone in host.values.get("pve_sdn_zones", ())):
        return True
    return _has_tag([value for variable, value in host.values.items() if variable.startswith("pve_guest")])


def _needs_kernel(machines: list[Machine]) -> Iterator[str]:
    for machine in machines:
        tagged = any(map(_uses_vlans, machine.versions))
        for interfaces in machine.all:
            names = [*interfaces.needs_kernel(), *(interfaces.vlan_aware() if tagged else ())]
            yield from (f"{machine.host.name}: {VARIABLE}[{name}]" for name in names)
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


def _routes(spec: Spec, cabling: Cabling, machines: dict[str, Machine], controller: str | None) -> Iterator[str]:
    source = f" src {controller}" if controller else ""
    if controller:
        yield f"address add {controller}/32 dev lo"
        for one in spec.networks:
            nets = dict.fromkeys(ipaddress.ip_interface(own).network for own in one.own if ":" not in own)
            yield from (f"route replace {net} dev {network.bridge(spec, one.name)}{source}" for net in nets)
    for net, host in cabling.routed.items():
        if ":" not in net and login_address(machines[host].host) not in ipaddress.ip_network(net):
            yield f"route replace {net} via {login_address(machines[host].host)}{source}"


def _controller(hosts: list[Host]) -> str | None:
    for host in hosts:
        if (text := host.others.get(CONTROLLER)) is not None:
            if not isinstance(parsed(text), ipaddress.IPv4Address) or "/" in text:
                raise RackError(f"{host.name}: {CONTROLLER}: expected an IPv4 address, found {text!r}")
            return text
    return None


def _versions(inventories: list[list[Host]]) -> dict[str, list[Host]]:
    """By the first name of each machine. A host that takes the address of one that is gone is the same machine."""
    found: dict[str, list[Host]] = {}
    for hosts in inventories:
        gone = {main_address(one[0]): name for name, one in found.items() if name not in {host.name for host in hosts}}
        for host in hosts:
            name = host.name if host.name in found else gone.get(main_address(host), host.name)
            found.setdefault(name, []).append(host)
    return found


def derive(name: str, inventories: list[list[Host]], release: str, backend: str | None = None) -> Twin:
    """`backend`: by default containers, if they suffice."""
    used = [[host for host in hosts if host.group] for hosts in inventories]
    everyone = [host for hosts in used for host in hosts]
    subnets = Subnets(everyone)
    versions = _versions(used)
    machines = {name: Machine(hosts, subnets) for name, hosts in versions.items()}
    cabling = Cabling(subnets)
    for hosts in used:
        for key, machine in machines.items():
            for version, interfaces in zip(machine.versions, machine.all, strict=True):
                if any(version is one for one in hosts):
                    cabling.add(key, interfaces)
        for host in hosts:
            cabling.add_guests(host)
        cabling.fix()

    reason = next(_needs_kernel(list(machines.values())), None)
    if reason and backend == "container":
        raise RackError(f"{reason}: containers have no bonds, VLANs or Open vSwitch. Leave out the backend.")
    backend = backend or ("metal" if reason else "container")
    first = subnets.of(ipaddress.ip_interface(login_address(everyone[0])))
    for host in everyone:
        for text in (one["address"] for one in host.values.get("pve_network_confirm_pings", ())):
            subnets.answer(((address := parsed(text)) and subnets.find(address)) or first, text)
    names = _node_names(list(machines))
    nodes = [machine.node(names[host], cabling, metal=backend == "metal") for host, machine in machines.items()]
    networks = cabling.networks(first, [(host, nic) for host, one in machines.items() for nic in one.nics()])
    zfs = backend == "metal" and any(map(disks.has_zfs, everyone))
    notes = [note for machine in machines.values() for note in machine.notes()]
    notes += [
        Note(one.name, "", "has no machine") for one in inventories[-1] if not one.group and one.name != "localhost"
    ]
    # The installation takes most of the time in QEMU. All machines have one image, and a node cannot be renamed.
    named = (
        host.group == "pve" and host.values.get("pve_host_name") == names[key] for key, (host, *_) in versions.items()
    )
    installed = backend == "metal" and all(named)
    spec = Spec(name, release, networks, nodes, backend, installed=installed, zfs=zfs, proxmox=proxmox_for(release))
    real_repository.check(spec, has_ceph=any(host.values.get("pve_ceph_osds") for host in everyone))
    return Twin(spec, list(_routes(spec, cabling, machines, _controller(used[-1]))), notes)
