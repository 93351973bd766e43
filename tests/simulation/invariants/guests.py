"""Guests run where they can, once, and for as long as they should."""

import re

from ..world import SNIPPET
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


def _only_warns(run, guest, kind):
    """Return whether the table of docs/placement.md has a warning for such a lack, and no refusal."""
    if kind == "a volume":
        # docs/recovery.md: if you list it, "The guest goes on without that volume."
        return guest.vmid in run.extra.get("pve_recover_guests", ())
    if kind == "a snippet" or guest.vmid not in run.before.guests:
        return True
    if run.lost_nodes:
        return kind == "a VLAN"
    is_returning = guest.node in run.before.drained or run.playbook == "upgrade"
    return is_returning or guest.vmid not in run.before.running


@invariant
def guests_fit_their_nodes(story, run):
    """No guest is put on a node where it cannot run, or else the run says what it lacks."""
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
            is_told = name in run.outcome.readable or run.outcome.code is None
            # docs/placement.md: "A template needs no bridges, mappings or snippets, because it never starts."
            is_needless = guest.config.get("template") and kind != "a volume"
            if not (kind in earlier or is_needless or (is_told and _only_warns(run, guest, kind))):
                yield f"puts a guest on a node without {kind}: {vmid} on {guest.node} lacks {name}"


def _has_moved(run, vmid):
    old, new = run.before.guests.get(vmid), run.after.guests.get(vmid)
    return bool(old and new and old.node != new.node)


@invariant
def storages_are_not_overfilled(story, run):
    """A full thin pool stops all its guests. Replicas of guests that a run moves or leaves alone are the scheduler's work."""
    vmids = {name.partition("-")[0] for word, name in run.changes if word in ("guest", "replication")}
    warnings = [line for line in run.outcome.readable.splitlines() if re.search(r"\b(free|space|room|left)\b", line)]
    # docs/placement.md: in a recovery, a guest that may not fit "Stays down unless listed"
    if run.lost_nodes and "pve_recover_guests" not in run.extra and any(_has_moved(run, vmid) for vmid in vmids):
        warnings = []
    for node in story.world.members:
        for storage in ("tank", "thin"):
            old = run.before.measure(node, storage)
            own = {vmid for vmid in vmids if not _has_moved(run, vmid) or run.after.guests[vmid].node == node}
            new = old + run.after.measure(node, storage, own) - run.before.measure(node, storage, own)
            if new > story.world.capacity(node, storage) >= old and storage not in " ".join(warnings):
                yield f"overfills a storage: {storage} on {node}"


@invariant
def operations_reach_their_goal(story, run):
    """What a drain, a shutdown and a startup are for."""
    if run.outcome.code != 0 or run.check:
        return
    emptied = story.world.members if run.playbook == "shutdown" else [run.drained_node]
    policy = run.extra.get("maintenance", {}).get("guests", {})
    for vmid, nodes in run.after.running.items():
        if set(nodes) & set(emptied) and policy.get(vmid) != "keep":
            yield f"leaves a guest on a node that it should empty: {vmid}"
    if "maintenance_is_ended" in run.outcome.struck and run.drained_node not in run.after.ha["nodes"]:
        yield f"leaves a drained node open to HA: {run.drained_node}"
    for vmid in run.migrated if run.has_steady_nodes else ():
        # HA may move its guest on by its rules
        is_free = vmid not in run.after.managed or not (run.after.named("rule") or run.after.named("ha_group"))
        if is_free and run.after.guests[vmid].node != run.extra["migration"]["node"]:
            yield f"succeeds without having moved a guest: {vmid}"
    shutdown = run.previous
    is_up = run.playbook == "startup" and not any(kind.startswith("node") for kind in run.outcome.struck)
    if is_up and shutdown and shutdown.playbook == "shutdown":
        for vmid in sorted(shutdown.before.running.keys() - run.after.running.keys() - run.after.managed):
            yield f"leaves a guest off that ran before the shutdown: {vmid}"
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
        # docs/placement.md: it "Stays down" if it "needs a path or PCI address of its old node"
        is_tied = "hostpci0" in guest.config or any(word.startswith(("/srv/host", "/dev/")) for word in guest.words)
        if (
            is_stranded
            and is_shared
            and not is_tied
            and not any(_list_lacks(world, guest, node) for node in world.online)
        ):
            yield f"leaves a guest with shared disks behind: {vmid}"
