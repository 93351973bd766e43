"""The table of PBS's endpoints. As in pvestandin.registry, a decorator with method and path is all that one declares:

    @endpoint("GET", "/config/remote/{name}")
    def read_remote(ctx: Context, params: dict[str, Any]) -> Any: ...

The rest is in Proxmox's own description of the path.
"""

from __future__ import annotations

from pvestandin.registry import Context, Table

__all__ = ["Context", "endpoint"]

MODULES = (
    "version",
    "access",
    "users",
    "tokens",
    "acl",
    "datastore",
    "prune_jobs",
    "verify_jobs",
    "sync_jobs",
    "remotes",
    "traffic",
    "s3",
    "contents",
    "namespaces",
    "pruning",
    "garbage",
    "jobs",
    "tasks",
    "node",
    "disks",
    "notifications",
    "services",
    "keys",
    "acme",
)

_TABLE = Table(f"{__package__}.api", MODULES)
endpoint = _TABLE.endpoint
load = _TABLE.load
endpoints = _TABLE.endpoints
find = _TABLE.find
