# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sync jobs between backup servers of the inventory that remove what their source lacks (src/server/pull.rs and push.rs)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ...module_utils.core.kinds import option_name
from ..common.switches import read_switch


@dataclass(frozen=True)
class Server:
    """C(addresses): everything that a remote may call it."""

    name: str
    addresses: Collection[str]
    values: Mapping[str, Any]

    def entries(self, kind: str) -> list[dict[str, Any]]:
        items = self.values.get(f"pbs_server_{kind}") or ()
        return [{option_name(str(key)): value for key, value in one.items()} for one in items if one]

    def datastore(self, name: object) -> Mapping[str, Any]:
        return next((one for one in self.entries("datastores") if one.get("name") == name), {})


@dataclass(frozen=True)
class Copy:
    """The job of the server C(owner) copies the datastore C(store) in C(source) to the directory C(target) of C(keeper)."""

    owner: str
    job: str
    store: str
    source: str
    keeper: str
    target: str


def copies(server: Server, others: Collection[Server]) -> Iterator[Copy]:
    """Of the datastores of C(server) that may be created without backups."""
    for other in others:
        for job in _jobs(other, server, "pull"):
            yield from _copy(other, job, server.datastore(job.get("remote_store")), other, "store", "ns")
        for job in _jobs(server, other, "push"):
            yield from _copy(server, job, server.datastore(job.get("store")), other, "remote_store", "remote_ns")


def _jobs(owner: Server, peer: Server, direction: str) -> list[dict[str, Any]]:
    remotes = {one.get("name") for one in owner.entries("remotes") if one.get("host") in peer.addresses}
    return [
        job
        for job in owner.entries("sync_jobs")
        if job.get("remote") in remotes
        and (job.get("sync_direction") or "pull") == direction
        and read_switch(job.get("remove_vanished"))
    ]


def _copy(
    owner: Server, job: Mapping[str, Any], source: Mapping[str, Any], keeper: Server, store: str, namespace: str
) -> Iterator[Copy]:
    """C(store) and C(namespace): the options of the job that name its target."""
    target = keeper.datastore(job.get(store))
    if source.get("path") and target.get("path") and not read_switch(source.get("reuse_datastore")):
        below = "".join(f"/ns/{part}" for part in str(job.get(namespace) or "").split("/") if part)
        name = str(job.get("id") or job.get("name"))
        yield Copy(owner.name, name, source["name"], source["path"], keeper.name, f"{target['path']}{below}")
