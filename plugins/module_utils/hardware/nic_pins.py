# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""systemd link files that keep the names of NICs, which another kernel, driver or systemd may choose differently.

Directory, prefix and format: PVE::CLI::pve_network_interface_pinning. The reasons: pve-docs, pve-network.adoc.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..machine.files import write
from ..machine.machine import Machine
from . import nics, sysfs

DIRECTORY = "/usr/local/lib/systemd/network"
_RULES = (
    *(f"{base}/systemd/network/*.link" for base in ("etc", "run", "usr/local/lib", "usr/lib")),
    "etc/udev/rules.d/*.rules",
)
# The kernel's own names would clash during the boot, and those made of the MAC address cannot change
_UNSUITABLE = re.compile(r"(eth|usb|wlan)\d+|enx[0-9a-f]{12}")
# NET_ADDR_RANDOM, include/uapi/linux/netdevice.h
_RANDOM = 1


def link_file(mac: str, name: str, altnames: Sequence[str] = ()) -> str:
    alternatives = "".join(f"AlternativeName={one}\n" for one in altnames)
    return f"[Match]\nMACAddress={mac}\nType=ether\n\n[Link]\nName={name}\n{alternatives}"


def pin(machine: Machine, *, check: bool = False) -> list[str]:
    """Pins all NICs that have no rule yet under their present names. Returns these."""
    if machine.container() or not any(machine.path("/sys/class/net").glob("*/device")):
        return []
    links = machine.links()
    ethernet = {link["ifname"]: link for link in links if link.get("link_type") == "ether"}
    cards = [nic for nic in nics.nics(machine, links, container=False) if nic["name"] in ethernet and nic["mac"]]
    macs = [nic["mac"].lower() for nic in cards]
    rules = _rules(machine)
    due = [
        nic
        for nic in cards
        if _identifiable(machine, nic, macs)
        and not _mentioned(nic, rules, macs)
        and not _has_link_file(machine, ethernet[nic["name"]])
    ]
    for nic in () if check else due:
        machine.path(DIRECTORY).mkdir(parents=True, exist_ok=True)
        write(machine.path(_path(nic)), link_file(nic["mac"].lower(), nic["name"], nic["altnames"]), 0o644)
    return [nic["name"] for nic in due]


def _path(nic: Mapping[str, Any]) -> str:
    """With 50-pmx, pve-manager's virtual-function-pinning-helper would rename the virtual functions of the card."""
    number = 51 if nic["sriov"] and nic["sriov"]["active"] else 50
    return f"{DIRECTORY}/{number}-pmx-{nic['name']}.link"


def _rules(machine: Machine) -> dict[str, str]:
    """{path: text without comments} of all files that may name a NIC."""
    paths = [f"/{path.relative_to(machine.root)}" for pattern in _RULES for path in machine.root.glob(pattern)]
    return {path: re.sub(r"(?m)^\s*[#;].*$", "", sysfs.text(machine, path) or "") for path in paths}


def _identifiable(machine: Machine, nic: Mapping[str, Any], macs: Sequence[str]) -> bool:
    """Whether its MAC address finds this NIC, and no other, at the next boot."""
    random = sysfs.number(machine, f"/sys/class/net/{nic['name']}/addr_assign_type") == _RANDOM
    lasting = nic["pci"] and not (random or nic["virtual_function"] or _UNSUITABLE.fullmatch(nic["name"]))
    return bool(lasting) and macs.count(nic["mac"].lower()) == 1


def _mentioned(nic: Mapping[str, Any], rules: Mapping[str, str], macs: Sequence[str]) -> bool:
    """Whether a rule has its address or gives its name. The pin of a card that was replaced does not count."""
    named = re.compile(rf'(?m)^\s*Name\s*=\s*{re.escape(nic["name"])}\s*$|\bNAME:?="{re.escape(nic["name"])}"')
    for path, text in rules.items():
        replaced = path == _path(nic) and "MACAddress=" in text and not any(mac in text.lower() for mac in macs)
        if not replaced and (nic["mac"].lower() in text.lower() or named.search(text)):
            return True
    return False


def _has_link_file(machine: Machine, link: Mapping[str, Any]) -> bool:
    """Whether udev has applied another file than its default. Only the first one that matches counts, so a pin could hide it."""
    record = sysfs.text(machine, f"/run/udev/data/n{link.get('ifindex')}") or ""
    applied = re.search(r"^E:ID_NET_LINK_FILE=(.+)$", record, re.MULTILINE)
    return applied is not None and not applied[1].endswith("/99-default.link") and machine.path(applied[1]).exists()
