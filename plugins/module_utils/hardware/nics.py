# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""NICs, other interfaces and addresses, from iproute2, /sys and lldpd."""

from __future__ import annotations

import json
import re
import socket
import sys
from collections.abc import Mapping
from typing import Any

from ..core.errors import CliError, NotInstalled, Timeout
from ..interfaces import file, ifupdown, stack
from ..machine.commands import Command
from ..machine.machine import Machine
from . import sysfs

LLDP_NEIGHBORS = Command(("lldpctl", "-f", "json"))
SDN = "/etc/network/interfaces.d/sdn"
LLDP_SOCKET = "/run/lldpd.socket"
PCI_ADDRESS = re.compile(r"[0-9a-f]{4,}:[0-9a-f]{2}:[0-9a-f]{2}\.[0-7]")


def links(machine: Machine) -> list[dict[str, Any]]:
    """All interfaces as iproute2 returns them; empty without iproute2."""
    try:
        return machine.links()
    except (CliError, NotInstalled, Timeout):
        return []


def nics(machine: Machine, links: list[dict[str, Any]], container: bool) -> list[dict[str, Any]]:
    """Interfaces with hardware. In a container, these are its veth devices."""
    neighbors = _neighbors(machine)
    found = []
    for link in links:
        name = link["ifname"]
        hardware = machine.path(f"/sys/class/net/{name}/device").exists()
        if hardware or (container and _kind(link) == "veth"):
            found.append(_nic(machine, link) | {"lldp": neighbors.get(name)})
    return found


def _kind(link: Mapping[str, Any]) -> str | None:
    return link.get("linkinfo", {}).get("info_kind")


def _nic(machine: Machine, link: Mapping[str, Any]) -> dict[str, Any]:
    name = link["ifname"]
    base = f"/sys/class/net/{name}"
    speed = sysfs.number(machine, f"{base}/speed")
    duplex = sysfs.text(machine, f"{base}/duplex")
    carrier = sysfs.flag(machine, f"{base}/carrier")
    functions = sysfs.number(machine, f"{base}/device/sriov_totalvfs")
    slave = link.get("linkinfo", {}).get("info_slave_data", {})
    return {
        "name": name,
        "altnames": link.get("altnames", []),
        "driver": sysfs.target(machine, f"{base}/device/driver") or _kind(link),
        # the slaves of a bond have its address
        "mac": link.get("permaddr") or slave.get("perm_hwaddr") or link.get("address"),
        "current_mac": link.get("address"),
        "pci": _pci(sysfs.real(machine, f"{base}/device")),
        "up": "UP" in link.get("flags", []),
        "carrier": carrier,
        "speed": speed if speed and speed > 0 else None,
        "duplex": duplex if duplex != "unknown" else None,
        "mtu": link.get("mtu"),
        "max_mtu": link.get("max_mtu") or None,
        "master": link.get("master"),
        "virtual_function": machine.path(f"{base}/device/physfn").exists(),
        "sriov": None
        if not functions
        else {"total": functions, "active": sysfs.number(machine, f"{base}/device/sriov_numvfs")},
    }


def _pci(path: str) -> str | None:
    return next(reversed(PCI_ADDRESS.findall(path)), None)


def virtual(links: list[dict[str, Any]], physical: set[str]) -> list[dict[str, Any]]:
    """Bridges, bonds, VLANs and other virtual interfaces. C(lower) has the interfaces below."""
    return [
        {
            "name": link["ifname"],
            "kind": _kind(link),
            "mtu": link.get("mtu"),
            "up": "UP" in link.get("flags", []),
            "master": link.get("master"),
            "lower": sorted(
                {other["ifname"] for other in links if other.get("master") == link["ifname"]}
                | ({link["link"]} if link.get("link") and _kind(link) != "veth" else set())
            ),
        }
        for link in links
        if link["ifname"] not in physical and link.get("link_type") != "loopback"
    ]


def addresses(machine: Machine, links: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """All addresses, except those of the loopback interface that only this machine can reach.

    C(sdn): an SDN zone has the same address on every node.
    """
    zones = _zone_interfaces(sysfs.text(machine, SDN) or "")
    return [
        {
            "interface": link["ifname"],
            "address": info["local"],
            "prefix": info.get("prefixlen"),
            "scope": info.get("scope"),
            "sdn": link["ifname"] in zones,
        }
        for link in links
        for info in link.get("addr_info", [])
        if "local" in info and not (link.get("link_type") == "loopback" and info.get("scope") == "host")
    ]


def configured(machine: Machine) -> list[stack.Outline]:
    """The interfaces in /etc/network/interfaces and the files that it includes, except those of SDN."""
    return stack.of_files(text for path, text in ifupdown.files(machine).items() if path != SDN)


def missing(machine: Machine, links: list[dict[str, Any]]) -> dict[str, str]:
    """A sentence for each NIC that the configured interfaces need and do not have, by its name."""
    names = {link["ifname"] for link in links}
    alternative = {name: link for link in links for name in link.get("altnames", ())}
    cards = [link["ifname"] for link in links if link.get("link_type") == "ether" and not _kind(link)]
    if machine.container():
        cards = [link["ifname"] for link in links if _kind(link) == "veth"]
    outlines = configured(machine)
    ports = {port for one in outlines for port in one["ports"]}
    found = {}
    for name, users in stack.needed_nics(outlines).items() if links else ():
        if name not in names and name not in alternative:
            found[name] = str(stack.missing_nic(name, users, cards))
        # only some releases of ifupdown2 resolve alternative names
        elif name not in names and name in ports and not alternative[name].get("master"):
            real = alternative[name]["ifname"]
            found[name] = f"{name} is not attached to {' or '.join(users)}. It is an alternative name: use {real}"
    return found


def corosync_addresses(machine: Machine) -> list[str]:
    """Those of all links and nodes of the cluster."""
    return re.findall(r"(?m)^\s*ring\d+_addr:\s*(\S+)", sysfs.text(machine, "/etc/corosync/corosync.conf") or "")


def cluster_name(machine: Machine) -> str | None:
    found = re.search(r"(?m)^\s*cluster_name:\s*(\S+)", sysfs.text(machine, "/etc/corosync/corosync.conf") or "")
    return found[1] if found else None


def gateways(machine: Machine) -> list[dict[str, str]]:
    """Default gateways for IPv4. The kernel writes addresses as hexadecimal numbers in the byte order of the CPU."""
    rows = [line.split() for line in (sysfs.text(machine, "/proc/net/route") or "").splitlines()[1:]]
    return [
        {"interface": row[0], "address": socket.inet_ntoa(int(row[2], 16).to_bytes(4, sys.byteorder))}
        for row in rows
        if row[1] == row[7] == "00000000" != row[2]
    ]


def _zone_interfaces(text: str) -> set[str]:
    """VNets and the links between VRFs in the SDN file. Fabrics are also in it, but have individual addresses."""
    return {
        name
        for name, interface in file.parse(text).interfaces.items()
        if {"bridge_ports", "bridge-ports"} & (options := interface.options()).keys()
        or options.get("link-type") == "veth"
    }


def _neighbors(machine: Machine) -> dict[str, dict[str, Any]]:
    """{interface: {switch, port, description, vlan}} from lldpd, if it is running."""
    if not machine.path(LLDP_SOCKET).exists():
        return {}
    try:
        answer = json.loads(sysfs.output(machine, LLDP_NEIGHBORS) or "{}")
    except ValueError:
        return {}
    return parse_lldp(answer)


def parse_lldp(answer: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Parses C(lldpctl -f json), which replaces a list of one item with the item."""
    found = {}
    for entry in _list(answer.get("lldp", {}).get("interface", [])):
        for name, data in entry.items():
            chassis, port = data.get("chassis", {}), data.get("port", {})
            # the key is the name of the system, if it has one
            switch = next(iter(chassis), None) if chassis and "id" not in chassis else None
            inner = chassis.get(switch, chassis) if switch else chassis
            vlans = [int(vlan["vlan-id"]) for vlan in _list(data.get("vlan", [])) if "vlan-id" in vlan]
            found[name] = {
                "switch": switch or _value(inner.get("id")),
                "port": _value(port.get("id")),
                "description": port.get("descr"),
                "vlan": next(iter(vlans), None),
            }
    return found


def _list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]


def _value(value: Any) -> str | None:
    return value.get("value") if isinstance(value, dict) else value
