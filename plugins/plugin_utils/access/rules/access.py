# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Realms, users, groups, roles, tokens and permissions that refer to each other."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ....module_utils.access.common import ROOT
from ....module_utils.access.directories import group_realm, realm_of
from ....module_utils.access.directory_connection import describe_risk, is_accepted
from ....module_utils.access.realms import Realm, RealmSyncJob
from ....module_utils.access.users import PRIVILEGES, ROLES, User
from ....module_utils.core import lasting
from ....module_utils.core.findings import Finding, did_you_mean, missing
from ....module_utils.definitions.kinds import SET
from ....module_utils.pbs.resources.realms import ServerRealm
from ...common.findings import Place, listed
from ...common.switches import read_switch
from ...inventory.design import design_warning
from ...inventory.inventory import Host, Inventory
from ...inventory.resources import readable


def _items(host: Host, variable: str, key: str) -> Iterable[tuple[Place, Mapping[str, Any]]]:
    for index, item in enumerate(host.get(variable, ())):
        if isinstance(item, Mapping):
            yield Place(host.name, f"{variable}[{item.get(key) or index}]"), item


def directories(inventory: Inventory) -> Iterator[Finding]:
    """Only directories can be synchronized, and only one realm is the default."""
    for host in inventory:
        realms = [item for _place, item in _items(host, "pve_access_realms", "realm")]
        types = {str(item.get("realm")): item.get("type") for item in realms} | {"pam": "pam", "pve": "pve"}
        for place, item in _items(host, "pve_access_realm_sync_jobs", "id"):
            name = str(item.get("realm"))
            if types.get(name) not in (None, "ad", "ldap"):
                yield place.inside("realm").finding(
                    f"expected a realm of type ad or ldap, found `{name}` of type {types[name]}"
                )
        first = [str(item.get("realm")) for item in realms if read_switch(item.get("default"))]
        if len(first) > 1:
            yield host.place("pve_access_realms").finding(f"only one realm can be the default, found {listed(first)}")


def directory_connections(inventory: Inventory) -> Iterator[Finding]:
    """The modules and verify.yml judge the realms whose items do not say."""
    for host in inventory.all():
        for resource in (Realm(), ServerRealm()):
            if not host.get(resource.variable) or host.get(resource.state_variable) == "deleted":
                continue
            for name, realm in readable(host, resource).items():
                risk = describe_risk({"mode": "ldaps", **realm}) if is_accepted(realm) else None
                if risk:
                    place = Place(host.name, f"{resource.variable}[{name}]")
                    yield design_warning("ldap-unverified", place, risk, "Set mode: ldaps and verify: true")


def revoked(inventory: Inventory) -> Iterator[Finding]:
    """Each run would give back what a sync has taken away."""
    for host in inventory:
        realms = readable(host, Realm())
        removed: dict[str, str] = {}
        for job in readable(host, RealmSyncJob()).values():
            defaults = realms.get(str(job.get("realm")), {}).get("sync_defaults_options") or {}
            removed[str(job.get("realm"))] = str(job.get("remove_vanished") or defaults.get("remove_vanished") or "")
        for place, item in _items(host, "pve_access_acls", "path"):
            name = str(item.get("ugid"))
            realm = realm_of(name) if "@" in name else group_realm(name, removed)
            options = removed.get(realm or "", "")
            if "acl" in options and item.get("roleid") != "NoAccess" and ("@" in name or "entry" not in options):
                problem = f"{name} gets this role back after a sync of the realm {realm} has revoked it"
                hint = "Grant it to a group of the directory" if "@" in name else "Add entry to remove_vanished"
                yield place.inside("ugid").finding(problem, hint, warning=True)
        synced = [name for name, one in realms.items() if one.get("sync", "never") != "never"]
        for key, user in readable(host, User()).items():
            if groups := [one for one in user.get("groups") or () if group_realm(one, synced)]:
                problem = f"a sync sets the members of {listed(groups)}"
                place = Place(host.name, f"pve_access_users[{key}].groups")
                yield place.finding(problem, "Take that out of the inventory", warning=True)


def roles(inventory: Inventory) -> Iterator[Finding]:
    """Proxmox's own roles and privileges, of which another release may have others."""
    for host in inventory:
        for place, item in _items(host, "pve_access_acls", "path"):
            name = str(item.get("roleid"))
            if name.startswith("PVE") and name not in ROLES:
                yield place.inside("roleid").finding(missing("role", name, ROLES), warning=True)
        for place, item in _items(host, "pve_access_roles", "roleid"):
            name = str(item.get("roleid"))
            if name.lower().startswith("pve") and name not in ROLES:
                yield place.inside("roleid").finding("names that begin with PVE are reserved for Proxmox's own roles")
            for one in SET.read(item.get("privs") or []) or ():
                # without a dot, it has another finding
                if "." in one and one not in PRIVILEGES:
                    near = "" if one == "VM.Monitor" else did_you_mean(one, PRIVILEGES)
                    yield place.inside("privs").finding(f"Proxmox VE 9 has no privilege {one}{near}", warning=True)


def secret_files(inventory: Inventory) -> Iterator[Finding]:
    """Each token has its own file, or one secret would overwrite another."""
    for host in inventory:
        owners: dict[str, str] = {}
        for place, item in _items(host, "pve_access_tokens", "tokenid"):
            file = item.get("secret_file")
            if not isinstance(file, str):
                continue
            other = owners.setdefault(file, str(item.get("tokenid")))
            if other != item.get("tokenid"):
                yield place.inside("secret_file").finding(f"{file} is already the secret file of {other}")


def lost_secrets(inventory: Inventory) -> Iterator[Finding]:
    """Proxmox reveals a secret once, and the result that has it ends with the job."""
    if not (lasting.in_job() or lasting.has_temporary_home()):
        return
    for host in inventory.all():
        for variable, directory in (("pve_access_tokens", "/etc/pve/priv"), ("pbs_server_tokens", "/root")):
            tokens = [item for _place, item in _items(host, variable, "tokenid")]
            names = [str(item.get("tokenid")) for item in tokens if not item.get("secret_file")]
            if names:
                problem = f"if this job creates or regenerates {listed(names)}, nobody gets the secret"
                hint = f"Give each new token a secret_file, such as {directory}/NAME.token"
                yield host.place(variable).finding(problem, hint, warning=True)


def token_permissions(inventory: Inventory) -> Iterator[Finding]:
    """A token has the permissions that both it and its user were granted (PVE/RPCEnvironment.pm)."""
    for host in inventory:
        users = {
            str(item.get("userid")): item.get("groups") for _place, item in _items(host, "pve_access_users", "userid")
        }
        separate = {
            str(item.get("tokenid")): read_switch(item.get("privsep")) is not False
            for _place, item in _items(host, "pve_access_tokens", "tokenid")
        }
        entries = list(_items(host, "pve_access_acls", "path"))
        granted = {str(one.get("ugid")) for _place, one in entries}
        for place, item in entries:
            token = str(item.get("ugid"))
            user = token.partition("!")[0]
            # of other users and tokens, the inventory does not tell the groups and the privilege separation
            if "!" not in token or user not in users or user == ROOT or not separate.get(token):
                continue
            groups = users[user] or ()
            holders = {user, *(groups.split(",") if isinstance(groups, str) else map(str, groups))}
            if holders.isdisjoint(granted):
                yield place.inside("ugid").finding(
                    f"{user} has no permissions, so {token} has none either",
                    f"Grant them to {user}, too, or set privsep: false for the token",
                    warning=True,
                )


def tokens_without_role(inventory: Inventory) -> Iterator[Finding]:
    """A token with privilege separation inherits nothing, and those of a backup server always have it."""
    for host in inventory.all():
        for prefix in ("pve_access", "pbs_server"):
            granted = {str(entry.get("ugid")) for _place, entry in _items(host, f"{prefix}_acls", "path")}
            for place, item in _items(host, f"{prefix}_tokens", "tokenid"):
                token = str(item.get("tokenid"))
                if "!" not in token or token in granted or read_switch(item.get("privsep")) is False:
                    continue
                hint = "Grant it a role, or set privsep: false" if prefix == "pve_access" else "Grant it a role"
                problem, general = f"{token} has no permissions", "the token has no permissions"
                yield replace(place.finding(problem, hint, warning=True), general=general)


RULES = (
    directories,
    directory_connections,
    revoked,
    roles,
    secret_files,
    lost_secrets,
    token_permissions,
    tokens_without_role,
)
