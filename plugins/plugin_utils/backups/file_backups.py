# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The jobs of C(pve_backup_files): those of each node and guest, and the accounts of guests on backup servers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.api.file_backup_runner import repository
from .storages import WRITES, Storage

VARIABLE = "pve_backup_files"
Job = Mapping[str, Any]
# Only for a guest that backs up to a server
OF_GUESTS = ("server", "port", "test")
_OF_ROLE = ("guests", "nodes", *OF_GUESTS)


def of_node(jobs: Sequence[Job], node: str) -> list[Job]:
    return [job for job in jobs if not job.get("guests") and node in (job.get("nodes") or [node])]


def of_guest(jobs: Sequence[Job], name: str) -> list[Job]:
    return [job for job in jobs if name in (job.get("guests") or ())]


def options(job: Job, cluster: str, host: str) -> dict[str, Any]:
    """For the module. Hosts and clusters that use one share must not prune each other's archives."""
    found = {key: value for key, value in job.items() if key not in _OF_ROLE and value is not None}
    if job.get("nfs") or job.get("mount"):
        found["directory"] = "/".join(filter(None, (job.get("directory") or "file-backups", cluster, host)))
    return found


@dataclass(frozen=True)
class Account:
    """What a guest, NAME-VMID, gets instead of the cluster's token: one that can only add to and read its own namespace."""

    storage: Storage
    guest: str

    @property
    def own(self) -> Storage:
        storage = self.storage
        name = storage.token.partition("!")[0].rpartition("@")[0]
        namespace = "/".join(filter(None, (storage.get("namespace"), "files", self.guest)))
        item = {**storage.item, "user": f"{name}-files@pbs", "token": self.guest, "namespace": namespace}
        return Storage(item, storage.server, storage.user)

    @property
    def comment(self) -> str:
        return f"File backups of the guest {self.guest}"

    @property
    def secret_file(self) -> str:
        """On the backup server. It is lost together with the token."""
        return f"/etc/proxmox-backup/{self.own.token}.token"

    def options(self, job: Job) -> dict[str, object]:
        own = self.own
        server, port = job.get("server") or own.address, job.get("port") or own.item.get("port")
        address = repository(own.token, server, port, own.get("datastore"))
        test = job.get("test") is not False and self.storage.takes_backups
        return {"repository": address, "namespace": own.get("namespace"), "test": test}


def needs(accounts: Sequence[Account]) -> dict[str, Any]:
    """For the module resources on one backup server."""
    lists = {
        "pbs_namespace": [space for one in accounts for space in one.own.namespaces()],
        "pbs_user": [{"userid": one.own.token.partition("!")[0]} for one in accounts],
        "pbs_token": [
            {
                "tokenid": one.own.token,
                "comment": one.comment,
                "secret_file": one.secret_file,
                "regenerate": "lost",
            }
            for one in accounts
        ],
        "pbs_acl": [grant for one in accounts for grant in one.own.grants(WRITES)],
    }
    return {module: {"config": list({repr(one): one for one in items}.values())} for module, items in lists.items()}
