# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The storages, datastores and guests of a host that depend on a dataset or on its directory."""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass

from ...guest_config.config import GuestConfig
from ...machine import storage_file
from ...machine.machine import Machine
from .declared import GUEST_VOLUME, belongs_to_guest, is_within
from .tree import Dataset

DATASTORES = "/etc/proxmox-backup/datastore.cfg"
DIRECTORY_MAPPINGS = "/etc/pve/mapping/directory.cfg"
GUESTS = {"container": "/etc/pve/local/lxc", "VM": "/etc/pve/local/qemu-server"}
# GuestConfig only keeps the last of several raw LXC lines with the same key
_RAW_MOUNT = re.compile(r"^lxc\.mount\.entry\s*[:=]\s*(/\S*)", re.MULTILINE)
# Where a directory storage keeps volumes, if the dataset is one of its directories or holds it (PVE/Storage/Plugin.pm)
_VOLUME_FILES = ("*-*-*", "[0-9]*/*", "images/[0-9]*/*", "*/images/[0-9]*/*")
_CONTENT_DIRECTORIES = ("images", "private", "template", "dump", "snippets", "import")
_RECURSIVE_BIND = re.compile(r"^lxc\.mount\.entry\s*[:=]\s*(/\S*)\s.*\brbind\b", re.MULTILINE)


@dataclass(frozen=True)
class Use:
    """C(dataset) is only set for a storage of the type zfspool, which expects it on C(path).

    C(is_recursive): the user also sees what is mounted below the path. The bind mount of a container does not (PVE/LXC.pm).
    """

    user: str
    path: str
    dataset: str = ""
    is_recursive: bool = False


def list_host_paths(config: str) -> list[str]:
    """Return the paths of the host that the configuration of a guest names, also in snapshots and pending changes."""
    parsed = GuestConfig.from_file(config)
    locations = []
    for section in (parsed.current, parsed.pending, *parsed.snapshots.values()):
        disks = {**section.disks_with_unused, **section.disks_with_memory_state}
        locations += [disk.location for disk in disks.values()]
        locations += [device.path for device in section.passthrough.values()]
    locations += _RAW_MOUNT.findall(config)
    return [os.path.normpath(location) for location in locations if location.startswith("/")]


def _list_content_directories(options: Mapping[str, str]) -> list[str]:
    """C(content-dirs) has pairs such as backup=/vzdump, whose paths are relative to the storage (PVE/Storage/Plugin.pm)."""
    own = re.findall(r"=([^,;\s]+)", options.get("content-dirs", ""))
    return [os.path.normpath(f"{options['path']}/{name}") for name in (*_CONTENT_DIRECTORIES, *own)]


class Users:
    """C(removed): storages that are about to go. C(new_pools): each is about to get a storage of its name."""

    def __init__(self, machine: Machine, removed: Collection[str] = (), new_pools: Collection[str] = ()) -> None:
        self.machine, self._removed, self._new_pools = machine, removed, new_pools

    def describe(self, dataset: Dataset, destination: str = "") -> Iterator[str]:
        """Yield why a dataset has to stay where it is. C(destination): where it would be mounted instead."""
        if belongs_to_guest(dataset.name):
            yield f"{dataset.name} is the volume of a guest"
        if dataset.place == "/":
            yield f"{dataset.name} holds the operating system"
            return
        for use in self._uses:
            if use.dataset:
                is_affected = use.dataset == dataset.name and use.path != destination
            else:
                is_below = use.is_recursive and is_within(dataset.place, use.path)
                is_affected = is_below or self._leads_into(use.path, dataset)
            if is_affected:
                yield f"{use.user} uses {use.dataset or use.path}"
        if file := self._find_volume_file(dataset):
            yield f"{file} is the volume of a guest"

    def _leads_into(self, path: str, dataset: Dataset) -> bool:
        if dataset.is_volume:
            return self._is_device_of(path, dataset)
        if not dataset.place:
            return False
        if is_within(path, dataset.place):
            return True
        # a hanging network mount must not be touched
        if path.startswith("/mnt/pve/"):
            return False
        return is_within(os.path.realpath(self.machine.path(path)), str(self.machine.path(dataset.place)))

    def _is_device_of(self, path: str, volume: Dataset) -> bool:
        """The name below /dev/zvol is a link to a device such as /dev/zd16, which has other links, too."""
        link = f"/dev/zvol/{volume.name}"
        if re.fullmatch(rf"{re.escape(link)}(-part\d+)?", path):
            return True
        if not path.startswith("/dev/"):
            return False
        device = os.path.realpath(self.machine.path(link))
        return bool(re.fullmatch(rf"{re.escape(device)}(p\d+)?", os.path.realpath(self.machine.path(path))))

    def _find_volume_file(self, dataset: Dataset) -> str:
        if not (dataset.is_mounted and dataset.place):
            return ""
        for pattern in _VOLUME_FILES:
            for file in self.machine.path(dataset.place).glob(pattern):
                if GUEST_VOLUME.fullmatch(file.name):
                    return f"/{file.relative_to(self.machine.root)}"
        return ""

    @functools.cached_property
    def _uses(self) -> list[Use]:
        uses = [Use(f"the storage {pool}", f"/{pool}", pool) for pool in self._new_pools]
        for storage in storage_file.list_own_storages(self.machine, self._removed):
            user, options = f"the storage {storage.name}", storage.options
            if storage.kind == "zfspool":
                dataset = options.get("pool", "")
                uses.append(Use(user, os.path.normpath(options.get("mountpoint") or f"/{dataset}"), dataset))
            elif options.get("path"):
                uses.append(Use(user, options["path"]))
                uses += [Use(user, path, is_recursive=True) for path in _list_content_directories(options)]
        for datastore in storage_file.read_sections(self.machine, DATASTORES):
            uses.append(Use(f"the datastore {datastore.name}", datastore.options.get("path", ""), is_recursive=True))
        return [*uses, *self._list_mappings(), *self._list_guests()]

    def _list_mappings(self) -> Iterator[Use]:
        """The file has an ID at the start of a line, and a line C(map) for each node (PVE/Mapping/Dir.pm)."""
        name = ""
        for line in (self.machine.read(DIRECTORY_MAPPINGS) or "").splitlines():
            if line[:1].strip():
                name = line.strip()
            elif line.strip().startswith("map "):
                keys = dict(pair.partition("=")[::2] for pair in line.strip().removeprefix("map ").split(","))
                if keys.get("node") == self.machine.hostname:
                    yield Use(f"the directory mapping {name}", keys.get("path", ""), is_recursive=True)

    def _list_guests(self) -> Iterator[Use]:
        for kind, directory in GUESTS.items():
            for file in self.machine.listdir(directory):
                config = self.machine.read(f"{directory}/{file}") or ""
                recursive = set(map(os.path.normpath, _RECURSIVE_BIND.findall(config)))
                for path in dict.fromkeys(list_host_paths(config)):
                    yield Use(f"the {kind} {file.removesuffix('.conf')}", path, is_recursive=path in recursive)
