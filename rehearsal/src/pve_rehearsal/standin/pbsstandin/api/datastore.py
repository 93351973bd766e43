"""The configuration of datastores (src/api2/config/datastore.rs)."""

from __future__ import annotations

import json
import shutil
import uuid
from pathlib import PurePosixPath
from typing import Any

from pvestandin import paths

from .. import acl, files, formats, jobs, kinds, stores, tasks
from ..bucket import MARKER, Bucket
from ..errors import bad_parameter, not_found, refused
from ..prune import KEEP_OPTIONS
from ..table import Context, endpoint
from ..table_config import Kind
from . import prune_jobs, sync_jobs, verify_jobs

_NAME = "/config/datastore/{name}"
_MOVED = "datastore prune settings have been replaced by prune jobs"
DATASTORE = Kind(
    kinds.DATASTORE,
    "datastore",
    "name",
    "datastore",
    may_see=lambda ctx, item: acl.Permissions().has(ctx.user, ["datastore", item["name"]], "Datastore.Audit"),
)


@endpoint("GET", "/config/datastore")
def list_datastores(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return DATASTORE.listing(ctx)


@endpoint("POST", "/config/datastore")
def create_datastore(ctx: Context, params: dict[str, Any]) -> str:
    """The work is a task's; a prune schedule given here becomes a prune job."""
    data = dict(params)
    reuse, overwrite = data.pop("reuse-datastore", False), data.pop("overwrite-in-use", False)
    name, path = data["name"], data["path"]
    known = kinds.DATASTORE.read()
    DATASTORE.check_new(known, name)
    if not path.startswith("/"):
        raise bad_parameter("path", f"expected an absolute path, '{path}' is not")
    bucket = Bucket.of(name, data)
    if bucket:
        bucket.ask("failed to access bucket", "HEAD")
    prune = {key: data.pop(key) for key in ("prune-schedule", *KEEP_OPTIONS) if key in data}

    def work(worker: tasks.Worker) -> None:
        _check_place(known.all("datastore"), path)
        if bucket:
            _claim(bucket, overwrite=overwrite)
        stores.create(name, path, reuse=reuse, cache=bucket is not None)
        if bucket:
            marker = json.dumps({"hostname": ctx.node}).encode()
            bucket.ask("failed to upload in-use marker for datastore", "PUT", MARKER, marker)
        for percent in range(1, 0 if reuse else 100):
            worker.log(f"Chunkstore create: {percent}%")
        DATASTORE.create(ctx, data)
        jobs.create(jobs.GARBAGE, name)
        if "prune-schedule" in prune:
            job = {"id": f"default-{name}-{uuid.uuid4()}"[:32], "store": name, "schedule": prune.pop("prune-schedule")}
            prune_jobs.create(ctx, {**job, **prune})
            worker.log(f"Prune job created: {job['id']}")

    return tasks.start(ctx, "create-datastore", name, work)


def _check_place(known: dict[str, dict[str, Any]], path: str) -> None:
    """A datastore lies in no other one."""
    here = PurePosixPath(path)
    if here == here.parent:
        raise refused("cannot create datastore in root path")
    for name, data in known.items():
        other = PurePosixPath(data["path"])
        if here == other or other in here.parents or here in other.parents:
            raise bad_parameter("path", f"nested datastores not allowed: '{name}' already in \"{other}\"")


def _claim(bucket: Bucket, *, overwrite: bool) -> None:
    marker = None if overwrite else bucket.ask("failed to get in-use marker from bucket", "GET", MARKER)
    if marker is not None:
        raise refused(f"Bucket already contains datastore in use by host {json.loads(marker)['hostname']}")


@endpoint("GET", _NAME)
def read_datastore(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return DATASTORE.read(ctx, params["name"])


@endpoint("PUT", _NAME)
def update_datastore(ctx: Context, params: dict[str, Any]) -> None:
    def adjust(before: dict[str, Any], after: dict[str, Any]) -> None:
        for key in (*KEEP_OPTIONS, "prune-schedule"):
            if key in params:
                raise bad_parameter(key, _MOVED)
        if "notify" in params and not formats.property_string("notify", params["notify"]):
            after["notify"] = None
        mode = formats.property_string("maintenance-mode", before.get("maintenance-mode", ""))
        if mode.get("type") == "delete" and before.get("maintenance-mode") != after.get("maintenance-mode"):
            raise refused("datastore is being deleted")
        if params.get("maintenance-mode"):
            after["maintenance-mode"] = _printed(params["name"], params["maintenance-mode"])

    before, after = DATASTORE.update(ctx, params, adjust)
    if "gc-schedule" in params and before.get("gc-schedule") != after.get("gc-schedule"):
        jobs.rescheduled(jobs.GARBAGE, params["name"])


def _printed(name: str, given: str) -> str:
    """The server writes a maintenance mode anew. A comma is no reason for it to quote the message, which it then cannot read."""
    mode = formats.property_string("maintenance-mode", given)
    message = mode.get("message")
    if message and set(message) & set('"\\'):
        message = json.dumps(message, ensure_ascii=False)
    elif message and "," in message:
        cause = bad_parameter("maintenance-mode/type", "duplicate key").message
        raise refused(f"writing \"{files.CONFIG}/datastore.cfg\" failed: verify section '{name}' failed - {cause}")
    return mode["type"] + ("" if message is None else f",message={message}")


@endpoint("DELETE", _NAME)
def delete_datastore(ctx: Context, params: dict[str, Any]) -> str:
    """Jobs and ACL entries go at once, unless they are to stay; the datastore goes in a task."""
    name = params["name"]
    known = kinds.DATASTORE.read()
    files.check_digest(params.get("digest"), known.digest)
    if name not in known.items:
        raise not_found(f"datastore '{name}' does not exist.")
    if not params.get("keep-job-configs"):
        _forget_jobs(ctx, name)
        # The real server returns the digest of its tape jobs here
        ctx.attributes["digest"] = files.digest("")

    def work(worker: tasks.Worker) -> None:
        _destroy(ctx, name, worker, data=params.get("destroy-data", False))
        jobs.forget(jobs.GARBAGE, name)

    return tasks.start(ctx, "delete-datastore", name, work)


@endpoint("GET", "/admin/datastore/{store}/active-operations")
def active_operations(ctx: Context, params: dict[str, Any]) -> dict[str, int]:
    """Nothing keeps a datastore open here, so tests write this file."""
    path = paths.at(f"/run/proxmox-backup/active-operations/{params['store']}")
    return json.loads(path.read_text()) if path.exists() else {"read": 0, "write": 0}


def _forget_jobs(ctx: Context, store: str) -> None:
    for module in (verify_jobs, sync_jobs, prune_jobs):
        for name, data in module.JOB.file.read().all(module.JOB.type).items():
            if data["store"] == store:
                module.delete(ctx, name)
    with files.lock("acl"):
        known = acl.read()
        top = ["datastore", store]
        left = {entry: flag for entry, flag in known.entries.items() if acl.components(entry[0])[:2] != top}
        acl.write(acl.Acl(left))


def _destroy(ctx: Context, name: str, worker: tasks.Worker, *, data: bool) -> None:
    """Mark it as being deleted, remove its data if asked to, then its entry (pbs-datastore, datastore.rs, destroy)."""
    with files.lock(kinds.DATASTORE.lock):
        known = kinds.DATASTORE.read()
        config = {**known.get("datastore", name), "maintenance-mode": "delete"}
        known.set("datastore", name, config)
        kinds.DATASTORE.write(known)
    if any(active_operations(ctx, {"store": name}).values()):
        raise refused("datastore is currently in use")
    base = paths.at(config["path"])
    if data:
        worker.log("Deleting datastore data...")
        for entry in ("ns", "ct", "vm", "host", ".chunks"):
            if (base / entry).exists():
                shutil.rmtree(base / entry)
        for entry in (".gc-status", ".lock"):
            (base / entry).unlink(missing_ok=True)
    if bucket := Bucket.of(name, config):
        bucket.ask("failed to delete in-use marker", "DELETE", MARKER)
    worker.log("Removing datastore from config...")
    DATASTORE.delete(ctx, name)
    if data:
        worker.log("Finished deleting data.")
        if any(base.iterdir()):
            worker.warn("Datastore directory not empty, not deleting.")
        else:
            base.rmdir()
            worker.log("Removed empty datastore directory.")
