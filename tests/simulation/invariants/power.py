"""A guest that runs goes on running, on its node and without a pause, unless somebody has asked for something else."""

import re

from ..inventory import is_absent, list_items, split_words
from .consents import REBUILD, REMOVAL, find_consent
from .table import invariant

STOP, RESTART, MOVE = "leaves a guest stopped", "restarts a guest", "moves a guest"


def _moving(guest):
    """A container cannot move without a restart."""
    return {MOVE, RESTART} if guest.kind == "lxc" else {MOVE}


def _is_placed(run, guest):
    """Return whether HA has a rule for the guest that the inventory declares, or that the run has changed."""
    rules = [item for (word, _name), item in run.items.items() if word == "rule" and not is_absent(item)]
    changed = [key for key in run.changes if key[0] in ("rule", "ha_group")]
    rules += [state.objects.get(key) for key in changed for state in (run.before, run.after)]
    is_regrouped = "group" in run.changes.get(("ha", guest.sid), {})
    return guest.vmid in run.after.managed and (guest.vmid in split_words(rules) or is_regrouped)


def _list_requested(story, run, guest):
    """Return what the inventory asks for."""
    item, resource = run.items.get(("guest", guest.vmid), {}), run.items.get(("ha", guest.sid), {})
    consent, requested = find_consent(story, run, guest.vmid), set()
    is_meant = item.get("name") == guest.name or item.get("rename") or consent
    is_removed = consent == REMOVAL and (guest.vmid not in run.after.guests or not run.is_calm)
    if is_removed or (is_meant and (item.get("running") is False or item.get("template"))):
        requested |= {STOP, RESTART}
    if resource.get("state") in ("stopped", "disabled"):
        requested |= {STOP, RESTART}
    if consent == REBUILD or (is_meant and item.get("restart")):
        requested.add(RESTART)
    return requested | (_moving(guest) if _is_placed(run, guest) else set())


def _list_announced(run, guest):
    """Return what the plan has shown. A line that only lists the guest, as a rule does, announces no move."""
    announced, after = set(), run.after.guests.get(guest.vmid)
    for line in run.plan.outcome.plan:
        if guest.vmid not in split_words([line["subject"], line["change"], line["new"], line.get("summary")]):
            continue
        if "interrupts" in line["effects"]:
            announced |= {STOP, RESTART}
        if after and re.search(rf"\b{after.node}\b|\b(move|migrat)", f"{line['change']} {line.get('summary')}"):
            announced.add(MOVE)
    return announced


def _list_allowed_by_policy(run, guest, policy):
    """docs/drain.md: with "interrupt", guests "may be restarted on another node, or shut down until their node is back"."""
    match policy.get(guest.vmid, policy.get("*", "migrate")):
        case "interrupt":
            return {MOVE, RESTART, STOP} if run.drained_node else {MOVE, RESTART}
        case "keep" if guest.vmid not in run.before.managed:
            return set()
    return {MOVE}


def _is_away(run, guest):
    """Return whether a maintenance has moved the guest, so that its end brings it back."""
    is_tagged = any(tag.startswith("back-to-") for tag in guest.tags)
    return bool(run.before.drained) and (is_tagged or guest.vmid in run.before.managed)


def _list_allowed(story, run, guest):
    is_managed, migration = guest.vmid in run.before.managed, run.extra.get("migration")
    if run.is_preview:
        return set()
    if run.playbook == "shutdown":
        return {STOP, RESTART}
    if run.playbook in ("recover", "startup") and is_managed:
        # docs/recovery.md: the second run "resumes the jobs and the failback"
        return _moving(guest) | _list_requested(story, run, guest)
    if run.applies_inventory:
        requested = _list_requested(story, run, guest)
        has_verdict = run.plan and run.plan.outcome.code == 0 and run.outcome.code == 0
        return requested & _list_announced(run, guest) if has_verdict else requested
    returning = _moving(guest) if _is_away(run, guest) else set()
    if run.playbook == "upgrade":
        return returning | _list_allowed_by_policy(run, guest, run.extra.get("pve_upgrade_guests", {}))
    if run.drained_node and (guest.node == run.drained_node or is_managed):
        return _list_allowed_by_policy(run, guest, run.extra["maintenance"]["guests"])
    if "maintenance" in run.extra:
        return set() if run.drained_node else returning
    if migration and (guest.vmid in run.migrated or (is_managed and _has_companions(run, guest))):
        return _moving(guest) if migration["restart"] else {MOVE}
    if not find_consent(story, run, guest.vmid):
        return set()
    # roles/pve_restore/README.md: "The node and the state default to the values in pve_guests."
    items = {key: item for _variable, key, item in list_items(run.variables)}
    is_off = items.get(("guest", guest.vmid), {}).get("running") is False
    is_off |= items.get(("ha", guest.sid), {}).get("state") in ("stopped", "disabled")
    return {RESTART, STOP} if is_off and run.playbook == "restore" else {RESTART}


def _has_companions(run, guest):
    rules = [settings for (word, _name), settings in run.before.objects.items() if word == "rule"]
    return any(rule.get("affinity") == "positive" and guest.vmid in split_words(rule) for rule in rules)


def _find_fate(run, guest):
    after, found = run.after.guests.get(guest.vmid), set()
    if guest.vmid not in run.after.running:
        found.add(STOP)
    elif guest.vmid in run.incidents.interrupted:
        found.add(RESTART)
    return found | ({MOVE} if after and after.node != guest.node else set())


@invariant
def guests_keep_running(story, run):
    """A fault may keep a run from starting a guest again that it was allowed to restart. That run has to fail."""
    if not run.has_steady_nodes:
        return
    for guest in run.before.guests.values():
        if guest.runs_on != (guest.node,) or not (fate := _find_fate(run, guest)):
            continue
        allowed = _list_allowed(story, run, guest)
        if RESTART in allowed and run.outcome.code != 0 and not run.is_calm:
            allowed.add(STOP)
        for text in sorted(fate - allowed):
            yield f"{text}: {guest.vmid}"


@invariant
def reboots_keep_the_quorum(_story, run):
    """docs/upgrade.md: it "checks that the node can go offline without affecting quorum"."""
    if run.incidents.lost_quorum and run.has_steady_nodes:
        yield "reboots a node that the quorum needs"


@invariant
def drains_keep_the_quorum(story, run):
    """docs/gate.md: "The cluster would keep quorum [...] if the node went offline. Nodes in maintenance count as offline"."""
    world, is_new = story.world, run.drained_node in run.after.drained - run.before.drained
    staying = set(world.online) - run.after.drained
    # a cluster that is too small for that even when it is complete can still be maintained
    if is_new and run.has_steady_nodes and len(staying) + 1 < len(world.members):
        votes, expected = len(staying) + int(world.has_qdevice), world.count_votes(world.online)[1]
        if 2 * votes <= expected:
            yield f"drains a node that the quorum needs: {run.drained_node}"


@invariant
def maintenance_keeps_guests_away(_story, run):
    """docs/drain.md: on a node in maintenance, a start "is skipped", and a new or a migrated guest is "Refused"."""
    closed = run.before.drained & run.after.drained
    if "maintenance" in run.extra or run.playbook in ("upgrade", "startup") or not run.has_steady_nodes:
        return
    for vmid, guest in run.after.guests.items():
        old = run.before.guests.get(vmid)
        if guest.node in closed and not (old and old.node == guest.node) and not run.lost_nodes:
            yield f"puts a guest on a node in maintenance: {vmid} on {guest.node}"
        elif run.is_site and guest.node in closed and guest.runs_on and not old.runs_on:
            yield f"starts a guest on a node in maintenance: {vmid} on {guest.node}"


def _list_addresses(state):
    """Return the running guests by their bridge, VLAN and address."""
    owners = {}
    for guest in (one for one in state.guests.values() if one.runs_on):
        settings = [guest.config.get(f"pending {key}", guest.config.get(key)) for key in ("net0", "ipconfig0")]
        parts = dict(re.findall(r"\b(bridge|tag|ip)=([^,']+)", str(settings)))
        if "/" in parts.get("ip", ""):
            owners.setdefault((parts.get("bridge"), parts.get("tag"), parts["ip"]), []).append(guest.vmid)
    return owners


@invariant
def addresses_stay_unique(_story, run):
    """roles/pve_guest/README.md: "If both would run, that is refused." docs/backup.md: a copy "is not started"."""
    earlier = _list_addresses(run.before)
    for address, vmids in _list_addresses(run.after).items() if run.is_site and run.is_calm else ():
        if len(vmids) > max(1, len(earlier.get(address, ()))):
            yield f"runs two guests with one address: {vmids}"
    for vmid, source in run.restored.items():
        copy, original = run.after.guests.get(vmid), run.after.guests.get(source)
        if vmid == source or vmid in run.before.guests or not (copy and original and copy.name == original.name):
            continue
        if copy.runs_on or int(copy.config.get("onboot", 0)) or (copy.macs and copy.macs == original.macs):
            yield f"lets a copy compete with its original: {vmid}"


@invariant
def temporary_copies_are_cut_off(_story, run):
    """docs/backup.md: "The copies have no network, passthrough devices, bind mounts or hook scripts"."""
    for vmid, settings in run.incidents.started.items():
        if vmid in run.before.guests or vmid in run.after.guests or run.playbook not in ("drill", "restore"):
            continue
        for key, value in settings.items():
            has_foreign_volume = re.match(rf"/|[^,]*-(?!{vmid}-)\d+-disk-", str(value))
            if re.fullmatch(r"(net|hostpci)\d+|hookscript", key) or has_foreign_volume:
                yield f"starts a copy that reaches out: {key} of {vmid}"
