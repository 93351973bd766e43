# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pull jobs with C(remove_vanished), and the namespaces of others that they remove.

Such a job removes each namespace below its target that the source lacks, whoever owns the backups in it
(check_and_remove_vanished_ns in src/server/pull.rs).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ..core.findings import listed
from ..definitions.resource import Item
from ..resources.relations.losses import Loss
from . import pruning

HINT = "Give the job a namespace of its own with ns, or set remove_vanished: false"
_WRITING_ROLES = ("DatastoreBackup", "DatastorePowerUser")


class Writer(NamedTuple):
    """A user or token that backs up to a namespace."""

    store: str
    namespace: str
    login: str


def list_writers(entries: Iterable[Mapping[str, Any]]) -> Iterator[Writer]:
    """C(entries): of the ACL, with C(path), C(ugid) and C(roleid)."""
    for entry in entries:
        top, _slash, rest = str(entry["path"]).strip("/").partition("/")
        store, _slash, namespace = rest.partition("/")
        if top == "datastore" and namespace and entry["roleid"] in _WRITING_ROLES:
            yield Writer(store, namespace, str(entry["ugid"]))


def is_mirror(job: Item) -> bool:
    return bool(job.get("remove_vanished")) and job.get("sync_direction") != "push"


def may_remove(job: Item, store: str, namespace: str) -> bool:
    return namespace != (job.get("ns") or "") and pruning.reaches(job, store, namespace)


def locate_source(job: Item, namespace: str) -> tuple[object, object, str]:
    """Return the remote, the datastore and the namespace from which a pull job fills a namespace."""
    below = namespace.removeprefix(job.get("ns") or "").strip("/")
    return job.get("remote"), job.get("remote_store"), "/".join(filter(None, [job.get("remote_ns"), below]))


def _get_user(login: str) -> str:
    return login.partition("!")[0]


def list_losses(jobs: Mapping[str, Item], writers: Iterable[Writer]) -> Iterator[Loss]:
    """A user who owns the copies has its role in order to restore from them."""
    writers = list(writers)
    for name, job in sorted(jobs.items()):
        if not is_mirror(job):
            continue
        names, namespaces = [name], set()
        for writer in writers:
            is_owner = _get_user(writer.login) == _get_user(job.get("owner") or "root@pam")
            if not is_owner and may_remove(job, writer.store, writer.namespace):
                namespaces.add(writer.namespace)
        for other_name, other in sorted(jobs.items()):
            target = other.get("ns") or ""
            if other.get("sync_direction") == "push" or not may_remove(job, other.get("store", ""), target):
                continue
            if locate_source(job, target) != locate_source(other, target):
                names.append(other_name)
                namespaces.add(target)
        topmost = sorted(_drop_nested(namespaces))
        if topmost:
            yield Loss(
                names,
                frozenset((name, job.get("store"), namespace) for namespace in topmost),
                f"sync job {name} can remove the namespace {listed(topmost)} with all backups if the source lacks it",
                HINT,
            )


def _drop_nested(namespaces: set[str]) -> Iterator[str]:
    for namespace in namespaces:
        if not any(namespace.startswith(f"{other}/") for other in namespaces):
            yield namespace
