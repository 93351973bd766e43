# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The volumes that the removal of a guest destroys, and who else uses them.

Proxmox frees every volume that the guest owns, even if another guest has attached it (destroy_vm in PVE/QemuServer.pm,
destroy_lxc_container in PVE/LXC.pm).
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

from ...api.connection import Api
from ...core.changes import Change
from ...core.errors import ApiError
from ...core.findings import Finding
from ...node.machine import Machine
from .. import in_use
from ..cluster import KINDS
from ..volume_ids import VolumeId
from . import located, moving
from .defined_storages import shared_storages
from .fields import Part
from .slots import given

HINT = "Detach the volume there first, or reassign it to that guest"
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
    """A disk or mount point of a guest. C(source): a volume ID or a path. C(node): empty if it is not chosen yet."""

    vmid: str
    title: str
    node: str
    slot: str
    source: str


@dataclass(frozen=True)
class Owner:
    """A guest that is about to be destroyed, with the IDs of its volumes."""

    node: str
    volumes: Collection[str]


class OtherUsers:
    """Finds the guests that need a volume of another guest, by its ID or by its path on the node."""

    def __init__(self, api: Api, machine: Machine) -> None:
        self._api = api
        self._machine = machine
        self._paths: dict[tuple[str, str], str] = {}

    def losses(self, owner: Owner, uses: Iterable[Use]) -> Iterator[str]:
        """Describe each of these uses that would lose its volume."""
        for use in uses:
            volume = self.volume_at(owner, use.source)
            if volume and (use.node in ("", owner.node) or volume.partition(":")[0] in self._shared_storages):
                yield f"would destroy {volume}, which {use.title} uses as {use.slot}"

    @cached_property
    def _shared_storages(self) -> set[str]:
        return shared_storages(self._api)

    def volume_at(self, owner: Owner, source: str) -> str | None:
        if source in owner.volumes:
            return source
        if not source.startswith("/"):
            return None
        for volume in owner.volumes:
            path = self._path(owner.node, volume)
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
    def uses(self) -> list[Use]:
        """Read the files, which takes no call for each guest, and also covers offline nodes."""
        found: list[Use] = []
        # the controller may be a node of another cluster
        if self._api.host:
            return found
        for vmid, row in located.guests(self._api).items():
            text = self._machine.read(f"/etc/pve/nodes/{row['node']}/{_FOLDERS[row['type']]}/{vmid}.conf") or ""
            for line in _without_snapshots(text):
                slot, _colon, setting = line.partition(":")
                if _SLOT.fullmatch(slot) and not slot.startswith("unused"):
                    found.append(Use(vmid, located.title(row), row["node"], slot, _source(setting.strip())))
        return found


def _without_snapshots(config: str) -> Iterator[str]:
    """Return the lines of the current and the pending configuration."""
    counts = True
    for line in config.splitlines():
        if line.startswith("["):
            counts = line.strip() in ("[PENDING]", "[pve:pending]")
        elif counts:
            yield line


def naming(vmid: str, uses: Iterable[Use]) -> list[Use]:
    """The name and the path of a volume have the VMID of its owner. This filter saves a call for almost every guest."""
    number = re.compile(rf"(?<!\d){vmid}(?!\d)")
    return [use for use in uses if use.vmid != vmid and number.search(use.source)]


def of_removals(api: Api, kind: str, parts: Sequence[Part], changes: Sequence[Change]) -> Iterator[Finding]:
    """Find the removals that would take a volume from a guest that stays. C(kind): V(qemu) or V(lxc)."""
    removals = [change for change in changes if change.action == "delete"]
    if not removals:
        return
    users = OtherUsers(api, Machine())
    uses = _remaining_uses(users.uses, changes, parts, in_use.removed_guests(api))
    for change in changes:
        uses += _new_uses(change, kind, parts)
    for change in removals:
        suspects = naming(change.key, uses)
        if suspects and change.present:
            node = change.present.raw["location"]
            owner = Owner(node, owned(api, f"/nodes/{node}/{kind}/{change.key}", change.key))
            for loss in users.losses(owner, suspects):
                yield change.finding("", f"the removal {loss}", HINT)


def _remaining_uses(
    uses: Iterable[Use], changes: Sequence[Change], parts: Sequence[Part], removed: set[str]
) -> list[Use]:
    """C(removed): the VMIDs that other parts of the same call remove."""
    leaving = set(removed)
    released = set()
    for change in changes:
        if change.action == "delete":
            leaving.add(change.key)
        for slot in _released_slots(change, parts):
            released.add((change.key, slot))
    return [use for use in uses if use.vmid not in leaving and (use.vmid, use.slot) not in released]


def _released_slots(change: Change, parts: Sequence[Part]) -> Iterator[str]:
    """Find the slots that a change empties, or gives another volume."""
    if change.action != "update" or change.present is None:
        return
    yield from moving.targets(change, parts)
    for part in parts:
        if part.option not in (*change.to_set, *change.to_unset):
            continue
        after = given(part.by_slot(change.to_set.get(part.option)))
        for slot, before in part.by_slot(change.present.values.get(part.option)).items():
            if slot not in after or after[slot].get("source") != before.get("source"):
                yield slot


def _new_uses(change: Change, kind: str, parts: Sequence[Part]) -> Iterator[Use]:
    if change.action == "delete":
        return
    node, values = change.goal.values.get("node") or "", {}
    if change.present:
        node, values = change.present.raw["location"], change.present.values
    for part in parts:
        before = part.by_slot(values.get(part.option))
        for slot, entry in given(part.by_slot(change.to_set.get(part.option))).items():
            source = entry.get("source")
            if part.volume and source and source != before.get(slot, {}).get("source"):
                yield Use(change.key, f"{KINDS[kind]} {change.key}", node, slot, source)
