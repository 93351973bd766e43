# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Jobs that lose backups together with the settings of another host, which no module sees by itself."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import Any

from ...module_utils.backups import backup_jobs, mirrors, pruning
from ...module_utils.definitions.kinds import PRUNE
from ...module_utils.definitions.resource import Item
from ...module_utils.resources.relations.losses import Loss
from ..common.switches import read_switch
from .storages import Storage, items_of
from .sync_copies import Server

_SWITCHES = ("enabled", "remove", "protected", "all", "disable", "remove_vanished")


@dataclass(frozen=True)
class DoublePruning:
    """A backup job, and the prune jobs of C(server) that reach its backups. C(loss.jobs) begins with the backup job."""

    server: str
    loss: Loss


def _read(rows: Iterable[Mapping[str, Any]] | None, key: str) -> dict[str, Item]:
    """Return the items by ID, with the types that their module would give to the options that matter here."""
    items = {}
    for row in rows or ():
        item = {option: value for option, value in row.items() if value is not None}
        for option, value in item.items():
            if option in _SWITCHES:
                item[option] = read_switch(value)
            elif option.startswith("keep_"):
                item[option] = int(value) if str(value).isdecimal() else 0
        # the validation reports it
        with suppress(ValueError):
            if "prune_backups" in item:
                item["prune_backups"] = PRUNE.read(item["prune_backups"])
            items[str(item.get(key))] = item
    return items


def list_vanishing(server: Server, storages: Iterable[Storage]) -> Iterator[Loss]:
    """Yield the pull jobs of a server that can remove the namespace of a cluster's storage."""
    writers = []
    for storage in storages:
        if storage.server.name == server.name:
            writers.append(mirrors.Writer(storage.get("datastore"), storage.get("namespace"), storage.token))
    for name, job in _read(server.entries("sync_jobs"), "id").items():
        yield from mirrors.list_losses({name: job}, writers)


def list_double_pruning(cluster: Mapping[str, Any], servers: Collection[Server]) -> Iterator[DoublePruning]:
    """Check the storages of C(pve_storage_definitions). For those of C(pve_backup_storages), any overlap is invalid."""
    storages = _read(items_of(cluster, "pve_storage_definitions"), "storage")
    for name, item in _read(items_of(cluster, "pve_backup_jobs"), "id").items():
        storage = storages.get(item.get("storage", ""), {})
        if not item.get("enabled", True):
            continue
        for server in servers:
            if storage.get("server") in server.addresses:
                yield from _compare(name, item, storage, server)


def _compare(name: str, item: Item, storage: Item, server: Server) -> Iterator[DoublePruning]:
    """A backup job may keep less of some guests or of one namespace than a prune job for more. That has no causes."""
    job, namespace = backup_jobs.as_run({**item, "id": name}, storage), storage.get("namespace", "")
    prune_jobs = _read(server.entries("prune_jobs"), "id")
    reaching = pruning.on_server(prune_jobs, storage.get("datastore", ""), namespace)
    group = [job, *reaching.values()]
    if not (job.keep and reaching and pruning.defeat(group, group)):
        return
    causes = set()
    for other, prune_job in reaching.items():
        has_same_scope = prune_jobs[other].get("ns", "") == namespace and not (item.get("vmid") or item.get("pool"))
        if pruning.removes_kept(job, prune_job) or (has_same_scope and pruning.removes_kept(prune_job, job)):
            causes.add(other)
    loss = Loss(
        [name, *sorted(causes)],
        frozenset(causes),
        f"{' and '.join(map(str, group))} prune the same backups on {server.name}",
        f"Keep only one of them, with a retention such as {pruning.combined(group)}",
        forecast=partial(pruning.forecast, group),
    )
    yield DoublePruning(server.name, loss)
