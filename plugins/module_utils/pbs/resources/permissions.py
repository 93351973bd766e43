# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a change of the ACL takes effect on a backup server. Unlike the permissions, the list of entries is always current."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...api import permission_cache
from ...api.connection import Api
from ...core.wait import Deadline


def owner(authid: str) -> str:
    """A user, or the user of a token."""
    return authid.rpartition("!")[0] if "!" in authid.rpartition("@")[2] else authid


def granted(entries: Sequence[Mapping[str, Any]], roles: Mapping[str, set[str]], who: str, path: str) -> set[str]:
    """Privileges by the entries that are nearest to the path. A token has no more than its user."""
    own = [
        one
        for one in entries
        if one["ugid"] == who
        and (one["path"] == path or (one["propagate"] and path.startswith(f"{one['path'].rstrip('/')}/")))
    ]
    nearest = max((one["path"] for one in own), key=len, default=None)
    names = {one["roleid"] for one in own if one["path"] == nearest}
    found = set() if "NoAccess" in names else {privilege for name in names for privilege in roles[name]}
    return found if owner(who) in (who, "root@pam") else found & granted(entries, roles, owner(who), path)


def wait(api: Api, places: Collection[tuple[str, str]]) -> None:
    """Returns when users or tokens have the permissions that the ACL gives them on paths. Raises Timeout."""
    if api.user != "root@pam" and not all(_audits(api, path) for path in ("/access", "/access/acl")):
        # it can see neither all entries nor the permissions of others
        return
    roles = {row["roleid"]: set(row["privs"]) for row in api.get("/access/roles")}

    def probe() -> tuple[bool, list[str]]:
        entries = api.get("/access/acl")
        behind = [
            f"{who} on {path}"
            for who, path in sorted(places)
            if set(api.get("/access/permissions", path=path, **{"auth-id": who}).get(path, ()))
            != granted(entries, roles, who, path)
        ]
        return not behind, behind

    Deadline(permission_cache.SECONDS).until("the new permissions to take effect", probe, interval=0.5)


def _audits(api: Api, path: str) -> bool:
    return "Sys.Audit" in api.get("/access/permissions", path=path).get(path, ())
