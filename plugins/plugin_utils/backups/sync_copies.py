# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the sync jobs of the inventory keep copies of a backup server's datastores (src/server/pull.rs and push.rs)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..common.switches import read_switch


@dataclass(frozen=True)
class Server:
    """C(addresses): everything that a remote may call it."""

    name: str
    addresses: Collection[str]
    values: Mapping[str, Any]

    def entries(self, kind: str) -> list[dict[str, Any]]:
        items = self.values.get(f"pbs_server_{kind}") or ()
        return [dict(one) for one in items if one]

    def datastore(self, name: object) -> Mapping[str, Any]:
        return next((one for one in self.entries("datastores") if one.get("name") == name), {})


@dataclass(frozen=True)
class Copy:
    """The job of the server C(owner) copies C(ns) of the datastore C(store) to C(kept_ns) of C(kept_store) on C(keeper).

    C(remote): the keeper in pbs_server_remotes, for a push job.
    """

    owner: str
    job: str
    store: str
    ns: str
    keeper: str
    kept_store: str
    kept_ns: str
    max_depth: int | None
    removes: bool
    remote: Mapping[str, Any]


def copies(server: Server, servers: Collection[Server]) -> Iterator[Copy]:
    """Of the datastores of C(server). C(servers) includes it, for the jobs between its own datastores."""
    for other in servers:
        for job, _remote in _jobs(other, server, "pull"):
            yield _copy(other, job, other, ("remote_store", "remote_ns", "store", "ns"), {})
        for job, remote in _jobs(server, other, "push"):
            yield _copy(server, job, other, ("store", "ns", "remote_store", "remote_ns"), remote)


def _jobs(owner: Server, peer: Server, direction: str) -> list[tuple[Mapping[str, Any], Mapping[str, Any]]]:
    remotes = {one.get("name"): one for one in owner.entries("remotes") if one.get("host") in peer.addresses}
    remotes |= {None: {}} if owner.name == peer.name else {}
    return [
        (job, remotes[job.get("remote") or None])
        for job in owner.entries("sync_jobs")
        if (job.get("remote") or None) in remotes and (job.get("sync_direction") or "pull") == direction
    ]


def _copy(
    owner: Server, job: Mapping[str, Any], keeper: Server, options: Sequence[str], remote: Mapping[str, Any]
) -> Copy:
    """C(options): those of the job that name datastore and namespace of its source, and of its target."""
    store, ns, kept_store, kept_ns = (str(job.get(option) or "") for option in options)
    depth = None if job.get("max_depth") is None else int(job["max_depth"])
    name, removes = str(job.get("id")), bool(read_switch(job.get("remove_vanished")))
    return Copy(owner.name, name, store, ns, keeper.name, kept_store, kept_ns, depth, removes, remote)


def at_risk(server: Server, servers: Collection[Server]) -> Iterator[tuple[Copy, str, str]]:
    """The copies that a new, empty datastore would wipe, each with the directories of the datastore and of the copy."""
    by_name = {other.name: other for other in servers}
    for one in copies(server, servers):
        keeper = by_name[one.keeper]
        source, target = server.datastore(one.store), keeper.datastore(one.kept_store)
        if one.removes and source.get("path") and target.get("path") and not read_switch(source.get("reuse_datastore")):
            yield (
                one,
                source["path"],
                target["path"] + "".join(f"/ns/{part}" for part in one.kept_ns.split("/") if part),
            )
