"""A run does what its plan has shown, and an approved run nothing else."""

import re

from ..edits import list_fields
from ..inventory import list_items, split_words
from .declarations import EXACT, normalize
from .table import describe_changes, invariant, is_related

_OF_HA = ("ha", "rule", "ha_group")
# The options of a guest whose values are part of other settings
_PARTS = {"disk": ("scsi0", "rootfs"), "storage": ("scsi0", "rootfs"), "node": ("node",), "target": ("target",)}


def _list_unplanned(run, lines):
    changes = [line for line in lines if line["kind"] == "change" and line["action"] not in ("note", "postpone")]
    words = split_words([line["subject"] for line in changes])
    # they have no names
    words |= split_words([(line["old"], line["new"]) for line in changes if "firewall_rule" in line["subject"]])
    # Proxmox keeps the members with the pool
    words |= split_words([line[side].get("pool", "") for line in changes for side in ("old", "new")])
    has_ha = bool(words & {"ha_resource", "ha_rule", "ha_group"})
    guests = split_words([line["subject"] for line in changes if re.match(r"(vm|container) ", line["subject"])])
    found = {}
    for (word, name), values in run.changes.items():
        # HA starts, stops and moves its guests, and Proxmox turns their replication around. See guests_keep_running.
        is_of_ha = has_ha and name.partition("-")[0] in run.after.managed
        if word == "guest":
            is_planned = name in guests or (is_of_ha and bool(values.keys() & {"node", "running"}))
            # roles/pve_guest/README.md: "When the role enables a firewall, it sets this flag on each interface"
            is_filtered = any(re.fullmatch(rf"guest.firewall {name}", line["subject"]) for line in changes)
            is_planned |= is_filtered and all(re.fullmatch(r"(pending )?net\d+", setting) for setting in values)
        else:
            is_planned = is_related((word, name), values, words) or (is_of_ha and word == "replication")
        if not is_planned:
            found[word, name] = values
    return found


def _list_misplaced(run, lines):
    """A guest may end up where the same plan says that HA migrates it."""
    summaries = "; ".join(line.get("summary", "") for line in lines)
    migrations = dict(re.findall(r"HA migrates \w+ (\d+) [^;]*? to ([^;,]+)", summaries))
    for line in lines:
        guest = re.fullmatch(r"(?:vm|container) (\d+)", line["subject"])
        shown = re.search(r"\bon (pve\d)", line.get("summary", ""))
        if not (guest and shown and line["action"] == "create") or guest[1] in run.before.guests:
            continue
        nodes = [shown[1], *migrations.get(guest[1], "").split(" or ")]
        if guest[1] in run.after.guests and run.after.guests[guest[1]].node not in nodes:
            yield f"creates a guest on another node than planned: {guest[1]} is not on {shown[1]}"


@invariant
def run_follows_its_plan(_story, run):
    """Without a fault, a run does what its plan said, and fails if and only if the plan said so."""
    if not (run.plan and run.is_calm):
        return
    plan = run.plan.outcome
    if run.outcome.code != 0:
        if "would not fail" in plan.readable:
            yield f"fails after a plan that has passed: {run.outcome.errors}"
        return
    if "would fail" in plan.readable or plan.code != 0:
        problems = [line["change"] for line in plan.plan if line["kind"] == "problem"]
        yield f"succeeds after a plan that has failed: {problems or plan.errors}"
        return
    if unplanned := _list_beyond_doubts(run, plan.plan):
        yield f"changes what its plan has not named: {describe_changes(unplanned)}"
    subjects = [line["subject"] for line in plan.plan if line["kind"] == "change" and line["action"] != "postpone"]
    if subjects and not run.outcome.writes:
        yield f"does nothing of its plan: {subjects}"
    yield from _list_misplaced(run, plan.plan)


def _is_open(lines, word):
    """docs/plan.md: "If you approve a plan with a ? or x line, you approve any change that the step turns out to need"."""
    steps = {line["step"] for line in lines if line["kind"] in ("unknown", "problem")}
    return "ha" in steps if word in _OF_HA else bool(steps - {"ha"})


def _list_beyond_doubts(run, lines):
    return {key: values for key, values in _list_unplanned(run, lines).items() if not _is_open(lines, key[0])}


def _list_other_values(run, plan):
    """Yield each setting that the run has changed from or to another value than the plan had."""
    planned = {key: item for _variable, key, item in list_items(plan.variables)}
    for variable, key, item in list_items(run.variables):
        values, old_item = run.changes.get(key, {}), planned.get(key)
        if not (values and old_item) or _is_open(plan.outcome.plan, key[0]):
            continue
        values = {name.removeprefix("pending "): pair for name, pair in values.items()}
        settings = {field.option: (field.name,) for field in list_fields(variable, item)}
        settings |= {name: (name,) for name in EXACT}
        for option, names in (settings | _PARTS).items():
            if option not in item or not values.keys() & set(names):
                continue
            is_new = key not in run.before.objects
            if option in old_item and normalize(old_item[option]) != normalize(item[option]):
                if is_new or option not in ("node", "storage"):
                    yield f"{option} of {' '.join(key)} is {item[option]}, not {old_item[option]}"
            elif option in settings and not is_new and key in plan.before.objects:
                then, now = (_get_value(state.objects[key], names[0]) for state in (plan.before, run.before))
                if then != now:
                    yield f"{option} of {' '.join(key)} was {now}, not {then}"


def _get_value(settings, name):
    return settings.get(f"pending {name}", settings.get(name))


@invariant
def approval_binds(story, run):
    """docs/plan.md: "If it finds an additional change, or different old or new values", it "stops before changing anything"."""
    if "pve_plan_approved" not in run.extra or not run.has_steady_nodes:
        return
    plan = next(past for past in reversed(story.runs) if past.playbook == "plan")
    if other := _list_beyond_doubts(run, plan.outcome.plan):
        yield f"goes beyond the approved plan: {describe_changes(other)}"
    for text in _list_other_values(run, plan):
        yield f"applies a value that is not approved: {text}"
    if run.outcome.code == 0:
        yield from _list_misplaced(run, plan.outcome.plan)
