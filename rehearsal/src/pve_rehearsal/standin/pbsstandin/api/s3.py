"""S3 endpoints, since 4 (s3.cfg). The secret key is in no answer."""

from __future__ import annotations

from typing import Any

from .. import acl, kinds
from ..errors import refused
from ..formats import property_string
from ..table import Context, endpoint
from ..table_config import Kind

_ID = "/config/s3/{id}"
ENDPOINT = Kind(
    kinds.S3,
    "s3-endpoint",
    "id",
    "s3 endpoint",
    hidden=("secret-key",),
    may_see=lambda ctx, item: acl.Permissions().has(ctx.user, ["system", "s3-endpoint", item["id"]], "Sys.Audit"),
)


@endpoint("GET", "/config/s3")
def list_endpoints(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return ENDPOINT.listing(ctx)


@endpoint("POST", "/config/s3")
def create_endpoint(ctx: Context, params: dict[str, Any]) -> None:
    ENDPOINT.create(ctx, params)


@endpoint("GET", _ID)
def read_endpoint(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return ENDPOINT.read(ctx, params["id"])


@endpoint("PUT", _ID)
def update_endpoint(ctx: Context, params: dict[str, Any]) -> None:
    """`put-rate-limit` is accepted and ignored."""
    ENDPOINT.update(ctx, {name: value for name, value in params.items() if name != "put-rate-limit"})


@endpoint("DELETE", _ID)
def delete_endpoint(ctx: Context, params: dict[str, Any]) -> None:
    name = params["id"]
    for store, data in kinds.DATASTORE.read().all("datastore").items():
        if property_string("backend", data.get("backend", "")).get("client") == name:
            raise refused(f"in-use by datastore {store}")
    ENDPOINT.delete(ctx, name, params.get("digest"))
