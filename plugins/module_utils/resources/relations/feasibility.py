# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks the picture of a guest: on its node, and for its replication jobs. C(ha/migrations.py) adds the nodes that HA chooses.

What is certain to fail is refused. A repair only gets warnings, because it has to go on with the other guests.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...core import awaited
from ...core.findings import Finding, did_you_mean, listed
from ...guest_config.guest import VM
from ...guest_config.storages import INACTIVE_HINT
from ...view.cluster import ClusterView
from ...view.fit import Obstacle, list_obstacles
from . import bridges, eligibility
from .picture import Picture
from .space import check_space, describe_space

# HA follows its rules itself, and guest_vlans.py warns of VLANs even if nothing changes
_NOT_ON_OWN_NODE = ("HA rule", "VLAN")
# What an earlier task may still provide
LACKS = ("storage", "volume", "bridge", "mapping", "snippet")
# The steps that can give a node what is behind a storage
_LOCAL_ACTIVATION = awaited.phases("storage.disks", "storage.datasets")
_SHARED_ACTIVATION = awaited.phases("network", "ceph", "storage.logins", "storage.luns")
ADD_OR_MOVE = "Add it there, or choose another node"


def check_picture(view: ClusterView, picture: Picture) -> Iterator[Finding]:
    is_repair = bool(view.api.memory and view.api.memory.repairs)
    for finding in _check_guest(view, picture):
        yield replace(finding.inside(picture.where), warning=finding.warning or is_repair)
    for job in picture.jobs:
        if job.is_new:
            for finding in eligibility.check_job(view, picture, job, is_repair=is_repair):
                yield finding.inside(job.where)


def _check_guest(view: ClusterView, picture: Picture) -> Iterator[Finding]:
    node = picture.guest.node
    is_known = node in view.nodes.by_name or node in view.planned.joining
    if is_known and (picture.is_created or picture.starts or picture.added):
        yield from _check_own_node(view, picture)
        yield from _check_hidden_volumes(view, picture)
    yield from map(describe_space, check_space(view, picture.guest, picture.allocations))
    replicas = eligibility.list_growing_replicas(view, picture)
    for obstacle in check_space(view, picture.guest, replicas):
        yield describe_space(replace(obstacle, text=f"for its replica, {obstacle.text}"))


def _check_own_node(view: ClusterView, picture: Picture) -> Iterator[Finding]:
    """The mere creation of a guest gets all warnings. An existing one is only checked for its start and for what it gets."""
    node = picture.guest.node
    # that it runs now says nothing about what it gets
    guest = replace(picture.guest, node="" if picture.is_created else node, status="stopped")
    obstacles = list_obstacles(view, replace(picture.needs, guest=guest), node, _NOT_ON_OWN_NODE)
    for obstacle in (*obstacles, *_check_stored_volumes(view, picture)):
        if not (picture.is_created or (obstacle.is_certain and (picture.starts or obstacle.name in picture.added))):
            continue
        place = picture.added.get(obstacle.name, "node" if picture.is_created else "running")
        if obstacle.kind == "bridge" and obstacle.is_known:
            yield from _check_bridge(view, picture, obstacle, place)
        elif obstacle.kind in LACKS:
            yield _describe_lack(view, picture, obstacle, place, is_refused=_is_needed_now(view, picture, obstacle))
        else:
            yield obstacle.as_finding(place)


def _check_stored_volumes(view: ClusterView, picture: Picture) -> Iterator[Obstacle]:
    node = picture.guest.node
    volumes = filter(None, map(picture.find_stored_volume, picture.disks)) if picture.starts else ()
    if lacking := [volume for volume in volumes if view.storages.lacks_local_volume(node, volume)]:
        hint = "If HA has moved it away from its volumes, run recover.yml for its old node"
        yield Obstacle(f"{node} lacks {listed(lacking)}", hint, kind="volume")


def _check_hidden_volumes(view: ClusterView, picture: Picture) -> Iterator[Finding]:
    """A node does not list a local storage before the run has enabled it there."""
    node = picture.guest.node
    for slot, disk in picture.disks.items() if picture.starts else ():
        now, later = view.storages.get(disk.storage), view.storages.get_settled(disk.storage)
        volume = picture.find_stored_volume(slot)
        if volume and later.is_local and later.is_enabled_on(node) and not now.is_enabled_on(node):
            problem = f"only starts if {node} has {volume}, which it does not tell before the storage is enabled there"
            yield Finding("running", problem, pending=True, awaits=(f"storage {disk.storage}",))


def _is_needed_now(view: ClusterView, picture: Picture, obstacle: Obstacle) -> bool:
    """Proxmox allocates a volume at once, and looks for the hook script when that setting changes. The rest waits for a start."""
    if obstacle.kind == "mapping" and not view.api.sees_all:
        # one may start a guest without seeing its mapping
        return False
    if obstacle.hint == INACTIVE_HINT and not view.api.only_compares:
        # Proxmox tries to activate the storage once more
        return False
    is_new_script = obstacle.name == picture.needs.hook_script and not (picture.is_created and picture.guest.kind is VM)
    is_used_at_once = obstacle.kind == "storage" or is_new_script or picture.restarts
    return obstacle.is_certain and (picture.starts or (obstacle.name in picture.added and is_used_at_once))


def _check_bridge(view: ClusterView, picture: Picture, obstacle: Obstacle, place: str) -> Iterator[Finding]:
    """A running guest is connected at once. A new bridge that no node has is a mistake even for a stopped one."""
    exists = bridges.has_unlisted(view, picture.guest.node, obstacle.name)
    if exists:
        return
    known = bridges.list_known(view)
    is_nowhere = known is not None and obstacle.name not in known and obstacle.name in picture.added
    if known and is_nowhere:
        text = f"no node has the bridge {obstacle.name}{did_you_mean(obstacle.name, sorted(known))}"
        obstacle = replace(obstacle, text=text, hint="Correct the name, or create the bridge or VNet")
    yield _describe_lack(view, picture, obstacle, place, is_refused=exists is False and (picture.runs or is_nowhere))


def _describe_lack(view: ClusterView, picture: Picture, obstacle: Obstacle, place: str, *, is_refused: bool) -> Finding:
    problem = obstacle.text
    if obstacle.hint == INACTIVE_HINT and (others := view.storages.list_nodes_with(obstacle.name)):
        problem += f", only on {listed(others)}"
    if obstacle.name not in picture.added and picture.starts:
        problem = f"{'cannot' if is_refused else 'may not'} start, because {problem}"
    finding = Finding(place, problem, obstacle.hint or ADD_OR_MOVE, warning=not is_refused, pending=True)
    return with_providers(view, finding, obstacle)


def with_providers(view: ClusterView, finding: Finding, obstacle: Obstacle) -> Finding:
    """The picture has what the inventory does to bridges, mappings, snippets and the items of the module C(storage)."""
    if obstacle.kind == "storage" and obstacle.name not in view.planned.storages:
        finding = replace(finding, absent=f"storage {obstacle.name}")
    awaits = awaited.HOOKS
    if obstacle.hint == INACTIVE_HINT:
        awaits += _LOCAL_ACTIVATION if view.storages.get_settled(obstacle.name).is_local else _SHARED_ACTIVATION
    return replace(finding, awaits=awaits)
