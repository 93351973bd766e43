# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether what is on the disks of a reinstalled node was that node's."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..ceph.osd.disks import Disk
from ..core.findings import Finding, listed, one_line
from ..hardware.disks import is_on_san
from .file_systems import FileSystem


def doubts(one: FileSystem, held: Sequence[Disk], node: str) -> Iterator[Finding]:
    """C(held): the disks of the item. No other host can reach a local disk, so only a LUN has to name this node."""
    for disk in held:
        hosts = _hosts(disk)
        if others := sorted(hosts - {_short(node)}):
            problem = f"{disk.name} was last used by {listed(others)}, not by {node}"
            yield one.finding("devices", problem, _way_out(one, node))
        elif not hosts and (is_on_san(disk.facts) or disk.multipath):
            problem = f"{disk.name} is a LUN that another host may use, and nothing on it shows that it was {node}'s"
            yield one.finding("devices", problem, _way_out(one, node))


def _hosts(disk: Disk) -> set[str]:
    """A system ID names the owner of a volume group, whoever has changed it last."""
    names = [entry.get("system_id") or entry.get("host") for entry in disk.contents]
    return {_short(name) for name in names if name}


def _short(name: str) -> str:
    return one_line(name).partition(".")[0].lower()


def _way_out(one: FileSystem, node: str) -> str:
    if one.kind == "zfs":
        action = one.consent("force_import")
    elif one.mounted:
        action = f"mount it on {one.path}"
    else:
        action = f"claim it with 'vgchange --addtag {node} {one.name}' on this node, and remove any system ID"
    return f"If no other host uses it, {action}"
