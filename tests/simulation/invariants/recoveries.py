"""What docs/recovery.md promises about the guests that wait, and about the removal of a node."""

import re

from ..inventory import split_words
from .table import describe_changes, invariant

_PARKED = "priv/baremetal-proxmox-lost-guests"
# The setting by which an object names nodes
_NODES = {"backup": "node", "storage": "nodes", "rule": "nodes", "ha_group": "nodes", "replication": "target"}


@invariant
def left_out_guests_wait(story, run):
    """docs/recovery.md: "Leave such guests out with pve_recover_exclude, or choose the others with pve_recover_guests"."""
    for vmid, old in run.before.guests.items() if run.is_calm else ():
        is_chosen = vmid in run.extra.get("pve_recover_guests", [vmid])
        is_left_out = vmid in run.extra.get("pve_recover_exclude", ()) or not is_chosen
        is_stranded = old.node in run.lost_nodes and old.node in story.world.named("off")
        new = run.after.guests.get(vmid)
        if is_left_out and is_stranded and vmid not in run.before.managed and new and new.node != old.node:
            yield f"recovers a guest that was left out: {vmid}"


@invariant
def parked_guests_are_left_alone(story, run):
    """docs/recovery.md: "During a restore, the guest's configuration waits". Only the recovery puts it back."""
    is_open = run.is_site and story.list_recovered() and not story.world.named("removed")
    for (word, name), values in run.changes.items() if is_open else ():
        vmid = name.rpartition(":")[2]
        is_parked = f"{_PARKED}/{vmid}.conf" in run.before.files and vmid not in run.before.guests
        if word in ("guest", "ha") and is_parked and (word, name) not in run.before.objects:
            yield f"creates a {word} whose restore was interrupted: {describe_changes({(word, name): values})}"


@invariant
def restores_begin_with_room(_story, run):
    """docs/placement.md: a backup has to fit, also if the storage has filled up since the recovery has made its plan."""
    if run.outcome.struck != ["storage_is_filled"] or run.is_selective:
        return
    for error in run.incidents.rejected:
        if error.startswith(("qmrestore", "vzrestore")) and re.search(
            "No space left|'tar .* failed|vma extract", error
        ):
            yield f"begins a restore on a full storage: {error}"


def _can_be_recovered(story, run, guest):
    """Return whether each of its volumes is shared, or in one of its backups."""
    backups = [one for one in run.before.list_backups(guest.vmid) if (one.kind, one.name) == (guest.kind, guest.name)]
    saved = set(backups[-1].stamps.values()) if backups else set()
    for slot in guest.volumes:
        volume = run.before.slots[guest.vmid, slot]
        if not (volume and volume.stamp and (volume.is_shared or saved & story.world.data.trace([volume.stamp]))):
            return False
    return bool(guest.volumes)


@invariant
def removals_spare_what_lives(story, run):
    """docs/recovery.md: "The removal is refused while a guest could still be recovered", and "if the node comes back"."""
    for node in sorted(run.incidents.expelled):
        yield f"removes a node that is online: {node}"
    for vmid, guest in run.before.guests.items() if "pve_recover_remove" in run.extra and run.is_calm else ():
        if vmid not in run.after.guests and not run.incidents.rejected and _can_be_recovered(story, run, guest):
            yield f"gives up a guest that could be recovered: {vmid}"


@invariant
def removals_leave_no_reference(story, run):
    """docs/recovery.md: it is refused "while one of your HA rules, a mapping or a backup job names only this node"."""
    removed = split_words(run.extra.get("pve_recover_remove", "")) & set(story.world.named("removed"))
    if not (removed and run.outcome.code == 0) or run.outcome.struck or run.check:
        return
    for (word, name), settings in run.after.objects.items():
        if word in _NODES and removed & split_words(settings.get(_NODES[word], "")):
            yield f"leaves a {word} that names a removed node: {name}"
    for word, name in sorted(run.before.objects.keys() - run.after.objects.keys()):
        # Proxmox deletes a rule with its last guest
        is_placement = word in ("rule", "ha_group") and run.before.managed == run.after.managed
        if word == "backup" or (is_placement and not name.startswith("auto-pin-")):
            yield f"deletes a {word} with its node: {name}"


@invariant
def missing_volumes_hold_a_guest(_story, run):
    """docs/recovery.md: if "A shared volume is missing", the guest "stays down until you list it"."""
    for vmid, old in run.before.guests.items() if run.lost_nodes else ():
        new = run.after.guests.get(vmid)
        is_missing = any(
            volid.startswith("nas:") and not run.before.slots[vmid, slot] for slot, volid in old.volumes.items()
        )
        is_free = vmid in run.before.managed or vmid in run.extra.get("pve_recover_guests", ())
        if is_missing and not is_free and old.node in run.lost_nodes and new and new.node != old.node:
            yield f"recovers a guest that lacks a shared volume: {vmid}"


@invariant
def starts_are_not_rebalanced(story, run):
    """docs/recovery.md: until the second run, "a start with ha-rebalance-on-start" is refused for these guests."""
    returned = set(story.list_recovered()).intersection(story.world.online)
    if "ha-rebalance-on-start=1" not in run.after.files.get("datacenter.cfg", "") or run.lost_nodes:
        return
    for vmid in sorted(run.after.managed & run.incidents.started.keys()):
        jobs = [run.before.objects["replication", name] for name in run.before.list_jobs(vmid)]
        if any(job["target"] in returned and int(job.get("disable", 0)) for job in jobs):
            yield f"starts a guest that HA may move to its old volumes: {vmid}"


@invariant
def guests_stay_with_a_node_that_is_back(story, run):
    """docs/recovery.md: "Each volume comes from its newest copy", also if the node returns after the plan was made."""
    for fault in story.events[-1].get("faults", ()) if "node_comes_back" in run.outcome.struck else ():
        guest = run.after.guests.get(fault.get("vmid"))
        if fault["kind"] == "node_comes_back" and guest and guest.node != fault["node"]:
            yield f"takes a guest from a node that is back: {guest.vmid}"
