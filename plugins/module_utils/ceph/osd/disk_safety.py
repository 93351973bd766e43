# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether a disk may be wiped. Disks are sacred: what is not known for certain is left alone.

Three cases, each with one method of C(DiskSafety): nobody may wipe the disk (C(prohibitions)), it may be wiped with the
consent of the user (C(refusal)), or it holds only what an interrupted creation of an OSD left (C(only_leftovers)).
"""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...core.formats import Format
from ...hardware import sysfs
from ...machine.files import write
from ...machine.machine import MARKS, Machine
from ..daemon_states import RUNNING
from ..osd_map import Osd, OsdMap
from . import advice
from .disks import GROUP, VOLUME, Disk, Disks, Label

STORAGES = "/etc/pve/storage.cfg"
STATE = f"{MARKS}/ceph-osd.json"
_FORMAT = Format()
_LABELS = ("ceph_osd", "ceph_remains")


class Marks:
    """Disks that were empty when the creation of an OSD began on them: {name: bytes}.

    Written before Proxmox is called, removed when the OSD is up. What is found on such a disk later, and can come from an
    interrupted creation, is therefore ours.
    """

    def __init__(self, machine: Machine) -> None:
        self.machine = machine

    def read(self) -> dict[str, int]:
        try:
            marks = _FORMAT.migrate(json.loads(self.machine.read(STATE) or "{}"), STATE)
            return {str(name): int(size) for name, size in marks.items()}
        except ValueError:
            return {}

    def has(self, disk: Disk) -> bool:
        return any(disk.is_named(name) and size == disk.size for name, size in self.read().items())

    def add(self, disk: Disk) -> None:
        self._write(self.read() | {disk.name: disk.size})

    def remove(self, disks: Iterable[Disk]) -> None:
        known, done = self.read(), list(disks)
        left = {name: size for name, size in known.items() if not any(disk.is_named(name) for disk in done)}
        if left != known:
            self._write(left)

    def _write(self, marks: dict[str, int]) -> None:
        path = self.machine.path(STATE)
        if not marks:
            path.unlink(missing_ok=True)
            # roles may have marks of their own in it
            with contextlib.suppress(OSError):
                path.parent.rmdir()
            return
        path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
        write(path, json.dumps(_FORMAT.stamp(marks)))


class DiskSafety:
    """What uses the disks of this node, and which OSDs of the cluster are on them."""

    def __init__(self, machine: Machine, disks: Disks, osd_map: OsdMap) -> None:
        self.machine = machine
        self.disks = disks
        self.osd_map = osd_map
        self.marks = Marks(machine)
        self.groups = disks.volume_groups()
        # PVE/Storage/LVMPlugin.pm, ZFSPoolPlugin.pm
        storages = sysfs.text(machine, STORAGES) or ""
        self.storage_groups = set(re.findall(r"^\s+vgname\s+(\S+)", storages, re.MULTILINE))
        pools = re.findall(r"^\s+pool\s+(\S+)", storages, re.MULTILINE)
        self.storage_pools = {pool.partition("/")[0] for pool in pools}

    def is_encrypted(self, disk: Disk) -> bool:
        """Return whether ceph-volume has encrypted the OSDs on a disk."""
        groups = [group for name in disk.groups if (group := self.groups.get(name))]
        return any("ceph.encrypted=1" in tags.split(",") for group in groups for tags in group.tags.values())

    # Wiping

    def refusal(self, disk: Disk, *, wipe: bool, allow_wipe: bool, given_up: Collection[str] = ()) -> str | None:
        """Why a disk with contents is not wiped for a new OSD; None if it may be. C(wipe): consent of its entry."""
        others = self.other_clusters(disk)
        if found := self.prohibitions(disk, others):
            remedy = "" if self.in_use(disk) or not any(map(self.foreign, disk.labels)) else f" {by_hand(disk.path)}."
            return f"It is never wiped: {'; '.join(found)}.{remedy}"
        if not set(others) <= set(given_up):
            return f"It belongs to another Ceph cluster. {giving_up(others)} and {advice.allow_wipe()}."
        if not wipe:
            return f"To wipe it, set wipe: true on this entry and {advice.allow_wipe()}."
        return None if allow_wipe else f"The entry has wipe: true; to wipe it, also {advice.allow_wipe('set')}."

    def prohibitions(self, disk: Disk, given_up: Collection[str] = ()) -> list[str]:
        """Why the disk is not wiped, even if the other clusters with these FSIDs are given up."""
        return [*self.in_use(disk), *self._living_labels(disk, given_up)]

    def other_clusters(self, disk: Disk) -> list[str]:
        return sorted({label.fsid for label in disk.labels if label.fsid and self.foreign(label)})

    def in_use(self, disk: Disk) -> list[str]:
        """What uses the disk now."""
        return [*list_uses(disk.facts, self.storage_pools), *self._lvm_use(disk)]

    def _lvm_use(self, disk: Disk) -> Iterator[str]:
        own = {one["device"] for one in disk.contents if one["what"] == "lvm"}
        held = any(one["what"] == "held" for one in disk.contents)
        for name in disk.groups:
            if name is None:
                continue
            if name in self.storage_groups:
                yield f"the volume group {name} is a Proxmox VE storage"
            group = self.groups.get(name)
            if group is None:
                if held or not self.groups.known:
                    yield f"LVM does not report what uses the volume group {name}"
                continue
            if group.open:
                yield f"the volume group {name} has open volumes: {', '.join(group.open)}"
            if others := sorted(set(group.devices) - own):
                yield f"the volume group {name} also uses other devices: {', '.join(others)}"

    def _living_labels(self, disk: Disk, given_up: Collection[str]) -> Iterator[str]:
        for label in disk.labels:
            if osd := self.osd(label):
                yield f"it holds {osd.name} of this cluster"
            elif self.foreign(label) and label.fsid not in given_up:
                yield f"it holds {label.description}"

    # Interrupted creations

    def running(self, osd: Osd) -> bool:
        """Whether its daemon runs or is starting."""
        unit = f"ceph-osd@{osd.number}"
        return self.machine.services([unit])[unit] in RUNNING

    def failed(self, osd: Osd) -> bool:
        """Whether systemd has given up an OSD that once worked, as it does when its disk dies."""
        unit = f"ceph-osd@{osd.number}"
        return not (osd.up or osd.new) and self.machine.services([unit])[unit] == "failed"

    def interrupted(self, osd: Osd) -> bool:
        """Whether the creation of an OSD was interrupted. It was never up, so it holds no data."""
        return osd.new and not osd.up and not self.running(osd)

    def only_leftovers(self, disk: Disk) -> bool:
        """Whether a disk holds nothing but what an interrupted creation of ours left, before the OSD was identifiable."""
        return (
            disk.empty is False
            and self.marks.has(disk)
            and possible_leftovers(disk.path, disk.contents)
            and all(label.fsid is None and self.osd(label) is None for label in disk.labels)
            and not self.in_use(disk)
        )

    # OSDs on disks

    def osd(self, label: Label) -> Osd | None:
        """The OSD that a label belongs to; None if it is not in the map, or of another cluster."""
        return self.osd_map.by_uuid(label.uuid) if label.fsid in (None, self.osd_map.fsid) else None

    def osds(self, disk: Disk, roles: tuple[str | None, ...] = ("block", None)) -> list[Osd]:
        """The OSDs of this cluster with such a part on the disk, each once."""
        found = [osd for label in disk.labels if label.role in roles and (osd := self.osd(label))]
        return list({osd.number: osd for osd in found}.values())

    def foreign(self, label: Label) -> bool:
        """Whether a label is of another or an unknown cluster, not of an OSD that was removed from this one."""
        return self.osd(label) is None and label.fsid != self.osd_map.fsid and not label.blank

    def lost(self, osd: Osd) -> bool:
        """Whether an OSD of this node is down and has no data disk here any more. Its DB or WAL may be left."""
        return not osd.up and not self.data_disks(osd) and not self.running(osd)

    def data_disks(self, osd: Osd) -> list[Disk]:
        return [disk for disk in self.disks.holding(osd.uuid) if osd in self.osds(disk)]

    def freeable(self, osd: Osd, *, once_stopped: bool = False) -> list[Disk]:
        """The disks that the parts of an OSD can be removed from without harm: those with volumes, and those of its own.

        C(once_stopped) predicts them for an OSD that still keeps its disks busy.
        """
        found = []
        for disk in self.disks.holding(osd.uuid):
            contents = disk.contents
            if once_stopped:
                contents = [one for one in contents if one["what"] != "busy"]
            is_own = all(label.uuid == osd.uuid for label in disk.labels) and only_osd_parts(disk.path, contents)
            if disk.groups or is_own:
                found.append(disk)
        return found

    def copies(self, disk: Disk) -> list[str]:
        """A sentence for each OSD of a disk that is on another one, too."""
        return [
            f"{osd.name} is on {' and '.join(sorted([disk.name, *others]))}, and one of them is a copy. Remove the copy."
            for osd in self.osds(disk)
            if (others := self.disks.copies(disk, osd.uuid))
        ]

    def namesakes(self, osd: Osd) -> list[str]:
        """A sentence for each disk with another OSD of the same number.

        When Proxmox destroys an OSD, it zaps all volumes with its number (PVE/Ceph/Tools.pm, ceph_volume_zap).
        """
        return [
            f"{disk.name} holds {label.description}. Proxmox removes OSDs by number and would wipe that disk, too. Remove it"
            " from this node first."
            for disk in self.disks.all.values()
            for label in disk.labels
            if label.number == osd.number and label.uuid != osd.uuid
        ]

    # DB and WAL devices

    def shareable(self, disk: Disk) -> bool:
        """Whether a disk holds only DBs and WALs of this cluster's OSDs, so that it can take more of them.

        As PVE/API2/Ceph/OSD.pm takes it: a disk with LVM, whose volume group Ceph has named.
        """
        if disk.facts["reason"] or disk.facts["boot"] or len(disk.groups) != 1:
            return False
        group = disk.groups[0]
        whole = all(one["device"] == disk.path for one in disk.contents if one["what"] in ("lvm", "partition"))
        named = all((match := VOLUME.fullmatch(name)) and match[1] in ("db", "wal") for name in disk.volumes)
        ours = all(self.osd(label) and label.role in ("db", "wal") for label in disk.labels)
        return bool(group and GROUP.fullmatch(group) and whole and named and ours)

    def unused_volumes(self, disk: Disk) -> list[str]:
        """Volumes for a DB or WAL that no OSD ever got: without tags, not open."""
        group = self.groups.get(disk.groups[0]) if self.shareable(disk) else None
        if group is None:
            return []
        return [
            f"{group.name}/{name}"
            for name, tags in sorted(group.tags.items())
            if VOLUME.fullmatch(name) and not tags and name not in group.open
        ]


def list_uses(facts: Mapping[str, Any], storage_pools: Collection[str] = ()) -> list[str]:
    """What uses a disk, as far as its entry in M(node_facts) tells."""
    found = ["it is the boot disk"] if facts["boot"] else []
    if facts["empty"] is None or (facts["reason"] and not facts["empty"]):
        found.append(f"it cannot be inspected: {facts['reason']}")
    if facts.get("read_only"):
        found.append("it is read-only")
    for one in facts["contents"]:
        if one["what"] in ("mounted", "swap_active", "busy"):
            found.append(one["text"] if one["what"] != "busy" else f"{one['device']} is in use ({one['text']})")
        elif one["what"] == "held" and one["kind"] != "logical volume":
            found.append(one["text"])
        elif one["what"] == "zfs" and one.get("pool") in storage_pools:
            found.append(f"the ZFS pool {one['pool']} is a Proxmox VE storage")
    return found


def giving_up(fsids: Sequence[str]) -> str:
    """The beginning of a sentence, which ends with the consent of the run."""
    return f"To give that cluster up, set wipe: true and wipe_fsids: [{', '.join(fsids)}] on this entry"


def by_hand(device: str) -> str:
    return f"If nobody needs it, clear it with 'ceph-volume lvm zap --destroy {device}' or 'blkdiscard -f -z {device}'"


def only_osd_parts(device: str, contents: Sequence[Mapping[str, Any]]) -> bool:
    """Whether a disk has nothing but volumes and labels of OSDs. C(contents): see M(node_facts)."""
    return all(
        one["what"] == "held" or (one["what"] in ("lvm", *_LABELS) and one["device"] == device) for one in contents
    ) and all(VOLUME.fullmatch(name) for one in contents if one["what"] == "lvm" for name in one["logical_volumes"])


def only_ceph(contents: Sequence[Mapping[str, Any]]) -> bool:
    """Whether a disk has no data besides that of OSDs, also on partitions or on volumes with other names."""
    labeled = [one["device"] for one in contents if one["what"] in _LABELS]
    parts = [one["device"] for one in contents if one["what"] == "ceph_osd"]
    for one in contents:
        if one["what"] == "lvm" and len(one["logical_volumes"]) > parts.count(one["device"]):
            return False
        if one["what"] == "partition" and one["device"] not in labeled:
            return False
    return all(one["what"] in ("held", "lvm", "partition", "partition_table", *_LABELS) for one in contents)


def possible_leftovers(device: str, contents: Sequence[Mapping[str, Any]]) -> bool:
    """Whether an interrupted C(ceph-volume lvm create) or C(ceph-osd --mkfs) can have left all this: nothing names a cluster."""
    groups = [one.get("volume_group") for one in contents if one["what"] == "lvm"]
    return (
        only_osd_parts(device, contents)
        and all(group is None or GROUP.fullmatch(group) for group in groups)
        and not any(one.get("cluster_fsid") for one in contents if one["what"] in _LABELS)
    )
