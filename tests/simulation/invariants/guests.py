"""Guests run where they can, once, and for as long as they should."""

import re

from ..world import SHARED, SNIPPET
from .table import invariant


@invariant
def no_guest_runs_twice(_story, run):
    for vmid, nodes in run.after.running.items():
        if len(nodes) > 1 and len(run.before.running.get(vmid, ())) < 2:
            yield f"runs a guest twice: {vmid} on {nodes}"


def _list_lacks(world, guest, node):
    """Return the name of each thing that the guest needs and the node lacks, by its kind."""
    settings = " ".join(map(str, guest.config.values()))
    lacks = {}
    if "bridge=vmbr1" in settings and not world.has(node, "vmbr1"):
        lacks["a bridge"] = "vmbr1"
    if re.search(r"bridge=vmbr0\S*tag=30", settings) and not world.has(node, "VLAN 30"):
        lacks["a VLAN"] = "VLAN 30"
    if SNIPPET in settings and not world.has(node, SNIPPET):
        lacks["a snippet"] = SNIPPET
    return lacks


def _list_obstacles(world, state, guest):
    missing = [volid for slot, volid in guest.volumes.items() if not state.slots[guest.vmid, slot]]
    return _list_lacks(world, guest, guest.node) | ({"a volume": missing[0]} if missing else {})


def _stays_down(run, vmid):
    return bool(re.search(rf"\b{vmid} \S+ stays down", run.outcome.readable))


@invariant
def guests_fit_their_nodes(story, run):
    """No guest is put on a node where it cannot run. If the user has chosen that node, the run says what it lacks."""
    world = story.world
    for vmid, guest in run.after.guests.items():
        old = run.before.guests.get(vmid)
        if old and (old.node == guest.node or vmid in world.data.list_failed_over()):
            continue
        # docs/recovery.md: the configuration goes back to its place if its restore fails
        if f"priv/baremetal-proxmox-lost-guests/{vmid}.conf" in run.before.files and _stays_down(run, vmid):
            continue
        earlier = _list_obstacles(world, run.before, old) if old else {}
        for kind, name in _list_obstacles(world, run.after, guest).items():
            if kind not in earlier and name not in run.outcome.readable and run.outcome.code is not None:
                yield f"puts a guest on a node without {kind}: {vmid} on {guest.node} lacks {name}"


def _has_moved(run, vmid):
    old, new = run.before.guests.get(vmid), run.after.guests.get(vmid)
    return bool(old and new and old.node != new.node)


@invariant
def storages_are_not_overfilled(story, run):
    """A full thin pool stops all its guests. Replicas of guests that a run moves or leaves alone are the scheduler's work."""
    vmids = {
        name.partition("-")[0] for word, name in run.after.list_changes(run.before) if word in ("guest", "replication")
    }
    warnings = [line for line in run.outcome.readable.splitlines() if re.search(r"\b(free|space|room|left)\b", line)]
    for node in story.world.members:
        for storage in sorted(set(story.storages) - set(SHARED)):
            old = run.before.measure(node, storage)
            own = {vmid for vmid in vmids if not _has_moved(run, vmid) or run.after.guests[vmid].node == node}
            new = old + run.after.measure(node, storage, own) - run.before.measure(node, storage, own)
            if new > story.world.capacity(node, storage) >= old and storage not in " ".join(warnings):
                yield f"overfills a storage: {storage} on {node}"


@invariant
def guests_keep_running(_story, run):
    """Whoever ran before a drain, an upgrade, a migration, or the restore or recovery of another guest, runs afterwards."""
    if run.applies_inventory or run.playbook in ("shutdown", "startup") or not (run.outcome.code == 0 and run.is_calm):
        return
    restored = set(map(str, run.extra.get("pve_restore_guests", ())))
    for vmid in sorted(run.before.running.keys() - run.after.running.keys() - restored):
        if not run.drained_node:
            yield f"leaves a guest stopped: {vmid}"


@invariant
def operations_reach_their_goal(story, run):
    """What a drain, a shutdown and a startup are for."""
    if run.outcome.code != 0 or run.check:
        return
    emptied = story.world.members if run.playbook == "shutdown" else [run.drained_node]
    for vmid, nodes in run.after.running.items():
        if set(nodes) & set(emptied):
            yield f"leaves a guest on a node that it should empty: {vmid}"
    shutdown = run.previous
    has_begun = shutdown and shutdown.playbook == "shutdown" and shutdown.outcome.writes
    if run.playbook == "startup" and run.is_calm and has_begun:
        for vmid in sorted(shutdown.before.running.keys() ^ run.after.running.keys()):
            yield f"does not bring the guests back as they were: {vmid}"


@invariant
def recovery_brings_guests_back(story, run):
    """docs/recovery.md: a guest with shared disks goes on "with all its data", on any node that has what it needs."""
    world = story.world
    if run.outcome.code != 0 or run.check or run.is_selective or not run.is_calm:
        return
    for vmid, guest in run.after.guests.items():
        volumes = [run.after.slots[vmid, slot] for slot in guest.volumes]
        is_stranded = guest.node in run.lost_nodes and guest.node not in world.online and vmid not in run.after.managed
        is_shared = volumes and all(volume and volume.is_shared for volume in volumes)
        if is_stranded and is_shared and not any(_list_lacks(world, guest, node) for node in world.online):
            yield f"leaves a guest with shared disks behind: {vmid}"
