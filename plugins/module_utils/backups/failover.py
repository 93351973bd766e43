# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a guest finds its disks and devices on another node (pve-docs: ha-manager.adoc, pvesr.adoc).

The HA manager chooses a node by its rules and by load. It looks neither at storages nor at replicas.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from ..core.findings import Finding, listed
from ..definitions.resource import Item
from ..guest_config import storage_types
from ..guest_config.guest import CONTAINER, VM
from ..guest_config.needs import Needs
from ..resources.relations.cluster_state import LiveState, State, find_equipment
from ..resources.relations.equipment import Equipment, Volume
from ..storage.resources.storage import Storage
from ..view.replication import guest_of

_RESTRICT = "or restrict the guest to the other nodes (how: pin)"


def allowed_nodes(nodes: set[str], resource: Item, rules: Mapping[str, Item], groups: Mapping[str, Item]) -> set[str]:
    """Return the nodes on which HA may start a resource."""
    group = groups.get(resource.get("group", ""), {})
    if group.get("restricted"):
        return _names(group)
    active = [rule for rule in rules.values() if not rule.get("disable")]
    partners = _kept_together(resource["sid"], active)
    for rule in active:
        if rule.get("strict") and partners.intersection(rule.get("resources", ())):
            return nodes - _names(rule) if rule.get("affinity") == "negative" else _names(rule)
    return nodes


def has_located_rule(sid: str, rules: Mapping[str, Item]) -> bool:
    partners = _kept_together(sid, list(rules.values()))
    return any(rule.get("nodes") and partners.intersection(rule["resources"]) for rule in rules.values())


def _kept_together(sid: str, rules: list[Item]) -> set[str]:
    """These resources share their node affinity."""
    positive = [rule for rule in rules if (rule.get("type"), rule.get("affinity")) == ("resource-affinity", "positive")]
    found = [sid]
    for current in found:
        for rule in positive:
            if current in rule.get("resources", ()):
                found += set(rule["resources"]) - set(found)
    return set(found)


def _names(rule: Item) -> set[str]:
    return {node.partition(":")[0] for node in rule.get("nodes", ())}


def _is_local(storage: Item) -> bool:
    """A storage of an unknown type may be shared."""
    variant = Storage.variants.get(storage.get("type"))
    return variant is not None and not (storage.get("shared") or variant.implied.get("shared"))


def _local_volumes(state: State, guest: Equipment) -> list[Volume]:
    return [one for one in guest.list_volumes() if _is_local(state.items(Storage).get(one.storage, {}))]


def _replicates(state: State, volume: Volume) -> bool:
    return storage_types.replicates(state.items(Storage)[volume.storage])


def _lacking(state: State, storage: str, nodes: set[str]) -> list[str]:
    """Return those of the nodes for which a storage is not enabled."""
    return sorted(nodes.difference(state.items(Storage).get(storage, {}).get("nodes") or nodes))


def _by_storage(place: str, problem: str, volumes: list[Volume], hint: str) -> Iterator[Finding]:
    """Yield one warning for each storage. Its volumes complete the sentence C(problem)."""
    for storage in dict.fromkeys(one.storage for one in volumes):
        own = listed(f"{one.slot} on {storage}" for one in volumes if one.storage == storage)
        yield Finding(place, f"{problem} {own}", hint, warning=True, general=f"{problem} the volumes on {storage}")


def _list_targets(jobs: Mapping[str, Item], vmid: str) -> set[str]:
    return {job.get("target", "") for name, job in jobs.items() if guest_of(name) == vmid and not job.get("disable")}


def _list_stranded(state: State, local: list[Volume], targets: set[str]) -> list[Volume]:
    return [one for one in local if not (targets and one.replicable and _replicates(state, one))]


@dataclass
class Lacks:
    """By node, why a guest would fail there. A migration brings its C(disks) along, but not the C(others).

    C(unknown): the nodes that do not tell.
    """

    home: str
    disks: dict[str, str] = field(default_factory=dict)
    others: dict[str, str] = field(default_factory=dict)
    unknown: set[str] = field(default_factory=set)

    def select(self, allowed: set[str]) -> dict[str, str]:
        """Return those that count if HA may choose these nodes. To a single one, it migrates the guest."""
        lacks = self.others if len(allowed) == 1 else self.disks | self.others
        return {node: lacks[node] for node in sorted(allowed & lacks.keys())}


def find_lacks(state: LiveState, sid: str, jobs: Mapping[str, Item]) -> Lacks | None:
    """Return None if the guest or its node is unknown. Another node may have the same ISO image or path."""
    vmid = sid.partition(":")[2]
    guest, homes = find_equipment(state, vmid), state.homes(vmid)
    if guest is None or len(homes) != 1:
        return None
    lacks, targets = Lacks(min(homes)), _list_targets(jobs, vmid)
    local = [volume for volume in _local_volumes(state, guest) if not volume.is_image]
    stranded = _list_stranded(state, local, targets)
    storages = sorted({volume.storage for volume in guest.list_volumes()})
    needs = guest.list_needs(vmid, VM if sid.startswith("vm:") else CONTAINER)
    needs = replace(needs, guest=needs.guest.on(lacks.home))
    for node in sorted(state.nodes() - homes):
        if stranded:
            lacks.disks[node] = f"{node} lacks {stranded[0].slot} on {stranded[0].storage}"
        elif local and node not in targets:
            lacks.disks[node] = f"{node} has no replica"
        if missing := [storage for storage in storages if _lacking(state, storage, {node})]:
            lacks.others[node] = f"storage {missing[0]} is not available on {node}"
        elif (obstacles := state.find_lacks(needs, node)) is None:
            lacks.unknown.add(node)
        elif obstacles:
            lacks.others[node] = obstacles[0].text
    return lacks


def of_ha_guest(
    state: State, sid: str, allowed: set[str], jobs: Mapping[str, Item], *, is_pinned_by_user: bool
) -> Iterator[Finding]:
    """Warn of what a guest lacks on one of the C(allowed) nodes. C(jobs): all replication jobs."""
    vmid = sid.partition(":")[2]
    guest = find_equipment(state, vmid)
    if guest is None or len(state.nodes()) == 1:
        return
    needs = guest.list_needs(vmid, VM if sid.startswith("vm:") else CONTAINER)
    if is_pinned_by_user and len(allowed) == 1:
        # HA never recovers it, but keeps trying to migrate it to that node
        yield from _of_obstacles(state, needs, allowed - state.homes(vmid))
        return
    targets = _list_targets(jobs, vmid)
    local = _local_volumes(state, guest)
    if stranded := _list_stranded(state, local, targets):
        problem = "HA cannot recover the guest on another node, which lacks"
        yield from _by_storage("", problem, stranded, "Use a shared storage, or ZFS with a replication job")
    elif local and (bare := allowed - targets - state.homes(vmid)):
        problem = f"HA may recover the guest on {listed(sorted(bare))}, where it has no replica"
        yield Finding("", problem, f"Add a replication job, {_RESTRICT}", warning=True)
    if local and targets:
        yield from _of_lagging_jobs(state, vmid, allowed)
    for storage in sorted({one.storage for one in guest.list_volumes() if one not in local}):
        if lacking := _lacking(state, storage, allowed):
            problem = f"HA may recover the guest on {listed(lacking)}, where its storage {storage} is not available"
            yield Finding("", problem, f"Extend nodes of the storage, {_RESTRICT}", warning=True)
    yield from _of_obstacles(state, needs, allowed)
    if slots := list(guest.list_slots_of_the_node()):
        general = "HA cannot move the guest, because it uses a device or path of its node"
        hint = "Use a hardware mapping for a device, and shared: true for a path that all nodes have"
        yield Finding("", f"{general}: {listed(slots)}", hint, warning=True, general=general)


def _of_obstacles(state: State, needs: Needs, allowed: set[str]) -> Iterator[Finding]:
    """The VLANs and devices on the guest's own node have checks of their own."""
    homes = state.homes(needs.guest.vmid)
    for node in sorted(allowed):
        for obstacle in state.list_obstacles(needs, node):
            if obstacle.kind not in ("VLAN", "device") or node not in homes:
                hint = f"{obstacle.hint or 'Add it there'}, {_RESTRICT}"
                yield Finding("", f"HA may move the guest to {node}, but {obstacle.text}", hint, warning=True)


def _of_lagging_jobs(state: State, vmid: str, allowed: set[str]) -> Iterator[Finding]:
    for job in state.lagging_jobs(vmid):
        if job.target not in allowed:
            continue
        cause = f"has failed: {job.error}" if job.failures else "has never succeeded"
        risk = f"HA may recover the guest on {job.target} without its current data"
        problem = f"{risk}: replication job {job.id} {cause}"
        general = f"{risk}: its replication job fails, or has never succeeded"
        yield Finding("", problem, "See 'pvesr status' on the guest's node", warning=True, general=general)


def of_replication(state: State, jobs: Mapping[str, Item], places: Mapping[str, str]) -> Iterator[Finding]:
    """Warn of jobs that cannot run. Proxmox checks the volumes only for a new job, and never the target's storages."""
    first: dict[tuple[str, str], str] = {}
    for name, place in places.items():
        vmid, target = guest_of(name), jobs[name].get("target")
        if not target:
            continue
        if (other := first.setdefault((vmid, target), name)) != name:
            yield Finding(place, f"job {other} already replicates guest {vmid} to {target}", warning=True)
        guest = find_equipment(state, vmid)
        if guest is None or jobs[name].get("disable"):
            continue
        volumes = [one for one in _local_volumes(state, guest) if one.replicable]
        if unfit := [one for one in volumes if not _replicates(state, one)]:
            problem = "the job fails, because only ZFS can be replicated:"
            yield from _by_storage(place, problem, unfit, "Move the volume, or set replicate: false for it")
        if absent := [one for one in volumes if one not in unfit and _lacking(state, one.storage, {target})]:
            problem = f"the job fails, because {target} lacks the storage of"
            hint = f"Create the pool on {target}, and add it to nodes of the storage"
            yield from _by_storage(place, problem, absent, hint)
