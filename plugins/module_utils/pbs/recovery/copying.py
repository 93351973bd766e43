# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pulls backups from their copies until this server has every snapshot, and gives the groups to their owners.

A pull that has skipped snapshots ends OK, so only the comparison of both sides counts.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing
from typing import Any

from ...api.client import BACKUP_CONNECTION_SPEC, Client
from ...api.connection import Api
from ...api.product import BACKUP_SERVER
from ...core.errors import ProxmoxError, TaskError
from ...machine.machine import Machine
from ..resources import contents, permissions
from ..resources.contents import Contents, Group, Snapshot
from ..resources.jobs import SyncJob
from . import sharing
from .hold import wait_for_tasks
from .parking import Parking
from .record import Record

# Of the temporary remote and sync job
NAME = "baremetal-recovery"
ROOT = "root@pam"
_SHOWN = 5
# Somebody with permissions above the datastore can still back up
_ATTEMPTS = 3
Options = Mapping[str, Any]


def remove_job(api: Api) -> None:
    if any(job["id"] == NAME for job in SyncJob().rows(api)):
        api.delete(f"/config/sync/{NAME}")
    if any(row["name"] == NAME for row in api.get("/config/remote")):
        api.delete(f"/config/remote/{NAME}")


class Copy:
    """C(source): an item of the option C(sources)."""

    def __init__(self, api: Api, machine: Machine, record: Record, source: Options) -> None:
        self.api, self.machine, self.record, self.source = api, machine, record, source
        self.store: str = source["store"]
        self.title = f"{contents.joined(source['remote_store'], source['remote_ns'])} on {source['host']}"

    def theirs(self) -> Contents:
        source = self.source
        options = {name: one.get("default") for name, one in BACKUP_CONNECTION_SPEC.items()}
        options |= {f"api_{name}": source[name] for name in ("host", "port", "fingerprint")}
        options |= {"api_token_id": sharing.TOKEN, "api_token_secret": source["secret"], "api_timeout": 600}
        with closing(Client.from_options(options, BACKUP_SERVER)) as client:
            try:
                where = (source["remote_store"], source["remote_ns"], source["max_depth"])
                found = contents.snapshots(client, *where, under=source["ns"])
            except ProxmoxError as error:
                error.message = f"cannot read {self.title}: {error.message}"
                raise
        if len(found) < source["snapshots"]:
            raise ProxmoxError(f"{self.title} has {source['snapshots']} snapshots, but only shows {len(found)}")
        return found

    def ours(self) -> Contents:
        return contents.snapshots(self.api, self.store, self.source["ns"])

    def complete(self) -> tuple[int, int]:
        """Returns how many snapshots the copy has, and how many of them were missing here."""
        parking = Parking(self.api, self.machine, self.store)
        # what an interrupted run has left
        wait_for_tasks(self.api, [self.store])
        parking.restore()
        theirs, ours = self.theirs(), self.ours()
        missing = contents.lacking(theirs, ours)
        count, failure = len(missing), None
        for _attempt in range(_ATTEMPTS):
            if not missing:
                break
            failure = self._pull(parking, theirs, ours, missing)
            theirs, ours, before = self.theirs(), self.ours(), missing
            missing = contents.lacking(theirs, ours)
            if failure and missing == before:
                break
        if missing:
            raise self._incomplete(missing, failure)
        for one in (one for one, row in theirs.items() if row.get("protected") and not ours[one].get("protected")):
            self.api.put(self._path("protected"), **one.group.params, protected=True, **{"backup-time": one.time})
        return len(theirs), count

    def _path(self, name: str) -> str:
        return f"/admin/datastore/{self.store}/{name}"

    def _pull(
        self, parking: Parking, theirs: Contents, ours: Contents, missing: Sequence[Snapshot]
    ) -> TaskError | None:
        self._prepare()
        for group in sorted({one.group for one in theirs}):
            self._borrow(parking, group)
        oldest = {one.group: one.time for one in reversed(missing)}
        for one in (one for one in ours if one.time > oldest.get(one.group, one.time)):
            parking.park(one)
        failure = None
        try:
            self.api.post(f"/admin/sync/{NAME}/run")
        except TaskError as error:
            failure = error
        # not after other errors, because the task may still be running
        parking.restore()
        remove_job(self.api)
        return failure

    def _prepare(self) -> None:
        source, api = self.source, self.api
        parts = source["ns"].split("/") if source["ns"] else []
        present = contents.namespaces(api, self.store, "")
        for depth, name in enumerate(parts):
            if "/".join(parts[: depth + 1]) not in present:
                api.post(self._path("namespace"), name=name, parent="/".join(parts[:depth]) or None)
        remove_job(api)
        login = {"auth-id": sharing.TOKEN, "password": source["secret"], "fingerprint": source["fingerprint"]}
        api.post("/config/remote", name=NAME, host=source["host"], port=source["port"], **login)
        origin = {"remote-store": source["remote_store"], "remote-ns": source["remote_ns"] or None}
        depth_limit = {"max-depth": source["max_depth"]}
        api.post(
            "/config/sync", id=NAME, store=self.store, ns=source["ns"] or None, remote=NAME, **origin, **depth_limit
        )

    def _borrow(self, parking: Parking, group: Group) -> None:
        """A pull only writes to the groups of its own owner. The API does not list a group without snapshots."""
        file = parking.directory(group) / "owner"
        if file.exists() and (owner := file.read_text().strip()) != ROOT:
            self.record.owners.setdefault(f"{self.store}/{group}", owner)
            self.record.save(self.machine)
            self.api.post(self._path("change-owner"), **group.params, **{"new-owner": ROOT})

    def _incomplete(self, missing: Sequence[Snapshot], failure: TaskError | None) -> ProxmoxError:
        names = ", ".join(map(str, missing[:_SHOWN])) + (" and more" if len(missing) > _SHOWN else "")
        reason = f". The sync has failed: {failure.reason}" if failure else ""
        return ProxmoxError(
            f"{self.store} still lacks {len(missing)} snapshots of {self.title}, or has other archives in them: {names}{reason}",
            hint="Backups and jobs stay held. Fix the cause, or remove a damaged snapshot from the copy, and run again.",
            missing=list(map(str, missing)),
            changed=True,
        )


def _owner(rules: Sequence[Options], store: str, group: Group, known: str) -> Options | None:
    """A rule for the group comes before one for its namespace, and an earlier rule before a later one.

    C(known): its owner so far, which a rule that only guesses by the name does not overrule.
    """
    name = f"{group.type}/{group.id}"
    own = [one for one in rules if (one["store"], one["ns"]) == (store, group.ns)]
    own = [one for one in own if not one["prefixes"] or (known == ROOT and name.startswith(tuple(one["prefixes"])))]
    return next((one for wanted in (name, None) for one in own if one["group"] == wanted), None)


def _create(api: Api, token: str, comment: str) -> None:
    """Only one that exists can own backups. Whoever uses the token gives it a new secret later."""
    name, user = token.rpartition("!")[2], permissions.owner(token)
    known = next((row for row in api.get("/access/users", include_tokens=True) if row["userid"] == user), None)
    if known is None:
        api.post("/access/users", userid=user)
    if not any(one["tokenid"] == token for one in (known or {}).get("tokens") or ()):
        api.post(f"/access/users/{user}/token/{name}", comment=comment)


def assign(api: Api, record: Record, store: str, rules: Sequence[Options]) -> Iterator[tuple[Group, str, bool]]:
    """Each group of a datastore with its owner, and whether that has changed."""
    ready: set[str] = set()
    for ns in contents.namespaces(api, store, ""):
        for row in api.get(f"/admin/datastore/{store}/groups", ns=ns or None):
            group = Group(ns, row["backup-type"], row["backup-id"])
            known = record.owners.get(f"{store}/{group}", ROOT) if row["owner"] == ROOT else row["owner"]
            rule = _owner(rules, store, group, known)
            owner = rule["owner"] if rule else known
            if owner != row["owner"]:
                if rule and rule["comment"] and owner not in ready:
                    _create(api, owner, rule["comment"])
                    ready.add(owner)
                api.post(f"/admin/datastore/{store}/change-owner", **group.params, **{"new-owner": owner})
            yield group, owner, owner != row["owner"]
