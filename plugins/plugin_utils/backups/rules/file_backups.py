# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The jobs of C(pve_backup_files)."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ....module_utils.api.file_backup_jobs import check
from ....module_utils.core.findings import Finding, Invalid, missing
from ....module_utils.storage.resources.storage import Storage
from ...common.switches import read_switch
from ...inventory.inventory import Host, Inventory
from .. import storages as backups
from ..file_backups import OF_GUESTS, VARIABLE, Job


def jobs(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        if {VARIABLE, "pve_guests", backups.STORAGES} & host.broken:
            continue
        config = [job for job in host.get(VARIABLE, ()) if job]
        found = list(check(list(map(_for_module, config))))
        for job in config:
            own = [*_places(inventory, host, job), *_address(job)]
            own += _target(inventory, host, job) if job.get("storage") and job.get("state") != "absent" else ()
            found += [one.inside(f"[{job['name']}]") for one in own]
        yield from (replace(one.inside(VARIABLE), host=host.name) for one in found)


def _for_module(job: Job) -> Job:
    """A guest gets a repository in place of a storage."""
    if job.get("guests") and job.get("storage"):
        return {**job, "storage": None, "repository": "guest@pbs!files@server:datastore"}
    return job


def _address(job: Job) -> Iterator[Finding]:
    if not (job.get("guests") and job.get("storage")):
        given = (option for option in OF_GUESTS if job.get(option) is not None)
        yield from (Finding(option, "only valid for backups of a guest to a backup server") for option in given)
        return
    for option in (option for option in ("server", "port") if job.get(option) is not None):
        try:
            Storage.field(option).read(job[option])
        except Invalid as error:
            yield error.finding.inside(option)
    if str(job.get("server")).count(":") == 1:
        yield Finding("server", "expected an address without a port", "Set port")


def _places(inventory: Inventory, host: Host, job: Job) -> Iterator[Finding]:
    guests = {str(one.get("name")): one for one in host.get("pve_guests", ()) if isinstance(one, dict)}
    for option in ("guests", "nodes"):
        if job.get(option) == []:
            yield Finding(option, "empty, so the job would run on all nodes", "Name at least one, or omit it")
    for name in job.get("nodes") or ():
        if name not in inventory.hosts:
            yield Finding("nodes", missing("node", name, inventory.hosts))
    if not job.get("guests"):
        return
    for option in (option for option in ("nodes", "node_configuration") if job.get(option)):
        yield Finding(option, "not possible together with guests")
    if job.get("state") == "absent":
        return
    for name in job["guests"]:
        if name not in guests:
            yield Finding("guests", missing("guest", name, guests), "List it in pve_guests")
        elif read_switch(guests[name].get("template")):
            yield Finding("guests", f"{name} is a template, whose clones would all get its job and secrets")
    if not job.get("webhook") and not job.get("mail"):
        yield Finding("", "nobody is told if it fails", "Set webhook or mail", warning=True)


def _target(inventory: Inventory, host: Host, job: Job) -> Iterator[Finding]:
    storages = {str(one.get("storage")): one for one in host.get(backups.STORAGES, ()) if one}
    if job["storage"] not in storages:
        hint = f"List it in {backups.STORAGES}. For a storage on NFS, set mount: /mnt/pve/ID"
        yield Finding("storage", missing("storage on a backup server", job["storage"], storages), hint)
        return
    storage = storages[job["storage"]]
    if job.get("node_configuration") and not storage.get("encryption_key_file") and not job.get("unencrypted"):
        problem = "has no encryption_key_file, and the configuration of a node contains its keys and passwords"
        yield Finding("storage", f"{job['storage']} {problem}", "Add a key, or set unencrypted: true")
    namespace = "/".join(filter(None, (storage.get("namespace"), "files/GUEST" if job.get("guests") else "")))
    if namespace.count("/") >= 7:
        yield Finding("storage", f"the namespace {namespace} would have more than seven levels")
    server = inventory.servers.get(storage.get("host"))
    if server and not backups.Server.read(server.name, server.values).pruning(storage.get("datastore"), namespace):
        problem = f"no prune job covers the namespace '{namespace}', so these backups are kept forever"
        yield Finding("storage", problem, f"Add one to pbs_server_prune_jobs on {server.name}", warning=True)


RULES = (jobs,)
