# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Users, groups and roles (PVE/API2/{User,Group,Role}.pm).

- The groups of a user are a setting of the user. A group has no list of members.
- POST takes a password. Later, it has a call of its own, which API tokens cannot make (PVE/API2/AccessControl.pm).
- Proxmox accepts users of a realm that does not exist.
- The entries of a deleted role stay in the ACL without effect until the next change.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..core.effects import INTERRUPTS
from ..core.findings import Finding, listed
from ..definitions.kinds import BOOL, SET, split_list
from ..definitions.resource import Field, Item, Reference
from ..resources.cluster import Node
from ..resources.member_lists import WHOLE_NOTE, MemberList
from ..resources.secrets.places import USER_PASSWORD
from . import privileges
from .common import ACL, EXPIRE, NAME, ROOT, USER, USERS, Emptied, caller, is_disabled
from .directories import Directories, realm_of
from .realms import Realm

_GROUPS = MemberList("groups")
# PVE/AccessControl.pm of Proxmox VE 9
ROLES = frozenset(
    {"Administrator", "NoAccess", "PVEAdmin", "PVEAuditor", "PVETemplateUser"}
    | {f"PVE{area}Admin" for area in ("Datastore", "Mapping", "Pool", "SDN", "Sys", "User", "VM")}
    | {f"PVE{area}User" for area in ("Datastore", "Mapping", "Pool", "SDN", "VM")}
)
PRIVILEGES = frozenset(
    f"{area}.{name}"
    for area, names in {
        "Datastore": "Allocate AllocateSpace AllocateTemplate Audit",
        "Group": "Allocate",
        "Mapping": "Audit Modify Use",
        "Permissions": "Modify",
        "Pool": "Allocate Audit",
        "Realm": "Allocate AllocateUser",
        "SDN": "Allocate Audit Use",
        "Sys": "AccessNetwork Audit Console Incoming Modify PowerMgmt Syslog",
        "User": "Modify",
        "VM": "Allocate Audit Backup Clone Console Migrate PowerMgmt Replicate Snapshot Snapshot.Rollback",
        "VM.Config": "CDROM CPU Cloudinit Disk HWType Memory Network Options",
        "VM.GuestAgent": "Audit FileRead FileSystemMgmt FileWrite Unrestricted",
    }.items()
    for name in names.split()
)


def _owner(realm: str | None) -> dict[str, str]:
    return {"directory": f"the directory of the realm {realm} provides them"} if realm else {}


class Group(Emptied):
    name = "group"
    plural = "user groups"
    module = "group"
    only_settings = True
    variable = "pve_access_groups"
    essentials = {"comment": "comment: {}"}
    peers = ("pve_groups",)
    description = (
        "Creates, changes and removes user groups.",
        "The members of a group are set in O(baremetal.proxmox.user#module:config[].groups).",
    )
    notes = (
        "Removing a group also removes its ACL entries, but not its users.",
        "The groups of the user in O(api_token_id) or O(api_user) cannot be removed.",
        "O(state=overridden) keeps the groups of a directory, which are named C(NAME-REALM).",
    )
    examples = """
- name: Create groups for operators and auditors
  baremetal.proxmox.group:
    config:
      - {groupid: operators, comment: On call}
      - {groupid: auditors}
"""

    path = "/access/groups"
    reported = ("users", "held", "directory")
    key = Field(
        "groupid", "Name of the group.", pattern=NAME, meaning="a group name (letters, digits, '.', '-' and '_')"
    )
    fields = (Field("comment", "Description."),)

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        groups, directories = caller(api).groups, Directories(api)
        for row in api.get(self.path):
            held = {"held": "the user of this connection is a member"} if row["groupid"] in groups else {}
            yield {**row, **held, **_owner(directories.owns_group(row["groupid"]))}

    def effects(self, change: Any) -> Iterable[str]:
        return [INTERRUPTS] if change.action == "delete" and change.present.raw.get("users") else []

    def summary(self, change: Any) -> str:
        if change.action != "delete":
            return ""
        members = split_list(change.present.raw.get("users") or "")
        return f"its permissions end for {listed(members)}" if members else "it has no members"

    def foreign(self, row: Mapping[str, Any]) -> bool:
        return "directory" in row


class Role(Emptied):
    name = "role"
    plural = "roles"
    module = "role"
    only_settings = True
    variable = "pve_access_roles"
    essentials = {"privs": ("allows {}", "allows nothing")}
    peers = ("pve_roles",)
    description = ("Creates, changes and removes roles, which are sets of privileges.",)
    notes = (
        "Proxmox's own roles, such as V(Administrator) and V(PVEAuditor), cannot be changed or removed. O(state=gathered) only"
        " lists them if they are in O(config).",
        "Removing a role revokes all permissions that were granted with it. The module warns about them.",
    )
    examples = """
- name: Create a role for operators
  baremetal.proxmox.role:
    config:
      - roleid: Operator
        privs: [VM.Audit, VM.PowerMgmt, VM.Console, Datastore.Audit]

- name: Read a built-in role
  baremetal.proxmox.role:
    config:
      - roleid: PVEAuditor
    state: gathered
  register: auditor
"""

    path = "/access/roles"
    reported = ("special", "held")
    key = Field(
        "roleid",
        "Name of the role. Names that begin with C(PVE) are reserved.",
        pattern=NAME,
        meaning="a role name (letters, digits, '.', '-' and '_')",
    )
    fields = (
        Field(
            "privs",
            "Privileges of the role. The built-in V(Administrator) role has every privilege that the installed release supports.",
            SET,
            pattern=r"[A-Za-z]+(\.[A-Za-z]+)+",
            meaning="a privilege such as VM.Audit",
        ),
    )

    def __init__(self) -> None:
        # by role, the ACL entries that its removal revokes
        self._holders: dict[str, list[str]] = {}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        names = caller(api).names
        own = {row["roleid"] for row in api.get(ACL) if row["ugid"] in names} if names else set()
        for row in api.get(self.path):
            held = {"held": "this connection gets its permissions from it"} if row["roleid"] in own else {}
            yield {**row, **held}

    def always(self, name: str) -> bool:
        return name.startswith("PVE") or name in ("Administrator", "NoAccess")

    def built_in(self, row: Mapping[str, Any]) -> bool:
        return bool(int(row.get("special") or 0))

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        for change in changes:
            if change.action == "create" and change.key.lower().startswith("pve"):
                yield change.finding("", "names that begin with PVE are reserved for Proxmox's own roles")
        yield from self._privileges(api, [change for change in changes if change.to_set.get("privs")])
        yield from self._revoked(api, [change for change in changes if change.action == "delete"])

    def effects(self, change: Any) -> Iterable[str]:
        return [INTERRUPTS] if self._holders.get(change.key) else []

    def summary(self, change: Any) -> str:
        if change.action != "delete":
            return ""
        holders = self._holders.get(change.key)
        return f"revokes the permissions of {listed(holders)}" if holders else "no ACL entry has it"

    def _privileges(self, api: Any, changes: Sequence[Any]) -> Iterator[Finding]:
        # Administrator is built in and has all of them
        rows = api.get(self.path) if changes else ()
        known = {name for row in rows if row["roleid"] == "Administrator" for name in row["privs"].split(",")}
        for change in changes:
            for name in sorted(set(change.to_set["privs"]) - known):
                yield change.finding("privs", *privileges.describe_unknown(name, known))

    def _revoked(self, api: Any, changes: Sequence[Any]) -> Iterator[Finding]:
        entries = api.get(ACL) if changes else ()
        for change in changes:
            if found := sorted(f"{row['ugid']} on {row['path']}" for row in entries if row["roleid"] == change.key):
                self._holders[change.key] = found
                yield change.finding("", f"removing it also revokes the permissions of {listed(found)}", warning=True)


class User(Emptied):
    name = "user"
    plural = "users"
    module = "user"
    removal = "its password, second factors, tokens and ACL entries are lost"
    variable = "pve_access_users"
    essentials = {"groups": ("member of {}", "in no group"), "enable": ("", "disabled"), "email": "email {}"}
    peers = ("pve_users",)
    description = ("Creates, changes and removes users.",)
    notes = (
        "C(root@pam) and the user in O(api_token_id) or O(api_user) cannot be removed.",
        "Users of the realm C(pam) also need a system account on each node, which this module does not create.",
        "Removing a user also removes their API tokens and ACL entries.",
        "What a directory owns is left alone. If a sync or the login to an OpenID realm sets the members of a group, the"
        " module neither shows nor changes them. It does not create a user of a realm whose sync job removes vanished users, and"
        " O(state=overridden) keeps the users of a synced realm.",
        WHOLE_NOTE.format("groups"),
    )
    examples = """
- name: Create an operator and a user for Terraform
  baremetal.proxmox.user:
    config:
      - userid: alice@pve
        firstname: Alice
        email: alice@example.org
        groups: [operators]
        password: "{{ vault_alice }}"
      - userid: terraform@pve
        comment: Uses API tokens only

- name: Reset a password that its owner has changed
  baremetal.proxmox.user:
    config:
      - {userid: alice@pve, password: "{{ vault_alice }}", update_password: always}
"""

    path = USERS
    reported = ("realm-type", "tokens", "tfa-locked-until", "totp-locked", "held", "directory", "synced")
    key = Field(
        "userid",
        "Name and realm of the user, such as V(alice@pve).",
        refers=Realm,
        pattern=USER,
        meaning="a user such as alice@pve, with at most 64 characters",
    )
    fields = (
        Field("enable", "Allow the user to log in.", BOOL, default=True),
        EXPIRE,
        Field("firstname", "First name."),
        Field("lastname", "Last name."),
        Field("email", "Email address.", pattern=r"[^\s@:]+@[^\s@:]+", meaning="an email address"),
        Field("comment", "Description."),
        Field("groups", "Groups of the user.", SET, refers=Group),
        Field(
            "keys",
            "Keys for the second factor, if the realm requires one.",
            secret=True,
            readable=True,
            pattern=r"[0-9a-zA-Z!=]{1,4096}",
            meaning="letters, digits, ! and =",
        ),
        Field(
            "password",
            [
                "Password, 8 to 64 characters. Only for the C(pam) and C(pve) realms.",
                "In the C(pam) realm, this changes the password of the Linux account on the node that handles the API request.",
                "An API token cannot change the password of an existing user.",
            ],
            secret=True,
            stored=USER_PASSWORD,
            pattern=r"(?s).{8,64}",
            meaning="8 to 64 characters",
        ),
    )
    protected = frozenset({ROOT})
    # PVE/AccessControl.pm, userconfig_force_defaults
    fresh = ({"userid": ROOT, "enable": 1, "expire": 0},)

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        own, directories = caller(api).user, Directories(api)
        # only the full list has the groups
        for row in api.get(self.path, full=True):
            held = {"held": "this connection authenticates as this user"} if row["userid"] == own != ROOT else {}
            groups = split_list(row.get("groups") or "")
            synced = [one for one in groups if directories.sets_membership(row["userid"], one)]
            apart = {"groups": [one for one in groups if one not in synced], "synced": synced} if synced else {}
            yield {**row, **held, **apart, **_owner(directories.owns_user(row["userid"]))}

    def foreign(self, row: Mapping[str, Any]) -> bool:
        return "directory" in row

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        if _GROUPS.list_leaving(change) or is_disabled(change):
            yield INTERRUPTS

    def summary(self, change: Any) -> str:
        groups = _GROUPS.list_leaving(change)
        return f"loses the permissions of {listed(groups)}" if groups else ""

    def _vanished(self, api: Any, items: Sequence[Any]) -> set[str]:
        """Those that a sync has removed, or has not brought yet."""
        directories = Directories(api)
        synced = {item.key for item in items if directories.removes(item.key, "entry")}
        return synced - self.names(api) - api.expected(User) if synced else set()

    def ignored(self, api: Any, items: Sequence[Any]) -> Iterable[Finding]:
        directories, vanished = Directories(api), self._vanished(api, items)
        for item in items:
            if item.key in vanished:
                problem = (
                    f"is not created, because the sync of the realm {realm_of(item.key)} decides which users exist"
                )
                yield item.finding("", problem, "Sync the realm, or take the user out of the inventory", warning=True)
            elif synced := [
                one for one in item.values.get("groups") or () if directories.sets_membership(item.key, one)
            ]:
                problem = f"the members of {listed(synced)} are left to the directory"
                yield item.finding("groups", problem, "Take that out of the inventory", warning=True)

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        directories, vanished = Directories(api), self._vanished(api, items)
        found = []
        for item in (one for one in items if one.key not in vanished):
            values = dict(item.values)
            if values.get("groups"):
                values["groups"] = [
                    one for one in values["groups"] if not directories.sets_membership(item.key, one)
                ] or None
            found.append(replace(item, values=values))
        return found

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        """Existing users keep theirs."""
        return False

    def prepare(self, values: Item, present: Item | None) -> Item:
        # a password cannot be removed
        return {option: value for option, value in values.items() if option != "password" or value is not None}

    def check(self, item: Item) -> Iterable[Finding]:
        if item["userid"] == ROOT and item.get("enable") is False:
            yield Finding("enable", f"{ROOT} cannot be disabled, because this collection needs it on the nodes")
        realm = item["userid"].rpartition("@")[2]
        if item.get("password") is not None and realm not in ("pam", "pve"):
            yield Finding("password", f"only valid in realms pam and pve, not in `{realm}`")

    def references(self, item: Item) -> Iterator[Reference]:
        yield from super().references(item)
        if "userid" in item:
            yield Reference("userid", Realm, item["userid"].rpartition("@")[2])

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        own = caller(api).user
        for change in changes:
            if change.action == "create" and "password" in change.to_set and realm_of(change.key) == "pam":
                problem = f"replaces the password of the Linux account {change.key.rpartition('@')[0]} on this node"
                yield change.finding("password", problem, "To keep that one, leave it out", warning=True)
            yield from self._refuse_partial_change(api, change)
            expired = 0 < (change.to_set.get("expire") or 0) <= time.time()
            if change.key == own and (expired or change.to_set.get("enable") is False):
                option = "expire" if expired else "enable"
                yield change.finding(option, "this connection authenticates as this user and would lose access")

    def _refuse_partial_change(self, api: Any, change: Any) -> Iterator[Finding]:
        """Proxmox only changes a Linux account on one node (PVE/Auth/PAM.pm). A task may run on each, unlike a role's list."""
        is_changed = change.action == "update" and "password" in change.to_set and realm_of(change.key) == "pam"
        if not is_changed or change.goal.always or not api.withdrawal or api.memory.repairs:
            return
        if others := sorted(Node().names(api) - {api.client.node}):
            problem = (
                f"a run only changes it on {api.client.node}, so the old one would keep working on {listed(others)}"
            )
            name = change.key.rpartition("@")[0]
            hint = (
                f"Set it with 'passwd {name}' on each node. To change it on one node only, set update_password: always"
            )
            yield change.finding("password", problem, hint)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        password = form.pop("password", None)
        if change.present.raw.get("synced") and "groups" in (*form, *change.to_unset):
            # the call replaces all groups of the user
            form["groups"] = [*change.to_set.get("groups", ()), *change.present.raw["synced"]]
            change = replace(change, to_unset=tuple(name for name in change.to_unset if name != "groups"))
        if form or change.to_unset:
            super().update(api, change, form)
        if password is not None:
            # everybody but root@pam has to confirm it with their own password (PVE/RPCEnvironment.pm)
            own = api.password if api.user != ROOT and "!" not in api.user else None
            api.put("/access/password", userid=change.key, password=password, **{"confirmation-password": own})

    def explain(self, item: Item, reason: str) -> str | None:
        if "can't set password" in reason:
            return "Only users of the realms pam and pve have a password in Proxmox. Remove it from this user."
        if "change password failed" in reason:
            return f"Create the system account first: adduser {str(item['userid']).rpartition('@')[0]}."
        if "not available with API token" in reason:
            return "An API token cannot change passwords. Run this on a node, or set api_password."
        return super().explain(item, reason)
