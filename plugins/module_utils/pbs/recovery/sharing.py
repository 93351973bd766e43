# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A token with which the recovered server reads the copies on this one."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...api.connection import Api
from ...machine.files import draft
from ...machine.machine import MARKS, Machine
from ..resources import contents, permissions

USER = "baremetal-recovery@pbs"
TOKEN = f"{USER}!copy"
SECRET_FILE = f"{MARKS}/recovery.token"
_USER_PATH = f"/access/users/{USER}"
_TOKEN_PATH = f"{_USER_PATH}/token/copy"


def _user(api: Api) -> Mapping[str, Any] | None:
    return next((row for row in api.get("/access/users", include_tokens=True) if row["userid"] == USER), None)


def survey(api: Api, copies: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """What root sees. The recovered server has to see as much, because missing permissions only shorten a list."""
    return [
        {
            **one,
            "namespaces": contents.namespaces(api, one["store"], one["ns"], one["max_depth"]),
            "snapshots": len(contents.snapshots(api, one["store"], one["ns"], one["max_depth"])),
        }
        for one in copies
    ]


def share(api: Api, machine: Machine, copies: Sequence[Mapping[str, Any]], *, check: bool) -> list[str]:
    """The secret stays the same, so that the sync of an interrupted run can go on."""
    user = _user(api)
    has_token = bool(user and user.get("tokens"))
    usable = has_token and machine.read(SECRET_FILE)
    granted = {(row["ugid"], row["path"]) for row in api.get("/access/acl")}
    paths = {contents.joined("/datastore", one["store"], one["ns"]) for one in copies}
    wanted = {(who, path) for who in (USER, TOKEN) for path in paths}
    changes = [] if usable and wanted <= granted else [f"the copies with {TOKEN}"]
    if check:
        return changes
    if user is None:
        api.post("/access/users", userid=USER, comment="Reads copies for the recovery of another server")
    if not usable:
        if has_token:
            api.delete(_TOKEN_PATH)
        with draft(machine.path(SECRET_FILE), 0o600) as publish:
            publish(api.post(_TOKEN_PATH)["value"])
    for who, path in sorted(wanted) if changes else ():
        api.put("/access/acl", path=path, role="DatastoreReader", **{"auth-id": who})
    permissions.wait(api, wanted)
    return changes


def unshare(api: Api, machine: Machine) -> None:
    """Older servers keep the entries and tokens of a removed user."""
    if user := _user(api):
        for row in (row for row in api.get("/access/acl") if row["ugid"] in (USER, TOKEN)):
            api.put("/access/acl", path=row["path"], role=row["roleid"], delete=True, **{"auth-id": row["ugid"]})
        if user.get("tokens"):
            api.delete(_TOKEN_PATH)
        api.delete(_USER_PATH)
    machine.path(SECRET_FILE).unlink(missing_ok=True)
