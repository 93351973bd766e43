"""Sync jobs that pull, from a remote or from another datastore (src/server/pull.rs).

A push job only logs in to the remote, looks for the datastore there, and ends with a warning that says so.
"""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from typing import Any

from pvestandin.pbsclient.crypt import ClientError
from pvestandin.pbsclient.snapshots import Name
from pvestandin.registry import Context

from . import chunks, files, jobs, kinds, manifests, remote, stores, tasks, users
from .errors import refused


@dataclass(frozen=True)
class Source:
    """A namespace. `names`: its finished snapshots. `file` and `chunk` read from one of them."""

    ns: str
    names: list[Name]
    file: Callable[[Name, str], bytes]
    chunk: Callable[[Name, str], bytes]


def start_job(ctx: Context, name: str, *, scheduled: bool = False) -> str:
    job = kinds.SYNC.read().get("sync", name)
    store = stores.lookup(job["store"], "write")

    def work(worker: tasks.Worker) -> None:
        worker.log(f"Starting datastore sync job '{worker.task.id}'")
        if scheduled:
            worker.log(f"task triggered by schedule '{job['schedule']}'")
        origin = "/".join(filter(None, (job.get("remote"), job["remote-store"])))
        worker.log(f"sync datastore '{job['store']}' from '{origin}'")
        if job.get("remote"):
            remote.check_datastore(job["remote"], job["remote-store"])
        if job.get("sync-direction") == "push":
            worker.warn("the rack's stand-in pushes nothing to a remote")
        elif not all([_pull(source, store, job, worker) for source in _sources(job)]):
            raise refused("sync failed with some errors.")
        worker.log(f"sync job '{name}' end")

    where = ":".join((job.get("remote", "-"), job["remote-store"], job["store"], job.get("ns", ""), name))
    return jobs.run(ctx, jobs.SYNC, name, where, work)


def _sources(job: dict[str, Any]) -> Iterator[Source]:
    start, depth, name = job.get("remote-ns", ""), job.get("max-depth", stores.MAX_DEPTH), job["remote-store"]
    if not job.get("remote"):
        store = stores.lookup(name)
        yield from (_local(store, ns) for ns in store.namespaces(start, depth))
        return
    path = f"/api2/json/admin/datastore/{name}/namespace?max-depth={depth}" + (f"&parent={start}" if start else "")
    for entry in remote.call(job["remote"], path):
        with closing(remote.connection(job["remote"], name, entry["ns"])) as connection:
            names = [Name.of(one) for one in connection.api("GET", "snapshots", {}) if "size" in one]
            reads = (partial(_fetch, connection, *how) for how in (("download", "file-name"), ("chunk", "digest")))
            yield Source(entry["ns"], names, *reads)


def _fetch(connection: Any, operation: str, parameter: str, name: Name, what: str) -> bytes:
    return bytes(connection.transfer(operation, {**name.params, parameter: what}))


def _local(store: stores.Store, ns: str) -> Source:
    return Source(
        ns,
        [Name(one.type, one.id, one.time) for group in store.groups(ns) for one in group.snapshots() if one.finished],
        lambda name, file: (store.ns_path(ns) / str(name) / file).read_bytes(),
        lambda _name, digest: chunks.path(store, digest).read_bytes(),
    )


def _pull(source: Source, target: stores.Store, job: dict[str, Any], worker: tasks.Worker) -> bool:
    """Whether all groups came without an error."""
    relative = source.ns[len(job.get("remote-ns", "")) :].lstrip("/")
    below = "/".join(part for part in (job.get("ns", ""), relative) if part)
    target.ns_path(below).mkdir(parents=True, exist_ok=True)
    filters, whole = job.get("group-filter", []), True
    found = sorted({(one.type, one.id) for one in source.names if _wanted(f"{one.type}/{one.id}", filters)})
    for kind, ident in found:
        worker.log(f"sync group {kind}/{ident}")
        try:
            _pull_group(source, target, target.group(below, kind, ident), job, worker)
        except (ClientError, OSError, ValueError) as error:
            worker.log(f"sync group {kind}/{ident} failed - {error}")
            whole = False
    for group in target.groups(below) if job.get("remove-vanished") else ():
        if (group.type, group.id) not in found and _wanted(group.name, filters):
            worker.log(f"delete vanished group '{group.name}'")
            group.destroy()
    return whole


def _pull_group(
    source: Source, store: stores.Store, group: stores.Group, job: dict[str, Any], worker: tasks.Worker
) -> None:
    owner = job.get("owner", users.SUPERUSER)
    if not group.directory.exists():
        group.directory.mkdir(parents=True)
        files.own(group.directory)
        group.set_owner(owner)
    if group.owner() != owner:
        raise ValueError(f"owner check failed ({owner} != {group.owner()})")
    names = sorted(
        (one for one in source.names if (one.type, one.id) == (group.type, group.id)), key=lambda one: one.time
    )
    newest = max((one.time for one in group.snapshots() if one.finished), default=-1)
    # older ones count as synced, whether the target has them or not
    for name in (one for one in names[-job.get("transfer-last", 0) :] if one.time > newest):
        worker.log(f"sync snapshot {name}")
        _pull_snapshot(source, store, group, name)
    for snapshot in group.snapshots() if job.get("remove-vanished") else ():
        if snapshot.time not in {one.time for one in names} and not snapshot.protected:
            worker.log(f"delete vanished snapshot {snapshot.name}")
            shutil.rmtree(snapshot.directory)


def _pull_snapshot(source: Source, store: stores.Store, group: stores.Group, name: Name) -> None:
    manifest = source.file(name, manifests.NAME)
    listed = json.loads(manifests.data_of(manifest))["files"]
    contents = {one["filename"]: source.file(name, one["filename"]) for one in listed}
    for digest in (digest for file, raw in contents.items() if file.endswith("idx") for digest in json.loads(raw)):
        chunks.insert(store, digest, source.chunk(name, digest))
    directory = group.directory / manifests.stamp(name.time)
    directory.mkdir(exist_ok=True)
    files.own(directory)
    for file, raw in {**contents, manifests.NAME: manifest}.items():
        (directory / file).write_bytes(raw)
        files.own(directory / file)


def _wanted(name: str, filters: list[str]) -> bool:
    """The filters that include are asked first; without one everything is included (pbs-api-types, jobs.rs)."""
    included = [item.removeprefix("include:") for item in filters if not item.startswith("exclude:")]
    excluded = [item.removeprefix("exclude:") for item in filters if item.startswith("exclude:")]
    return (not included or any(_matches(name, item) for item in included)) and not any(
        _matches(name, item) for item in excluded
    )


def _matches(name: str, text: str) -> bool:
    kind, _unused, value = text.partition(":")
    if kind == "type":
        return name.startswith(f"{value}/")
    return name == value if kind == "group" else re.search(value, name) is not None
