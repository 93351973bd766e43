# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The readings that nodes and backup servers have in common."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import TYPE_CHECKING, cast

from ...api import disk_health
from ...apt import dpkg_state
from ...core.errors import ProxmoxError
from ...hardware import bonds as kernel_bonds
from ...interfaces import networking
from .. import boot_disks, memory, notify_worker, server_pools, tokens
from ..check import Data, typed
from ..rows import disks
from ..rows.access import TokenExpiry
from ..rows.machine import Bond, NetworkAtBoot, Packages, Service
from ..rows.memory import Kills, Memory
from .probe import Blocked, Probe
from .source import Machines, Readings, Sources

if TYPE_CHECKING:
    from ...machine.answer import BondInfo, FileSystemInfo, NodeInfo, ThinPoolInfo, ZfsPoolInfo

SOURCES = Sources()


def bonds_in(answer: NodeInfo) -> list[Bond]:
    return [typed(Bond, one) for one in answer.get("bonds", ())]


@SOURCES.add_keys("node", Bond, from_keys=bonds_in)
def bonds(probe: Probe) -> NodeInfo:
    return {"bonds": cast("list[BondInfo]", kernel_bonds.states(probe.machine))}


def _services_in(answer: NodeInfo) -> Iterator[Service]:
    states = dict(answer["services"])
    if answer.get("notify_worker"):
        states[notify_worker.UNIT] = answer["notify_worker"]
    for unit, state in states.items():
        yield Service(unit, state, unit in answer.get("disabled", ()))


@SOURCES.add_keys("services", Service, from_keys=_services_in)
def services(probe: Probe) -> NodeInfo:
    units = probe.machine.units(list(probe.services))
    found: NodeInfo = {
        "services": {name: state for name, (state, _disabled) in units.items()},
        "disabled": [name for name, (_state, disabled) in units.items() if disabled],
    }
    if worker := notify_worker.state(probe.machine):
        found["notify_worker"] = worker
    return found


def _filesystems_in(answer: NodeInfo) -> list[disks.FileSystem]:
    return [typed(disks.FileSystem, one) for one in answer.get("filesystems", ())]


@SOURCES.add_keys("filesystems", disks.FileSystem, from_keys=_filesystems_in)
def filesystems(probe: Probe) -> NodeInfo:
    return {"filesystems": cast("list[FileSystemInfo]", probe.machine.filesystems())}


def _disks_in(kind: type, answer: NodeInfo) -> list[object]:
    return [one for one in disks.readings(answer) if isinstance(one, kind)]


@SOURCES.add_keys("smart", disks.Disk, from_keys=partial(_disks_in, disks.Disk))
def smart(probe: Probe) -> NodeInfo:
    return cast("NodeInfo", disk_health.smart(probe.machine))


@SOURCES.add_keys("thin-pools", disks.ThinPool, from_keys=partial(_disks_in, disks.ThinPool))
def thin_pools(probe: Probe) -> NodeInfo:
    try:
        return {"thin_pools": cast("list[ThinPoolInfo]", disk_health.thin_pools(probe.machine))}
    except ProxmoxError as error:
        return {"thin_pools": [], "unread": {"thin-pools": str(error)}}


@SOURCES.add_keys("zfs", disks.ZfsPool, from_keys=partial(_disks_in, disks.ZfsPool))
def zfs(probe: Probe) -> NodeInfo:
    if probe.is_watch and probe.machine.has_proxmox:
        return {"zfs": _pools_of_node(probe)}
    try:
        found = server_pools.read(probe.machine, partial(_ask_server, probe))
    except ProxmoxError as error:
        found = server_pools.Pools(errors=[str(error)])
    if found.errors:
        return {"zfs": found.pools, "unread": {"zfs": found.errors[0]}}
    return {"zfs": found.pools}


def _pools_of_node(probe: Probe) -> list[ZfsPoolInfo]:
    if not disk_health.has_zfs(probe.machine):
        return []
    # a hanging zpool would cost pvedaemon one of its few workers in each round
    disk_health.zfs_states(probe.machine)
    return cast("list[ZfsPoolInfo]", disk_health.zfs_pools(probe.client, probe.name))


def _ask_server(probe: Probe, path: str) -> Data:
    try:
        return dict(probe.server.get(path))
    except Blocked as error:
        raise ProxmoxError(str(error)) from error


def _ask_own_api(probe: Probe, path: str) -> Data:
    if not probe.machine.has_proxmox:
        return _ask_server(probe, path)
    try:
        return dict(probe.client.get(path))
    except Blocked as error:
        raise ProxmoxError(str(error)) from error


@SOURCES.add("boot", disks.BootPool, on=Machines.ALL)
def boot_pool(probe: Probe) -> Readings:
    if pool := boot_disks.read(probe.machine, partial(_ask_own_api, probe)):
        yield pool


@SOURCES.add("server-tokens", TokenExpiry, on=Machines.SERVERS)
def server_tokens(probe: Probe) -> Readings:
    return tokens.of_server(probe.machine)


@SOURCES.add("packages", Packages, on=Machines.ALL)
def packages(probe: Probe) -> Readings:
    if probe.machine.dpkg_unfinished() and not dpkg_state.is_working(probe.machine):
        yield Packages(dpkg_state.list_unfinished(probe.machine))


@SOURCES.add("networking", NetworkAtBoot, on=Machines.ALL)
def network_at_boot(probe: Probe) -> Readings:
    if networking.is_missing_at_boot(probe.machine):
        yield NetworkAtBoot(is_missing=True)


@SOURCES.add("memory", Memory, on=Machines.ALL)
def free_memory(probe: Probe) -> Readings:
    yield Memory(memory.read_free_percent(probe.machine), memory.read_stalled_percent(probe.machine))


@SOURCES.add("kills", Kills, on=Machines.ALL)
def kills(probe: Probe) -> Readings:
    for scope, programs in memory.list_kills(probe.machine).items():
        yield Kills(scope, programs)
