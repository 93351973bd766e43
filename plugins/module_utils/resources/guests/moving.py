# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Volumes that move to another storage (move_vm_disk in PVE/API2/Qemu.pm, move_volume in PVE/API2/LXC.pm)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...api.connection import Api
from ...core.changes import Change
from ...core.findings import Finding
from ...core.kinds import read_bool
from ..replication import runs
from ..replication.copies import Pools
from .defined_storages import shared_storages
from .fields import Part
from .rewriting import replaces, volume_of


def targets(change: Change, parts: Sequence[Part]) -> dict[str, str]:
    """The new storages by slot."""
    found = {}
    for part in (one for one in parts if one.volume):
        now = part.by_slot(change.present.values.get(part.option)) if change.present else {}
        for slot, entry in part.by_slot(change.to_set.get(part.option)).items():
            old = now.get(slot, {})
            if "storage" in old and not replaces(part, entry, old) and entry["storage"] != old["storage"]:
                found[slot] = entry["storage"]
    return found


def obstacles(change: Change, kind: str, parts: Sequence[Part]) -> Iterator[Finding]:
    raw = change.present.raw if change.present else {}
    for slot in targets(change, parts):
        if (kind == "lxc" or slot == "tpmstate0") and raw["running"] and change.to_set.get("running") is not False:
            whom = "container" if kind == "lxc" else "VM"
            yield change.finding("move_volumes", f"{slot} cannot move while the {whom} runs", "Set running: false")
        if slot in raw["waiting"]:
            yield change.finding("move_volumes", f"{slot} has a pending change", "Restart the guest first")


def leftovers(api: Api, change: Change, kind: str, parts: Sequence[Part]) -> Iterator[Finding]:
    """Name the originals that would tie a guest to its node, although its volumes move to a shared storage."""
    moves = targets(change, parts)
    if not (moves and change.present):
        return
    shared = shared_storages(api)
    for slot, storage in moves.items():
        original = volume_of(change.present.raw["texts"][slot])
        if storage in shared and original.partition(":")[0] not in shared:
            general = _leftover(kind, "VMID", "the original of each moved volume")
            yield change.finding("move_volumes", _leftover(kind, change.key, original), warning=True, general=general)


def _leftover(kind: str, vmid: str, volume: str) -> str:
    problem = f"{volume} stays as an unused disk, and keeps a drain from migrating this guest"
    return f"{problem}. Once the guest works, remove it with '{removal(kind, vmid, ['unusedN'])}'"


def failing_jobs(api: Api, change: Change, parts: Sequence[Part]) -> Iterator[Finding]:
    """Proxmox refuses to add a volume that cannot be replicated, but not to move one there."""
    moves = targets(change, parts)
    for part in parts:
        for slot, entry in part.by_slot(change.to_set.get(part.option)).items():
            if slot in moves and not read_bool(entry.get("replicate", True)):
                del moves[slot]
    if moves:
        for finding in Pools(api).unfit(runs.configured(api, int(change.key)), moves):
            yield finding.inside("move_volumes").inside(change.where)


def removal(kind: str, vmid: int | str, slots: Sequence[str]) -> str:
    """Return the command that destroys unused volumes."""
    tool = "pct" if kind == "lxc" else "qm"
    return f"{tool} set {vmid} --delete {','.join(slots)}"


def move(api: Api, path: str, kind: str, storages: Mapping[str, str]) -> None:
    """The originals stay as unused disks."""
    noun = "volume" if kind == "lxc" else "disk"
    for slot, storage in storages.items():
        api.post(f"{path}/move_{noun}", storage=storage, **{noun: slot})
