"""Remotes (src/api2/config/remote.rs). The password lies in remote.cfg in base64, and no answer shows it."""

from __future__ import annotations

import base64
from typing import Any

from .. import acl, kinds, remote
from ..errors import bad_parameter
from ..table import Context, endpoint
from ..table_config import Kind

_NAME = "/config/remote/{name}"
REMOTE = Kind(
    kinds.REMOTE,
    "remote",
    "name",
    "remote",
    hidden=("password",),
    may_see=lambda ctx, item: acl.Permissions().has(ctx.user, ["remote", item["name"]], "Remote.Audit"),
)


def _encoded(params: dict[str, Any]) -> dict[str, Any]:
    if "password" not in params:
        return params
    return {**params, "password": base64.b64encode(params["password"].encode()).decode()}


@endpoint("GET", "/config/remote")
def list_remotes(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return REMOTE.listing(ctx)


@endpoint("POST", "/config/remote")
def create_remote(ctx: Context, params: dict[str, Any]) -> None:
    REMOTE.create(ctx, _encoded(params))


@endpoint("GET", _NAME)
def read_remote(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return REMOTE.read(ctx, params["name"])


@endpoint("PUT", _NAME)
def update_remote(ctx: Context, params: dict[str, Any]) -> None:
    REMOTE.update(ctx, _encoded(params))


@endpoint("DELETE", _NAME)
def delete_remote(ctx: Context, params: dict[str, Any]) -> None:
    name = params["name"]
    for job, data in kinds.SYNC.read().all("sync").items():
        if data.get("remote") == name:
            message = f"remote '{name}' is used by sync job '{job}' (datastore '{data['store']}')"
            raise bad_parameter("name", message)
    REMOTE.delete(ctx, name, params.get("digest"))


@endpoint("GET", f"{_NAME}/scan")
def scan(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return remote.datastores(params["name"])


@endpoint("GET", f"{_NAME}/scan/{{store}}/namespaces")
def scan_namespaces(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = remote.call(params["name"], f"/api2/json/admin/datastore/{params['store']}/namespace")
    return found


@endpoint("GET", f"{_NAME}/scan/{{store}}/groups")
def scan_groups(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    query = f"?ns={params['namespace']}" if params.get("namespace") else ""
    found: list[dict[str, Any]] = remote.call(
        params["name"], f"/api2/json/admin/datastore/{params['store']}/groups{query}"
    )
    return found
