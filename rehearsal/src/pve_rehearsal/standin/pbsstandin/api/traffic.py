"""Traffic control rules (src/api2/config/traffic_control.rs)."""

from __future__ import annotations

from typing import Any

from .. import kinds
from ..table import Context, endpoint
from ..table_config import Kind

_NAME = "/config/traffic-control/{name}"
RULE = Kind(kinds.TRAFFIC, "rule", "name", "traffic control rule")


@endpoint("GET", "/config/traffic-control")
def list_rules(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return RULE.listing(ctx)


@endpoint("POST", "/config/traffic-control")
def create_rule(ctx: Context, params: dict[str, Any]) -> None:
    RULE.create(ctx, params)


@endpoint("GET", _NAME)
def read_rule(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return RULE.read(ctx, params["name"])


@endpoint("PUT", _NAME)
def update_rule(ctx: Context, params: dict[str, Any]) -> None:
    RULE.update(ctx, params)


@endpoint("DELETE", _NAME)
def delete_rule(ctx: Context, params: dict[str, Any]) -> None:
    RULE.delete(ctx, params["name"], params.get("digest"))


@endpoint("GET", "/admin/traffic-control")
def list_rates(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return [{**rule, "cur-rate-in": 0, "cur-rate-out": 0} for rule in RULE.listing(ctx)]
