"""A run that succeeds has reached its goal, whatever has happened meanwhile. One that fails leaves what the manual says."""

import re

from pvestandin import ha_power

from ..inventory import list_items
from .table import invariant


def _has_succeeded(run):
    return run.outcome.code == 0 and not run.is_preview


@invariant
def restores_bring_the_guest(_story, run):
    """docs/backup.md: the VMID then has the guest of the backup. An existing one stays, if it is the one that is meant."""
    if run.playbook != "restore" or not _has_succeeded(run):
        return
    items = {key: item for _variable, key, item in list_items(run.variables)}
    for vmid, source in run.restored.items():
        guest = run.after.guests.get(vmid)
        saved = {(backup.kind, backup.name) for backup in run.before.list_backups(source)}
        if not guest:
            yield f"succeeds without the guest: {vmid}"
            continue
        is_declared = vmid == source and items.get(("guest", vmid), {}).get("name") == guest.name
        if saved and (guest.kind, guest.name) not in saved and not is_declared:
            yield f"succeeds although another guest has the VMID: {vmid} {guest.name}"


@invariant
def drills_prove_something(_story, run):
    """docs/backup.md: a guest passes when "The restore succeeds", or its command "succeeds in the copy"."""
    if run.playbook != "drill" or not _has_succeeded(run):
        return
    if "false" in run.extra.get("pve_drill_checks", {}).values():
        yield "passes although its check cannot succeed"
    if not any(re.fullmatch(r"POST /nodes/\w+/(qemu|lxc)", write) for write in run.outcome.writes) and run.is_calm:
        yield "passes without a restore"
    if failed := [text for text in run.incidents.rejected if re.match(r"(qm|vz)(restore|start) ", text)]:
        yield f"passes although the copy has failed: {failed[0]}"


@invariant
def failed_starts_fail_the_run(_story, run):
    """docs/recovery.md: "The run fails if another attempt may bring one of them back". So do restores and startups."""
    if not (_has_succeeded(run) and run.has_steady_nodes) or run.playbook == "drill":
        return
    for text in run.incidents.rejected:
        task = re.match(r"(?:qm|vz)(?:start|restore) (\d+): ", text)
        if (
            task
            and task[1] in run.after.guests
            and task[1] not in run.after.running
            and "starts_fail" in run.outcome.struck
        ):
            yield f"succeeds although a guest has not started: {text}"
    # docs/drain.md: "If the HA manager fails to start a guest after a move, the run fails."
    for sid, step in run.after.ha["steps"].items() if "maintenance" in run.extra else ():
        if step == ha_power.ERROR != run.before.ha["steps"].get(sid):
            yield f"succeeds although HA has given a guest up: {sid}"


@invariant
def maintenances_end_when_asked(_story, run):
    """docs/drain.md: "If the node was already in maintenance before the drain, it stays in maintenance"."""
    is_continued = run.drained_node in run.before.drained and run.has_steady_nodes
    if is_continued and run.drained_node not in run.after.drained:
        yield f"ends a maintenance that it has not begun: {run.drained_node}"
    for vmid, guest in run.before.guests.items() if is_continued else ():
        now = run.after.guests.get(vmid)
        if f"back-to-{run.drained_node}" in guest.tags - (now.tags if now else guest.tags):
            yield f"brings a guest back to a node that was in maintenance: {vmid}"
    if run.extra.get("maintenance") == {"state": "absent"} and _has_succeeded(run) and run.limit in run.after.drained:
        yield f"succeeds although the node is in maintenance: {run.limit}"


def _read_order(guest):
    found = re.search(r"order=(\d+)", str(guest.config.get("startup", "")))
    return int(found[1]) if found else float("inf")


@invariant
def shutdowns_are_orderly(_story, run):
    """docs/shutdown.md: "If a guest does not shut down, the run stops, and guests with a lower startup order keep running"."""
    if run.playbook != "shutdown" or not run.has_steady_nodes:
        return
    for vmid in sorted(run.incidents.powered_off):
        yield f"turns a node off under a guest: {vmid}"
    if "guest_is_started" in run.outcome.struck and run.after.running and run.after.offline != run.before.offline:
        yield f"turns nodes off before all guests are down: {sorted(run.after.running)}"
    ran = [guest for guest in run.before.guests.values() if guest.runs_on]
    left = [guest for guest in ran if guest.vmid not in run.incidents.interrupted]
    for guest in (guest for guest in ran if guest not in left):
        if later := [other.vmid for other in left if _read_order(other) > _read_order(guest)]:
            yield f"shuts a guest down before those that need it: {guest.vmid} before {later}"
