# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which users and groups belong to a directory, and not to the inventory.

A sync names its groups NAME-REALM, sets their members, and can remove users and their ACL entries (PVE/API2/Domains.pm). The
login to an OpenID realm does the same with groups (PVE/API2/OpenId.pm).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import Any
from urllib.parse import quote

from ..api.connection import Api
from ..core.errors import ApiError
from ..definitions.kinds import parse_property_string, read_bool, split_list
from .common import kind, split_token

REALMS = "/access/domains"
GROUPS = "/access/groups"
JOBS = "/cluster/jobs/realm-sync"

Row = Mapping[str, Any]


def realm_of(name: str) -> str:
    """Return the realm of a user or token."""
    return (split_token(name)[0] if kind(name) == "token" else name).rpartition("@")[2]


def group_realm(group: str, realms: Iterable[str]) -> str | None:
    """Return the one of these realms whose sync would have named this group."""
    return next((realm for realm in sorted(realms) if group.endswith(f"-{realm}")), None)


class Directories:
    """Asks the API only about names that can be of a directory."""

    def __init__(self, api: Api) -> None:
        self.api = api

    def sets_membership(self, user: str, group: str) -> bool:
        """Return whether a sync or the user's login decides if the user is in this group."""
        realm = self._realm_of_group(group)
        if realm is None:
            return False
        if self._realms[realm]["type"] == "openid":
            return realm_of(user) == realm and self._is_on(realm, "groups-overwrite")
        return bool(self._scopes(realm) - {"users"})

    def removes(self, name: str, what: str) -> bool:
        """Return whether a job removes the V(entry) or V(acl) of a user, token or group that has left the directory."""
        realm = self._realm_of_group(name) if kind(name) == "group" else realm_of(name)
        if realm in (None, "pam", "pve"):
            return False
        spared = "users" if kind(name) == "group" else "groups"
        jobs = [job for job in self._jobs or () if job["realm"] == realm and read_bool(job.get("enabled", 1))]
        removed = [self._option(job, "remove-vanished") or "" for job in jobs if self._option(job, "scope") != spared]
        return any(what in split_list(one) for one in removed)

    def revokes(self, name: str) -> bool:
        """Return whether an inventory would undo what a job does to ACL entries. A removed group has no members."""
        if kind(name) == "group":
            return self.removes(name, "acl") and not self.removes(name, "entry")
        return self.removes(name, "acl") or self.removes(name, "entry")

    def owns_group(self, group: str) -> str | None:
        """Return the realm that the group comes from, also if somebody syncs it by hand."""
        realm = self._realm_of_group(group)
        by_hand = realm and self._realms[realm]["type"] == "openid" and not self._is_on(realm, "groups-autocreate")
        return None if by_hand else realm

    def owns_user(self, user: str) -> str | None:
        """The same for a user. Without a job or options for syncs, only its groups show that a realm is synced."""
        realm = realm_of(user)
        if realm in ("pam", "pve") or realm not in self._realms:
            return None
        if self._realms[realm]["type"] == "openid":
            return realm if self._is_on(realm, "autocreate") else None
        if scopes := self._scopes(realm):
            return realm if scopes != {"groups"} else None
        return realm if any(group_realm(group, [realm]) for group in self._groups) else None

    def _realm_of_group(self, group: str) -> str | None:
        return group_realm(group, self._realms) if "-" in group else None

    def _is_on(self, realm: str, option: str) -> bool:
        return read_bool(self._realms[realm].get(option, 0))

    def _scopes(self, realm: str) -> set[str]:
        """What the realm's jobs and its default options sync. A job that is disabled or out of sight counts, too."""
        if self._jobs is None:
            return {"both"}
        jobs = [{"realm": realm}, *(job for job in self._jobs if job["realm"] == realm)]
        return {scope for job in jobs if (scope := self._option(job, "scope"))}

    def _option(self, job: Row, name: str) -> Any:
        defaults = self._realms.get(job["realm"], {}).get("sync-defaults-options") or ""
        return job.get(name) or parse_property_string(defaults).get(name)

    @cached_property
    def _realms(self) -> dict[str, Row]:
        """Those that can bring groups."""
        rows = [row for row in self.api.get(REALMS) if row["type"] in ("ad", "ldap", "openid")]
        found = {row["realm"]: {**row, **self._read(f"{REALMS}/{quote(row['realm'], safe='')}", {})} for row in rows}
        return {name: one for name, one in found.items() if one["type"] != "openid" or one.get("groups-claim")}

    @cached_property
    def _jobs(self) -> list[Row] | None:
        rows = self._read(JOBS, None) if self._realms else []
        return None if rows is None else [row for row in rows if row["realm"] in self._realms]

    @cached_property
    def _groups(self) -> list[str]:
        return [str(row["groupid"]) for row in self.api.get(GROUPS)]

    def _read(self, path: str, hidden: Any) -> Any:
        """A token that manages users needs no permission to see how they are synced."""
        try:
            return self.api.get(path)
        except ApiError as error:
            if error.status != 403:
                raise
            return hidden
