# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gives NICs and disks the names that the spec has for them."""

from __future__ import annotations

from pve_rehearsal.rack import disks, network
from pve_rehearsal.rack.model import Node, Spec


def files(spec: Spec, node: Node) -> dict[str, str]:
    """{path: text}. The driver is named, because a bond or bridge has the MAC address of its NIC."""
    found = {
        f"etc/systemd/network/10-rack-{slot}.link": (
            f"[Match]\nDriver=virtio_net\nMACAddress={network.hardware_address(spec, node, slot)}\n"
            f"[Link]\nName={nic.name}\n"
        )
        for slot, nic in enumerate(node.nics)
        if nic.name
    }
    rules = [
        f'ENV{{DEVTYPE}}=="{kind}", ENV{{ID_SERIAL_SHORT}}=="{disks.serial_of(node, index)}", '
        f'SYMLINK+="{disk.link.removeprefix("/dev/")}{suffix}"\n'
        for index, disk in enumerate(node.disks)
        if disk.link
        # ZFS waits for the names of the partitions that it creates
        for kind, suffix in (("disk", ""), ("partition", "-part%n"))
    ]
    return found | ({"etc/udev/rules.d/70-rack-disks.rules": "".join(rules)} if rules else {})
