# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Users, tokens and permissions of a cluster, for a review (PVE/API2/{User,ACL,Role,TFA,Domains}.pm)."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any

from ..api.client import Client
from ..definitions.kinds import split_list

_ADMINISTRATIVE = {"Permissions.Modify", "User.Modify", "Sys.Modify", "Sys.Console"}


def read(client: Client) -> dict[str, list[dict[str, Any]]]:
    users, acls = client.get("/access/users", full=True), client.get("/access/acl")
    realms = {row["realm"]: row for row in client.get("/access/domains")}
    roles = {
        row["roleid"] for row in client.get("/access/roles") if _ADMINISTRATIVE & set(split_list(row.get("privs", "")))
    }
    mighty = {(row["type"], row["ugid"]) for row in acls if row["roleid"] in roles} | {("user", "root@pam")}
    # recovery keys alone are not asked for at a login
    protected = {
        row["userid"]
        for row in client.get("/access/tfa")
        if any(one["type"] != "recovery" and one.get("enable", True) for one in row["entries"])
    }

    def user(row: Mapping[str, Any]) -> dict[str, Any]:
        realm = realms.get(row["userid"].rpartition("@")[2], {})
        names = {("user", row["userid"]), *(("group", name) for name in split_list(row.get("groups") or ""))}
        expire = int(row.get("expire") or 0)
        return {
            "userid": row["userid"],
            "realm_type": realm.get("type"),
            "active": bool(int(row.get("enable", 1))) and not 0 < expire < time.time(),
            "administrator": bool(names & mighty),
            "second_factor": None
            if realm.get("type") == "openid"
            else bool(row["userid"] in protected or realm.get("tfa")),
        }

    return {
        "users": [user(row) for row in users],
        "tokens": [
            {"tokenid": f"{row['userid']}!{one['tokenid']}", "expire": int(one.get("expire") or row.get("expire") or 0)}
            for row in users
            for one in row.get("tokens") or ()
        ],
        "acls": [{name: row[name] for name in ("path", "ugid", "roleid")} for row in acls],
    }
