# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The bridges and storages that the guests of a cluster are attached to now, without their pending changes."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ..api.connection import Api
from ..core.errors import ApiError
from ..guest_config.config import Section
from ..guest_config.guest import Guest
from ..view.cluster import ClusterView


@dataclass(frozen=True)
class Attached:
    """C(name): such as V(VM 140 shop). C(tagged): the bridges on which the guest uses VLANs."""

    name: str
    node: str
    guest: Guest
    bridges: frozenset[str]
    tagged: frozenset[str]
    storages: frozenset[str]

    def is_running(self, api: Api) -> bool:
        """Ask the guest's node, because the status in the cluster may be ten seconds old."""
        return ClusterView(api).guests.read_status(self.guest).has_process


def read(api: Api) -> Iterator[Attached]:
    """Yield the guests of the nodes that are not offline."""
    view = ClusterView(api)
    for guest in view.guests.by_vmid.values():
        if view.nodes.is_offline(guest.node):
            continue
        try:
            config = view.guests.read_config(guest, current=True)
        except ApiError as error:
            if "does not exist" in error.reason:
                continue
            raise
        yield _describe_guest(replace(guest, name=config.name), config)


def _describe_guest(guest: Guest, config: Section) -> Attached:
    bridges = frozenset(nic.bridge for nic in config.nics.values())
    tagged = frozenset(nic.bridge for nic in config.nics.values() if nic.uses_vlans)
    storages = frozenset(disk.needed_storage for disk in config.disks.values())
    return Attached(guest.title, guest.node, guest, bridges, tagged, storages - {""})
