# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The changes to datasets, and the commands that make them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ...core import wording
from ...core.effects import DESTROYS, Declared
from ...machine.commands import Command
from ...machine.machine import Machine
from .declared import Wanted
from .tree import read_properties

ZFS = Command(("zfs",), rest="arguments")
INHERITED = "(inherited)"
_KIND = "dataset"


def run_zfs(machine: Machine, *arguments: str) -> str:
    return machine.cli.run(ZFS, arguments=arguments, timeout=1800).stdout


def creation_options(values: Mapping[str, str | None]) -> list[str]:
    words = []
    for name, value in values.items():
        if name == "volsize":
            words += ["-V", str(value)]
        # a new volume has that reservation anyway, and "zfs create" does not compute it
        elif value is not None and (name, value) != ("refreservation", "auto"):
            words += ["-o", f"{name}={value}"]
    return words


@dataclass(frozen=True)
class Create:
    item: Wanted

    def summary(self) -> Declared:
        values = {name: value for name, value in self.item.values.items() if value is not None}
        return wording.settings({"action": "create", "item": self.item.name}, _KIND, ({}, values))

    def run(self, machine: Machine) -> None:
        run_zfs(machine, "create", *creation_options(self.item.values), self.item.name)


@dataclass(frozen=True)
class Update:
    """C(item) has only the properties that differ. C(stays): its directory is the same. C(mounts): it gets a directory."""

    item: Wanted
    old: Mapping[str, str] = field(default_factory=dict)
    effects: tuple[str, ...] = ()
    stays: bool = True
    mounts: bool = False

    def summary(self) -> Declared:
        new = {name: INHERITED if value is None else value for name, value in self.item.values.items()}
        entry = {"action": "update", "item": self.item.name, "set": sorted(new)}
        return wording.settings(entry, _KIND, (self.old, new), self.effects)

    def run(self, machine: Machine) -> None:
        name, values = self.item.name, dict(self.item.values)
        # first, so that the dataset is not mounted on the directory that it is about to leave
        for inherited in [key for key, value in values.items() if value is None]:
            run_zfs(machine, "inherit", inherited, name)
        if self.stays and values.get("mountpoint"):
            # without -u, ZFS would unmount it
            run_zfs(machine, "set", "-u", f"mountpoint={values.pop('mountpoint')}", name)
        if assignments := [f"{key}={value}" for key, value in values.items() if value is not None]:
            run_zfs(machine, "set", *assignments, name)
        # canmount=on mounts nothing
        if self.mounts and read_properties(machine, "mounted", [name])[name]["mounted"].text != "yes":
            run_zfs(machine, "mount", name)


@dataclass(frozen=True)
class Destroy:
    item: Wanted
    is_mounted: bool
    has_snapshots: bool
    contents: str

    def summary(self) -> Declared:
        entry = {"action": "destroy", "item": self.item.name}
        return wording.settings(entry, _KIND, ({}, {}), [DESTROYS], self.contents)

    def run(self, machine: Machine) -> None:
        """Never with -r, which would also take a child that has appeared since. A busy file system keeps its snapshots."""
        if self.is_mounted:
            run_zfs(machine, "unmount", self.item.name)
        if self.has_snapshots:
            run_zfs(machine, "destroy", f"{self.item.name}@%")
        run_zfs(machine, "destroy", self.item.name)
