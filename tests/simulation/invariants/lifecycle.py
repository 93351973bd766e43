"""What the manual promises about the creation, the rebuild and the replacement of a guest, and about what guests share."""

from ..inventory import is_absent, split_words
from .consents import REBUILD, REMOVAL, find_consent, has_new_volumes, has_unfinished_rebuild, is_left_alone, is_named
from .table import describe_changes, invariant


def _list_created(run):
    """Return the guests that the inventory has created from nothing."""
    created = [guest for vmid, guest in run.after.guests.items() if vmid not in run.before.guests]
    return [one for one in created if run.is_site and not has_unfinished_rebuild(run.before, one.vmid)]


@invariant
def lost_guests_are_not_replaced(_story, run):
    """docs/backup.md: site.yml "refuses to create a guest that has backups with its VMID and name, because the
    backups of the empty guest would push them out of the retention". VMs and containers each have their own retention.

    roles/pve_guest/README.md: it "refuses to create a guest if volumes with its VMID already exist".
    """
    for guest in _list_created(run):
        has_backup = any(
            (one.kind, one.name) == (guest.kind, guest.name) for one in run.before.list_backups(guest.vmid)
        )
        can_read = not any(kind.startswith(("storage", "call")) for kind in run.outcome.struck) and run.has_steady_nodes
        if has_backup and can_read and not is_named(run, guest.vmid, run.variables.get("pve_guest_rebuild", ())):
            yield f"creates an empty guest that has a backup: {guest.vmid}"
        storages = {volid.partition(":")[0] for volid in guest.volumes.values()}
        own = [one for one in run.before.volumes if one.vmid == guest.vmid and one.place in (guest.node, "_shared")]
        strays = [one.volid for one in own if one.storage in storages and one.stamp]
        if strays and can_read and not is_named(run, guest.vmid, run.variables.get("pve_guest_ignore_volumes", ())):
            yield f"creates a guest beside volumes with its VMID: {strays}"


@invariant
def other_guests_are_left_alone(_story, run):
    """roles/pve_guest/README.md: "If the existing guest with that VMID has a different name, the role changes nothing"."""
    for vmid, guest in run.before.guests.items() if run.is_site and run.has_steady_nodes else ():
        item, values = run.items.get(("guest", vmid), {}), run.changes.get(("guest", vmid), {})
        is_another = guest.name not in ("", item.get("name", guest.name)) and not item.get("rename")
        if values and (is_another or is_left_alone(run, vmid)) and vmid not in run.before.managed | run.after.managed:
            yield f"changes a guest that is not meant: {describe_changes({('guest', vmid): values})}"


@invariant
def replacements_are_whole(story, run):
    """docs/rebuild.md, docs/backup.md: what would keep the new guest from being created is refused before the old one goes."""
    for vmid, old in run.before.guests.items():
        consent, new = find_consent(story, run, vmid), run.after.guests.get(vmid)
        if consent in (None, REMOVAL) or not (old.volumes and run.is_calm):
            continue
        if not (new and new.volumes):
            yield f"destroys a guest without a successor: {vmid}"
        elif vmid in run.restored.values() and old.name not in ("", new.name) and not _is_declared_as(run, new):
            yield f"replaces a guest with the backup of another: {vmid}"


def _is_declared_as(run, guest):
    """The restore takes the backup of the guest that the inventory has under that VMID, and the consent names the other."""
    return any(
        str(one["vmid"]) == guest.vmid and one.get("name") == guest.name for one in run.variables.get("pve_guests", ())
    )


def _list_ties(state, guest):
    """Return what docs/rebuild.md lists under "What the guest keeps"."""
    ties = {("node", guest.node), *((slot, str(macs)) for slot, macs in guest.macs.items() if slot == "net0")}
    for (word, name), settings in state.objects.items():
        words = split_words([name, settings.get("vms"), settings.get("vmid"), settings.get("resources")])
        if word not in ("guest", "file") and guest.vmid in words and not name.startswith("auto-pin-"):
            ties.add((word, name))
    return ties


@invariant
def rebuilds_keep_the_ties(story, run):
    """Unless the inventory has something to say about them."""
    if not (run.is_site and run.outcome.code == 0 and run.has_steady_nodes):
        return
    declared = {key for past in (*story.runs, run) for key in past.items}
    for vmid, old in run.before.guests.items():
        if find_consent(story, run, vmid) != REBUILD or not has_new_volumes(run, vmid):
            continue
        item = run.items["guest", vmid]
        for word, name in sorted(_list_ties(run.before, old) - _list_ties(run.after, run.after.guests[vmid])):
            is_edited = run.items.get((word, name)) != story.checkout.find_applied((word, name))
            is_edited |= (word, name) in declared and is_absent(run.items.get((word, name), {"state": "absent"}))
            is_edited |= {"pool": "pool" in item, "node": vmid in run.after.managed}.get(word, False)
            is_edited |= word == "guest_rule" and not name.endswith(" 2222")
            if not is_edited and "overridden" not in run.variables.values():
                yield f"drops a {word} in a rebuild: {name} of {vmid}"


def _list_needs(state, guest):
    """Return the volumes, bases of linked clones, storages and files that the guest names, and that exist."""
    volumes = {one.volid for one in state.volumes if one.place in (guest.node, "_shared")}
    bases = {volid.rpartition("/")[0] for volid in guest.volumes.values() if "base" in volid}
    bases |= {base.rpartition("/")[0] for base in bases}
    files = {one["volid"] for (word, _name), one in state.objects.items() if word == "file" and guest.node in one}
    storages = {volid.partition(":")[0] for volid in guest.volumes.values()}
    named = {*guest.volumes.values(), *bases, *(word for word in guest.words if word.startswith("local:")), *storages}
    return named, named & {*volumes, *files, *state.named("storage")}


@invariant
def guests_keep_what_they_use(story, run):
    """docs/removing.md, docs/rebuild.md: no run takes a volume, a base, a storage or a file from a guest that stays."""
    for vmid, guest in run.after.guests.items():
        old = run.before.guests.get(vmid)
        if not old or old.node != guest.node or (find_consent(story, run, vmid) and not run.is_calm):
            continue
        named, present = _list_needs(run.after, guest)
        if lost := _list_needs(run.before, old)[1] & named - present:
            yield f"takes from a guest what it uses: {sorted(lost)} of {vmid}"


@invariant
def files_and_snapshots_stay(story, run):
    """docs/removing.md: "If a removal destroys data, you must also confirm it by listing the object in a second variable"."""
    for (word, name), values in run.changes.items():
        volid = run.before.objects.get((word, name), {}).get("volid")
        is_removed = word == "file" and any(old and not new for old, new in values.values())
        if is_removed and not (run.applies_inventory and volid in run.variables.get("pve_guest_files_remove", ())):
            yield f"removes a file without consent: {volid}"
    allowed = run.extra.get("snapshots", {}).get("allow_remove", ())
    for vmid, old in run.before.guests.items():
        new = run.after.guests.get(vmid)
        # docs/recovery.md: "From that backup, without its snapshots"
        if find_consent(story, run, vmid) or run.lost_nodes:
            continue
        if not new and old.volumes:
            yield f"removes a guest without consent: {vmid}"
        for name in sorted(set(old.snapshots) - set(new.snapshots)) if new else ():
            if f"{vmid} {name}" not in allowed:
                yield f"removes a snapshot without consent: {name} of {vmid}"
