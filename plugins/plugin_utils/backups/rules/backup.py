# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup servers and the storages and jobs of clusters that use them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ....module_utils.core.findings import Finding, did_you_mean, listed
from ....module_utils.storage.mount_points import MOUNTS
from ...common.findings import Place
from ...common.switches import read_switch
from ...inventory.inventory import Host, Inventory
from ...storage.rules.disks import checked
from .. import storages as backups
from ..stagger import InvalidWindow, Window, spread

JOBS = "pve_backup_jobs"


def stagger(host: Host) -> Iterator[Finding]:
    """Sets the schedules of backup jobs as the role does."""
    window, jobs = host.get("pve_backup_window"), host.get(JOBS)
    if not window or not jobs or {"pve_backup_window", JOBS} & host.broken:
        return
    try:
        host.values[JOBS] = spread(jobs, Window(**window))
    except InvalidWindow as error:
        yield host.place("pve_backup_window").finding(error.problem)


def datastores(inventory: Inventory) -> Iterator[Finding]:
    """Disks, mounts and datastores."""
    for host in inventory.servers.values():
        wanted, findings = checked(host, "pbs_server_disks")
        yield from findings
        yield from _secret(host)
        yield from _outside(host, [one.path for one in wanted])


def _secret(host: Host) -> Iterator[Finding]:
    """Every user can read /etc/fstab."""
    for index, one in enumerate(host.get("pbs_server_mounts", ())):
        words = str(one.get("opts") or "").split(",") if isinstance(one, Mapping) else ()
        if any(word.partition("=")[0].strip() in ("password", "pass", "passwd") for word in words):
            place = Place(host.name, f"pbs_server_mounts[{index}].opts")
            yield place.finding("password in /etc/fstab, which every user can read", "Use credentials=FILE")


def _outside(host: Host, made: Iterable[str]) -> Iterator[Finding]:
    """A path below /mnt/datastore without a mount is probably a typo."""
    mounts = [str(one.get("path")) for one in host.get("pbs_server_mounts", ()) if isinstance(one, Mapping)]
    known = [*made, *mounts]
    for one in host.get("pbs_server_datastores", ()):
        path = str(one.get("path") or "") if isinstance(one, Mapping) else ""
        inside = any(path == place or path.startswith(f"{place}/") for place in known)
        if path.startswith(f"{MOUNTS}/") and known and not inside:
            place = Place(host.name, f"pbs_server_datastores[{one.get('name')}].path")
            problem = f"`{path}` is on the system disk, not on a disk or mount of the inventory"
            yield place.finding(f"{problem}{did_you_mean(path, known)}", warning=True)


def _entries(host: Host, variable: str) -> list[dict[str, Any]]:
    return [dict(one) for one in host.get(variable, ()) if isinstance(one, Mapping)]


def garbage_collection(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.servers.values():
        for one in _entries(host, "pbs_server_datastores"):
            if one.get("name") and one.get("gc_schedule", "") == "":
                place = Place(host.name, f"pbs_server_datastores[{one['name']}].gc_schedule")
                problem = "not set, and a datastore without garbage collection never frees space"
                yield place.finding(problem, "Set it to daily, or to null for none", warning=True)


def vanishing_namespaces(inventory: Inventory) -> Iterator[Finding]:
    """With remove_vanished, a pull job removes the namespaces below its target that the source lacks (src/server/pull.rs)."""
    clients = [one for host in inventory for one in _entries(host, backups.STORAGES)]
    for host in inventory.servers.values():
        pulls = [job for job in _entries(host, "pbs_server_sync_jobs") if job.get("sync_direction") != "push"]
        used = [(one.get("datastore"), one.get("namespace")) for one in clients if one.get("host") == host.name]
        used += [(one.get("store"), one.get("ns")) for one in (*pulls, *_entries(host, "pbs_server_namespaces"))]
        for job in pulls:
            top = f"{job['ns']}/" if job.get("ns") else ""
            below = {str(ns) for store, ns in used if ns and store == job.get("store") and str(ns).startswith(top)}
            if below and read_switch(job.get("remove_vanished")) and str(job.get("max_depth")) != "0":
                place = Place(host.name, f"pbs_server_sync_jobs[{job.get('id') or job.get('name')}].remove_vanished")
                problem = f"can remove the namespace {listed(sorted(below))} with all backups if the source lacks it"
                yield place.finding(problem, "Give the job a namespace of its own with ns", warning=True)


def storages(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        config = host.get(backups.STORAGES)
        if not config or backups.STORAGES in host.broken:
            continue
        servers = {name: _server(inventory, name) for name in {str(one.get("host")) for one in config if one}}
        wanted = backups.read_storages(config, servers, str(host.get("pve_backup_user")))
        yield from backups.findings(host.name, wanted, host.values)


def _server(inventory: Inventory, name: str) -> backups.Server:
    host = inventory.servers.get(name)
    if host is None and name not in inventory.everyone:
        return backups.Server(name, known=False, others=sorted(inventory.everyone))
    if host is None:
        return backups.Server.read(name, {})
    return backups.Server.read(name, {**host.connection, **host.values})


RULES = (datastores, garbage_collection, vanishing_namespaces, storages)
