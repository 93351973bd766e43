# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes and guests in the state that a run would leave (C(state.py))."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from http import HTTPStatus
from typing import Any, NamedTuple, Protocol, TypeVar

from ...api.connection import Api
from ...core.errors import ApiError, ProxmoxError
from ...definitions.resource import Item, Resource
from ...guest_config.config import Section
from ...guest_config.guest import VM
from ...guest_config.needs import Needs
from ...guest_config.options import parse_options
from ...view.cluster import ClusterView
from ...view.fit import CHECKS, Obstacle, list_obstacles
from ...view.replication import Job
from ..planned import read_planned
from .equipment import Equipment
from .picture import Picture

# How long a run waits for a node that it only asks for the sake of a warning
_PATIENCE = 5.0
# HA respects some of these by itself, and failover.py judges the others by the state that the run leaves
_NOT_FOR_FAILOVER = ("maintenance", "HA rule", "newer data", "storage", "path")
_NETWORK_AND_DEVICES = ("bridge", "VLAN", "mapping")
_Answer = TypeVar("_Answer")


class KnownGuest(NamedTuple):
    """An item of C(vm) or C(container), or else a configuration as the API returns it."""

    values: Mapping[str, object]
    is_item: bool


class State(Protocol):
    """A check says nothing about what the state does not know.

    C(pins_guests): a guest without a rule for its nodes is going to get one (ha/pins.py).
    """

    pins_guests: bool

    def items(self, resource: type[Resource]) -> Mapping[str, Item]:
        pass

    def nodes(self) -> set[str]:
        pass

    def guest(self, vmid: str) -> KnownGuest | None:
        pass

    def homes(self, vmid: str) -> set[str]:
        """Return the node of a guest, or all that it may be on."""

    def interfaces(self, node: str) -> Mapping[str, Item]:
        """Return the network interfaces of a node by name."""

    def list_obstacles(self, needs: Needs, node: str) -> list[Obstacle]:
        """Return what else than its storages and paths would trouble a guest that HA puts on a node."""

    def lagging_jobs(self, vmid: str) -> list[Job]:
        """Return the replication jobs of a guest that fail, or have never succeeded."""

    def find_pci_devices(self, node: str) -> Mapping[str, Mapping[str, object]] | None:
        """Return the PCI devices of a node by address, or None if they are unknown."""


def find_equipment(state: State, vmid: str) -> Equipment | None:
    if isinstance(state, LiveState) and vmid in state.pictures:
        return state.pictures[vmid].equipment
    known = state.guest(vmid)
    if known is None:
        return None
    return Equipment(parse_options(known.values) if known.is_item else Section.from_answer(known.values))


class LiveState:
    pins_guests = False

    def __init__(self, api: Api, forecast: Any, items: Callable[[type[Resource]], Mapping[str, Item]]) -> None:
        self._api, self._forecast, self.items = api, forecast, items
        self.view = ClusterView(api, planned=read_planned(api))
        self.pictures: Mapping[str, Picture] = forecast.pictures
        self._silent: set[str] = forecast.silent

    def nodes(self) -> set[str]:
        return {*self.view.nodes.by_name, *self._forecast.joining}

    def guest(self, vmid: str) -> KnownGuest | None:
        if vmid in self._forecast.guests:
            return KnownGuest(self._forecast.guests[vmid], is_item=True)
        config = self._find_config(vmid)
        return KnownGuest(config.settings, is_item=False) if config else None

    def find_picture(self, vmid: str, *, with_power: bool = False) -> Picture | None:
        """Return a guest as the earlier modules leave it, or None if that is unknown. Its power state costs a call."""
        if vmid in self.pictures:
            return self.pictures[vmid].settle()
        config = self._find_config(vmid, current=None if with_power else True)
        if config is None:
            return None
        guest = self.view.guests.by_vmid[vmid]
        if not with_power:
            return Picture.of_config(guest, config)
        status = self._ask_node(guest.node, partial(self.view.guests.read_status, guest))
        return Picture.of_config(guest, config, runs=status.is_running) if status else None

    def _find_config(self, vmid: str, *, current: bool | None = None) -> Section | None:
        guest = self.view.guests.by_vmid.get(vmid)
        if guest is None or vmid in self._forecast.unreadable:
            return None
        config = self._ask_node(guest.node, partial(self.view.guests.read_config, guest, current=current))
        if config is None:
            self._forecast.unreadable.add(vmid)
        return config

    def homes(self, vmid: str) -> set[str]:
        guest = self.pictures[vmid].guest if vmid in self.pictures else self.view.guests.by_vmid.get(vmid)
        node = guest.node if guest else self._forecast.guests.get(vmid, {}).get("node")
        return {node} if node else self.nodes()

    def interfaces(self, node: str) -> Mapping[str, Item]:
        rows = self._ask_node(node, partial(self.view.nodes.read_interfaces, node)) or {}
        return {name: dict(row) for name, row in rows.items() if name not in self._forecast.interfaces.get(node, ())}

    def list_obstacles(self, needs: Needs, node: str) -> list[Obstacle]:
        if guest := self.view.guests.by_vmid.get(needs.guest.vmid):
            needs = replace(needs, guest=guest, is_live=guest.kind is VM and guest.status == "running")
        ask = partial(list_obstacles, self.view, needs, node, _NOT_FOR_FAILOVER)
        if node in self._forecast.joining:
            return ask()
        # one failed call then stands for all of its guests
        if any(nic.bridge not in self._forecast.interfaces.get(node, ()) for nic in needs.nics):
            self._ask_node(node, partial(self.view.nodes.read_bridges, node))
        return self._ask_node(node, ask) or []

    def find_lacks(self, needs: Needs, node: str) -> list[Obstacle] | None:
        """Return the bridges, VLANs and mappings that the guest's node has, and this one lacks. None if that is unknown."""
        if not (needs.nics or needs.devices):
            return []
        ask = partial(list_obstacles, self.view, needs, node, CHECKS.keys() - _NETWORK_AND_DEVICES)
        obstacles = ask() if node in self._forecast.joining else self._ask_node(node, ask)
        if obstacles is None or not all(obstacle.is_known for obstacle in obstacles):
            self._silent.add(node)
            return None
        return [obstacle for obstacle in obstacles if obstacle.is_certain]

    def lagging_jobs(self, vmid: str) -> list[Job]:
        guest, found = self.view.guests.by_vmid.get(vmid), []
        jobs = self._ask_node(guest.node, partial(self.view.replication.list_jobs_on, guest.node)) if guest else None
        for job in jobs or ():
            # a batch may have created the job a moment ago
            unproven = not job.synced and not self._forecast.of_batch
            if str(job.vmid) == vmid and job.enabled and (job.failures or unproven):
                found.append(job)
        return found

    def find_pci_devices(self, node: str) -> Mapping[str, Mapping[str, object]] | None:
        return self._ask_node(node, partial(self.view.nodes.read_pci_devices, node))

    def _ask_node(self, node: str, question: Callable[[], _Answer]) -> _Answer | None:
        """Return None if the node does not answer, so that the others are still checked."""
        if node in self._silent or not self.view.nodes.is_online(node):
            return None
        try:
            with self._api.client.limited_to(_PATIENCE):
                return question()
        except ProxmoxError as error:
            if not (isinstance(error, ApiError) and error.status <= HTTPStatus.NOT_IMPLEMENTED):
                self._silent.add(node)
            return None
