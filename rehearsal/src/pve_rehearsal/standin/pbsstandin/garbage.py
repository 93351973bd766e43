"""Garbage collection: chunks that no index names go a day after their last use (pbs-datastore, datastore.rs)."""

from __future__ import annotations

import json
import time
from typing import Any

from pvestandin.registry import Context

from . import chunks, files, jobs, kinds, stores, tasks

_GRACE = 24 * 3600 + 300
_ZERO = dict.fromkeys(
    (
        "index-file-count",
        "index-data-bytes",
        "disk-bytes",
        "disk-chunks",
        "removed-bytes",
        "removed-chunks",
        "pending-bytes",
        "pending-chunks",
        "removed-bad",
        "still-bad",
    ),
    0,
)


def start(ctx: Context, name: str) -> str:
    """Collect as a task, and return its UPID."""
    store = stores.lookup(name, "write")

    def work(worker: tasks.Worker) -> None:
        worker.log(f"starting garbage collection on store {name}")
        worker.log("Start GC phase1 (mark used chunks)")
        sums, used = dict(_ZERO), set[str]()
        for ns in store.namespaces():
            for group in store.groups(ns):
                for snapshot in group.snapshots():
                    _mark(store, snapshot, used, worker)
                    sums["index-file-count"] += 1
                    sums["index-data-bytes"] += sum(file.stat().st_size for file in snapshot.directory.iterdir())
        worker.log("Start GC phase2 (sweep unused chunks)")
        _sweep(store, used, sums)
        worker.log(f"Removed garbage: {sums['removed-bytes']} B")
        worker.log(f"Removed chunks: {sums['removed-chunks']}")
        worker.log(f"Original data usage: {sums['index-data-bytes']} B")
        status = json.dumps({"upid": worker.task.upid, **sums}, separators=(",", ":"))
        files.replace(store.base / ".gc-status", status, 0o644, root=False)

    return jobs.run(ctx, jobs.GARBAGE, name, name, work)


def _mark(store: stores.Store, snapshot: stores.Snapshot, used: set[str], worker: tasks.Worker) -> None:
    """Add a snapshot's chunks to those in use. A missing chunk is only logged for the first index that needs it."""
    for name, digests in chunks.indexes(snapshot).items():
        for digest in digests:
            if digest not in used and not chunks.path(store, digest).exists():
                index = snapshot.directory / name
                worker.warn(f'warning: unable to access non-existent chunk {digest}, required by "{index}"')
            used.add(digest)


def _sweep(store: stores.Store, used: set[str], sums: dict[str, int]) -> None:
    """The time of a chunk's last use is its modification time here."""
    for file in sorted(store.base.glob(f".chunks/*/{'[0-9a-f]' * 64}")):
        found = file.stat()
        fate = "disk" if file.name in used else "pending" if found.st_mtime > time.time() - _GRACE else "removed"
        sums[f"{fate}-chunks"] += 1
        sums[f"{fate}-bytes"] += found.st_size
        if fate == "disk":
            file.touch()
        elif fate == "removed":
            file.unlink()


def counted(store: stores.Store) -> dict[str, Any]:
    """What the last collection counted; zeros before the first one."""
    file = store.base / ".gc-status"
    return {**_ZERO, **(json.loads(file.read_text()) if file.exists() else {})}


def status(name: str) -> dict[str, Any]:
    """As GET /admin/datastore/{store}/gc has it."""
    config = kinds.DATASTORE.read().get("datastore", name)
    found: dict[str, Any] = {"store": name, **counted(stores.lookup(name))}
    state = jobs.status(jobs.GARBAGE, name, config.get("gc-schedule"))
    if config.get("gc-schedule"):
        found["schedule"] = config["gc-schedule"]
    if found.get("upid"):
        for key in ("last-run-endtime", "last-run-state"):
            if key in state:
                found[key] = state[key]
        if "last-run-endtime" in state:
            found["duration"] = state["last-run-endtime"] - tasks.decode(found["upid"]).starttime
    # unlike the scheduler, this ignores when the schedule was set
    upcoming = jobs.next_run(config.get("gc-schedule"), found.get("last-run-endtime") or int(time.time()))
    if upcoming is not None:
        found["next-run"] = upcoming
    return found
