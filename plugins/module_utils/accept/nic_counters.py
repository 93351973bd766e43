# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The error counters of the NICs (struct rtnl_link_stats64 in linux/if_link.h)."""

from __future__ import annotations

from ..hardware import sysfs
from ..machine.machine import Machine

_NET = "/sys/class/net"
_STATISTICS = (
    "rx_packets",
    "tx_packets",
    "rx_errors",
    "tx_errors",
    "rx_crc_errors",
    "rx_frame_errors",
    "rx_length_errors",
    "rx_over_errors",
    "rx_fifo_errors",
    "rx_missed_errors",
)


def read(machine: Machine) -> dict[str, dict[str, int]]:
    """Return the counters by NIC, without those that cannot be read. The NICs of a container have no device."""
    found, container = {}, machine.container()
    for nic in sysfs.names(machine, _NET):
        if container or machine.path(f"{_NET}/{nic}/device").exists():
            found[nic] = _of_nic(machine, nic)
    return found


def _of_nic(machine: Machine, nic: str) -> dict[str, int]:
    found = {"carrier_changes": sysfs.number(machine, f"{_NET}/{nic}/carrier_changes")}
    for name in _STATISTICS:
        found[name] = sysfs.number(machine, f"{_NET}/{nic}/statistics/{name}")
    return {name: value for name, value in found.items() if value is not None}
