# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The volumes that the removal of a guest destroys, and who else uses them.

Proxmox frees every volume that the guest owns, even if another guest has attached it (destroy_vm in PVE/QemuServer.pm,
destroy_lxc_container in PVE/LXC.pm).
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

from ....api.connection import Api
from ....core.changes import Wanted
from ....core.errors import ApiError
from ....core.findings import Finding
from ....node.machine import Machine
from ...volume_ids import VolumeId
from .. import located
from ..goal import GuestGoal
from .journal import Rebuild
from .request import OPTION

_SLOT = re.compile(r"(?:ide|sata|scsi|virtio|efidisk|tpmstate|unused|mp)\d+|rootfs|vmstate")
_FOLDERS = {"qemu": "qemu-server", "lxc": "lxc"}


def owned(api: Api, path: str, vmid: str) -> list[str]:
    """Return the volume IDs that a guest owns, including unused and pending ones. C(path): the guest in the API."""
    found = set()
    for row in api.get(f"{path}/pending"):
        if not _SLOT.fullmatch(row["key"]):
            continue
        for side in ("value", "pending"):
            setting = row.get(side, "")
            if _is_owned(api, located.node_in(path), vmid, setting):
                found.add(_source(setting))
    return sorted(found)


def _is_owned(api: Api, node: str, vmid: str, setting: str) -> bool:
    volume = VolumeId.in_setting(setting)
    if volume:
        return volume.owner == vmid
    source = _source(setting)
    if not re.match(r"[^/:]+:", source) or "media=cdrom" in setting.split(","):
        return False
    # the plugins of other vendors have their own names for volumes
    try:
        rows = api.get(f"/nodes/{node}/storage/{source.partition(':')[0]}/content", vmid=vmid)
    except ApiError:
        return False
    return any(row["volid"] == source for row in rows)


def _source(setting: str) -> str:
    """Return the volume ID or path in the text of a disk or mount point."""
    for pair in setting.split(","):
        key, _equals, value = pair.rpartition("=")
        if key in ("", "file", "volume"):
            return value
    return ""


@dataclass(frozen=True)
class Use:
    """A disk or mount point of an existing guest. C(source): a volume ID or a path."""

    vmid: str
    title: str
    node: str
    slot: str
    source: str


class OtherUsers:
    """Finds the items and guests that need a volume of an old guest, by its ID or by its path on the node."""

    def __init__(self, guest: GuestGoal, api: Api, machine: Machine) -> None:
        self._guest = guest
        self._api = api
        self._machine = machine
        self._paths: dict[tuple[str, str], str] = {}

    def items(self, rebuild: Rebuild, wanted: Sequence[Wanted]) -> Iterator[Finding]:
        for item in wanted:
            for place, entry in self._guest.volumes(item.values):
                for key in ("source", "file", "import_from"):
                    volume = self._volume_at(rebuild, entry.get(key, ""))
                    if volume:
                        problem = f"the rebuild of {rebuild.item.key} would destroy {volume}"
                        yield item.finding(f"{place}.{key}", problem)

    def guests(self, rebuild: Rebuild, leaving: Collection[str]) -> Iterator[Finding]:
        """C(leaving): the VMIDs that this run removes or rebuilds."""
        if not rebuild.volumes:
            return
        for use in self._uses:
            is_path_elsewhere = use.source.startswith("/") and use.node != rebuild.entry.node
            if use.vmid in leaving or is_path_elsewhere:
                continue
            volume = self._volume_at(rebuild, use.source)
            if volume:
                problem = f"it would destroy {volume}, which {use.title} uses as {use.slot}"
                yield rebuild.item.finding(
                    OPTION, problem, "Detach the volume there first, or reassign it to that guest"
                )

    def _volume_at(self, rebuild: Rebuild, source: str) -> str | None:
        if source in rebuild.volumes:
            return source
        if not source.startswith("/"):
            return None
        for volume in rebuild.volumes:
            path = self._path(rebuild.entry.node, volume)
            # a bind mount may be a directory inside a ZFS dataset
            if path and f"{source}/".startswith(f"{path}/"):
                return volume
        return None

    def _path(self, node: str, volume: str) -> str:
        """Return an empty text if Proxmox cannot tell (info in PVE/API2/Storage/Content.pm)."""
        if (node, volume) not in self._paths:
            try:
                about = self._api.get(f"/nodes/{node}/storage/{volume.partition(':')[0]}/content/{volume}")
            except ApiError:
                about = {}
            self._paths[node, volume] = str(about.get("path") or "")
        return self._paths[node, volume]

    @cached_property
    def _uses(self) -> list[Use]:
        """Read the files, which takes no call for each guest, and also covers offline nodes."""
        found = []
        for vmid, row in located.guests(self._api).items():
            text = self._machine.read(f"/etc/pve/nodes/{row['node']}/{_FOLDERS[row['type']]}/{vmid}.conf") or ""
            current = text.partition("\n[")[0]
            for line in current.splitlines():
                slot, _colon, setting = line.partition(":")
                if _SLOT.fullmatch(slot) and not slot.startswith("unused"):
                    found.append(Use(vmid, located.title(row), row["node"], slot, _source(setting.strip())))
        return found
