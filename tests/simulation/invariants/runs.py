"""Plans and runs say what they do, and come to an end."""

import re

from ..inventory import SECRET, split_words
from .table import describe_changes, invariant, is_related


@invariant
def previews_change_nothing(_story, run):
    """So does a run that says "Nothing was changed"."""
    writes = run.outcome.writes
    if run.is_preview and writes:
        yield f"writes in a preview: {writes}"
    # docs/replication.md: migrations and drains "run failed jobs again before the first guest moves", as the scheduler would
    acts = [write for write in writes if "/priv/" not in write and not write.endswith("/schedule_now")]
    if acts and "nothing was changed" in " ".join(run.outcome.errors).lower() and run.after.list_changes(run.before):
        yield f'says "Nothing was changed" after a change: {acts}'


def _list_unplanned(run, words):
    changes = run.after.list_changes(run.before)
    # HA moves its guests as its rules say, and Proxmox turns their replication around
    words = words | run.after.managed if words & {"ha_resource", "ha_rule", "ha_group"} else words
    return {key: values for key, values in changes.items() if not is_related(key, values, words)}


@invariant
def run_follows_its_plan(story, run):
    """Without a fault, a run does what its plan said, and fails only if the plan said so."""
    plan = run.previous
    if not (run.is_site and run.is_calm and plan and plan.playbook == "plan" and plan.outcome.code == 0):
        return
    if "would not fail" not in plan.outcome.readable:
        return
    if run.outcome.code != 0:
        doubts = [line["change"] for line in plan.outcome.plan if line["action"] == "pending"]
        doubts += [f"'{vmid}'" for vmid in re.findall(r"\[(\d+)\]\.running: may not start", plan.outcome.readable)]
        # docs/plan.md: "A run can fail even if the plan shows no problem", for an outside reason such as a full storage
        if not (story.world.filler or any(doubt in run.outcome.readable for doubt in doubts)):
            yield f"fails after a plan that has passed: {run.outcome.errors}"
        return
    subjects = [line["subject"] for line in plan.outcome.plan if line["kind"] == "change"]
    # they have no names
    rules = [(line["old"], line["new"]) for line in plan.outcome.plan if "firewall_rule" in line["subject"]]
    if unplanned := _list_unplanned(run, split_words([subjects, rules])):
        yield f"changes what its plan has not named: {describe_changes(unplanned)}"
    if subjects and not run.outcome.writes:
        yield f"does nothing of its plan: {subjects}"
    for vmid, node in re.findall(r"create (?:vm|container) (\d+) \S+\s+on (\w+)", plan.outcome.readable):
        if vmid not in run.after.managed and run.after.guests[vmid].node != node:
            yield f"creates a guest on another node than planned: {vmid} is not on {node}"


@invariant
def approval_binds(story, run):
    """A run with an approved plan changes nothing else."""
    if "pve_plan_approved" in run.extra and run.is_calm:
        text = story.plan_file.read_text()
        # docs/plan.md: "If you approve a plan with a ? or x line, you approve any change that the step turns out to need."
        if not re.search('"kind": "(unknown|problem)"', text) and (other := _list_unplanned(run, split_words(text))):
            yield f"goes beyond the approved plan: {describe_changes(other)}"


@invariant
def second_run_changes_nothing(_story, run):
    first = run.previous
    if not (run.is_calm and first and first.is_site and first.outcome.code == 0):
        return
    if run.playbook == "plan":
        if lines := [line["change"] for line in run.outcome.plan if line["kind"] != "unknown"]:
            yield f"has something to do after a run: {lines}"
    elif run.is_site and "pve_plan_approved" not in run.extra:
        if changes := run.after.list_changes(run.before):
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
        # that of a backup is somebody else's
        if guest.config.get("lock", "backup") != "backup":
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
        if word in ("replication", "ha") and held and f"pvesr enable {name}" not in advice:
            yield f"a setting stays suspended: {word} {name} {settings}"
