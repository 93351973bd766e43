# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a guest needs of the node that it is on, the same from a configuration and from an item of a module."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace

from ..core.parsers import MIB
from .config import DEFAULT_MEMORY, Section
from .devices import Disk, Nic, Passthrough
from .guest import Guest
from .options import GuestOptions
from .values import split_keys


@dataclass(frozen=True)
class Needs:
    """C(guest) has its present node, or none if it is new. C(storages): those that it has volumes on, or gets some.

    C(space): by storage, the least and the most bytes that it takes. C(starts): it is to run there. C(is_live): it keeps running.
    C(is_down): it is being recovered, so its present node may be unfit, too.
    """

    guest: Guest
    disks: Collection[Disk] = ()
    nics: Collection[Nic] = ()
    devices: Collection[Passthrough] = ()
    hook_script: str = ""
    cloud_init_snippets: Collection[str] = ()
    cpu: str = ""
    memory: int = 0
    storages: Collection[str] = ()
    space: Mapping[str, tuple[int, int]] = field(default_factory=dict)
    starts: bool = True
    is_live: bool = False
    is_down: bool = False

    @classmethod
    def of_config(cls, guest: Guest, config: Section) -> Needs:
        """A template never starts, and its clones may run on other nodes."""
        disks = list(config.disks_with_memory_state.values())
        needs = cls(guest, disks, storages={disk.storage for disk in disks if disk.storage}, memory=config.memory)
        if config.is_template:
            return needs
        snippets = split_keys(config.settings.get("cicustom", "")).values()
        return replace(
            needs,
            nics=list(config.nics.values()),
            devices=list(config.passthrough.values()),
            hook_script=config.settings.get("hookscript", ""),
            cloud_init_snippets=sorted(set(snippets)) if any(disk.is_cloud_init for disk in disks) else (),
            cpu=config.settings.get("cpu", ""),
        )

    @classmethod
    def of_options(cls, guest: Guest, options: GuestOptions) -> Needs:
        memory = (options.memory or DEFAULT_MEMORY) * MIB
        needs = cls(guest, list(options.disks.values()), storages=set(options.list_storages().values()), memory=memory)
        if options.template:
            return needs
        return replace(
            needs,
            nics=list(options.nics.values()),
            devices=list(options.passthrough.values()),
            hook_script=options.hookscript,
            cloud_init_snippets=sorted(set(options.snippets.values())),
            cpu=options.cpu,
        )

    def moves_running_to(self, node: str) -> bool:
        """Return whether it runs on another node, and is to keep running on this one."""
        return self.starts and not self.is_down and self.guest.node not in ("", node)

    @property
    def snippets(self) -> list[str]:
        return list(filter(None, [self.hook_script, *self.cloud_init_snippets]))

    def list_bound_slots(self) -> Iterator[str]:
        """Yield the settings that name something by its path or bus address on the node."""
        for disk in self.disks:
            # an ID names the same disk everywhere, or none
            has_local_path = disk.is_path and not disk.source.startswith("/dev/disk/by-id/")
            if has_local_path and not (disk.shared or disk.is_firmware_state):
                yield disk.slot
        for device in self.devices:
            if device.option == "pci" and not device.mapping:
                yield device.slot
