# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The network interfaces of the guests on this node. Needs neither quorum nor the API."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator
from dataclasses import dataclass

from ..guest_config.config import GuestConfig
from ..interfaces import vlans
from ..machine.machine import Hangs, Machine, Unreadable

_NODES = "/etc/pve/nodes"
# By the prefix of the device of a running guest (PVE/Network.pm)
_KINDS = {"tap": "VM", "veth": "container"}
_DIRECTORIES = {"tap": "qemu-server", "veth": "lxc"}
_DEVICE = re.compile(r"(tap|veth)(\d+)i(\d+)")


@dataclass(frozen=True)
class Port:
    """C(guest): such as V(VM 140 shop). C(tags): its VLANs. C(untagged): whether it also has traffic without one."""

    guest: str
    bridge: str
    tags: frozenset[int]
    untagged: bool
    running: bool


def read(machine: Machine) -> list[Port]:
    masters = {link["ifname"]: str(link.get("master") or "") for link in machine.links()}
    ports = dict(_plugged(masters))
    # a network fault can block pmxcfs, and its repair must remain possible
    with contextlib.suppress(Hangs, Unreadable):
        ports.update(_configured(machine, set(ports)))
    return list(ports.values())


def _plugged(masters: dict[str, str]) -> Iterator[tuple[str, Port]]:
    """Yield what the kernel's devices tell. They lack the VLANs on a VLAN-aware bridge."""
    for device in masters:
        if not (match := _DEVICE.fullmatch(device)):
            continue
        prefix, vmid, number = match.groups()
        # the firewall puts a bridge of its own in between
        bridge = masters.get(f"fwpr{vmid}p{number}") or masters[device]
        tags: frozenset[int] = frozenset()
        if per_vlan := re.fullmatch(r"(vmbr\d+)v(\d+)", bridge):
            bridge, tags = per_vlan[1], frozenset({int(per_vlan[2])})
        yield device, Port(f"{_KINDS[prefix]} {vmid}", bridge, tags, not tags, running=True)


def _configured(machine: Machine, plugged: set[str]) -> Iterator[tuple[str, Port]]:
    """A VM that is migrating to this node has its devices here, and its configuration still on the other one."""
    running = {device.partition("i")[0] for device in plugged}
    for node in machine.listdir(_NODES):
        for prefix, directory in _DIRECTORIES.items():
            for name in machine.listdir(f"{_NODES}/{node}/{directory}"):
                vmid = name.removesuffix(".conf")
                if vmid.isdecimal() and (node == machine.hostname or f"{prefix}{vmid}" in running):
                    text = machine.read(f"{_NODES}/{node}/{directory}/{name}") or ""
                    yield from _of_guest(prefix, vmid, text, plugged)


def _of_guest(prefix: str, vmid: str, text: str, plugged: set[str]) -> Iterator[tuple[str, Port]]:
    config = GuestConfig.from_file(text).current
    guest = f"{_KINDS[prefix]} {vmid} {config.name}".strip()
    for nic in config.nics.values():
        device = f"{prefix}{vmid}i{nic.slot.removeprefix('net')}"
        yield device, Port(guest, nic.bridge, frozenset(vlans.of_guest(nic.keys)), not nic.tag, device in plugged)
