"""No data is lost, and each disk has the data that it should have."""

import calendar
import re
import time

from ..inventory import split_words
from .consents import find_consent, gives_up
from .table import invariant

_SOURCE = re.compile(r"(its own disks)|its old volume|the (?:backup|replica) of (\d{4}-\d\d-\d\d \d\d:\d\d)")


def list_losses(data, before, after, is_excused):
    """Yield the writes that no copy has any more. C(is_excused) gets a volume, and gives up its replicas with it."""
    in_use = {volume.stamp for volume in after.slots.values() if volume}
    for volume in before.volumes:
        has_changed = volume not in after.volumes or (volume in before.slots.values() and volume.stamp not in in_use)
        if has_changed and (is_excused(volume) or volume.vmid in before.temporary):
            data.given_up |= data.trace([volume.stamp]) - data.trace(in_use)
    lost = data.trace(before.list_stamps()) - data.trace(after.list_stamps())
    newest = lost - {data.writes[stamp].parent for stamp in lost} - data.given_up
    for volume in (volume for volume in before.volumes if volume.stamp in newest):
        slot = data.writes[volume.stamp].slot
        yield f"destroys the newest data: {slot} of {volume.vmid}, in {volume.volid} on {volume.place}"


@invariant
def newest_data_stays(story, run):
    """The newest copy of a disk is never destroyed or overwritten without a consent that names it."""
    yield from list_losses(story.world.data, run.before, run.after, lambda volume: gives_up(story, run, volume))
    for name in sorted(run.before.backups.keys() - run.after.backups.keys()):
        yield f"removes a backup: {name}"


@invariant
def advice_spares_what_a_recovery_keeps(story, run):
    """docs/recovery.md: "The node's volumes may be newer than what runs now", until the second run has set them aside."""
    text, data = " ".join(run.outcome.readable.split()), story.world.data
    in_use = data.trace(volume.stamp for volume in run.before.slots.values() if volume)
    for volume in run.before.volumes if not run.lost_nodes else ():
        is_kept = volume.place in story.list_recovered() and volume.stamp and "-kept-" not in volume.volid
        if not is_kept or volume.stamp in in_use | data.given_up or not run.before.list_jobs(volume.vmid):
            continue
        jobs = [job for job in run.before.list_jobs(volume.vmid) if f"remove the replication job {job}" in text]
        # a command frees the copy of the node that it names, and a removed job that on its target
        places = {run.before.objects["replication", job]["target"] for job in jobs}
        places |= {
            node or volume.place for node in re.findall(rf"pvesm free {volume.volid}[^']*'?(?: on (\w+))?", text)
        }
        if volume.place in places:
            yield f"advises to destroy what a recovery keeps: {volume.volid} on {volume.place}"


def _has_borrowed(story, run, vmid, slot, write):
    source = run.restored.get(vmid, vmid)
    if write.vmid == source or not (vmid in run.restored or run.lost_nodes):
        return False
    stamps = (past.before.get_stamp(source, slot) for past in (*story.runs, run))
    return any(stamp.startswith(f"{write.vmid}/{write.slot}/") for stamp in stamps)


@invariant
def slots_hold_their_own_data(story, run):
    """Each slot holds the data of its own guest, or of its template, for that slot."""
    for (vmid, slot), volume in run.after.slots.items():
        if not (volume and volume.stamp) or volume.stamp == run.before.get_stamp(vmid, slot):
            continue
        write, clones = story.world.data.writes[volume.stamp], {*story.clones, *run.restored.items()}
        # a backup includes a borrowed volume, and its restore makes a copy of it
        if _has_borrowed(story, run, vmid, slot, write):
            continue
        # a volume that the guest borrows is judged with its owner
        if volume.vmid == vmid and (write.slot != slot or (write.vmid != vmid and (vmid, write.vmid) not in clones)):
            yield f"gives a slot the data of another: {slot} of {vmid} has {volume.stamp}"


def _awaits_detaching(story, run, vmid, slot):
    """roles/pve_guest/README.md: to "detach a volume", "set the slot to null". A running guest keeps it until its restart."""
    items = [item for past in (*story.runs, run) for item in past.variables.get("pve_guests", ())]
    slots = [{**item.get("disks", {}), **item.get("mounts", {})} for item in items if str(item["vmid"]) == vmid]
    return f"pending {slot}" in run.before.guests[vmid].config and any(one.get(slot, True) is None for one in slots)


def _is_early_replica(run, vmid, slot):
    """A job that runs right after the creation copies a volume before its first write. No other copy may have any."""
    volume, old = run.after.slots[vmid, slot], run.before.slots[vmid, slot]
    stamps = [one.stamp for one in run.before.volumes if one.place not in run.lost_nodes]
    stamps += run.before.list_saved_stamps()
    has_copy = any(stamp.startswith(f"{vmid}/{slot}/") for stamp in stamps)
    return volume in run.before.volumes and volume.volid == old.volid and not has_copy


def _is_parked(state, vmid):
    return f"priv/baremetal-proxmox-lost-guests/{vmid}.conf" in state.files and vmid not in state.running


def _find_settled_state(story, run, vmid):
    """Return the state before the run, or before the recovery that it continues."""
    states = [past.before for past in (*story.runs, run) if vmid in past.before.guests]
    return next((state for state in reversed(states) if not _is_parked(state, vmid)), run.before)


@invariant
def disks_stay_current(story, run):
    """Only a restore, a rollback, a rebuild or the loss of its node takes a disk back in time."""
    excused = {vmid for vmid in run.before.guests if find_consent(story, run, vmid)}
    excused |= set(run.extra.get("pve_recover_guests", ()))
    if run.lost_nodes or not run.has_steady_nodes:
        excused |= story.world.data.list_failed_over()
    for vmid, slot in sorted(run.after.slots.keys() & run.before.slots.keys()):
        # docs/recovery.md: "During a restore, the guest's configuration waits". The run that goes on is judged instead.
        if _is_parked(run.after, vmid) and (run.outcome.code != 0 or not run.lost_nodes):
            continue
        before = _find_settled_state(story, run, vmid)
        old, new = before.get_stamp(vmid, slot), run.after.get_stamp(vmid, slot)
        if not old or old == new or vmid in excused or _awaits_detaching(story, run, vmid, slot):
            continue
        if before.guests[vmid].node not in run.lost_nodes or before.slots[vmid, slot].is_shared:
            yield f"takes a disk back in time: {slot} of {vmid}"
        elif not new and run.outcome.code == 0 and not _is_early_replica(run, vmid, slot):
            yield f"leaves a slot without its data: {slot} of {vmid}"


@invariant
def restore_takes_the_newest_backup(story, run):
    if run.playbook != "restore" or run.outcome.code != 0 or not (run.is_calm and run.changes):
        return
    for vmid, source in run.restored.items():
        guest = run.after.guests.get(vmid)
        backups = [one for one in run.before.list_backups(source) if guest and one.name == guest.name]
        if backups and (vmid not in run.before.guests or find_consent(story, run, vmid)):
            for slot, stamp in backups[-1].stamps.items():
                if run.after.get_stamp(vmid, slot) != stamp:
                    yield f"does not restore the newest backup: {slot} of {vmid}"


def _list_recovered_slots(story, run):
    """Return the VMID, the slot, and its stamps before and after."""
    for vmid, slot in sorted(run.after.slots.keys() & run.before.slots.keys()):
        has_left = run.before.guests[vmid].node in run.lost_nodes and run.after.guests[vmid].node not in run.lost_nodes
        if has_left and run.after.get_stamp(vmid, slot) and vmid not in story.world.data.list_failed_over():
            yield vmid, slot, run.before.get_stamp(vmid, slot), run.after.get_stamp(vmid, slot)


@invariant
def recovery_takes_the_newest_copy(story, run):
    """docs/recovery.md: "Each volume comes from its newest copy", unless the guest is listed."""
    data, places = story.world.data, ("_shared", *story.world.online)
    reachable = {one.stamp for one in run.before.volumes if one.place in places and "-kept-" not in one.volid}
    reachable |= set(run.before.list_saved_stamps())
    for vmid, slot, old, new in _list_recovered_slots(story, run):
        newer = (data.trace([old]) - data.trace([new])) & reachable
        if newer and run.is_calm and vmid not in run.extra.get("pve_recover_guests", ()):
            yield f"passes over a newer copy: {slot} of {vmid} has {new}, not one of {sorted(newer)}"


@invariant
def messages_name_the_true_source(story, run):
    """What a message says about the source and the age of a disk is true."""
    writes = story.world.data.writes
    for vmid, slot, old, new in _list_recovered_slots(story, run):
        line = next((line for line in run.outcome.shown if re.match(rf"\w+ {vmid} .* from ", line)), "")
        source = _SOURCE.search(line.partition(slot)[2] if slot in split_words(line) else line)
        if source and source[1] and old and old != new:
            yield f'says "its own disks" of a copy: {slot} of {vmid}: {line}'
        elif source and source[2]:
            said = calendar.timegm(time.strptime(source[2], "%Y-%m-%d %H:%M"))
            # an earlier restore has left a branch that the guest no longer had
            history = story.world.data.trace([old]) if old else writes
            overwritten = max((writes[stamp].time for stamp in history if writes[stamp].parent == new), default=said)
            if writes[new].time > said + 60 or overwritten < said:
                yield f"gives the wrong age: {slot} of {vmid}: {line}"
