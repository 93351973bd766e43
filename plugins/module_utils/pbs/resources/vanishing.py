# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The existing backups that a new sync job with C(remove_vanished) would remove (src/server/pull.rs and push.rs)."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property

from ...api.connection import Api
from ...backups import mirrors, pruning
from ...core.errors import ApiError, ConnectionLost
from ...core.findings import Finding, listed
from ...definitions.changes import Change
from ...definitions.resource import Item
from .contents import inside
from .datastores import Datastore, starts_empty

_COPY_BACK = "Set it to false until they are copied back"


@dataclass(frozen=True)
class _End:
    """The namespaces from C(top) down in the source or the target of a job. Without C(remote), it is on this server."""

    api: Api
    store: str
    top: str
    remote: str = ""

    @property
    def _path(self) -> str:
        if self.remote:
            return f"/config/remote/{self.remote}/scan/{self.store}"
        return f"/admin/datastore/{self.store}"

    @cached_property
    def namespaces(self) -> list[str]:
        listing = "namespaces" if self.remote else "namespace"
        return [row["ns"] for row in self.api.get(f"{self._path}/{listing}") if inside(row["ns"], self.top)]

    def list_groups(self, namespace: str) -> list[Item]:
        option = "namespace" if self.remote else "ns"
        return list(self.api.get(f"{self._path}/groups", **{option: namespace or None}))

    @property
    def is_empty(self) -> bool:
        return not any(map(self.list_groups, self.namespaces))


def holds_nothing(api: Api, store: str, namespace: str) -> bool:
    """Return whether a namespace and those below it are known to have no backups, once the run has created its datastore."""
    if store in api.expected(Datastore):
        item = api.forecast.items.get(Datastore, {}).get(store) if api.forecast else None
        return bool(item and not api.forecast.adopts_disks and starts_empty(api, item))
    try:
        return api.installed and _End(api, store, namespace).is_empty
    except (ApiError, ConnectionLost):
        return False


def check(api: Api, change: Change, job: Item, *, is_new_target: bool) -> Iterator[Finding]:
    """C(job): its settings after the change. C(is_new_target): it has not copied between these two places so far."""
    own = _End(api, job["store"], job.get("ns") or "")
    other = _End(api, job["remote_store"], job.get("remote_ns") or "", job.get("remote") or "")
    try:
        if job.get("sync_direction") == "push":
            yield from _check_push(change, own, other)
        else:
            yield from _check_pull(change, job, other, own, is_new_target=is_new_target)
    except (ApiError, ConnectionLost) as error:
        problem = f"cannot tell whether the job would remove the last copy of backups: {error}"
        hint = "Set it to false until both ends of the job can be read"
        yield change.finding("remove_vanished", problem, hint, warning=api.options["recovering"])


def _check_push(change: Change, source: _End, target: _End) -> Iterator[Finding]:
    """A push from an empty datastore, such as that of a rebuilt server, removes the whole copy."""
    if source.is_empty and not target.is_empty:
        problem = f"{source.store} has no backups, and the job would remove those on the remote {target.remote}"
        yield change.finding("remove_vanished", problem, _COPY_BACK)


def _check_pull(change: Change, job: Item, source: _End, target: _End, *, is_new_target: bool) -> Iterator[Finding]:
    filled = [namespace for namespace in target.namespaces if target.list_groups(namespace)]
    if not filled:
        return
    vanished = []
    for namespace in filled:
        is_lacking = mirrors.locate_source(job, namespace)[2] not in source.namespaces
        if is_new_target and is_lacking and mirrors.may_remove(job, target.store, namespace):
            vanished.append(namespace)
    if vanished:
        problem = f"the job would remove the namespace {listed(vanished)} with all backups, because the source lacks it"
        yield change.finding("remove_vanished", problem, mirrors.HINT)
    elif source.is_empty and _owns_groups(job, target):
        problem = f"the source {source.store} has no backups, and the job would remove their copies in {target.store}"
        yield change.finding("remove_vanished", problem, _COPY_BACK)


def _owns_groups(job: Item, target: _End) -> bool:
    """A job removes only the groups of its owner, or of that user's tokens, from the namespaces that stay."""
    owner = job.get("owner") or "root@pam"
    for namespace in target.namespaces:
        if not pruning.reaches(job, target.store, namespace):
            continue
        for group in target.list_groups(namespace):
            if owner in (group.get("owner"), str(group.get("owner")).partition("!")[0]):
                return True
    return False
