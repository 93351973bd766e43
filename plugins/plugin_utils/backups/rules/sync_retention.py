# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How long the copies that sync jobs make are kept (src/server/pull.rs and push.rs)."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping

from ....module_utils.backups import pruning
from ....module_utils.core.findings import Finding
from ....module_utils.definitions.kinds import PRUNE
from ...common.findings import Place
from ...common.switches import read_switch
from ...inventory.design import design_warning
from ...inventory.inventory import Host, Inventory
from .. import storages, sync_copies
from ..sync_copies import Copy, Server

_VARIABLES = ("pbs_server_remotes", "pbs_server_sync_jobs", "pbs_server_prune_jobs")


def as_server(host: Host) -> Server:
    addresses = {host.name, host.get("pbs_server_address"), host.connection.get("ansible_host")}
    return Server(host.name, set(filter(None, addresses)), host.values)


def _list_retentions(inventory: Inventory, server: Server, store: str, namespace: str) -> list[dict[str, int]]:
    """Return the keep options of all that prunes a namespace: prune jobs, and the storages and jobs of the cluster."""
    retentions = []
    for job in server.entries("prune_jobs"):
        if pruning.reaches(job, store, namespace) and not read_switch(job.get("disable")):
            retentions.append({name: count for name, count in job.items() if name.startswith("keep_")})
    for host in inventory:
        for _place, storage in host.items(storages.STORAGES):
            if _locate(storage) == (server.name, store, namespace):
                all_jobs = [job for _place, job in host.items("pve_backup_jobs")]
                jobs = [job for job in all_jobs if job.get("storage") == storage.get("storage")]
                with contextlib.suppress(ValueError):
                    retentions += [PRUNE.read(one["prune_backups"]) for one in (storage, *jobs) if storages.prunes(one)]
    numbers = [{name: int(count) for name, count in one.items() if str(count).isdecimal()} for one in retentions]
    return list(filter(None, map(pruning.counts, numbers)))


def _locate(storage: Mapping[str, object]) -> tuple[object, object, str]:
    return storage.get("host"), storage.get("datastore"), str(storage.get("namespace") or "")


def _count_days(retentions: list[dict[str, int]]) -> int | None:
    """Return the age that daily backups reach, or None if nothing limits it."""
    jobs = [pruning.Job("", "daily", keep, saves=number == 0) for number, keep in enumerate(retentions)]
    remains = pruning.remains(jobs) if jobs else None
    return remains.days if remains else None


def _list_namespaces(inventory: Inventory, source: Server, copy: Copy) -> Iterator[tuple[str, str]]:
    """Yield the namespaces of a copy that the inventory names, each on the source and on the keeper."""
    named = {copy.ns, *(str(job.get("ns") or "") for job in source.entries("prune_jobs"))}
    named.update(_locate(storage)[2] for host in inventory for _place, storage in host.items(storages.STORAGES))
    scope = {"store": copy.store, "ns": copy.ns, "max_depth": copy.max_depth}
    for namespace in sorted(named):
        if pruning.reaches(scope, copy.store, namespace):
            yield namespace, "/".join(filter(None, [copy.kept_ns, namespace.removeprefix(copy.ns).strip("/")]))


def _check_mirror(inventory: Inventory, source: Server, keeper: Server, copy: Copy) -> Iterator[Finding]:
    for namespace, kept_namespace in _list_namespaces(inventory, source, copy):
        had = _count_days(_list_retentions(inventory, source, copy.store, namespace))
        wanted = _count_days(_list_retentions(inventory, keeper, copy.kept_store, kept_namespace))
        if had and wanted and wanted > had:
            yield design_warning(
                "backup-mirror-retention",
                Place(copy.owner, f"pbs_server_sync_jobs[{copy.job}].remove_vanished"),
                f"removes each backup from {copy.kept_store} on {keeper.name} once {source.name} has pruned it, after about"
                f" {had} days, although the copy's retention would keep it for {wanted}",
                "Turn remove_vanished off",
            )
            return


def _check_growth(
    inventory: Inventory, owner: str, job: str, keeper: Server, store: str, top: str
) -> Iterator[Finding]:
    """A prune job for a namespace below the target counts, because the source may have no other backups."""
    scope = {"store": store, "ns": top}
    below = [str(one.get("ns") or "") for one in keeper.entries("prune_jobs")]
    for namespace in (top, *(one for one in below if pruning.reaches(scope, store, one))):
        if _list_retentions(inventory, keeper, store, namespace):
            return
    yield design_warning(
        "backup-copy-unpruned",
        Place(owner, f"pbs_server_sync_jobs[{job}]"),
        f"nothing prunes its copy in {'/'.join(filter(None, [store, top]))} on {keeper.name}, which grows until the disk is full",
        f"Add a job to pbs_server_prune_jobs on {keeper.name}",
    )


def retention_of_copies(inventory: Inventory) -> Iterator[Finding]:
    hosts = [host for host in inventory.servers.values() if host.broken.isdisjoint(_VARIABLES)]
    servers = {host.name: as_server(host) for host in hosts if host.get("pbs_server_state") != "deleted"}
    for server in servers.values():
        # the source of a pull job need not be in the inventory
        for job in server.entries("sync_jobs"):
            if job.get("sync_direction") != "push" and job.get("store") and not read_switch(job.get("remove_vanished")):
                store, namespace = str(job["store"]), str(job.get("ns") or "")
                yield from _check_growth(inventory, server.name, str(job.get("id")), server, store, namespace)
        for copy in sync_copies.copies(server, servers.values()):
            keeper = servers[copy.keeper]
            if copy.removes:
                yield from _check_mirror(inventory, server, keeper, copy)
            elif copy.remote:
                yield from _check_growth(inventory, copy.owner, copy.job, keeper, copy.kept_store, copy.kept_ns)


RULES = (retention_of_copies,)
