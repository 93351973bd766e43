"""Runs say what they do, and come to an end."""

import re

from ..advice import list_errors
from ..inventory import SECRET, split_words
from ..world import NAME
from .table import describe_changes, invariant


@invariant
def previews_change_nothing(_story, run):
    """So does a run that says "Nothing was changed"."""
    writes = run.outcome.writes
    if run.is_preview and writes:
        yield f"writes in a preview: {writes}"
    # docs/replication.md: migrations and drains "run failed jobs again before the first guest moves", as the scheduler would
    acts = [write for write in writes if "/priv/" not in write and not write.endswith("/schedule_now")]
    if acts and "nothing was changed" in " ".join(run.outcome.errors).lower() and run.changes:
        yield f'says "Nothing was changed" after a change: {acts}'


@invariant
def confirmations_count(_story, run):
    """docs/recovery.md, docs/shutdown.md: without the name of the lost node or of the cluster, nothing is changed."""
    names = {"pve_recover_confirm": run.extra.get("pve_recover_node"), "pve_power_confirm": NAME}
    if any(run.extra.get(variable, name) != name for variable, name in names.items()) and run.outcome.writes:
        yield f"acts without a confirmation: {run.outcome.writes}"


@invariant
def operations_check_first(_story, run):
    """docs/placement.md, docs/drain.md: what Proxmox would refuse, the collection refuses before the first guest moves."""
    is_operation = run.playbook in ("modules", "upgrade", "restore", "shutdown")
    # docs/drain.md: the end of a maintenance brings back what it can, and then fails
    is_operation = is_operation and run.extra.get("maintenance") != {"state": "absent"}
    # docs/replication.md: they "run failed jobs again before the first guest moves". No check foresees a full storage.
    rejected = [text for text in run.incidents.rejected if "schedule_now" not in text and "No space left" not in text]
    # a restore names that cause in its log only
    if "vma: restore failed - No space left" in " ".join(run.outcome.errors):
        rejected = [text for text in rejected if "vma extract" not in text]
    if is_operation and run.is_calm and run.outcome.code != 0 and rejected:
        yield f"runs into a refusal of Proxmox: {rejected[0]}"


@invariant
def second_run_changes_nothing(_story, run):
    first = run.previous
    if not (run.is_calm and first and first.is_site and first.outcome.code == 0) or "pve_guest_limit" in first.extra:
        return
    if run.playbook == "plan":
        if lines := [line["change"] for line in run.outcome.plan if line["kind"] != "unknown"]:
            yield f"has something to do after a run: {lines}"
    elif run.is_site and "pve_plan_approved" not in run.extra:
        if changes := run.changes:
            yield f"changes something the second time: {describe_changes(changes)}"
        elif run.outcome.code != 0 or run.outcome.changed:
            yield f"is not content the second time: {run.outcome.errors or run.outcome.writes}"


@invariant
def output_is_clean(_story, run):
    """No traceback, no call that Proxmox cannot understand, and no secret in any output."""
    text = run.outcome.text
    if crash := re.search(r"Traceback.*\n(?: .*\n)*(\w+).*", text):
        yield f"crashes with {crash[1]}: {crash[0]}"
    if rejected := re.search(r".*(Parameter verification failed|\(HTTP (400|501)\)).*", run.outcome.readable):
        yield f"makes a call that is malformed: {rejected[0]}"
    if any(re.search(r"(?m)^(- )?None(\.|$)", error) for error in list_errors(run.outcome)):
        yield f"refuses without a reason: {list_errors(run.outcome)}"
    if SECRET in text or SECRET in str(run.outcome.plan):
        yield "shows a secret"


def list_leftovers(story):
    """Yield what is not clean after the faults have ended, and all advice was followed."""
    state = story.state
    yield from (f"a node stays in maintenance: {name}" for name in story.list_drained())
    yield from (f"a temporary guest stays: {vmid}" for vmid in state.temporary)
    if state.ha["disarm"] or any(node.stopped_services for node in story.world.nodes.values()):
        yield "HA stays disarmed"
    for vmid, guest in state.guests.items():
        if "lock" in guest.config and (vmid, guest.config["lock"]) not in story.world.stale_locks:
            yield f"a guest stays locked: {vmid}"
    # docs/recovery.md: the record "lists the guests that have yet to start, the paused jobs and the changed HA settings"
    if not all(state.slots.values()):
        return
    for name in (name for name in state.files if name.endswith(("-losses.json", "-shutdown.json"))):
        yield f"a record stays open: {name} {state.files[name]}"
    declared = split_words([run.variables for run in story.runs])
    advice = " ".join(run.outcome.readable for run in story.runs)
    for (word, name), settings in state.objects.items():
        held = {"disable", "ignored", "failback", "nofailback"} & split_words(settings) - declared
        is_by_hand = any(line.get("path") == f"/cluster/replication/{name}" for line in story.events)
        if word in ("replication", "ha") and held and f"pvesr enable {name}" not in advice and not is_by_hand:
            yield f"a setting stays suspended: {word} {name} {settings}"
