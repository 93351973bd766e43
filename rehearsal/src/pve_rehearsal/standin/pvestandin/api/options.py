"""/cluster/options: the settings of the whole datacentre (PVE/API2/Cluster.pm)."""

from __future__ import annotations

from typing import Any

from .. import datacenter, pvefiles
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..text import split_list


@endpoint("GET", "/cluster/options")
def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    values = datacenter.read()
    if not Permissions().allowed(ctx.user, "/", ["Sys.Audit"]):
        values = {key: values[key] for key in ("console", "tag-style") if key in values}
    return {**values, "allowed-tags": sorted(values.get("registered-tags", []))}


@endpoint("PUT", "/cluster/options")
def update(ctx: Context, params: dict[str, Any]) -> None:
    with pvefiles.lock_file(datacenter.FILE):
        values = datacenter.read()
        values |= {key: value for key, value in params.items() if key != "delete"}
        for key in split_list(params.get("delete")):
            values.pop(key, None)
        datacenter.write(values)
