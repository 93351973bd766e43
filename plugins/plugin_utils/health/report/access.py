# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a review of the access to a cluster has to look at. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

Row = Mapping[str, Any]
# A sync or a login brings their users
_DIRECTORIES = ("ad", "ldap", "openid")


def review(found: Row, users: Iterable[Row], acls: Iterable[Row]) -> dict[str, list[str]] | None:
    """C(found): the result of M(access_info). C(users), C(acls): those of the inventory."""
    if "users" not in found:
        return None
    known = {"root@pam", *(one.get("userid") for one in users)}
    granted = {_entry(one) for one in acls}
    active = [one for one in found["users"] if one["active"]]
    own = [one for one in found["users"] if one["administrator"] or one["realm_type"] not in _DIRECTORIES]
    lists = {
        "without_second_factor": [
            one["userid"] for one in active if one["administrator"] and one["second_factor"] is False
        ],
        "tokens_without_expiry": [one["tokenid"] for one in found["tokens"] if not one["expire"]],
        "undeclared_users": [one["userid"] for one in own if one["userid"] not in known],
        "undeclared_acls": [_entry(one) for one in found["acls"] if _entry(one) not in granted],
    }
    return {name: sorted(entries) for name, entries in lists.items()}


def _entry(acl: Row) -> str:
    path = "/" + "/".join(filter(None, str(acl.get("path")).split("/")))
    return f"{acl.get('ugid')} has {acl.get('roleid')} on {path}"


def sections(found: Mapping[str, list[str]] | None) -> Iterator[tuple[str, list[str]]]:
    """For a page: the lists that are not empty, with their headings."""
    headings = {
        "without_second_factor": "Administrators without a second factor",
        "tokens_without_expiry": "API tokens that never expire",
        "undeclared_users": "Users that the inventory does not declare",
        "undeclared_acls": "Permissions that the inventory does not declare",
    }
    return ((text, found[name]) for name, text in headings.items() if found and found[name])
