"""The inventory, and the checkouts in which two administrators keep it."""

import copy
import json
import os
import re
import subprocess
from dataclasses import dataclass

from .clock import CLOCK
from .world import NAME


@dataclass(frozen=True)
class Listing:
    """A list of the inventory. C(word): for its objects in the state. C(keys) identify an item.

    C(state): the variable that says how it is applied. C(module): the one with its table of fields.
    """

    word: str
    keys: str
    state: str
    module: str = ""

    def identify(self, item):
        return " ".join(str(item.get(key)) for key in self.keys.split())


LISTINGS = {
    "pve_guests": Listing("guest", "vmid", "pve_guest_state"),
    "pve_access_groups": Listing("group", "groupid", "pve_access_state", "group"),
    "pve_access_users": Listing("user", "userid", "pve_access_state", "user"),
    "pve_access_tokens": Listing("token", "tokenid", "pve_access_state", "token"),
    "pve_access_roles": Listing("role", "roleid", "pve_access_state", "role"),
    "pve_access_acls": Listing("acl", "path ugid roleid", "pve_access_state", "acl"),
    "pve_access_pools": Listing("pool", "poolid", "pve_access_state", "pool"),
    "pve_firewall_ipsets": Listing("ipset", "name", "pve_firewall_state", "firewall_ipset"),
    "pve_firewall_aliases": Listing("alias", "name", "pve_firewall_state", "firewall_alias"),
    "pve_firewall_rules": Listing("firewall_rule", "action dport source", "pve_firewall_state"),
    "pve_ha_guests": Listing("ha", "sid", "pve_ha_state", "ha_resource"),
    "pve_ha_placement": Listing("rule", "name", "pve_ha_state"),
    "pve_datacenter_replication_jobs": Listing("replication", "id", "pve_datacenter_state", "replication_job"),
    "pve_backup_jobs": Listing("backup", "id", "pve_backup_state", "backup_job"),
    "pve_storage_definitions": Listing("storage", "storage", "pve_storage_state"),
    "pve_guest_images": Listing("file", "name", "pve_guest_state"),
    "pve_guest_snippets": Listing("file", "name", "pve_guest_state"),
}
BASE = {"pve_cluster_name": NAME, "pve_ha_watchdog_check": False}
SECRET = "correct-horse-battery"
SECRETS = (SECRET, f"{SECRET}-2", f"{SECRET}: 'ü' $HOME")


def list_items(variables):
    """Return the variable, the word with the identifier, and the item."""
    for variable, listing in LISTINGS.items():
        for item in variables.get(variable, ()):
            yield variable, (listing.word, listing.identify(item)), item


def is_absent(item):
    return item.get("state") == "absent"


def split_words(value):
    """Return the names and numbers in any value."""
    return set(re.findall(r"[\w@!.]*\w", str(value)))


def apply_edit(variables, edit):
    """An edit sets a C(value), or changes an item: C(set) has its identifier and new settings, C(delete) its identifier.

    C(instead_of): the identifier that the item had before. C(without): keys that it loses. C(undefine): the variable goes.
    """
    variable = edit["variable"]
    if "undefine" in edit:
        variables.pop(variable, None)
        return
    if "value" in edit:
        variables[variable] = copy.deepcopy(edit["value"])
        return
    identify, items = LISTINGS[variable].identify, variables.setdefault(variable, [])
    given = edit.get("set") or edit["delete"]
    item = next((one for one in items if identify(one) == identify(edit.get("instead_of", given))), None)
    if "delete" in edit:
        variables[variable] = [one for one in items if one is not item]
    elif item is None:
        items.append(copy.deepcopy(given))
    else:
        item.update(copy.deepcopy(given))
        for key in edit.get("without", ()):
            item.pop(key, None)


def describe_edit(edit):
    if "undefine" in edit:
        return f"{edit['variable']} is gone"
    if "without" in edit:
        return f"{edit['variable']} has {json.dumps(edit['set'])} without {', '.join(edit['without'])}"
    if "value" in edit:
        return f"{edit['variable']} is {json.dumps(edit['value'])}"
    if "instead_of" in edit:
        return f"{edit['variable']} has {json.dumps(edit['set'])} instead of {json.dumps(edit['instead_of'])}"
    return f"{edit['variable']} {'has' if 'set' in edit else 'loses'} {json.dumps(edit.get('set') or edit['delete'])}"


class Checkout:
    """C(applied): the variables of its last run of site.yml that has succeeded. C(runs): those of its commits."""

    def __init__(self, directory, origin=None, *, has_git=False):
        self.directory, self.has_git = directory, has_git
        self.variables, self.applied = copy.deepcopy(BASE), copy.deepcopy(BASE)
        self.runs = []
        directory.mkdir()
        if has_git:
            self._git("init", "--quiet", "--template=")
        if origin:
            self.pull(origin)
        else:
            self.save(commit=True)

    def _git(self, *words):
        identity = {"NAME": self.directory.name, "EMAIL": "admin@example.org", "DATE": f"{CLOCK.now} +0000"}
        environment = {
            f"GIT_{role}_{key}": value for role in ("AUTHOR", "COMMITTER") for key, value in identity.items()
        }
        command = ["git", "-C", str(self.directory), *words]
        subprocess.run(command, env={**os.environ, **environment}, check=True, capture_output=True)

    def save(self, *, commit):
        (self.directory / "variables.json").write_text(json.dumps(self.variables))
        if commit and self.has_git:
            self._git("add", ".")
            self._git("commit", "--quiet", "--allow-empty", "--message", "Edit")

    def pull(self, other):
        """Take over the commits of the other checkout."""
        other.save(commit=True)
        self.variables = copy.deepcopy(other.variables)
        if self.has_git:
            self.runs = list(other.runs)
            self._git("fetch", "--quiet", "--no-auto-maintenance", str(other.directory), "HEAD")
            self._git("reset", "--quiet", "--hard", "FETCH_HEAD")

    def find_applied(self, key):
        return next((item for _variable, other, item in list_items(self.applied) if other == key), None)

    def has_made(self, run, variables):
        """Return whether the run was one of the inventory that has these variables now."""
        has_same_name = run.variables.get("pve_inventory_name") == variables.get("pve_inventory_name")
        return has_same_name and any(run is own for own in self.runs)

    def squash(self, other):
        """Make one commit of what the other checkout has, which then starts from that commit."""
        self.variables = copy.deepcopy(other.variables)
        other.pull(self)
