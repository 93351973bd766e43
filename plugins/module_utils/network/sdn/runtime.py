# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What this node really has of the SDN configuration that Proxmox has generated for it.

The API calls a zone available as soon as the interfaces file names its VNets (PVE/Network/SDN/Zones/Plugin.pm of pve-network).
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import asdict
from typing import Any

from ...core.errors import CliError, NotInstalled, Timeout
from ...machine.commands import Command
from ...machine.machine import Machine
from .readings import KINDS, BgpSession, Bridge, DhcpServer, Reading, Router, Tunnel

INTERFACES = "/etc/network/interfaces.d/sdn"
RUNNING = "/etc/pve/sdn/.running-config"
_BGP_SUMMARY = Command(("vtysh", "-c", "show bgp summary json"))
_VTYSH_SECONDS = 20


def read(machine: Machine) -> Iterator[Reading]:
    generated = machine.read(INTERFACES)
    if generated is None:
        return
    yield from _interfaces(machine, generated)
    yield from dhcp_servers(machine)
    if _needs_bgp(machine, generated):
        yield from _bgp(machine)


def as_result(machine: Machine) -> list[dict[str, Any]]:
    """Return the readings for the result of a module."""
    names = {kind: name for name, kind in KINDS.items()}
    return [{"kind": names[type(one)], **asdict(one)} for one in read(machine)]


def applied(machine: Machine, kind: str) -> dict[str, dict[str, Any]]:
    """Return the zones, subnets or other objects of the running configuration, by ID."""
    config = json.loads(machine.read(RUNNING) or "{}")
    return dict((config.get(kind) or {}).get("ids") or {})


def dhcp_servers(machine: Machine) -> Iterator[DhcpServer]:
    """Yield those that have a VNet to serve on this node (PVE/Network/SDN/Dhcp/Dnsmasq.pm)."""
    for name, zone in sorted(applied(machine, "zones").items()):
        is_here = machine.hostname in (zone.get("nodes") or [machine.hostname])
        if is_here and zone.get("dhcp") and any(machine.path(f"/etc/dnsmasq.d/{name}").glob("10-*.conf")):
            unit = f"dnsmasq@{name}"
            yield DhcpServer(name, machine.services([unit])[unit])


def _interfaces(machine: Machine, generated: str) -> Iterator[Bridge | Tunnel]:
    stanzas = dict(re.findall(r"(?m)^iface (\S+).*\n((?:[ \t].*\n?)*)", generated))
    if not stanzas:
        return
    links = {link["ifname"]: link for link in machine.links()}
    for name, options in stanzas.items():
        ports = re.search(r"(?m)^\s*bridge[-_]ports (.*)", options)
        if not ports:
            continue
        yield Bridge(name, _state(links.get(name)))
        for port in ports[1].split():
            if "vxlan-id" in stanzas.get(port, ""):
                yield Tunnel(port, name, _state(links.get(port), master=name))


def _state(link: Mapping[str, Any] | None, master: str = "") -> str:
    """A bridge without guests has no carrier, so only the administrative state counts."""
    if link is None:
        return "missing"
    if "UP" not in link["flags"]:
        return "down"
    if master and link.get("master") != master:
        return "detached"
    return "up"


def _needs_bgp(machine: Machine, generated: str) -> bool:
    """Without FRR, Proxmox still creates the VRF of an EVPN zone. Without SDN objects for it, FRR is the administrator's own."""
    if re.search(r"(?m)^iface vrf_", generated):
        return True
    objects = [*applied(machine, "controllers").values(), *applied(machine, "fabrics").values()]
    if not any(str(one.get("type")).startswith(("evpn", "bgp")) for one in objects):
        return False
    return bool(re.search(r"(?m)^router bgp ", machine.read("/etc/frr/frr.conf") or ""))


def _bgp(machine: Machine) -> Iterator[Router | BgpSession]:
    try:
        families = json.loads(machine.cli.run(_BGP_SUMMARY, timeout=_VTYSH_SECONDS).stdout)
    except NotInstalled:
        yield Router("FRR is not installed")
        return
    except (CliError, Timeout, ValueError):
        yield Router("the BGP daemon of FRR does not answer")
        return
    peers = {}
    for family in families.values():
        if isinstance(family, dict):
            peers.update(family.get("peers", {}))
    members = json.loads(machine.read("/etc/pve/.members") or "{}").get("nodelist", {})
    offline = sorted(name for name, member in members.items() if not member.get("online"))
    by_address = {member.get("ip"): name for name, member in members.items()}
    is_isolated = all(peer["state"] != "Established" for peer in peers.values())
    for address, peer in sorted(peers.items()):
        member = by_address.get(address, "")
        if peer.get("hostname") in members:
            member = peer["hostname"]
        yield BgpSession(address, peer["state"], member, offline, is_isolated)
