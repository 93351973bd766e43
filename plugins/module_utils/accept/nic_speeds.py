# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The speeds that a NIC, its switch port and its PCIe slot are able to reach, in Mbit/s."""

from __future__ import annotations

import re
from typing import Any

from ..hardware import sysfs
from ..machine.commands import Command
from ..machine.machine import Machine

_SETTINGS = Command(("ethtool",), ("nic",))


def read(machine: Machine, nic: str) -> dict[str, Any]:
    """C(common_speed) is the highest that both ends advertise. What the driver does not tell is None."""
    text = sysfs.output(machine, _SETTINGS, nic=nic) or ""
    common = _modes(text, "Advertised") & _modes(text, "Link partner advertised")
    return {
        "max_speed": max(_modes(text, "Supported"), default=None),
        "common_speed": max(common, default=None),
        "pcie": _pcie(machine, nic, "current"),
        "max_pcie": _pcie(machine, nic, "max"),
    }


def _modes(text: str, heading: str) -> set[int]:
    # the list goes on until the colon of the next heading
    section = re.search(rf"{heading} link modes:([^:]*)", text)
    if section is None:
        return set()
    return {int(speed) for speed in re.findall(r"(\d+)base\S*/(?:Full|Half)", section[1])}


def _pcie(machine: Machine, nic: str, which: str) -> dict[str, Any] | None:
    prefix = f"/sys/class/net/{nic}/device/{which}_link"
    lanes = sysfs.number(machine, f"{prefix}_width")
    rate = re.match(r"([\d.]+) GT/s", sysfs.text(machine, f"{prefix}_speed") or "")
    if not lanes or rate is None:
        return None
    transfers = float(rate[1])
    # PCIE_SPEED2MBS_ENC in drivers/pci/pci.h
    encoding = 8 / 10 if transfers < 8 else 128 / 130
    return {"title": f"x{lanes} at {transfers:g} GT/s", "mbit": round(lanes * transfers * 1000 * encoding)}
