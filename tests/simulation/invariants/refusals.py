"""What has to be refused is refused before the first change, even if Proxmox would catch it later."""

import itertools

from ..inventory import split_words
from ..obstacles import OBSTACLES, describe
from .consents import is_named
from .table import invariant


def _list_acts(run):
    """Neither our own records count, nor a replication that the scheduler would run, too."""
    return [write for write in run.outcome.writes if "/priv/" not in write and not write.endswith("/schedule_now")]


def _name_operation(run, guest):
    """Return what the run does to the guest, in the words of C(Obstacle.stops)."""
    if run.playbook == "shutdown":
        return "shutdown"
    if run.drained_node == guest.node:
        return "drain"
    if guest.vmid in run.migrated:
        return "migration"
    if int(guest.vmid) in run.extra.get("rollback", {}).get("guests", ()):
        return "rollback"
    if guest.vmid in run.extra.get("pve_drill_guests", ()):
        return "drill"
    return "restore" if guest.vmid in run.restored else None


def _list_causes(story, run):
    despite = story.events[-1].get("despite")
    if despite and _name_operation(run, run.before.guests[despite["vmid"]]) in OBSTACLES[despite["obstacle"]].stops:
        yield describe(despite)
    if story.events[-1]["do"] == "mistake" and run.has_steady_nodes:
        yield story.events[-1]["name"]
    # docs/backup.md: "The playbook refuses to replace a protected guest, a template"
    for vmid in run.restored.keys() & run.before.guests.keys():
        is_resumed = f'"vmid": {vmid}' in run.before.files.get("priv/baremetal-proxmox-restores.json", "")
        is_template = run.before.guests[vmid].config.get("template")
        if is_template and not is_resumed and is_named(run, vmid, run.extra["pve_restore_replace"]):
            yield "the guest is a template"
    # docs/shutdown.md: "In the following cases, the playbook stops before it changes anything"
    is_resumed = any(name.endswith("-shutdown.json") for name in run.before.files)
    if run.playbook == "shutdown" and run.has_steady_nodes and not is_resumed:
        if run.before.drained:
            yield "a node is in maintenance"
        if set(run.before.offline) - set(run.extra.get("pve_power_offline", ())):
            yield "a node is offline"


@invariant
def obstacles_stop_the_run(story, run):
    # a restore first clears away what an earlier one has left
    acts = [act for act in _list_acts(run) if not run.before.temporary]
    for cause in _list_causes(story, run):
        if acts or run.incidents.rejected:
            yield f"goes ahead although it has to refuse: {cause}: {acts or run.incidents.rejected}"
        elif run.outcome.code == 0 and not run.outcome.struck and not run.check:
            yield f"succeeds although it has to refuse: {cause}"


@invariant
def failures_disturb_no_guest(_story, run):
    """docs/drain.md, docs/shutdown.md: without a fault, an operation that cannot succeed fails before it touches a guest."""
    is_operation = run.drained_node or "migration" in run.extra or "rollback" in run.extra
    # no check foresees a full storage, and operations_check_first judges the other errors of Proxmox
    if not (is_operation or run.playbook in ("shutdown", "restore")) or run.incidents.rejected:
        return
    if run.is_calm and run.outcome.code != 0:
        # docs/drain.md: "All guests and their new nodes are checked before the first one moves."
        if run.drained_node and (acts := _list_acts(run)):
            yield f"begins a drain that cannot succeed: {acts}: {run.outcome.errors}"
        for vmid in sorted(run.before.running.keys() & run.before.guests.keys()):
            if vmid in run.incidents.interrupted or run.after.running.get(vmid) != run.before.running[vmid]:
                yield f"fails after it has stopped or moved a guest: {vmid}: {run.outcome.errors}"


@invariant
def excluded_guests_stay_apart(_story, run):
    """docs/terraform.md: the run stops if it would give its own guest an excluded tag, or remove an excluded guest's pool."""
    tags = set(run.variables.get("pve_guest_exclude_tags", ())) if run.is_site else set()
    for vmid, guest in run.after.guests.items():
        old = run.before.guests.get(vmid)
        if guest.tags & tags and not (old and old.tags & tags):
            yield f"gives a guest an excluded tag: {vmid}"
        for pool in run.before.named("pool") if guest.tags & tags else ():
            if vmid in run.before.objects["pool", pool]["vms"] and ("pool", pool) not in run.after.objects:
                yield f"removes the pool of an excluded guest: {pool} of {vmid}"
    excluded = [vmid for vmid, guest in run.before.guests.items() if guest.tags & tags and ("guest", vmid) in run.items]
    if excluded and run.is_calm and run.outcome.code == 0 and "pve_guest_limit" not in run.extra:
        yield f"accepts an inventory that lists an excluded guest: {excluded}"


@invariant
def renumbered_guests_get_no_twin(_story, run):
    """unique_name: "Refuse to create the guest if an unlisted guest of the same kind has the same name"."""
    unlisted = [guest for vmid, guest in run.before.guests.items() if ("guest", vmid) not in run.items]
    names = {(guest.kind, guest.name) for guest in unlisted if guest.name and guest.vmid in run.after.guests}
    for vmid, guest in run.after.guests.items() if run.is_site and run.is_calm and not run.before.offline else ():
        is_unique = run.items.get(("guest", vmid), {}).get("unique_name")
        if is_unique and vmid not in run.before.guests and (guest.kind, guest.name) in names:
            yield f"creates a second guest with the same name: {vmid} {guest.name}"


def _list_retentions(state):
    """Return what each backup job keeps, if it prunes."""
    jobs = {name: state.objects["backup", name] for name in state.named("backup")}
    return {name: job["prune-backups"] for name, job in jobs.items() if job.get("prune-backups")}


def _list_rivals(state):
    """Return the jobs that keep the last backups of a guest, and thereby prune its monthly ones."""
    retentions, rivals = _list_retentions(state), set()
    guests = {name: split_words(state.objects["backup", name].get("vmid", "")) for name in retentions}
    for name, other in itertools.permutations(retentions, 2):
        if guests[name] & guests[other] and "keep-monthly" in retentions[other].keys() - retentions[name].keys():
            rivals.add((name, other))
    return rivals


@invariant
def backups_outlive_the_jobs(story, run):
    """docs/backup.md: "Proxmox prunes all backups of a guest on a storage, regardless of which job created them"."""
    if not (run.is_site and run.outcome.code == 0):
        return
    for name, other in sorted(_list_rivals(run.after) - _list_rivals(run.before)):
        yield f"lets a job prune the backups of another: {name} and {other}"
    old, new = _list_retentions(run.before), _list_retentions(run.after)
    for name in old.keys() & new.keys() if run.variables.get("pve_backup_state", "merged") == "merged" else ():
        is_dropped = "keep-yearly" in old[name].keys() - new[name].keys()
        if is_dropped and "keep_yearly" not in split_words([past.variables for past in story.runs]):
            yield f"prunes backups that somebody else wanted to keep: {name}"
