"""The disks that the contracts of LVM and ZFS write to."""

from __future__ import annotations

from pve_rehearsal.rack.metal import qemu
from pve_rehearsal.rack.rack import Rack


def spare_disks(rack: Rack) -> list[str]:
    """Return the last two disks of the first machine. The caller of the contracts has emptied them."""
    node = rack.spec.nodes[0]
    return [qemu.by_id(node, index) for index in range(len(node.disks))[-2:]]
