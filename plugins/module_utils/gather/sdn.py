# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The packages that a node has for SDN, so that a new node gets them, too."""

from __future__ import annotations

import re

from ..machine.machine import Machine
from .resources import Found

_FRR = ("frr", "frr-pythontools")
# A file in /etc/pve/sdn, a line in it, and the packages that this line requires
_NEEDS = (
    ("zones.cfg", r"\s+dhcp\s+dnsmasq", ("dnsmasq",)),
    ("controllers.cfg", r"\w+:", _FRR),
    ("fabrics.cfg", r"(openfabric|ospf|bgp)_fabric:", _FRR),
    ("fabrics.cfg", r"wireguard_fabric:", ("wireguard-tools",)),
)
# pve_host_packages replaces this default for new nodes
_DEFAULTS = ("postfix", "open-iscsi", "chrony")


def packages(machine: Machine, found: Found) -> None:
    """Only installed packages are listed, so that the inventory changes nothing."""
    needed: set[str] = set()
    for file, line, names in _NEEDS:
        if re.search(f"(?m)^{line}", machine.read(f"/etc/pve/sdn/{file}") or ""):
            needed.update(names)
    if not needed:
        return
    installed = [name for name, version in machine.packages(sorted({*needed, *_DEFAULTS})).items() if version]
    if needed.intersection(installed):
        found.add("pve_host_packages", installed)
