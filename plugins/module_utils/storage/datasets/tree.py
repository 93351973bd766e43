# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The datasets of a host and where they are mounted: as they are, and as they would be after a change."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, replace

from ...core.errors import NotInstalled
from ...machine.commands import Command
from ...machine.machine import Machine
from . import properties
from .declared import Wanted, is_within, parent_of

GET = Command(
    ("zfs", "get", "-Hp", "-t", "filesystem,volume", "-o", "name,property,source,value"), ("properties",), rest="names"
)
_OVERVIEW = "type,mounted,mountpoint,canmount,origin,keystatus"
_ROW = re.compile(r"([^\t]+)\t(\S+)\t(-|local|default|temporary|received|none|inherited from [^\t]+)\t(.*)")


@dataclass(frozen=True)
class Property:
    """C(text): as ZFS prints it."""

    name: str
    text: str
    source: str

    @property
    def value(self) -> str:
        return properties.canonical(self.name, self.text)

    @property
    def is_own(self) -> bool:
        return self.source in ("local", "received")


@dataclass(frozen=True)
class Dataset:
    """C(place): the directory on which it is mounted, or on which the next boot mounts it. Empty if there is none."""

    name: str
    is_volume: bool = False
    mountpoint: str = "none"
    has_own_mountpoint: bool = False
    canmount: str = "on"
    is_mounted: bool = False
    place: str = ""
    origin: str = ""
    is_locked: bool = False


@dataclass(frozen=True)
class Tree:
    """C(other_mounts): the mount points of everything that is not a dataset."""

    datasets: Mapping[str, Dataset]
    other_mounts: Collection[str] = ()

    def below(self, top: str) -> list[Dataset]:
        """Return a dataset and its descendants, each after its parent."""
        return [self.datasets[name] for name in sorted(self.datasets) if is_within(name, top)]

    def holder_of(self, path: str, but: str = "") -> Dataset | None:
        """Return the mounted dataset in which a path lies, other than the one named C(but)."""
        mounted = [one for one in self.datasets.values() if one.is_mounted and one.name != but]
        holders = [one for one in mounted if is_within(path, one.place)]
        return max(holders, key=lambda one: len(one.place), default=None)

    def without(self, name: str) -> Tree:
        return replace(self, datasets={key: one for key, one in self.datasets.items() if key != name})

    def after(self, item: Wanted) -> Tree:
        """Return the tree in which the item exists with its properties. Its parent has to exist."""
        datasets = dict(self.datasets)
        own = datasets.setdefault(item.name, Dataset(item.name, item.is_volume))
        if "mountpoint" in item.values:
            mountpoint = item.values["mountpoint"]
            own = replace(own, mountpoint=mountpoint or own.mountpoint, has_own_mountpoint=bool(mountpoint))
        datasets[item.name] = replace(own, canmount=item.values.get("canmount") or own.canmount)
        for one in Tree(datasets).below(item.name):
            datasets[one.name] = _settled(one, datasets.get(parent_of(one.name)), self.datasets.get(one.name))
        return replace(self, datasets=datasets)


def _settled(dataset: Dataset, parent: Dataset | None, before: Dataset | None) -> Dataset:
    """Return the dataset with the mount point that it inherits, and mounted as ZFS would leave it."""
    if dataset.is_volume:
        return dataset
    mountpoint = dataset.mountpoint
    if not dataset.has_own_mountpoint:
        mountpoint = parent.mountpoint if parent else "/"
        if mountpoint.startswith("/"):
            mountpoint = posixpath.join(mountpoint, posixpath.basename(dataset.name))
    if before and (before.mountpoint, before.canmount) == (mountpoint, dataset.canmount):
        return replace(dataset, mountpoint=mountpoint)
    may_mount = dataset.canmount == "on" or (dataset.canmount == "noauto" and dataset.is_mounted)
    place = mountpoint if may_mount and mountpoint.startswith("/") else ""
    return replace(dataset, mountpoint=mountpoint, place=place, is_mounted=bool(place) and not dataset.is_locked)


def read_properties(machine: Machine, wanted: str, names: Iterable[str] = ()) -> dict[str, dict[str, Property]]:
    """Return the properties by dataset. Without C(names), of all datasets."""
    found: dict[str, dict[str, Property]] = {}
    dataset = name = ""
    output = machine.cli.run(GET, properties=wanted, names=names, timeout=300).stdout
    for line in output.removesuffix("\n").split("\n"):
        if row := _ROW.fullmatch(line):
            dataset, name = row[1], row[2]
            found.setdefault(dataset, {})[name] = Property(name, row[4], row[3])
        elif dataset:
            # the value of a user property may have several lines
            found[dataset][name] = replace(found[dataset][name], text=f"{found[dataset][name].text}\n{line}")
    return found


def read_tree(machine: Machine) -> Tree:
    """A host without ZFS has no datasets. Without its kernel module, C(zfs) would load it or fail."""
    try:
        rows = read_properties(machine, _OVERVIEW) if machine.path("/dev/zfs").exists() else {}
    except NotInstalled:
        rows = {}
    places: dict[str, str] = {}
    other_mounts = []
    for line in (machine.read("/proc/self/mounts") or "").splitlines():
        source, place = (re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), one) for one in line.split(" ")[:2])
        if source in rows:
            places.setdefault(source, place)
        elif source.partition("@")[0] not in rows:
            other_mounts.append(place)
    return Tree({name: _parse_dataset(name, row, places.get(name, "")) for name, row in rows.items()}, other_mounts)


def _parse_dataset(name: str, row: Mapping[str, Property], mounted_on: str) -> Dataset:
    mountpoint, canmount = row["mountpoint"].value, row["canmount"].text
    at_boot = mountpoint if canmount == "on" and mountpoint.startswith("/") else ""
    return Dataset(
        name,
        is_volume=row["type"].text == "volume",
        mountpoint=mountpoint,
        has_own_mountpoint=row["mountpoint"].is_own,
        canmount=canmount,
        is_mounted=row["mounted"].text == "yes",
        place=mounted_on or at_boot,
        origin=row["origin"].text.removeprefix("-"),
        is_locked=row["keystatus"].text == "unavailable",
    )
