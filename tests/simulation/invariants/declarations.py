"""What the inventory declares holds, and the rest is untouched."""

from urllib.parse import unquote

from ..data import SLOT
from ..edits import list_fields
from ..inventory import LISTINGS, is_absent, list_items, split_words
from .consents import is_left_alone
from .table import describe_changes, invariant, is_complete, is_related

# Lists that are set as a whole, and other values that an item has under Proxmox's name
EXACT = ("groups", "members", "privs", "cidr", "memory")
# docs/concepts.md: "these lists keep the members that the inventory has never listed"
_MEMBERS = {"pool": "vms", "backup": "vmid"}
_OF_FAILOVER = ("ha", "rule", "ha_group", "replication")


def normalize(value):
    if isinstance(value, list):
        return {str(one["cidr"] if isinstance(one, dict) else one) for one in value}
    return set(filter(None, unquote(str(int(value) if isinstance(value, bool) else value)).strip().split(",")))


def _list_contradictions(variable, item, found):
    """Yield each setting that the object does not have, with its value."""
    wanted = {one.name: (item[one.option], one.default) for one in list_fields(variable, item) if one.option in item}
    wanted |= {name: (item[name], "") for name in EXACT if name in item}
    for name, (value, default) in wanted.items():
        # the old name of this HA state
        value = "started" if (name, value) == ("state", "enabled") else value
        actual = found.get(f"pending {name}", found.get(name, default))
        if normalize(actual or 0 if isinstance(value, int) else actual) != normalize(value):
            yield name, actual
    members = _MEMBERS.get(LISTINGS[variable].word)
    if members in item and normalize(item[members]) - normalize(found.get(members, "")):
        yield members, found.get(members)


def _find(state, key):
    """Proxmox VE 8 has groups in place of rules."""
    return state.objects.get(key) or (key[0] == "rule" and state.objects.get(("ha_group", key[1])))


def _as_in_release_9(run, item, found):
    """roles/pve_ha/README.md: "Proxmox VE 8 has failback for groups only", and "needs no auto_rebalance".

    Without a group, the run has to say that the setting has no effect.
    """
    group = run.after.objects.get(("ha_group", found.get("group")), {})
    failback = not int(group.get("nofailback", 0))
    if not group and "failback" in run.outcome.readable:
        failback = item.get("failback")
    return {**found, "failback": failback, "auto-rebalance": item.get("auto_rebalance")}


@invariant
def declared_holds(story, run):
    """After a run that has succeeded, everything that is declared holds. Nobody has access that was taken away."""
    if not is_complete(story, run):
        return
    # docs/drain.md: on a node in maintenance, "the start is skipped with a warning"
    overruled = {vmid for vmid, guest in run.after.guests.items() if guest.node in story.list_drained()}
    # roles/pve_guest/README.md: "The role does not start a guest that is locked by a backup or migration."
    overruled |= {vmid for vmid, guest in run.after.guests.items() if "lock" in guest.config}
    for variable, (word, name), item in list_items(run.variables):
        found = _find(run.after, (word, name))
        # docs/recovery.md: "site.yml leaves these alone"
        if (word in _OF_FAILOVER and story.list_recovered()) or (word == "guest" and is_left_alone(run, name)):
            continue
        # a guest of the other kind has got the VMID
        if word == "guest" and found and is_absent(item) and (item["kind"] == "vm") == ("rootfs" in found):
            continue
        if is_absent(item) == bool(found):
            yield f"leaves a {word} {'that is absent' if found else 'uncreated'}: {name}"
        if not found or is_absent(item):
            continue
        if word == "ha" and story.layout["release"] == "8.4":
            found = _as_in_release_9(run, item, found)
        for setting, actual in _list_contradictions(variable, item, found):
            if setting != "running" or name not in overruled:
                yield f"leaves {setting} of a {word} undone: {name} has {actual}"
        is_new = word == "guest" and name not in run.before.guests and name not in run.after.managed
        if is_new and item.get("node", found["node"]) != found["node"]:
            yield f"creates a guest on another node than declared: {name}"


@invariant
def pins_hold(story, run):
    """A rule that HA cannot carry out is not applied by writing it down."""
    if not (is_complete(story, run) and run.is_calm) or story.list_recovered() or story.list_drained():
        return
    for (word, _name), item in run.items.items():
        is_pin = word == "rule" and item.get("how") == "pin" and not is_absent(item)
        for sid in item["guests"] if is_pin else ():
            guest, resource = run.after.guests.get(sid.partition(":")[2]), run.after.objects.get(("ha", sid), {})
            nodes = [name.partition(":")[0] for name in item["nodes"]]
            if guest and guest.runs_on and resource.get("state") != "ignored" and guest.node not in nodes:
                yield f"leaves a guest outside of its pin: {sid} on {guest.node}"


def _get_state(variables, word):
    states = [listing.state for listing in LISTINGS.values() if listing.word == word.replace("ha_group", "rule")]
    return variables.get(states[0], "merged") if states else "merged"


@invariant
def members_come_and_go(story, run):
    """A member that the inventory has listed leaves when it is deleted there. Those of others stay."""
    if not (run.is_site and run.outcome.code == 0) or "pve_guest_limit" in run.extra:
        return
    earlier = {key: item for _variable, key, item in list_items(story.checkout.applied)}
    for _variable, key, item in list_items(run.variables):
        name = _MEMBERS.get(key[0])
        if name not in item or key not in run.after.objects or _get_state(run.variables, key[0]) != "merged":
            continue
        old, new = (normalize(state.objects.get(key, {}).get(name, "")) for state in (run.before, run.after))
        deleted = normalize(earlier.get(key, {}).get(name, [])) - normalize(item[name])
        if deleted & new and story.runs and story.runs[-1].is_site and story.runs[-1].outcome.code == 0:
            yield from [f"keeps a member that was deleted: {key} {sorted(deleted & new)}"] * (not story.has_colleague)
        listed = split_words(
            [one for past in (*story.runs, run) for _v, other, one in list_items(past.variables) if other[0] == key[0]]
        )
        if foreign := (old - new - listed) & run.after.guests.keys():
            yield f"removes a member that it has never listed: {key} {sorted(foreign)}"


def _is_unfinished(settings):
    """docs/concepts.md: after an interrupted creation, "the next run completes the work"."""
    return "lock" in settings or "has not finished creating" in str(settings.get("description"))


def _is_undone(story, run, key, name):
    """Whether a setting gets the value back that the last run to change it has left changed when it failed."""
    for earlier in reversed([one for one in story.runs if one is not run]):
        if values := earlier.after.list_changes(earlier.before).get(key, {}).get(name):
            return earlier.outcome.code != 0 and run.changes[key][name] == values[::-1]
    return False


def _has_returned(story, run, key):
    """docs/removing.md: the run "disables the user, and enables them again if their item returns"."""
    for earlier in reversed([one for one in story.runs if one is not run]):
        if "enable" in earlier.after.list_changes(earlier.before).get(key, {}):
            is_declared = any(other == key for _variable, other, _item in list_items(earlier.variables))
            return key[0] == "user" and not is_declared
    return False


@invariant
def unmentioned_settings_stay(story, run):
    """docs/concepts.md: with merged, omitted options are kept."""
    changes = run.changes
    for variable, key, item in list_items(run.variables) if run.is_site else ():
        is_kept = key in run.before.objects and key in run.after.objects and "rebuild" not in item
        if not is_kept or _get_state(run.variables, key[0]) != "merged" or _is_unfinished(run.before.objects[key]):
            continue
        names = {field.name for field in list_fields(variable, item) if field.option not in item} | {
            "memory"
        } - item.keys()
        # a guest's power state is also that of its HA resource
        touched = names & changes.get(key, {}).keys() - {"running", "state"}
        # what was pending takes effect with any restart
        before, after = run.before.objects[key], run.after.objects[key]
        touched -= {name for name in touched if before.get(f"pending {name}", ()) == after.get(name)}
        touched -= {name for name in touched if _is_undone(story, run, key, name)}
        touched -= {"enable"} if _has_returned(story, run, key) else set()
        if touched and run.before.objects[key].keys() & touched:
            yield f"changes a setting of a {key[0]} that is not declared: {describe_changes({key: changes[key]})}"


def _may_take_over(story, run):
    """docs/removing.md: a checkout takes the place of commits that it supersedes, or whose additions it has."""
    has_merged = any(line["do"] == "hand_over" and "without" not in line["merge"] for line in story.events)
    return "pve_superseded_commits" in run.extra or (has_merged and story.checkout.has_git)


def _is_withdrawn(story, run, key, values):
    """docs/removing.md: a run "takes back what an earlier run of the same inventory has granted"."""
    own = [past for past in story.runs if story.checkout.has_made(past, run.variables) or _may_take_over(story, run)]
    # docs/removing.md: if "The whole variable is gone", "The run stops before its first change."
    is_defined = any(listing.word == key[0] and name in run.variables for name, listing in LISTINGS.items())
    if not (run.applies_inventory and is_defined and any(key in past.items for past in own)):
        return False
    if key[0] == "user":
        return values.keys() <= {"enable", "groups"}
    return key[0] in ("acl", "token", "firewall_rule") and key not in run.after.objects


def _is_pin(story, run, word, name):
    """roles/pve_ha/README.md: "the guest gets a strict rule such as auto-pin-vm-110. Each run updates or removes that rule"."""
    sids = {item["sid"] for past in (*story.runs, run) for item in past.variables.get("pve_ha_guests", ())}
    pins = {f"auto-pin-{sid.replace(':', '-')}" for sid in sids}
    return run.applies_inventory and word in ("rule", "ha_group") and name in pins


@invariant
def undeclared_stays(story, run):
    """What the inventory does not declare is untouched, unless it refers to something that the run removes or moves."""
    if run.is_preview or not run.outcome.writes:
        return
    changes, managed = run.changes, run.before.managed | run.after.managed
    causes = [key[1] for key, item in run.items.items() if key in changes or is_absent(item) or "rebuild" in item]
    causes += run.before.guests.keys() ^ run.after.guests.keys()
    moved = {name for word, name in changes if word == "guest"} | split_words(run.extra.get("pve_recover_remove", ()))
    for (word, name), values in changes.items():
        # docs/removing.md: "For firewall rules, replaced does the same."
        exact = ("overridden", "replaced") if word == "firewall_rule" else ("overridden",)
        is_overridden = run.applies_inventory and _get_state(run.variables, word) in exact
        if (word.replace("ha_group", "rule"), name) in run.items or is_overridden:
            continue
        if _is_withdrawn(story, run, (word, name), values) or _is_pin(story, run, word, name):
            continue
        if word == "guest":
            is_allowed = _may_change_guest(run, name, values)
        elif word == "guest_rule":
            is_allowed = _may_change_rule(run, name)
        elif word in _OF_FAILOVER:
            is_allowed = not run.is_site or is_related((word, name), values, split_words(causes) | managed | moved)
        else:
            is_allowed = is_related((word, name), values, split_words([causes, run.extra.get("pve_recover_remove")]))
        if not is_allowed:
            yield f"changes a {word} that is not declared: {describe_changes({(word, name): values})}"


def _may_change_guest(run, vmid, values):
    """Whether it may stop or move is judged elsewhere. A move renames volumes, and a start applies what was pending."""
    if vmid in run.restored or run.lost_nodes or "rollback" in run.extra:
        return True
    old = run.before.objects.get(("guest", vmid), {})
    names = {name for name in values if not (name.startswith("pending ") or f"pending {name}" in old)}
    names -= {"node", "running"} | ({"tags", "lock", "parent"} if not run.is_site else set())
    if "node" in values or run.playbook == "upgrade" or "maintenance" in run.extra:
        names = {name for name in names if not (SLOT.fullmatch(name) or name.startswith("unused"))}
    return not names and vmid in run.after.guests


def _may_change_rule(run, name):
    """roles/pve_guest/README.md: "Unlisted rules, aliases and IP sets are kept". The inventory never lists the port 2222."""
    vmid, port = name.split()
    is_replaced = vmid in run.restored or vmid in run.before.guests.keys() ^ run.after.guests.keys()
    is_foreign = port == "2222" and ("guest_rule", name) in run.before.objects
    return is_replaced or bool(run.lost_nodes) or (("guest", vmid) in run.items and not is_foreign)


@invariant
def stale_checkouts_undo_nothing(story, run):
    """docs/removing.md: "If your checkout lacks one of these commits and would undo its changes, the run stops"."""
    applied = [past for past in story.runs if past.is_site and past.outcome.code == 0 and not past.extra]
    own = [past for past in applied if story.checkout.has_made(past, run.variables)]
    if not (run.is_site and story.checkout.has_git and own and own[-1] is not applied[-1]) or run.extra:
        return
    for key, item in run.items.items():
        theirs = applied[-1].items.get(key, item)
        is_stale = item == own[-1].items.get(key) and theirs != item and key in applied[-1].changes
        done = applied[-1].changes.get(key, {})
        undone = [name for name, pair in run.changes.get(key, {}).items() if done.get(name) == pair[::-1]]
        if is_stale and undone and "pve_inventory_name" not in run.variables:
            yield f"undoes the commit of a colleague: {undone} of {' '.join(key)}"
