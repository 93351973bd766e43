"""What the operator has given up. A consent only counts together with its request, and only for what the manual names."""

from ..inventory import is_absent

_SECONDS = {"h": 3600, "d": 86400}
REMOVAL, REBUILD, RESTORE, ROLLBACK = "removal", "rebuild", "restore", "rollback"


def is_named(run, vmid, consents):
    """An interrupted task may have left a guest without its name, or without its configuration."""
    guest = run.before.guests.get(vmid)
    for number, _space, name in (consent.partition(" ") for consent in consents):
        if number == vmid and (not guest or guest.name in (name, "")):
            return True
    return False


def is_left_alone(run, vmid):
    """roles/pve_guest/README.md: site.yml "neither changes nor removes" an excluded guest. Nor one outside of its limit."""
    guest = run.before.guests.get(vmid)
    is_excluded = guest and guest.tags & set(run.variables.get("pve_guest_exclude_tags", ()))
    return bool(is_excluded) or run.extra.get("pve_guest_limit", vmid) != vmid


def has_unfinished_rebuild(state, vmid):
    return f"priv/baremetal-proxmox-rebuilds/{vmid}.json" in state.files


def _has_required_backup(run, guest):
    """roles/pve_guest/README.md: "Only remove or rebuild a guest that has a backup of all its volumes that is younger"."""
    age = run.variables.get("pve_guest_remove_backup_max_age")
    if not age or has_unfinished_rebuild(run.before, guest.vmid):
        return True
    oldest = run.before.time - int(age[:-1]) * _SECONDS[age[-1]]
    slots = {slot for slot in guest.volumes if run.before.get_stamp(guest.vmid, slot)}
    return any(one.time >= oldest and slots <= one.stamps.keys() for one in run.before.list_backups(guest.vmid))


def _is_rebuilt(story, run, vmid, moment):
    """docs/rebuild.md: it "means 'rebuild this guest if it was built before this time', so both lines can stay"."""
    if has_unfinished_rebuild(run.before, vmid):
        return False
    for past in reversed([one for one in story.runs if one is not run]):
        if vmid not in past.after.guests:
            return False
        is_requested = past.items.get(("guest", vmid), {}).get("rebuild") == moment
        if is_requested and past.outcome.code == 0 and has_new_volumes(past, vmid):
            return True
    return False


def has_new_volumes(run, vmid):
    """Return whether the guest is there after the run, and none of its volumes has data yet."""
    guest = run.after.guests.get(vmid)
    return bool(guest) and not any(run.after.get_stamp(vmid, slot).startswith(f"{vmid}/") for slot in guest.volumes)


def _find_in_inventory(story, run, vmid):
    guest, item = run.before.guests.get(vmid), run.items.get(("guest", vmid))
    if not guest or is_left_alone(run, vmid) or not _has_required_backup(run, guest):
        return None
    is_overridden = run.variables.get("pve_guest_state") == "overridden" and "pve_guests" in run.variables
    if is_absent(item) if item else is_overridden:
        return REMOVAL if is_named(run, vmid, run.variables.get("pve_guest_remove", ())) else None
    if item and "rebuild" in item and not _is_rebuilt(story, run, vmid, item["rebuild"]):
        return REBUILD if is_named(run, vmid, run.variables.get("pve_guest_rebuild", ())) else None
    return None


def find_consent(story, run, vmid):
    """Return what the run may do to the data of a guest, or None."""
    guest, rollback = run.before.guests.get(vmid), run.extra.get("rollback")
    if run.is_preview:
        return None
    if rollback:
        return ROLLBACK if int(vmid) in rollback["guests"] and is_named(run, vmid, rollback["allow_rollback"]) else None
    if guest and int(guest.config.get("protection", 0)):
        return None
    if run.applies_inventory:
        return _find_in_inventory(story, run, vmid)
    # docs/backup.md: "The playbook refuses to replace a protected guest, a template"
    if vmid in run.restored and not (guest and guest.config.get("template")):
        return RESTORE if is_named(run, vmid, run.extra["pve_restore_replace"]) else None
    return None


def gives_up(story, run, volume):
    """Return whether a consent covers a volume. One that the guest's configuration does not name is never covered."""
    consent, guest = find_consent(story, run, volume.vmid), run.before.guests.get(volume.vmid)
    if not (consent and volume.stamp):
        return False
    backups = run.before.list_backups(run.restored.get(volume.vmid))
    saved = {slot for backup in backups for slot in backup.stamps}
    if not (guest and guest.volumes):
        # docs/replication.md: "The replica is only deleted if you list the guest in pve_restore_replace and the backup
        # contains all of the replica's volumes."
        jobs = [run.before.objects["replication", name] for name in run.before.list_jobs(volume.vmid)]
        is_replica = any(job["target"] == volume.place for job in jobs)
        return consent == RESTORE and is_replica and story.world.data.writes[volume.stamp].slot in saved
    if volume.place not in (guest.node, "_shared"):
        return False
    slots = {slot for slot, volid in guest.volumes.items() if volid == volume.volid}
    if consent == RESTORE:
        # docs/backup.md: it loses "all changes since the backup", and no "volume that is missing from the backup"
        return bool(slots & saved)
    # docs/rebuild.md: "every volume in its configuration, including data disks", as in a removal
    return bool(slots) if consent == ROLLBACK else volume.volid in guest.words
