"""/nodes/{node}/vzdump, and backups as the content of a storage.

PVE/API2/VZDump.pm of pve-manager, PVE/API2/Storage/Content.pm and PruneBackups.pm of pve-storage.
"""

from __future__ import annotations

from typing import Any

from .. import pvefiles, tasks
from ..backups import directory, dump, stores
from ..errors import Failure, not_implemented
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..storage import activation, imports, volumes
from ..text import split_list, truth
from . import backup

_STORAGE = "/nodes/{node}/storage/{storage}"


@endpoint("POST", "/nodes/{node}/vzdump")
def start(ctx: Context, params: dict[str, Any]) -> str:
    given = {**params, "node": ctx.node}
    backup.check_run(ctx, given)
    if any(truth(given.get(name)) for name in ("stop", "stdout", "dumpdir")):
        raise not_implemented("POST", f"/nodes/{ctx.node}/vzdump with stop, stdout or dumpdir")
    allowed, known = Permissions(), pvefiles.guests()
    missing = set(split_list(given.get("vmid"))) - known.keys()
    vmids = sorted(backup.guests_of(given) | missing, key=int)
    if not vmids and not truth(given.get("all")):
        return "OK"
    path = f"/storage/{given.get('storage') or dump.defaults().get('storage') or 'local'}"
    allowed.check(ctx.user, path, ["Datastore.AllocateSpace"])
    if "prune-backups" in given:
        allowed.check(ctx.user, path, ["Datastore.Allocate"])
    if truth(given.get("all")):
        vmids = [vmid for vmid in vmids if allowed.allowed(ctx.user, f"/vms/{vmid}", ["VM.Backup"])]
    for vmid in vmids:
        allowed.check(ctx.user, f"/vms/{vmid}", ["VM.Backup"])
    limit = -1 if allowed.allowed(ctx.user, path, ["Datastore.Allocate"]) else 5
    ident = vmids[0] if len(vmids) == 1 else ""
    return tasks.start(ctx, "vzdump", ident, dump.job, node=ctx.node, vmids=vmids, given=given, max_protected=limit)


@endpoint("GET", "/nodes/{node}/vzdump/defaults")
def defaults(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    found = dump.defaults()
    name = found["storage"] = params.get("storage") or found.get("storage") or "local"
    Permissions().check(ctx.user, f"/storage/{name}", ["Datastore.Audit", "Datastore.AllocateSpace"], any_of=True)
    dump.check_storage(name)
    section = activation.enabled(name)
    if section.get("path"):
        found["dumpdir"] = directory.shown(directory.Directory(name, section).path)
    return {**found, "prune-backups": section.get("prune-backups", found["prune-backups"])}


@endpoint("GET", "/nodes/{node}/vzdump/extractconfig")
def extract_config(ctx: Context, params: dict[str, Any]) -> str:
    stores.check_access(ctx.user, params["volume"])
    store, name = stores.find(params["volume"])
    Permissions().check(ctx.user, f"/vms/{store.owner(name)}", ["VM.Backup"])
    return store.config(name)


def _volume(ctx: Context, params: dict[str, Any]) -> str:
    """The volume of the path, with its storage."""
    name = params["volume"].removeprefix(f"{params['storage']}:")
    if not name.startswith("backup/"):
        raise not_implemented("GET", f"/nodes/{ctx.node}/storage/{params['storage']}/content/{params['volume']}")
    stores.check_access(ctx.user, f"{params['storage']}:{name}")
    return f"{params['storage']}:{name}"


@endpoint("GET", f"{_STORAGE}/content/{{volume}}")
def attributes(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    if ":import/" in params["volume"]:
        return imports.describe(params["volume"])
    volid = f"{params['storage']}:{params['volume'].removeprefix(params['storage'] + ':')}"
    if volumes.owner(volid):
        return volumes.describe(volid)
    store, name = stores.find(_volume(ctx, params))
    return store.attributes(name)


@endpoint("PUT", f"{_STORAGE}/content/{{volume}}")
def update(ctx: Context, params: dict[str, Any]) -> None:
    store, name = stores.find(_volume(ctx, params))
    store.update(name, params.get("notes"), truth(params["protected"]) if "protected" in params else None)


def remove(ctx: Context, params: dict[str, Any]) -> str:
    """For DELETE of a storage's content."""
    volid = _volume(ctx, params)
    store, name = stores.find(volid)
    owner = store.owner(name)
    return tasks.start(ctx, "imgdel", f"{f'{owner}@' if owner else ''}{params['storage']}", remove_work, volid=volid)


def remove_work(volid: str) -> None:
    store, name = stores.find(volid)
    store.remove(name)
    print(f"Removed volume '{volid}'")


def _prune(params: dict[str, Any], *, dry: bool) -> list[dict[str, Any]]:
    name = params["storage"]
    section = activation.enabled(name)
    if "backup" not in section["content"]:
        raise Failure(f"storage '{name}' does not support backups")
    keep = params.get("prune-backups") or section.get("prune-backups")
    if not keep:
        raise Failure(f"no prune-backups options configured for storage '{name}'")
    vmid = str(params["vmid"]) if "vmid" in params else None
    return stores.get(name, activate=True).prune(stores.retention(keep), vmid, params.get("type"), dry=dry)


@endpoint("GET", f"{_STORAGE}/prunebackups")
def preview(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return _prune(params, dry=True)


@endpoint("DELETE", f"{_STORAGE}/prunebackups")
def prune(ctx: Context, params: dict[str, Any]) -> str:
    allowed, name, vmid = Permissions(), params["storage"], params.get("vmid")
    allowed.check(ctx.user, f"/storage/{name}", ["Datastore.AllocateSpace" if vmid else "Datastore.Allocate"])
    if vmid:
        allowed.check(ctx.user, f"/vms/{vmid}", ["VM.Backup"])
    return tasks.start(ctx, "prunebackups", f"{vmid}@{name}" if vmid else name, prune_work, params=params)


def prune_work(params: dict[str, Any]) -> None:
    _prune(params, dry=False)
