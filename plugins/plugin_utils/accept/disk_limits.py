# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The speed that a kind of device has to reach, whatever the others do. docs/accept.md has the sources."""

from __future__ import annotations

from collections.abc import Collection

from ...module_utils.accept import disk_targets
from .cables import segments
from .model import Data, Limits, Node, Rack

TITLES = {"nvme": "NVMe", "ssd": "SSD", "hdd": "HDD"}
_POOL_HDD_MIB, _POOL_SSD_MIB = 15, 100
# A quarter of the link, which also carries the replicas
_POOL_MIB_PER_GBIT = 30
_GBIT = 1000


def medium(node: Node, measured: Data) -> str:
    """Return the key of TITLES for a result of accept_disks. An unknown device gets the limit of a hard disk."""
    if measured["method"] == "osd":
        return _of_osd(node, measured)
    if "medium" in measured:
        return str(measured["medium"])
    if measured["kind"].endswith("HDD"):
        return "hdd"
    return _slowest(node, [measured["name"]])


def _slowest(node: Node, names: Collection[str]) -> str:
    media = [disk_targets.medium(disk) for disk in node.seen["disks"] if disk["name"] in names]
    return max(media, key=disk_targets.MEDIA.index, default="hdd")


def _of_osd(node: Node, osd: Data) -> str:
    """The class comes first, because a RAID controller may show an SSD as rotational. Ceph gives NVMe the class ssd."""
    device_class = osd["kind"].split()[0]
    if device_class in ("hdd", "nvme"):
        return str(device_class)
    found = _slowest(node, osd.get("devices", "").split(","))
    is_solid = device_class == "ssd" or osd.get("rotational") is False
    if found == "hdd" and is_solid:
        return "ssd"
    return found


def latency_ms(limits: Limits, kind: str, method: str) -> float:
    """Return the highest median for a medium. A file system may write its journal, too."""
    limit = {"nvme": limits.disk_nvme_ms, "ssd": limits.disk_ssd_ms, "hdd": limits.disk_hdd_ms}[kind]
    return 2 * limit if method == "file" else limit


def pool_mib(rack: Rack, media: Collection[str]) -> float:
    """Return the lowest throughput of a pool on OSDs of these media."""
    if rack.settings.limits.pool_mib is not None:
        return rack.settings.limits.pool_mib
    if not media or "hdd" in media:
        return _POOL_HDD_MIB
    return min(_POOL_SSD_MIB, _POOL_MIB_PER_GBIT * _ceph_mbit(rack) / _GBIT)


def _ceph_mbit(rack: Rack) -> int:
    """Return the speed of the slowest link that Ceph may use. Less than 1 Gbit/s is no excuse."""
    of_ceph = [one for one in segments.of_nodes(rack) if {"ceph_public", "ceph_cluster"} & set(one.purposes)]
    speeds = []
    for segment in of_ceph or segments.of_nodes(rack):
        for node in rack.ceph_nodes:
            for port in segment.ports.get(node.name, ()):
                speeds.append(node.seen["nics"].get(port.nic, {}).get("speed") or _GBIT)
    return max(min(speeds, default=_GBIT), _GBIT)
