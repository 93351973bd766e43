# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What stands against mounting a dataset on a directory, or against taking it away from there."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Collection, Iterator

from ...machine.machine import Machine
from .declared import Wanted, is_within, parent_of
from .tree import Dataset, Tree
from .users import Users


def list_moved(before: Tree, after: Tree) -> list[str]:
    """Return the datasets that are mounted, unmounted or mounted elsewhere by a change."""
    moved = []
    for name, dataset in after.datasets.items():
        old_place = before.datasets[name].place if name in before.datasets else ""
        if dataset.place != old_place:
            moved.append(name)
    return moved


def describe_obstacles(users: Users, present: Tree, before: Tree, after: Tree) -> Iterator[str]:
    """C(present): what the host has now. C(before) also has the earlier changes of the plan."""
    moved = list_moved(before, after)
    for name in moved:
        old, new = before.datasets.get(name), after.datasets[name]
        if old and old.place:
            reasons = list(users.describe(old, new.place))
            if old.is_mounted:
                reasons += [f"{mount} is mounted inside it" for mount in list_mounts_in(before, old.place, moved)]
            if reasons:
                yield f"would take {name} away from {old.place}, but {reasons[0]}"
        if new.place and (hidden := _find_hidden(users.machine, present, after, new, moved)):
            yield f"mounting {name} on {new.place} would hide {hidden}"


def list_remounted(tree: Tree, item: Wanted) -> list[Dataset]:
    """Return the datasets that "zfs inherit mountpoint" unmounts, even if their directories stay the same."""
    if item.values.get("mountpoint", "") is not None:
        return []
    inheriting = [item.name]
    for dataset in tree.below(item.name):
        if not dataset.has_own_mountpoint and parent_of(dataset.name) in inheriting:
            inheriting.append(dataset.name)
    return [dataset for dataset in tree.below(item.name) if dataset.name in inheriting and dataset.is_mounted]


def list_mounts_in(tree: Tree, directory: str, ignored: Collection[str]) -> list[str]:
    """Return the datasets and the other file systems that are mounted on a directory or below it."""
    found = []
    for dataset in tree.datasets.values():
        if dataset.name not in ignored and dataset.is_mounted and is_within(dataset.place, directory):
            found.append(f"the dataset {dataset.name}")
    return found + [f"the file system on {path}" for path in tree.other_mounts if is_within(path, directory)]


def _find_hidden(machine: Machine, present: Tree, after: Tree, dataset: Dataset, moved: Collection[str]) -> str:
    for other in after.datasets.values():
        if other.place == dataset.place and other.name != dataset.name:
            return f"the dataset {other.name}"
    if mounts := list_mounts_in(after, dataset.place, moved):
        return mounts[0]
    directory = locate_now(present, after, dataset.place, but=dataset.name)
    return _find_file(machine, directory) if directory else ""


def locate_now(present: Tree, after: Tree, path: str, but: str = "") -> str:
    """Return where the content that a path will have is now. Empty if it is in a new dataset, or a mount covers it."""
    holder = after.holder_of(path, but)
    now = present.datasets.get(holder.name) if holder else None
    if holder:
        if not (now and now.is_mounted):
            return ""
        path = posixpath.normpath(posixpath.join(now.place, posixpath.relpath(path, holder.place)))
    return path if present.holder_of(path) == now else ""


def _find_file(machine: Machine, directory: str) -> str:
    """Empty directories, such as those of a new storage, are no data."""
    top = machine.path(directory)
    if top.is_file():
        return directory
    for parent, directories, files in os.walk(top):
        links = [name for name in directories if os.path.islink(os.path.join(parent, name))]
        if files or links:
            return "/" + os.path.relpath(os.path.join(parent, min(files + links)), machine.root)
    return ""
