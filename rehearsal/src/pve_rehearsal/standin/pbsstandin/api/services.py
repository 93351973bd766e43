"""Realms and metric servers (src/api2/config/{access,metrics}). Unlike the real server, it connects to none of them."""

from __future__ import annotations

from typing import Any

from .. import domains, kinds
from ..table import Context, endpoint
from ..table_config import Kind


def _declare(path: str, kind: Kind, *, binds: bool = False) -> None:
    """`binds`: a realm, whose password is in another file."""
    one = f"{path}/{{{kind.key}}}"

    def stored(params: dict[str, Any]) -> dict[str, Any]:
        return {name: value for name, value in params.items() if name != "password"}

    def keep_password(params: dict[str, Any]) -> None:
        if binds and ("password" in params or "password" in params.get("delete", ())):
            domains.store_bind_password(params[kind.key], params.get("password"))

    @endpoint("GET", path)
    def listed(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
        return kind.listing(ctx)

    @endpoint("POST", path)
    def create(ctx: Context, params: dict[str, Any]) -> None:
        kind.create(ctx, stored(params))
        keep_password(params)

    @endpoint("GET", one)
    def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
        return kind.read(ctx, params[kind.key])

    @endpoint("PUT", one)
    def update(ctx: Context, params: dict[str, Any]) -> None:
        # a realm that is not said to be the default no longer is
        kind.update(ctx, {**stored(params), "delete": [*params.get("delete", ()), "default"]})
        keep_password(params)

    @endpoint("DELETE", one)
    def delete(ctx: Context, params: dict[str, Any]) -> None:
        kind.delete(ctx, params[kind.key], params.get("digest"))
        keep_password({**params, "delete": ["password"]})


for _type in ("ad", "ldap", "openid"):
    _declare(f"/config/access/{_type}", Kind(domains.FILE, _type, "realm", "realm"), binds=_type != "openid")
for _type in kinds.METRICS.types:
    _declare(f"/config/metrics/{_type}", Kind(kinds.METRICS, _type, "name", "metric server", hidden=("token",)))
