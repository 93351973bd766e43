# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Network devices: the NIC that an interface refers to, and the systemd link files that pin its name.

Directory, prefix and format of the link files: PVE::CLI::pve_network_interface_pinning.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ..core.findings import Finding
from ..core.parsers import read_mac
from ..hardware.nic_pins import DIRECTORY, link_file
from ..interfaces import terms
from ..machine.machine import Machine

# PVE::IPRoute2 ip_link_is_physical accepts devices without a kind; containers have these for NICs
CONTAINER_NICS = ("veth", "macvlan", "ipvlan")


@dataclasses.dataclass(frozen=True)
class Device:
    """A network device with its permanent C(mac), and the C(pci) address of its card, if any."""

    name: str
    mac: str
    kind: str | None
    pci: str | None
    ether: bool
    mtu: int = 1500
    addresses: tuple[str, ...] = ()
    altnames: tuple[str, ...] = ()

    @property
    def physical(self) -> bool:
        container_nic = self.kind in CONTAINER_NICS and bool(terms.NIC.fullmatch(self.name))
        return self.ether and (self.kind is None or container_nic)


def devices(machine: Machine) -> dict[str, Device]:
    return {link["ifname"]: _device(machine, link) for link in machine.links()}


def _device(machine: Machine, link: Mapping[str, Any]) -> Device:
    info = link.get("linkinfo") or {}
    permanent = (info.get("info_slave_data") or {}).get("perm_hwaddr") or link.get("permaddr")
    device = machine.path(f"/sys/class/net/{link['ifname']}/device")
    # a virtio NIC is below the PCI device that counts
    parts = str(device.resolve()).split("/") if device.exists() else []
    pci = [part for part in parts if re.fullmatch(r"[0-9a-f]{4}:[0-9a-f]{2}:[0-9a-f]{2}\.[0-7]", part)]
    return Device(
        link["ifname"],
        (permanent or link.get("address") or "").lower(),
        info.get("info_kind"),
        pci[-1] if pci else None,
        link.get("link_type") == "ether",
        link.get("mtu", 1500),
        tuple(one["local"] for one in link.get("addr_info", []) if "local" in one),
        tuple(link.get("altnames", ())),
    )


def resolve_matches(
    config: Sequence[Mapping[str, Any]], known: Mapping[str, Device]
) -> tuple[list[dict[str, Any]], list[Finding], dict[str, Device]]:
    """Finds the NICs that C(match) selects.

    Returns C(config) with the actual names, findings, and the renames as {new name: device}. Without C(pin), an item gets the
    current name of its NIC, and so do all references to it.
    """
    findings: list[Finding] = []
    names: dict[str, str] = {}
    renames: dict[str, Device] = {}
    for item in config:
        match = item.get("match")
        if not match:
            continue
        key, value = next(
            (key, (read_mac(value) if key == "mac" else str(value)).lower()) for key, value in match.items() if value
        )
        fitting = [device for device in known.values() if device.physical and getattr(device, key) == value]
        if len(fitting) != 1:
            nics = ", ".join(f"{one.name} {getattr(one, key)}" for one in known.values() if one.physical) or "none"
            problem = f"{len(fitting) or 'no'} NIC{'s' if fitting else ''} with {key} '{value}'"
            findings.append(Finding(f"[{item['name']}].match", problem, f"NICs of this host: {nics}"))
        elif item.get("pin"):
            renames[item["name"]] = fitting[0]
        elif fitting[0].name != item["name"]:
            names[item["name"]] = fitting[0].name
    for name, device in renames.items():
        holder = known.get(name)
        if holder and holder.name != device.name and holder.name not in {other.name for other in renames.values()}:
            problem = f"'{name}' is already the name of another device ({holder.mac or holder.kind})"
            findings.append(Finding(f"[{name}].name", problem))
    return [terms.renamed(item, names) for item in config], findings, renames


def plan_link_files(renames: Mapping[str, Device], root: Path = Path("/")) -> dict[str, tuple[str, str | None]]:
    """{path: (text before, text after)} of changed link files. Before is empty for a new file, after is None for a removed one.

    Files that give the same card another name are removed, including those with the prefix of older releases.
    """
    directory = root / DIRECTORY.lstrip("/")
    present = {path.name: path.read_text() for path in sorted(directory.glob("5[01]-p*-*.link"))}
    changes: dict[str, tuple[str, str | None]] = {}
    for name, device in renames.items():
        own = f"50-pmx-{name}.link"
        for file, text in present.items():
            mac = re.search(r"^MACAddress=(\S+)$", text, re.MULTILINE)
            named = re.fullmatch(r"5[01]-(?:pmx|pve)-(.+)\.link", file)
            if file != own and named and (named.group(1) == name or (mac and mac.group(1).lower() == device.mac)):
                changes[f"{DIRECTORY}/{file}"] = (text, None)
        if present.get(own) != link_file(device.mac, name):
            changes[f"{DIRECTORY}/{own}"] = (present.get(own, ""), link_file(device.mac, name))
    return changes
