# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the configurations of guests refer to.

Proxmox removes storages, bridges and hardware mappings without asking whether a guest uses them, and the guest does not start any
more (PVE/QemuServer/Drive.pm, PVE/LXC/Config.pm).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass

from ..api.connection import Api
from ..core.errors import ApiError, ConnectionLost
from ..guest_config.config import Section
from ..guest_config.devices import find_storage
from ..guest_config.guest import Guest
from ..guest_config.values import split_keys
from ..view.cluster import ClusterView

# Yields each setting that refers to something, with the name of that
References = Callable[[Section], Iterable[tuple[str, str]]]
_UNKNOWN = "perhaps: its node does not answer"


@dataclass(frozen=True)
class GuestUse:
    guest: Guest
    setting: str

    def __str__(self) -> str:
        return f"{self.guest.kind.noun} {self.guest.vmid} ({self.setting})"


def list_storages(config: Section) -> Iterator[tuple[str, str]]:
    for disk in config.disks_with_unused.values():
        yield disk.slot, disk.needed_storage
    for setting, volume in list_snippets(config):
        yield setting, find_storage(volume)
    yield "vmstatestorage", config.settings.get("vmstatestorage", "")


def list_bridges(config: Section) -> Iterator[tuple[str, str]]:
    for nic in config.nics.values():
        yield nic.slot, nic.bridge


def list_mappings(config: Section) -> Iterator[tuple[str, str]]:
    for device in config.passthrough.values():
        yield device.slot, f"{device.mapping_type}:{device.mapping}"


def list_drive_contents(config: Section) -> Iterator[tuple[str, str]]:
    for disk in config.disks.values():
        yield disk.slot, disk.location


def list_snippets(config: Section) -> Iterator[tuple[str, str]]:
    for volume in split_keys(config.settings.get("cicustom", "")).values():
        yield "cicustom", volume
    yield "hookscript", config.settings.get("hookscript", "")


def list_instance_snippets(config: Section) -> Iterator[tuple[str, str]]:
    """Yield those that cloud-init's instance ID depends on."""
    for data, volume in split_keys(config.settings.get("cicustom", "")).items():
        if data != "vendor":
            yield "cicustom", volume


def find_users(api: Api, names: Collection[str], references: References) -> dict[str, list[GuestUse]]:
    """Return the guests that use each of the names. One whose node does not answer may use all of them."""
    users: dict[str, list[GuestUse]] = {}
    for guest, config in _read_configs(api):
        found = [(_UNKNOWN, name) for name in names] if config is None else references(config)
        for setting, name in found:
            users.setdefault(name, []).append(GuestUse(guest, setting))
    return {name: users[name] for name in names if name in users}


def _read_configs(api: Api) -> Iterator[tuple[Guest, Section | None]]:
    view = ClusterView(api)
    for guest in view.guests.by_vmid.values():
        try:
            yield guest, None if view.nodes.is_offline(guest.node) else view.guests.read_config(guest)
        except (ApiError, ConnectionLost):
            yield guest, None
