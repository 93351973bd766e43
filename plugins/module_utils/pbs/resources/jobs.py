# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Prune, verification and sync jobs (src/api2/config/{prune,verify,sync}.rs, pbs-api-types/src/jobs.rs)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...api.connection import Api
from ...backups import mirrors, pruning
from ...core.effects import DESTROYS
from ...core.findings import Finding
from ...definitions.changes import Change
from ...definitions.kinds import BOOL, CALENDAR, INT, option_name
from ...definitions.resource import Field, Item
from ...resources.relations import losses, prediction
from ...resources.relations.state import Items
from ...resources.retention import keeps_fewer
from . import vanishing
from .common import (
    AUTHID,
    COMMENT,
    FILTERS,
    ID,
    MAX_DEPTH,
    NAMESPACE,
    OPTIONAL_SCHEDULE,
    RATES,
    SCHEDULE,
    TEXTS,
    BackupServerResource,
)
from .datastores import Datastore
from .keys import EncryptionKey
from .settings import Remote

_SCOPE = ("store", "ns", "max-depth", "remote", "remote-store", "remote-ns", "sync-direction", "group-filter")
_KEY = Field("id", "Job ID.", **ID)
_NAMESPACE = Field("ns", "Namespace, such as V(site/rack). The root namespace if unset.", **NAMESPACE)


def _keep(unit: str) -> Field:
    return Field(
        f"keep-{unit}ly" if unit != "day" else "keep-daily",
        f"Keep the newest backup of each of the last N {unit}s that have backups.",
        INT,
        limits=(1, 2**31),
    )


def _before_and_after(change: Any) -> tuple[Item, Item]:
    """The settings of a job; empty where it does not exist."""
    before = change.present.values if change.present else {}
    written = {option_name(name): change.to_set.get(name) for name in (*change.to_set, *change.to_unset)}
    return before, {} if change.action == "delete" else before | written


def _retention(job: Item) -> dict[str, int]:
    return {name: count for name, count in job.items() if name.startswith("keep_") and count}


def _moved(before: Item, after: Item) -> bool:
    """Whether a job works on other backups than before."""
    return any(before.get(name) != after.get(name) for name in map(option_name, _SCOPE))


class _RemovingJob(BackupServerResource):
    """A job that can remove backups. It destroys nothing where there are none."""

    def __init__(self) -> None:
        super().__init__()
        # the jobs that work on an empty place
        self._idle: set[str] = set()

    def removes_more(self, before: Item, after: Item) -> bool:
        """Return whether the job removes backups that it has kept so far."""
        raise NotImplementedError

    def effects(self, change: Any) -> Iterable[str]:
        if change.key not in self._idle and self.removes_more(*_before_and_after(change)):
            yield DESTROYS

    def find_idle(self, api: Api, changes: Sequence[Change]) -> None:
        """Only a plan shows the effects, so other runs do not ask."""
        self._idle = set()
        for change in changes if api.only_compares else ():
            before, after = _before_and_after(change)
            is_local = after.get("sync_direction") != "push"
            if (
                is_local
                and self.removes_more(before, after)
                and vanishing.holds_nothing(api, after["store"], after.get("ns") or "")
            ):
                self._idle.add(change.key)


class PruneJob(_RemovingJob):
    name = "prune job"
    plural = "prune jobs"
    module = "pbs_prune_job"
    variable = "pbs_server_prune_jobs"
    essentials = {"store": "prunes {}", "ns": "namespace {}", "schedule": "schedule {}", "disable": ("disabled", "")}
    outlives = "the backups stay"
    description = (
        "Creates, changes and removes prune jobs, which remove old backups from a datastore.",
        "The C(keep_) options are applied in the order from O(config[].keep_last) to O(config[].keep_yearly). Each of them"
        " only considers periods that the previous ones do not cover.",
    )
    notes = (
        "A job without any C(keep_) option keeps all backups.",
        "A job also prunes the namespaces below its own. The module refuses a change after which it removes backups"
        " that the job of such a namespace keeps.",
        "Prune either on the backup server or in Proxmox VE (C(prune_backups) of the storage), not on both.",
    )
    examples = """
- name: Keep backups for 7 days, 4 weeks and 3 months
  baremetal.proxmox.pbs_prune_job:
    config:
      - {id: nightly, store: store1, schedule: daily, keep_daily: 7, keep_weekly: 4, keep_monthly: 3}
"""

    path = "/config/prune"
    options = losses.OPTIONS
    key = _KEY
    fields = (
        Field("store", "Datastore to prune.", refers=Datastore, required=True),
        Field("schedule", SCHEDULE, CALENDAR, required=True),
        Field("disable", "Do not run the job on schedule.", BOOL, default=False),
        COMMENT,
        _NAMESPACE,
        MAX_DEPTH,
        Field("keep-last", "Keep the last N backups.", INT, limits=(1, 2**31)),
        *map(_keep, ("hour", "day", "week", "month", "year")),
    )

    def removes_more(self, before: Item, after: Item) -> bool:
        old, new = ({} if job.get("disable") else _retention(job) for job in (before, after))
        return keeps_fewer(old, new) or bool(new and _moved(before, after))

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        self.find_idle(api, changes)
        yield from super().problems(api, changes)
        yield from self._refuse_losses(api, changes, prediction.read_items(api, self))

    def early_problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        self.find_idle(api, changes)
        return self._refuse_losses(api, changes, {})

    def _refuse_losses(self, api: Api, changes: Sequence[Change], jobs: Mapping[str, Item]) -> Iterator[Finding]:
        keep_options = [field.name for field in self.fields if field.name.startswith("keep-")]
        yield from losses.refuse_conflicts(api, changes, (*_SCOPE, "disable", *keep_options))
        after = prediction.apply_changes(self, jobs, changes)
        yield from losses.refuse_new(api, changes, pruning.list_overlaps(jobs), pruning.list_overlaps(after))

    def cautions(self, state: Items, places: Mapping[str, str]) -> Iterable[Finding]:
        return pruning.overlapping(state.items(PruneJob), places)


class VerifyJob(BackupServerResource):
    name = "verification job"
    plural = "verification jobs"
    module = "pbs_verify_job"
    variable = "pbs_server_verify_jobs"
    essentials = {"store": "verifies {}", "ns": "namespace {}", "schedule": ("schedule {}", "no schedule")}
    outlives = "the backups stay"
    description = ("Creates, changes and removes verification jobs, which compare backups with their checksums.",)
    examples = """
- name: Verify new backups on Sundays, and all others every 30 days
  baremetal.proxmox.pbs_verify_job:
    config:
      - {id: weekly, store: store1, schedule: 'sun 03:00', ignore_verified: true, outdated_after: 30}
"""

    path = "/config/verify"
    key = _KEY
    fields = (
        Field("store", "Datastore to verify.", refers=Datastore, required=True),
        _NAMESPACE,
        MAX_DEPTH,
        Field(
            "ignore-verified",
            "Skip backups that have already been verified, unless their verification is outdated.",
            BOOL,
            default=True,
        ),
        Field(
            "outdated-after",
            "Number of days after which a verification is outdated. If unset, verifications never expire.",
            INT,
            limits=(0, 2**31),
        ),
        COMMENT,
        OPTIONAL_SCHEDULE,
        Field("read-threads", "Number of threads that read chunks.", INT, default=1, limits=(1, 32), since=(4, 0, 20)),
        Field(
            "verify-threads", "Number of threads that verify chunks.", INT, default=4, limits=(1, 32), since=(4, 0, 20)
        ),
    )


def read_writers(api: Api) -> list[mirrors.Writer]:
    return list(mirrors.list_writers(api.get("/access/acl")))


class SyncJob(_RemovingJob):
    name = "sync job"
    plural = "sync jobs"
    module = "pbs_sync_job"
    variable = "pbs_server_sync_jobs"
    essentials = {
        # the summary has these
        **dict.fromkeys(("sync_direction", "remote", "remote_store", "store"), ""),
        "schedule": ("schedule {}", "no schedule"),
        "remove_vanished": "removes what the source has lost",
    }
    outlives = "the copies stay"
    description = ("Creates, changes and removes sync jobs, which copy backups between datastores or backup servers.",)
    notes = (
        "M(baremetal.proxmox.pbs_remote) defines the other server.",
        "The module refuses O(config[].remove_vanished) if the job could remove a namespace that others write to, or would"
        " remove the copy of an empty source. If that depends on the other server, it has to be readable.",
    )
    examples = """
- name: Pull the VMs of another site every hour
  baremetal.proxmox.pbs_sync_job:
    config:
      - id: site2
        store: store1
        remote: site2
        remote_store: main
        schedule: hourly
        group_filter: ['type:vm', 'exclude:group:vm/100']
        rate_in: 100 MB
"""

    path = "/config/sync"
    options = {
        **losses.OPTIONS,
        "empty_targets": {
            "description": "IDs of the push jobs whose target is known to have no backups, so that it need not be readable"
            " yet. The playbooks set this option.",
            "type": "list",
            "elements": "str",
            "default": [],
            "version_added": "0.8.0",
        },
    }
    key = _KEY
    fields = (
        Field("store", "Datastore on this server.", refers=Datastore, required=True),
        Field("remote-store", "Datastore on the remote.", required=True, **ID),
        _NAMESPACE,
        Field("owner", "User or API token that owns the copied backups. V(root@pam) if unset.", **AUTHID),
        Field("remote", "Name of the remote. If unset, O(config[].remote_store) is on this server.", refers=Remote),
        Field("remote-ns", "Namespace on the remote. The root namespace if unset.", **NAMESPACE),
        Field(
            "sync-direction",
            "V(pull) copies from the remote, V(push) to it.",
            default="pull",
            choices=["pull", "push"],
            since=(3, 3),
        ),
        Field(
            "remove-vanished",
            "Remove backups that no longer exist in the source. A pull job also removes each namespace below C(ns) that the"
            " source lacks, including the backups of all owners, so give the job its own namespace.",
            BOOL,
            default=False,
        ),
        replace(MAX_DEPTH, doc=f"{MAX_DEPTH.doc} If C(ns) or C(remote_ns) is set, omit this to include all levels."),
        COMMENT,
        OPTIONAL_SCHEDULE,
        Field(
            "group-filter",
            "Backup groups to copy, such as V(type:vm), V(group:vm/100) or V(regex:^ct/1). The prefix V(exclude:) excludes"
            " groups. All groups if unset.",
            FILTERS,
        ),
        *RATES,
        Field("transfer-last", "Only copy the last N backups of each group.", INT, limits=(1, 2**31)),
        Field("encrypted-only", "Only copy encrypted backups.", BOOL, default=False, since=(3, 4)),
        Field("verified-only", "Only copy verified backups.", BOOL, default=False, since=(3, 4)),
        Field(
            "resync-corrupt",
            "Copy a backup again if it failed its last verification.",
            BOOL,
            default=False,
            since=(3, 3),
        ),
        Field("run-on-mount", "Run the job when a removable datastore is mounted.", BOOL, default=False, since=(4, 0)),
        Field("unmount-on-done", "Unmount a removable datastore after the job.", BOOL, default=False, since=(4, 0, 20)),
        Field(
            "worker-threads", "Number of groups to copy in parallel.", INT, default=1, limits=(1, 32), since=(4, 1, 8)
        ),
        Field(
            "active-encryption-key",
            "Key with which a push job encrypts the backups that are not encrypted yet.",
            refers=EncryptionKey,
            since=EncryptionKey.since,
        ),
        Field(
            "associated-key",
            "For a pull job, the keys that decrypt the backups. For a push job, its former keys, which the server adds"
            " automatically. The listed keys are added to the job's existing keys. V(null) removes them all.",
            TEXTS,
            EncryptionKey,
            generated=True,
            since=EncryptionKey.since,
        ),
    )

    undeletable = {"resync-corrupt": "0"}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        """Push jobs are only listed on request. Before 3.3, there are none."""
        return api.get(self.path, **({"sync-direction": "all"} if api.client.version >= (3, 3) else {}))

    def prepare(self, values: Item, present: Item | None) -> Item:
        if values.get("associated_key") and present:
            values["associated_key"] = sorted({*values["associated_key"], *present.get("associated_key", ())})
        return super().prepare(values, present)

    def summary(self, change: Any) -> str:
        if change.action != "create":
            return ""
        job = _before_and_after(change)[1]
        own, other = job.get("store"), job.get("remote_store")
        if job.get("remote"):
            other = f"{other} on the remote {job['remote']}"
        return f"pushes {own} to {other}" if job.get("sync_direction") == "push" else f"pulls {other} into {own}"

    def removes_more(self, before: Item, after: Item) -> bool:
        return bool(after.get("remove_vanished")) and (not before.get("remove_vanished") or _moved(before, after))

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        self.find_idle(api, changes)
        yield from super().problems(api, changes)
        for change in changes:
            job = _before_and_after(change)[1]
            if change.to_set.get("unmount-on-done") and not job.get("run_on_mount"):
                yield change.finding("unmount_on_done", "only valid with run_on_mount")
            if change.to_set.get("resync-corrupt") and job.get("sync_direction") == "push":
                yield change.finding("resync_corrupt", "only valid for sync_direction pull")
        jobs = prediction.read_items(api, self)
        has_mirror = any(map(mirrors.is_mirror, prediction.apply_changes(self, jobs, changes).values()))
        refusals = list(self._refuse_losses(api, changes, jobs, read_writers(api) if has_mirror else []))
        yield from refusals
        if not refusals:
            yield from self._protect_copies(api, changes)

    def early_problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        self.find_idle(api, changes)
        return self._refuse_losses(api, changes, {}, [])

    def _refuse_losses(
        self, api: Api, changes: Sequence[Change], jobs: Mapping[str, Item], writers: Sequence[mirrors.Writer]
    ) -> Iterator[Finding]:
        after = prediction.apply_changes(self, jobs, changes)
        before_losses, after_losses = mirrors.list_losses(jobs, writers), mirrors.list_losses(after, writers)
        refusals = list(losses.refuse_new(api, changes, before_losses, after_losses))
        yield from refusals or losses.refuse_conflicts(api, changes, (*_SCOPE, "remove-vanished", "owner"))

    def _protect_copies(self, api: Api, changes: Sequence[Change]) -> Iterator[Finding]:
        for change in changes:
            before, job = _before_and_after(change)
            if change.action == "delete" or DESTROYS not in self.effects(change):
                continue
            # check mode cannot read what an earlier module has not created
            is_planned = job.get("remote") in api.expected(Remote) or job["store"] in api.expected(Datastore)
            is_planned |= not job.get("remote") and job["remote_store"] in api.expected(Datastore)
            if not is_planned and change.key not in api.options["empty_targets"]:
                yield from vanishing.check(api, change, job, is_new_target=_moved(before, job))

    def write(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        """A call with the direction C(push) must not have C(resync-corrupt), not even as false."""
        push = form.get("sync-direction") == "push"
        if push and change.action == "create":
            form.pop("resync-corrupt", None)
        if push and "resync-corrupt" in (*form, *change.to_unset):
            # the direction goes together with the source and target, so that the job never runs with a mix
            rest = tuple(name for name in change.to_unset if name != "resync-corrupt")
            form.pop("resync-corrupt", None)
            super().write(api, replace(change, to_unset=rest), form)
            api.put(self.address(change.key), schedule=form.get("schedule"), **{"resync-corrupt": False})
        else:
            super().write(api, change, form)

    def check(self, item: Item) -> Iterable[Finding]:
        if not item.get("remote"):
            if item["store"] == item["remote_store"]:
                yield Finding("remote_store", "the same datastore as store", "Set remote, or use another datastore")
            if item.get("sync_direction") == "push":
                yield Finding("remote", "required for sync_direction push")
        if item.get("active_encryption_key") and item.get("sync_direction") != "push":
            yield Finding("active_encryption_key", "only valid for sync_direction push")
        # namespace.rs, check_max_depth
        most = int(MAX_DEPTH.default)
        for option in ("ns", "remote_ns"):
            levels = len(item[option].split("/")) if item.get(option) else 0
            if levels + item.get("max_depth", 0) > most:
                yield Finding("max_depth", f"at most {most - levels}, because {option} has {levels} levels")
