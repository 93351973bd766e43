# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a guest can live on a node. Whatever puts a guest somewhere asks here, and only decides what to do with the answer.

A new kind of obstacle is one function in C(CHECKS).
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import partial
from http import HTTPStatus

from ..api.connection import failure_reason
from ..core import units
from ..core.errors import ApiError, ConnectionLost
from ..core.findings import Finding, listed
from ..guest_config.devices import Passthrough, find_storage, has_pci_address
from ..guest_config.guest import VM
from ..guest_config.needs import Needs
from ..guest_config.storages import INACTIVE_HINT
from ..guest_config.values import split_keys
from ..interfaces import vlans
from ..lease.losses import advise_finishing
from . import lost_vlans
from .answers import Row
from .backup_coverage import list_skipping_jobs
from .cluster import ClusterView
from .nodes import Node

# A running guest only moves to a node that is known to have these
VITAL = ("bridge", "VLAN", "CPU")


@dataclass(frozen=True)
class Obstacle:
    """C(is_certain): the guest would not start there, or a running one would be harmed. C(kind): its key in C(CHECKS).

    C(is_known) is false if the node has not answered. C(name): that of the storage, bridge, mapping or snippet that it lacks.
    """

    text: str
    hint: str = ""
    is_certain: bool = True
    kind: str = ""
    is_known: bool = True
    name: str = ""

    def as_finding(self, path: str = "") -> Finding:
        return Finding(path, self.text, self.hint, warning=not self.is_certain)


def list_obstacles(view: ClusterView, needs: Needs, node: str, ignored: Collection[str] = ()) -> list[Obstacle]:
    """C(ignored): kinds that do not matter to the caller, or that it has from Proxmox."""
    if view.nodes.is_offline(node):
        return [Obstacle(f"{node} is offline", kind="offline")]
    obstacles = []
    for kind, check in CHECKS.items():
        if kind in ignored:
            continue
        try:
            for obstacle in check(view, needs, node):
                obstacles.append(replace(obstacle, kind=kind))
        except (ApiError, ConnectionLost) as error:
            if kind in ("maintenance", "newer data"):
                raise
            # a token that may not look cannot be told
            if not (isinstance(error, ApiError) and error.status == HTTPStatus.FORBIDDEN):
                text = (
                    f"{node} does not tell whether it has the guest's {kind}: {failure_reason(error) or error.message}"
                )
                is_vital = kind in VITAL and needs.moves_running_to(node)
                obstacles.append(Obstacle(text, is_certain=is_vital, kind=kind, is_known=False))
    return obstacles


def choose_node(view: ClusterView, needs: Needs, nodes: Iterable[str]) -> str | None:
    """Return the first of these nodes without obstacles, or else the first with the least serious ones."""
    weights = {}
    for node in nodes:
        obstacles = list_obstacles(view, needs, node)
        if not obstacles:
            return node
        weights[node] = sum(obstacle.is_certain for obstacle in obstacles), len(obstacles)
    return min(weights, key=weights.__getitem__, default=None)


def take_space(view: ClusterView, needs: Needs, node: str) -> None:
    """Count a guest as placed, so that the next one of the run finds less room."""
    for name, sizes in needs.space.items():
        with contextlib.suppress(ApiError, KeyError):
            for space, size in zip(view.storages.taken_space, sizes, strict=True):
                space.take(view.storages.read_for_guests_on(node)[name], size)


def _check_maintenance(view: ClusterView, _needs: Needs, node: str) -> Iterator[Obstacle]:
    if text := view.describe_maintenance(node):
        yield Obstacle(text, "End the maintenance first")


def _check_storages(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    for name in sorted(needs.storages):
        storage = view.storages.get_settled(name)
        if storage.is_disabled:
            yield Obstacle(f"storage {name} is disabled", name=name)
        elif not storage.is_defined_for(node):
            yield Obstacle(f"storage {name} is not available on {node}", name=name)
        elif name in view.planned.storages:
            continue
        elif view.storages.is_only_elsewhere(node, name) or _lacks(
            view, needs, node, partial(view.storages.is_usable, name=name)
        ):
            gets_volumes = storage.is_local or all(disk.storage != name for disk in needs.disks)
            text = f"storage {name} is not active on {node}"
            yield Obstacle(text, INACTIVE_HINT, needs.starts or gets_volumes, name=name)


def _check_space(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    """A full thin pool also stops the guests that were there before."""
    for name, (least, most) in needs.space.items():
        storage = view.storages.read_for_guests_on(node).get(name)
        if not (storage and storage.is_active and storage.total):
            continue
        most_left, least_left = (
            view.storages.taken_space[0].count_free_bytes(storage),
            view.storages.taken_space[1].count_free_bytes(storage),
        )
        place, hint = f"on the storage {name} of {node}", "Free some space, or map the storage to another one"
        if least > most_left:
            yield Obstacle(f"it needs {units.size(least)} {place}, which has {units.size(most_left)} left", hint)
        elif not (most or storage.free):
            # it has a replica there, but could not write to it
            yield Obstacle(f"there is no space left {place}", "Free some space", is_certain=False)
        elif most and most > least_left:
            text = f"it needs up to {units.size(most)} {place}, which has {units.size(least_left)} left"
            if least_left < most_left:
                text += " if the guests before it take all that they may"
            yield Obstacle(text, hint, is_certain=False)


def _lacks(view: ClusterView, needs: Needs, node: str, has_it: Callable[[str], bool]) -> bool:
    """The API hides things from tokens, and knows no bridges in included files. It then misses them on the present node, too."""
    home = needs.guest.node
    if needs.is_down or not view.nodes.is_online(home):
        return not has_it(node)
    if home == node:
        return needs.guest.status != "running" and not has_it(node)
    return not has_it(node) and has_it(home)


def _has_bridge(view: ClusterView, bridge: str, node: str) -> bool:
    if bridge in view.planned.interfaces.get(node, ()):
        return True
    if bridge in view.planned.vnets:
        return node in (view.planned.vnets[bridge] or [node])
    if node in view.planned.joining:
        # it keeps what its installer has created, and gets the VNets
        members = view.nodes.read_bridges(view.api.client.node)
        if node in view.planned.links:
            return bridge in view.planned.links[node] or members.get(bridge, {}).get("type") == "vnet"
        return bridge in members and not any(bridge in declared for declared in view.planned.interfaces.values())
    return bridge in view.nodes.read_bridges(node)


def lacking_bridge(node: str, bridge: str) -> Obstacle:
    return Obstacle(f"{node} lacks the bridge {bridge}", kind="bridge", name=bridge)


def _check_bridges(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    for bridge in sorted({nic.bridge for nic in needs.nics}):
        if bridge and _lacks(view, needs, node, partial(_has_bridge, view, bridge)):
            yield replace(lacking_bridge(node, bridge), is_certain=needs.starts)


def check_vlans(needs: Needs, node: str, interfaces: Mapping[str, Row]) -> Iterator[Obstacle]:
    for nic in needs.nics:
        if found := vlans.find_problem(nic.keys, interfaces):
            yield Obstacle(f"{nic.bridge} on {node} {found[0]}", found[1], is_certain=False, kind="VLAN")


def _read_vlan_interfaces(view: ClusterView, needs: Needs, node: str) -> Mapping[str, Row]:
    interfaces = view.planned.interfaces.get(node, {})
    if view.nodes.is_online(node) and any(nic.uses_vlans and nic.bridge not in interfaces for nic in needs.nics):
        return {**view.nodes.read_interfaces(node), **interfaces}
    return interfaces


def _list_lost_vlans(needs: Needs, interfaces: Mapping[str, Row]) -> set[tuple[str, int]]:
    return {(nic.slot, vlan) for nic in needs.nics for vlan in lost_vlans.list_lost(nic, interfaces)}


def _check_vlans(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    """A guest loses nothing if its present node does not carry the VLAN either."""
    interfaces = _read_vlan_interfaces(view, needs, node)
    lost = _list_lost_vlans(needs, interfaces)
    if not lost:
        return
    is_cut_off = needs.moves_running_to(node)
    if is_cut_off:
        is_cut_off = not lost <= _list_lost_vlans(needs, _read_vlan_interfaces(view, needs, needs.guest.node))
    obstacles = list(check_vlans(needs, node, interfaces))
    for nic in needs.nics:
        for name, tag in lost_vlans.list_takers(nic, interfaces):
            text = f"{nic.bridge} on {node} gets no frames of VLAN {tag}, because {name} takes them"
            obstacles.append(Obstacle(text, f"Use {nic.bridge}.{tag} instead of {name}"))
    for obstacle in obstacles:
        yield replace(obstacle, is_certain=is_cut_off)


def _has_mapping(view: ClusterView, device: Passthrough, node: str) -> bool:
    is_planned = f"{device.mapping_type}:{device.mapping}" in view.planned.mappings
    return is_planned or device.mapping in view.nodes.list_mappings(node, device.mapping_type)


def _check_mappings(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    for device in needs.devices:
        if device.mapping and _lacks(view, needs, node, partial(_has_mapping, view, device)):
            yield Obstacle(f"{node} lacks the mapping {device.mapping}", is_certain=needs.starts, name=device.mapping)


def _check_devices(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    """It is never certain, because the card may be back before the guest starts (parse_hostpci in PVE/QemuServer/PCI.pm)."""
    if not view.nodes.is_online(node):
        return
    for device in needs.devices:
        is_planned = f"{device.mapping_type}:{device.mapping}" in view.planned.mappings
        reasons = view.nodes.check_mappings(node, device.mapping_type) if device.mapping and not is_planned else {}
        if reason := reasons.get(device.mapping):
            text = f"the mapping {device.mapping} does not match {node}, so the guest cannot start there: {reason}"
            yield Obstacle(text, "Correct the node's entry in the mapping", is_certain=False)
        # on another node, any such address is an obstacle
        for address in device.pci_addresses if needs.guest.node in ("", node) else ():
            if not has_pci_address(view.nodes.read_pci_devices(node), address):
                text = f"{node} has no PCI device {address}, so the guest cannot start there"
                yield Obstacle(text, f"Correct {device.slot}, or put the card back", is_certain=False)


def _check_paths(_view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    slots = list(needs.list_bound_slots())
    if slots and needs.guest.node not in ("", node):
        text = f"{listed(slots)} would be another disk, directory or device"
        yield Obstacle(text, f"Remove that from {needs.guest.config_file}")


def _has_snippet(view: ClusterView, volume: str, node: str) -> bool:
    """Proxmox also reads a snippet from a storage without that content type, but does not list it."""
    storage = view.storages.get_settled(find_storage(volume))
    is_planned = f"{storage.name} {volume.rpartition('/')[2]}" in view.planned.snippets
    is_listed = "snippets" in view.storages.get(storage.name).content and storage.name not in view.planned.storages
    if is_planned or not is_listed or node in view.planned.joining:
        return True
    if not storage.is_enabled_on(node):
        return False
    stored = [snippet.id for snippet in view.storages.list_volumes(node, storage.name, "snippets")]
    return volume in stored or not (stored or view.api.sees_all)


def _check_snippets(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    """A live migration runs the hook script, but keeps the old cloud-init drive (vm_start_nolock in PVE/QemuServer.pm)."""
    for volume in needs.snippets:
        if _lacks(view, needs, node, partial(_has_snippet, view, volume)):
            is_read = volume == needs.hook_script or not needs.is_live
            yield Obstacle(f"{node} lacks the snippet {volume}", is_certain=needs.starts and is_read, name=volume)


def _check_cpu(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    """A running VM may crash when an instruction that it has used so far is gone (qm.adoc, "CPU Type")."""
    cpu_type = split_keys(needs.cpu, "cputype").get("cputype")
    if (
        needs.is_live
        and cpu_type in ("host", "max")
        and view.nodes.is_online(needs.guest.node)
        and view.nodes.is_online(node)
    ):
        old, new = view.nodes.read_cpu_model(needs.guest.node), view.nodes.read_cpu_model(node)
        if old != new:
            text = f"{node} has another CPU than {needs.guest.node} ({new}), so a running VM with cpu: {cpu_type} may crash there"
            yield Obstacle(text, "Choose a CPU type that both have, or shut it down first")


def _check_memory(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    """The limit of a container reserves nothing, and a VM may get by with a balloon or with swap."""
    if needs.guest.kind is VM and 0 < view.nodes.by_name.get(node, Node(node)).memory < needs.memory:
        yield Obstacle(f"{node} lacks the memory", is_certain=False)


def _check_ha_rules(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    if needs.guest.ha_state and (rule := view.ha.find_forbidding_rule(needs.guest.sid, node)):
        yield Obstacle(f"{rule} does not allow {node}")


def _check_backup_jobs(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    """It is never certain, so that a drain and a recovery can still take the node."""
    if node != needs.guest.node and (jobs := list_skipping_jobs(view, needs.guest, node)):
        text = f"backup job {listed(jobs)} would not back up the guest on {node}"
        yield Obstacle(text, "Extend the job or its storage to that node", is_certain=False)


def check_newer_data(view: ClusterView, needs: Needs, node: str) -> Iterator[Obstacle]:
    """A migration runs the job to its target even if it is disabled (find_local_replication_job in PVE/ReplicationConfig.pm)."""
    guest = needs.guest
    if guest.node in ("", node):
        return
    affected, refusal = view.replication.losses.guests.get(guest.vmid), f"{guest.title} cannot migrate to {node}"
    if node in view.replication.list_keeping_nodes(guest.vmid):
        yield Obstacle(f"{refusal}, where a recovery keeps its old volumes, which may be newer", advise_finishing(node))
    elif affected and affected.jobs:
        for job in view.replication.list_job_states(guest.node, guest.vmid):
            if job.target == node and job.id in affected.jobs:
                yield Obstacle(
                    f"{refusal}, because a recovery has paused its job {job.id}", advise_finishing(affected.origin)
                )
    elif view.is_remote and view.replication.looks_held(guest, node):
        text = f"{refusal}: its disabled replication job would overwrite volumes there that it has not written"
        yield Obstacle(text, advise_finishing(node))


CHECKS: dict[str, Callable[[ClusterView, Needs, str], Iterable[Obstacle]]] = {
    "maintenance": _check_maintenance,
    "newer data": check_newer_data,
    "HA rule": _check_ha_rules,
    "path": _check_paths,
    "storage": _check_storages,
    "space": _check_space,
    "bridge": _check_bridges,
    "VLAN": _check_vlans,
    "mapping": _check_mappings,
    "device": _check_devices,
    "snippet": _check_snippets,
    "CPU": _check_cpu,
    "memory": _check_memory,
    "backup job": _check_backup_jobs,
}
