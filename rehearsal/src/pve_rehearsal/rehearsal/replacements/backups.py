# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup servers, and how the nodes reach them. No job runs during a rehearsal, so targets of jobs can stay."""

from __future__ import annotations

import os

from pve_rehearsal.rehearsal.addresses import parsed
from pve_rehearsal.rehearsal.replacements.datasets import keep_datasets
from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, is_on, spelled, without

_UNCONTACTED = ("pbs_server_remotes", "pbs_server_s3_endpoints", "pbs_server_realms", "pbs_server_metric_servers")
_LEFT_OUT = {
    "pbs_server_subscription_key": "the stand-in has no shop",
    "pbs_server_interfaces": "the twin gives a backup server one address",
    "pbs_server_certificate_domains": "the stand-in's backup server orders no certificate",
}


def server(draft: Draft) -> None:
    for variable in filter(draft.get, _UNCONTACTED):
        draft.note(variable, "configured, but never contacted")
    for variable in filter(draft.get, _LEFT_OUT):
        draft.set(
            variable, [] if variable == "pbs_server_interfaces" else None, f"left out, because {_LEFT_OUT[variable]}"
        )
    for variable, option in (("pbs_server_options", "http_proxy"), ("pbs_server_dns", "servers")):
        if spelled(draft.get(variable, {})).get(option):
            draft.set(variable, without(draft.get(variable), option), f"{option} is left out")
    draft.edit("pbs_server_mounts", lambda mount: (None, f"{mount['path']} is a directory on the system disk"))
    draft.edit(
        "pbs_server_datastores",
        lambda store: (
            (without(store, "reuse_datastore"), f"{store.get('name')} is created empty")
            if is_on(spelled(store).get("reuse_datastore"))
            else None
        ),
    )
    if draft.container:
        draft.edit("pbs_server_disks", _ext4)
    pools = {disk["name"] for disk in draft.items("pbs_server_disks") if disk.get("filesystem") == "zfs"}
    keep_datasets(draft, "pbs_server_datasets", pools)


def _ext4(disk: Item) -> tuple[Item, str] | None:
    if (disk.get("filesystem") or "ext4") == "ext4":
        return None
    item = {"name": disk["name"], "devices": disk["devices"][:1]}
    return item, f"{disk['name']} ({disk['filesystem']}) is ext4 on its first disk"


def is_external(draft: Draft, storage: Item) -> bool:
    """Whether no playbook installs the server of an item of pve_backup_storages. storages.py replaces these."""
    return not any(host.name == storage["host"] and "pbs" in host.groups for host in draft.hosts)


def storages(draft: Draft) -> None:
    external = {one["storage"] for one in draft.items("pve_backup_storages") if is_external(draft, one)}
    draft.edit(
        "pve_backup_files",
        lambda job: (None, f"{job['name']} is left out with its server") if job.get("storage") in external else None,
    )
    draft.edit("pve_backup_storages", lambda one: None if one["storage"] in external else _direct(draft, one))
    draft.edit("pve_backup_storages", _own_key)
    draft.edit("pve_backup_files", _untested)
    for variable in filter(draft.get, ("pve_backup_jobs", "pve_backup_files")):
        draft.note(variable, "the jobs are configured, but not tested")


def _untested(job: Item) -> tuple[Item, str] | None:
    """The twin has no router between the networks of the guests and the backup server."""
    if not (job.get("guests") and job.get("storage")):
        return None
    return job | {"test": False}, f"{job['name']} makes no test backup"


def _own_key(storage: Item) -> tuple[Item, str] | None:
    """The same for both versions of an inventory, of which only one may have the real file."""
    if not (path := storage.get("encryption_key_file")) or not os.path.isabs(os.path.expanduser(path)):
        return None
    item = storage | {"encryption_key_file": f"~/.rehearsal/{os.path.basename(path)}"}
    return item, f"{storage['storage']} gets a new encryption key"


def _direct(draft: Draft, storage: Item) -> tuple[Item, str]:
    """The twin has no DNS, no port forwarding and no certificate from a CA."""
    item, own = dict(storage), draft.setting.addresses[storage["host"]]
    if item.get("server") and parsed(item["server"]) != parsed(own):
        item["server"] = own
    if int(item.get("port") or 8007) != 8007:
        del item["port"]
    if item.get("pin") is not None and not is_on(item["pin"]):
        del item["pin"]
    return item, f"{storage['storage']} is reached at the address of its host, and trusted by fingerprint"
