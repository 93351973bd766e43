# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What users, groups, roles, tokens, realms, pools and ACL entries have in common."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..definitions.kinds import INT
from ..definitions.resource import Field, Item, Resource

# PVE/Auth/Plugin.pm
REALM = r"[A-Za-z][A-Za-z0-9._-]+"
NAME = r"[A-Za-z0-9._-]+"
# Proxmox accepts characters outside of Latin-1, and then does not find the user (PVE/AccessControl.pm, write)
USER = rf"(?=.{{3,64}}$)[^\s:/\u0100-\U0010ffff]+@{REALM}"
TOKEN = rf"[^\s:/]+@{REALM}!{REALM}"

USERS = "/access/users"
ACL = "/access/acl"
ROOT = "root@pam"

EXPIRE = Field(
    "expire",
    "Expiration date in seconds since 1970 (Unix time). V(0) means no expiration.",
    INT,
    default=0,
    limits=(0, 2**53),
)


def split_token(token: str) -> tuple[str, str]:
    """User and name of USER@REALM!NAME. User names may contain an exclamation mark, realms may not."""
    user, _mark, name = token.rpartition("!")
    return user, name


def kind(ugid: str) -> str:
    """Whether an ACL entry is for a user, a group or a token. Only the form of the name tells."""
    if re.fullmatch(TOKEN, ugid):
        return "token"
    return "user" if "@" in ugid else "group"


@dataclass(frozen=True)
class Caller:
    """Whom the connection authenticates as. The permissions of root@pam depend on no ACL entry, but those of its tokens do."""

    user: str
    token: str | None = None
    groups: frozenset[str] = frozenset()

    @property
    def names(self) -> frozenset[str]:
        """As ACL entries name them."""
        return frozenset(filter(None, {self.user, self.token, *self.groups})) - {ROOT}


def caller(api: Any) -> Caller:
    """Reads the groups, except for root@pam."""
    token = api.user if kind(api.user) == "token" else None
    user = split_token(api.user)[0] if token else api.user
    if user == ROOT:
        return Caller(user, token)
    groups = [str(row.get("groups") or "") for row in api.get(USERS, full=True) if row["userid"] == user]
    return Caller(user, token, frozenset(filter(None, ",".join(groups).split(","))))


class Held(Resource):
    """C(rows) says in C(held) why an item cannot be removed: the connection would lose access."""

    def held(self, row: Mapping[str, Any]) -> str | None:
        return row.get("held")


class AccessResource(Held):
    """C(rows) says in C(directory) why an item is the business of a realm's sync."""

    state_variable = "pve_access_state"

    def not_adopted(self, row: Mapping[str, Any]) -> str | None:
        return row.get("directory")

    def explain(self, item: Item, reason: str) -> str | None:
        if "no quorum" in reason:
            return "The cluster has no quorum, so its configuration is read-only. See 'pvecm status'."
        return None


class Emptied(AccessResource):
    """PUT has no parameter C(delete). An empty text unsets a setting, unless it has a default."""

    def resets(self, one: Field) -> bool:
        return True

    def unset(self, names: Sequence[str]) -> dict[str, Any]:
        return dict.fromkeys(names, "")


def is_disabled(change: Any) -> bool:
    """Return whether a change locks out an existing user."""
    return bool(change.action == "update" and change.to_set.get("enable") is False)
