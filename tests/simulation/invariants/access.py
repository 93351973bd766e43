"""What the inventory has granted, it takes back, and the secrets that it has are the ones that work."""

import re

from pvestandin import passwords
from pvestandin.errors import Failure

from ..inventory import LISTINGS, SECRETS, is_absent, list_items
from ..world import CONTROLLER
from .consents import is_left_alone
from .table import invariant, is_complete

_GRANTS = ("acl", "token", "firewall_rule", "user")


def _list_grants(variables):
    """Return the objects that give access, and the memberships of users."""
    grants = set()
    for _variable, (word, name), item in list_items(variables):
        if word in _GRANTS and not is_absent(item):
            grants.add((word, name))
            grants |= {("membership", f"{name} {group}") for group in item.get("groups", ())}
        elif word == "guest" and not is_absent(item):
            grants |= {("guest_rule", f"{name} {rule['dport']}") for rule in item.get("firewall", {}).get("rules", ())}
    return grants


def _is_in_effect(state, grant):
    word, name = grant
    if word == "membership":
        user, group = name.split()
        return _is_in_effect(state, ("user", user)) and group in state.objects["user", user]["groups"]
    return grant in state.objects and (word != "user" or bool(state.objects[grant]["enable"]))


def _is_handed_over(run, grant):
    word, name = grant
    handles = " ".join(run.variables.get("pve_untracked", ()))
    if word == "firewall_rule":
        return "firewall_rule" in handles
    return (f"user {name.split()[0]}" if word == "membership" else f"{word} {name}") in handles


def _list_owed(story, run):
    """Return what the runs of this inventory have put into effect, and none of them has taken back or handed over."""
    owed = set()
    for past in story.runs:
        is_whole = past.applies_inventory and "pve_guest_limit" not in past.extra
        declared = _list_grants(past.variables) if is_whole else set()
        if not story.checkout.has_made(past, run.variables):
            # docs/removing.md: "What other people or other inventories have made stays."
            owed -= declared
            continue
        for grant in declared:
            if past.outcome.code == 0 or not _is_in_effect(past.before, grant):
                owed.add(grant)
        owed = {grant for grant in owed if _is_in_effect(past.after, grant) and not _is_handed_over(past, grant)}
    return owed


@invariant
def dropped_access_is_withdrawn(story, run):
    """docs/removing.md: "A run takes back what an earlier run of the same inventory has granted"."""
    if not is_complete(story, run):
        return
    foreign = [
        past for past in story.runs if past.applies_inventory and not story.checkout.has_made(past, run.variables)
    ]
    # docs/removing.md: "A commit that the checkout lacks has granted it: It stays."
    kept = _list_grants(run.variables) | (_list_grants(foreign[-1].variables) if foreign else set())
    for grant in sorted(_list_owed(story, run) - kept):
        # docs/removing.md: if you delete "A whole guest", the run "Keeps the guest and its firewall"
        if grant[0] == "guest_rule" and "firewall" not in run.items.get(("guest", grant[1].split()[0]), {}):
            continue
        if _is_in_effect(run.after, grant) and not _is_handed_over(run, grant):
            yield f"keeps a {grant[0]} that it no longer declares: {grant[1]}"


def _only_withdraws(run):
    """Return whether the inventory asks for no removal that could take a grant with it."""
    is_merged = all(run.variables.get(listing.state, "merged") == "merged" for listing in LISTINGS.values())
    return run.is_site and is_merged and not any(is_absent(item) or "rebuild" in item for item in run.items.values())


def _find_reason_to_stay(run, word, name):
    """docs/removing.md has these under "A run withdraws nothing if the inventory may be incomplete", and before it."""
    if word == "acl" and f"acl {name}" in run.variables.get("pve_untracked", ()):
        # it goes with its token
        return "is handed over" if "!" not in name else None
    if word == "token" and any(other == "acl" and f" {name} " in entry for other, entry in run.items):
        return "an ACL entry names"
    if word == "guest_rule" and "firewall" not in run.items.get(("guest", name.split()[0]), {}):
        return "belongs to a firewall that the inventory no longer has" if name.split()[0] in run.after.guests else None
    return None


@invariant
def doubtful_access_stays(_story, run):
    for word, name in sorted(run.before.objects.keys() - run.after.objects.keys()) if _only_withdraws(run) else ():
        if reason := _find_reason_to_stay(run, word, name):
            yield f"withdraws a {word} that {reason}: {name}"


@invariant
def shared_grants_stay(story, run):
    """docs/removing.md: "What other people or other inventories have made stays", also if both have declared it."""
    name = run.variables.get("pve_inventory_name")
    applied = [past for past in story.runs if past.is_site and past.outcome.code == 0 and not past.extra]
    latest = {past.variables.get("pve_inventory_name"): past for past in applied}
    for other in latest.keys() - {name, None} if name and _only_withdraws(run) else ():
        later = [past for past in story.runs if past.variables.get("pve_inventory_name") == other and past.is_site]
        for grant in sorted(_list_grants(latest[other].variables) & _list_grants(later[-1].variables)):
            if grant[0] == "acl" and _is_in_effect(run.before, grant) and not _is_in_effect(run.after, grant):
                yield f"withdraws what another inventory declares: {grant[1]}"


def _opens(stored, password):
    try:
        passwords.check(password, stored or "")
    except Failure:
        return stored == password
    return True


def _may_be_chosen(story, key, option, password):
    """docs/concepts.md: "A password that its owner has chosen stays until" its value in the inventory has changed."""
    for past in reversed(story.runs):
        item = next((item for _variable, other, item in list_items(past.variables) if other == key), {})
        if past.applies_inventory and past.outcome.code == 0 and option in item:
            return item[option] == password
    # "If no run has recorded a value yet and the stored one differs, the run records the value and names the user once."
    return True


@invariant
def written_secrets_work(story, run):
    """docs/concepts.md: "A run applies a secret when it differs from the stored one"."""
    for _variable, key, item in list_items(run.variables) if is_complete(story, run) else ():
        option = {"user": "password", "guest": "cipassword"}.get(key[0])
        if option not in item or is_absent(item) or (key[0] == "guest" and is_left_alone(run, key[1])):
            continue
        stored = run.after.get_password(key)
        if _opens(stored, item[option]):
            continue
        is_of_inventory = any(_opens(stored, secret) for secret in SECRETS)
        if is_of_inventory or not stored or not _may_be_chosen(story, key, option, item[option]):
            yield f"leaves the {option} of a {key[0]} unapplied: {key[1]}"


def _locks_out(state):
    """Of all that a story may declare, only the IP set management lets the controller reach SSH."""
    is_enabled = re.search(r"(?m)^enable: [1-9]", state.files.get("firewall/cluster.fw", ""))
    return is_enabled and CONTROLLER not in state.objects.get(("ipset", "management"), {}).get("members", ())


@invariant
def administrators_keep_their_access(_story, run):
    """roles/pve_firewall/README.md: it "refuses any change that would lock out an address with an open SSH connection"."""
    if _locks_out(run.after) and not _locks_out(run.before):
        yield "locks the controller out"
    if "enable" in run.changes.get(("user", "root@pam"), {}):
        yield "disables root@pam"
