"""An operator who reads the last lines of a run, and does what they say."""

import copy
import json
import re

from pvestandin import configs

from .inventory import apply_edit, list_items, split_words

RUNS = 3
# The playbooks that have to be repeated after they have failed
_RESUMED = ("upgrade", "restore")


def correct_inventory(story):
    """Go back to what has last worked. If that fails too, do what the error says, or else delete the items that it names."""
    checkout, runs = story.checkout, [run for run in story.runs if run.playbook in ("site", "plan")]
    other = next((run for run in reversed(runs) if run.variables != runs[-1].variables), None)
    is_repeated = other and set(_list_problems(other.outcome)) & set(_list_problems(runs[-1].outcome))
    has_worked = checkout.variables == checkout.applied
    checkout.variables = copy.deepcopy(checkout.applied)
    if story.last_run and (has_worked or (is_repeated and not story.subject)):
        text = " ".join(" ".join(list_errors(story.last_run.outcome)).split())
        if not (_mend_cluster(story, text) or _mend_inventory(story, text)) and has_worked:
            _delete_named_items(story)
    checkout.variables = copy.deepcopy(checkout.applied)
    checkout.save(commit=True)


def _list_problems(outcome):
    return [line["change"] for line in outcome.plan if line["kind"] == "problem"]


def list_errors(outcome):
    printed = [line for line in outcome.readable.splitlines() if line.startswith("[ERROR]")]
    return [*(outcome.errors or _list_problems(outcome)), *printed]


def _delete_named_items(story):
    variables = story.checkout.applied
    words = split_words(list_errors(story.last_run.outcome)) if story.last_run else set()
    words |= {word.removeprefix("app") for word in words}
    named = [
        key for _variable, key, _item in list_items(variables) if split_words(key[1]) - {"vm", "ct", "0", "1"} & words
    ]
    names = {word for key in named for word in split_words(key[1])} & words - {"vm", "ct", "0", "1"}
    deleted = []
    while doomed := [one for one in list_items(variables) if split_words(one[2]) & names]:
        for variable, (word, name), item in doomed:
            variables[variable] = [one for one in variables[variable] if one is not item]
            deleted.append(f"{word} {name}")
            names |= {name} if word in ("ha", "user", "group", "role") else set()
    for variable in ("pve_guest_remove", "pve_guest_rebuild"):
        if variable in variables:
            variables[variable] = [one for one in variables[variable] if not split_words(one) & names]
    if deleted:
        story.retreats.append((deleted, " ".join(list_errors(story.last_run.outcome))))


def list_doubtful_guests(text):
    down = re.findall(r"(\d+) \S+ stays down(?:(?!stays down).)*list it in pve_recover_guests", text)
    paused = re.findall(r"the new replica of \w+ (\d+) (?:(?!the new replica).)*list it in pve_recover_guests", text)
    return sorted({*down, *paused})


def _mend_cluster(story, text):
    """Run the commands that the text names. Return whether there were any."""
    locked = re.findall(r"(\d+) \S+ is not back: [^;]* is locked", text) + re.findall(r"(?:qm|pct) unlock (\d+)", text)
    for vmid in dict.fromkeys(locked):
        guest = story.state.guests.get(vmid)
        if guest and "lock" in guest.config and story.world.has_quorum(guest.node):
            with story.world.on(guest.node):
                configs.remove_lock(guest.kind, guest.node, vmid, guest.config["lock"])
    failed = re.findall(r"ha-manager set (\S+) --state disabled", text)
    for sid in failed:
        story.call("PUT", f"/cluster/ha/resources/{sid}", state="disabled")
    runs = [run for run in story.runs if run.playbook == "restore"]
    missing = re.findall(r"(\d+) \S+ is missing, but has a", text)
    missing = [vmid for vmid in missing if not (runs and vmid in runs[-1].restored and runs[-1].outcome.code)]
    if missing:
        story.run("restore", pve_restore_guests=sorted(set(map(int, missing))), pve_restore_replace=[])
    tagged = re.findall(r"\[(\d+)\]: listed in the inventory, but excluded, because it has the tag", text)
    for vmid in set(tagged) & story.state.guests.keys():
        story.call("PUT", f"{story.state.guests[vmid].path}/config", delete="tags")
    return bool(locked or failed or missing or tagged)


def _list_advised_edits(story, text):
    for variable, consent in re.findall(r"(?:add to|set) (pve_guest_\w+): \['([^']+)'\]", text):
        yield {"variable": variable, "value": sorted({*story.checkout.variables.get(variable, ()), consent})}
    if stale := re.findall(r"not listed and would be removed, [^`]*`[^:]*Delete the old lines for `([^`]+)`", text):
        consents = story.checkout.variables.get("pve_guest_remove", ())
        yield {"variable": "pve_guest_remove", "value": [one for one in consents if one not in stale]}
    for moment, vmid in re.findall(r"give it rebuild: '([^']+)', and (?:add to|set) pve_guest_rebuild: \['(\d+)", text):
        yield {"variable": "pve_guests", "set": {"vmid": int(vmid), "rebuild": moment}}
    # docs/recovery.md: the removal of a node "prints the edits for the inventory"
    for variable, _key, item in list_items(story.checkout.variables):
        if item.get("node") in story.world.named("removed"):
            yield {"variable": variable, "set": {"vmid": item["vmid"]}, "without": ["node"]}
        elif {item.get("target"), *split_words(item.get("nodes", ()))} & set(story.world.named("removed")):
            yield {"variable": variable, "delete": item}
    for job, node in re.findall(r"replication_job\[([\d-]+)\]\.target: guest \d+ runs on (\w+)", text):
        for other in [name for name in story.world.online if name != node and story.world.has(name, "tank")][:1]:
            yield {"variable": "pve_datacenter_replication_jobs", "set": {"id": job, "target": other}}
    for job in re.findall(r"replication_job\[([\d-]+)\]: the job may delete", text):
        yield {"variable": "pve_datacenter_replication_jobs", "set": {"id": job, "disable": True}}
    for job in story.checkout.variables.get("pve_backup_jobs", ()):
        if kept := re.search(rf"\[{job['id']}\]\.prune_backups: [^[]*To keep them, add (\w+): (\d+)", text):
            retention = {**job["prune_backups"], kept[1]: int(kept[2])}
            yield {"variable": "pve_backup_jobs", "set": {"id": job["id"], "prune_backups": retention}}
    declared = [str(item["vmid"]) for item in story.checkout.variables.get("pve_guests", ())]
    for vmid, sentences in re.findall(r"\[(?:app)?(\d+)\]((?:(?!\w\[).)*)", text):
        settings = {
            name: word == "true" for name, word in re.findall(r"[Ss]et (running|rename): (true|false)", sentences)
        }
        if "Correct the VMID or the name" in sentences and vmid in story.state.guests:
            settings["name"] = story.state.guests[vmid].name
        if settings and vmid in declared:
            yield {"variable": "pve_guests", "set": {"vmid": int(vmid), **settings}}
        if "Delete the old lines for" in sentences and vmid in declared:
            yield {"variable": "pve_guests", "delete": {"vmid": int(vmid)}}


def _mend_inventory(story, text):
    """Make the edits that the text names. Return whether they have changed anything."""
    before = copy.deepcopy(story.checkout.variables)
    for edit in list(_list_advised_edits(story, text)):
        apply_edit(story.checkout.variables, edit)
    if story.checkout.variables == before:
        return False
    if before == story.checkout.applied:
        story.checkout.applied = copy.deepcopy(story.checkout.variables)
    story.checkout.save(commit=True)
    return True


def _suggest_variables(text):
    """Return the extra variables that the text suggests."""
    if commits := re.findall(r"pve_superseded_commits=([\w,]+)", text):
        return {"pve_superseded_commits": commits[0]}
    if doubtful := list_doubtful_guests(text):
        return {"pve_recover_guests": doubtful}
    hopeless = re.findall(r"(\d+) \S+ stays down on \w+\. Cannot be saved", text)
    hopeless += re.findall(r"(\d+) \S+ is not back: it does not start on \w+: volume '[^']+' does not exist", text)
    return {"pve_recover_exclude": sorted(set(hopeless))} if hopeless and "pve_recover_exclude" in text else {}


def _settle_doubts(story, text):
    """Return whether the text has doubted a withdrawal, and the inventory now says what is meant."""
    names = re.findall(r"If it is not, set (\w+) to an empty value", text)
    settings = {name: {} if name.endswith("_options") else [] for name in names}
    if not settings and (handles := re.findall(r"To keep it, (?:add to|set) pve_untracked: (\[.*?\])", text)):
        settings["pve_untracked"] = sorted({handle for one in handles for handle in json.loads(one)})
    if "may have listed that. Give this one a pve_inventory_name" in text:
        settings["pve_inventory_name"] = story.checkout.directory.name
    for variables in (story.checkout.variables, story.checkout.applied) if settings else ():
        variables.update(copy.deepcopy(settings))
        story.checkout.save(commit=True)
    return bool(settings)


def _insist(story, playbook, limit=None, **extra):
    """Return the playbook with its errors, unless one of three runs succeeds. Mistakes in the inventory cost none of them."""
    attempts, listed = 0, set()
    while attempts < RUNS:
        outcome, variables = story.run(playbook, limit=limit, **extra), copy.deepcopy(story.checkout.variables)
        text = " ".join(outcome.readable.split())
        if outcome.code == 0:
            # the other guests were left out
            if extra.pop("pve_recover_guests", None) and "It was left out" in text:
                continue
            if waiting := set(list_doubtful_guests(text)) - listed:
                extra["pve_recover_guests"] = sorted(waiting)
                listed |= waiting
                continue
            return []
        suggested = _suggest_variables(text)
        is_advised = _mend_cluster(story, text) or suggested or _mend_inventory(story, text)
        is_advised = _settle_doubts(story, " ".join(" ".join(list_errors(outcome)).split())) or is_advised
        is_invalid = "Errors in the inventory" in text and variables == story.checkout.variables
        if is_invalid or (playbook in ("site", "recover") and not is_advised):
            correct_inventory(story)
        attempts += variables == story.checkout.variables
        extra |= suggested
        story.wait(600)
    return [(f"{playbook}.yml", outcome.errors)]


def _remove_failing_jobs(story):
    """A recovery waits for them, and says: "Repair or remove it"."""
    for job in re.findall(r"Job ([\d-]+) fails: ", story.last_run.outcome.readable):
        story.call("DELETE", f"/cluster/replication/{job}", force=1)
        for variables in (story.checkout.variables, story.checkout.applied):
            apply_edit(variables, {"variable": "pve_datacenter_replication_jobs", "delete": {"id": job}})
        story.checkout.save(commit=True)
        story.look(is_excused=True)


def follow(story):
    """End all faults, and finish what is unfinished, as the manual says. Then site.yml has to succeed."""
    world, failures = story.world, []
    story.retreats.clear()
    world.away.clear()
    world.filler.clear()
    for name in world.named("off", "cut"):
        story.bring_back(name)
    story.wait(600)
    story.look()
    if any("shutdown" in name for name in story.state.files):
        failures += _insist(story, "startup")
    returned = [name for name in story.list_recovered() if name in world.online and len(world.members) > 1]
    again = []
    for nodes in filter(None, [",".join(world.named("new")), *returned]):
        failures += _insist(story, "recover", pve_recover_node=nodes, pve_recover_confirm=nodes)
        again += re.findall(r"pve_recover_node=(\w+) --check' afterwards", story.last_run.outcome.readable)
        _remove_failing_jobs(story)
    for node in dict.fromkeys(again):
        failures += _insist(story, "recover", pve_recover_node=node, pve_recover_confirm=node)
    for node in story.list_drained():
        failures += _insist(story, "modules", limit=node, maintenance={"state": "absent"})
    for playbook, extra in story.list_unfinished(_RESUMED):
        story.run(playbook, **extra)
    failures += _insist(story, "site")
    # the notes of a temporary copy: "It is removed by the next drill or restore."
    tried = [run for run in story.runs if run.playbook in ("drill", "restore")]
    if story.state.temporary and tried:
        story.run(tried[-1].playbook, **{**tried[-1].extra, "pve_restore_replace": []})
    story.judge_end(failures[:1])
