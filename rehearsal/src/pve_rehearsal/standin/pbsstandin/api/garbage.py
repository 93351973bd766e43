"""Garbage collection, and a verification by hand (src/api2/admin/datastore.rs, gc.rs)."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from pvestandin.errors import ApiError

from .. import access, acl, garbage, kinds, stores, tasks, verifying
from ..errors import refused
from ..table import Context, endpoint

_GC = "/admin/datastore/{store}/gc"


@endpoint("POST", _GC)
def start(ctx: Context, params: dict[str, Any]) -> str:
    return garbage.start(ctx, params["store"])


@endpoint("GET", _GC)
def status(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return garbage.status(params["store"])


@endpoint("GET", "/admin/gc")
def list_status(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    if "store" in params:
        return [garbage.status(params["store"])]
    known, found = acl.Permissions(), []
    for name in kinds.DATASTORE.read().all("datastore"):
        if known.has(ctx.user, ["datastore", name], "Datastore.Audit"):
            # a datastore that cannot be opened is left out
            with suppress(ApiError):
                found.append(garbage.status(name))
    return found


@endpoint("POST", "/admin/datastore/{store}/verify")
def verify(ctx: Context, params: dict[str, Any]) -> str:
    ns = params.get("ns", "")
    limited = access.check(ctx, params["store"], ns, ("Datastore.Verify",), ("Datastore.Backup",))
    store = stores.lookup(params["store"])
    given = tuple(key in params for key in ("backup-type", "backup-id", "backup-time"))
    if given not in ((True, True, True), (True, True, False), (False, False, False)):
        raise refused("parameters do not specify a backup group or snapshot")
    kind, ident = "verify", f"{store.name}:{ns}" if ns else store.name
    if given[0]:
        group = store.group(ns, params["backup-type"], params["backup-id"])
        kind, ident = "verify_group", f"{store.name}:{ns}:{group.name}"
        if given[2]:
            kind, ident = "verify_snapshot", f"{ident}/{params['backup-time']:08X}"
        if limited:
            access.check_owner(group, ctx.user)
    return tasks.start(ctx, kind, ident, lambda worker: verifying.run(store, params, worker))
