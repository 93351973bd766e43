# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A plan and its steps: what is to be done, in data, and how it is shown. They call neither Proxmox nor Ceph."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Sequence
from typing import Any, ClassVar

from ...core import wording
from ...core.effects import DESTROYS, MOVES_DATA
from ...definitions.mismatches import Mismatch
from ..osd_map import Osd
from .disk_safety import DiskSafety
from .disks import Disk
from .options import OsdEntry

# {disk or OSD: {property: value}}
Side = dict[str, dict[str, Any]]


@dataclasses.dataclass(frozen=True)
class OsdStep:
    """C(where) names the entry or the OSD in errors."""

    where: str
    # without a default, so that a new kind of step has to declare them
    effects: ClassVar[tuple[str, ...]]

    @property
    def action(self) -> str:
        return type(self).__name__.lower()

    def details(self) -> dict[str, Any]:
        return {}

    def summary(self) -> dict[str, Any]:
        details = {name: one for name, one in self.details().items() if one not in (None, "", {})}
        return wording.entry({"action": self.action, **details}, self.action, self.subject(), self.effects)

    def subject(self) -> str:
        details = self.details()
        what = f"osd.{details['osd']}" if details.get("osd") is not None else ""
        where = f"on {details['device']}" if details.get("device") else ""
        return f"{what} {where}".strip()

    def diff(self) -> tuple[Side, Side]:
        """Before and after."""
        return {}, {}


@dataclasses.dataclass(frozen=True)
class Purge(OsdStep):
    """Removes a number that was allocated here for an OSD that was never up and has no disk."""

    osd: Osd
    effects = (DESTROYS,)

    def details(self) -> dict[str, Any]:
        return {"osd": self.osd.number}

    def diff(self) -> tuple[Side, Side]:
        return _interrupted(self.osd), {}


@dataclasses.dataclass(frozen=True)
class Clean(OsdStep):
    """Removes what an interrupted creation left: an OSD that was never up, None if it has no number, and its disks.

    C(zap): ceph-volume removes its volumes. C(disks): those that are wiped as a whole.
    """

    osd: Osd | None
    zap: bool
    disks: tuple[Disk, ...]
    effects = (DESTROYS,)

    def details(self) -> dict[str, Any]:
        return {
            "osd": self.osd.number if self.osd else None,
            "device": ", ".join(disk.name for disk in self.disks),
            "contents": "; ".join(disk.description() for disk in self.disks),
        }

    def diff(self) -> tuple[Side, Side]:
        before, after = _wiped(self.disks)
        return {**(_interrupted(self.osd) if self.osd else {}), **before}, after


@dataclasses.dataclass(frozen=True)
class Forget(OsdStep):
    """Removes a volume for a DB or WAL that no OSD ever got."""

    volume: str
    effects = (DESTROYS,)

    def details(self) -> dict[str, Any]:
        return {"volume": self.volume}

    def diff(self) -> tuple[Side, Side]:
        return {self.volume: {"volume": "unused"}}, {}


@dataclasses.dataclass(frozen=True)
class Wipe(OsdStep):
    """Wipes a disk with the consent of the user. C(given_up): the FSIDs of the other clusters on it."""

    disk: Disk
    given_up: tuple[str, ...] = ()
    effects = (DESTROYS,)

    def subject(self) -> str:
        clusters = f", with its data of the Ceph cluster {', '.join(self.given_up)}" if self.given_up else ""
        return super().subject() + clusters

    def details(self) -> dict[str, Any]:
        return {"device": self.disk.name, "contents": self.disk.description()}

    def diff(self) -> tuple[Side, Side]:
        return _wiped([self.disk])


@dataclasses.dataclass(frozen=True)
class Create(OsdStep):
    entry: OsdEntry
    disk: Disk
    effects = (MOVES_DATA,)

    def details(self) -> dict[str, Any]:
        entry = self.entry
        return {
            "device": entry.device,
            **{f"{kind}_device": device for kind, device, _size in entry.db_devices()},
            "device_class": entry.device_class,
            "encrypted": entry.encrypted or None,
            "osds_per_device": entry.osds_per_device if entry.count > 1 else None,
            "crush_location": entry.crush_location,
        }

    def subject(self) -> str:
        return f"OSD on {self.entry.device}"

    def diff(self) -> tuple[Side, Side]:
        new = {name: value for name, value in self.summary().items() if name != "action"}
        path = self.disk.path
        return {path: {"contents": self.disk.description()}}, {path: {"contents": "Ceph OSD", **new}}


@dataclasses.dataclass(frozen=True)
class Complete(Create):
    """Creates the remaining OSDs on a device where an interrupted run has created some."""


@dataclasses.dataclass(frozen=True)
class Start(OsdStep):
    """C(activate): the unit of this OSD was never created on this machine."""

    osd: Osd
    activate: bool
    effects = ()

    def details(self) -> dict[str, Any]:
        return {"osd": self.osd.number}

    def diff(self) -> tuple[Side, Side]:
        return {self.osd.name: {"up": False}}, {self.osd.name: {"up": True}}


@dataclasses.dataclass(frozen=True)
class MarkIn(OsdStep):
    osd: Osd
    effects = (MOVES_DATA,)

    @property
    def action(self) -> str:
        return "mark in"

    def details(self) -> dict[str, Any]:
        return {"osd": self.osd.number}

    def diff(self) -> tuple[Side, Side]:
        return {self.osd.name: {"in": False}}, {self.osd.name: {"in": True}}


@dataclasses.dataclass(frozen=True)
class Configure(OsdStep):
    """Commands of Ceph for one change. C(change): (property, before, after). C(first): a command that has to precede."""

    osd: Osd
    prefix: str
    arguments: tuple[tuple[str, Any], ...]
    change: tuple[str, Any, Any]
    first: tuple[str, dict[str, Any]] | None = None
    effects = (MOVES_DATA,)

    def subject(self) -> str:
        name, old, new = self.change
        return f"{self.osd.name}: device class {old or 'none'} -> {new}" if name == "device_class" else self.osd.name

    def details(self) -> dict[str, Any]:
        return {"osd": self.osd.number, "command": self.prefix, "set": {self.change[0]: self.change[2]}}

    def diff(self) -> tuple[Side, Side]:
        name, old, new = self.change
        return {self.osd.name: {name: old}}, {self.osd.name: {name: new}}


@dataclasses.dataclass(frozen=True)
class Destroy(OsdStep):
    """Removes an OSD. C(dead): its disk is gone already. C(known): Proxmox's API finds it on this node.

    C(replaced): a new OSD takes its place in the same run, so its data need not be elsewhere first.
    C(frees): the disks that the DB or WAL of a dead one is removed from.
    """

    osd: Osd
    known: bool
    dead: bool = False
    replaced: bool = False
    cleanup: bool = False
    forced: bool = False
    disks: tuple[Disk, ...] = ()
    frees: tuple[Disk, ...] = ()
    effects = (DESTROYS, MOVES_DATA)

    def details(self) -> dict[str, Any]:
        return {
            "osd": self.osd.number,
            "device": ", ".join(disk.name for disk in self.disks),
            "frees": ", ".join(disk.name for disk in self.frees),
            "cleanup": self.cleanup or None,
            "forced": self.forced or None,
        }

    def subject(self) -> str:
        if self.frees:
            return f"osd.{self.osd.number} and its DB or WAL on {self.details()['frees']}"
        return super().subject()

    def diff(self) -> tuple[Side, Side]:
        device = "missing" if self.dead else ", ".join(disk.name for disk in self.disks) or None
        return {self.osd.name: {"up": self.osd.up, "in": self.osd.inside, "device": device}}, {}


def _interrupted(osd: Osd) -> Side:
    return {osd.name: {"up": False, "in": osd.inside, "device": "creation interrupted"}}


def _wiped(disks: Sequence[Disk]) -> tuple[Side, Side]:
    before = {disk.path: {"contents": disk.description()} for disk in disks}
    return before, {disk.path: {"contents": "nothing"} for disk in disks}


def diff(steps: Sequence[OsdStep]) -> dict[str, Side]:
    """By disk and by OSD, only what changes."""
    before: Side = {}
    after: Side = {}
    for step in steps:
        old, new = step.diff()
        for name, values in old.items():
            before[name] = {**values, **before.get(name, {})}
        for name, values in new.items():
            after.setdefault(name, {}).update(values)
    return {"before": before, "after": after}


class OsdPlan:
    """C(steps) in their order, the C(problems) that prevent them, and C(warnings).

    C(node): its name. C(force): numbers of OSDs that are removed although Ceph does not call it safe.
    """

    def __init__(self, safety: DiskSafety, node: str, force: Collection[int]) -> None:
        self.safety = safety
        self.disks = safety.disks
        self.osd_map = safety.osd_map
        self.node = node
        self.force = set(force)
        self.steps: list[OsdStep] = []
        self.problems: list[str] = []
        self.warnings: list[str] = []
        self.mismatches: list[Mismatch] = []

    def refuse(self, where: str, *sentences: str) -> None:
        self.problems += [f"{where}: {sentence}" for sentence in sentences]

    def destroy(self, where: str, osd: Osd, **details: Any) -> None:
        self.refuse(where, *self.safety.namesakes(osd))
        known = osd.location.get("host") == self.node
        if details.get("dead"):
            details["frees"] = tuple(self.safety.freeable(osd))
            self.warn_of_shared_disks(osd)
        self.steps.append(Destroy(where, osd, known, forced=osd.number in self.force, **details))

    def warn_of_shared_disks(self, osd: Osd) -> None:
        freeable = self.safety.freeable(osd, once_stopped=osd.up or self.safety.running(osd))
        for disk in self.disks.holding(osd.uuid):
            if disk not in freeable:
                part = "data" if osd in self.safety.osds(disk) else "DB or WAL"
                self.warnings.append(
                    f"The {part} of {osd.name} stays on {disk.name}, which has other contents, too."
                    " Delete its partition by hand."
                )

    def freed(self, disk: Disk) -> list[Osd]:
        """The dead OSDs whose DB or WAL is removed from a disk."""
        return [step.osd for step in self.steps if isinstance(step, Destroy) and disk in step.frees]

    def planned(self, osd: Osd) -> bool:
        """Whether a step removes it already."""
        return any(isinstance(step, (Destroy, Purge, Clean)) and step.osd == osd for step in self.steps)
