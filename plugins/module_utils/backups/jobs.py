# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup jobs (PVE/API2/Backup.pm, PVE/VZDump/Common.pm) and replication jobs (PVE/API2/ReplicationConfig.pm).

A setting that a backup job does not have comes from /etc/vzdump.conf of the node, so that few have a default here. PUT with
one way to select guests drops the others. starttime and dow are the old form of schedule, maxfiles that of prune-backups.

DELETE only marks a replication job; it removes itself, with its copies, the next time the scheduler runs. Such a job counts as
gone here, and one of the same name can only be created when that is done.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..access.pools import Pool
from ..api.connection import Api
from ..control import volumes
from ..core import awaited
from ..core.effects import DESTROYS
from ..core.findings import Finding, Invalid, missing
from ..definitions.changes import Wanted
from ..definitions.kinds import (
    BOOL,
    CALENDAR,
    INT,
    LIST,
    NUMBER,
    PATH,
    PRUNE,
    STR,
    VMIDS,
    properties,
    read_bool,
    texts,
    within,
)
from ..definitions.resource import Field, Item, Reference, Resource, Variant
from ..resources import recovery_holds, retention
from ..resources.cluster import Guest, Node
from ..resources.member_lists import NOTE, MemberList
from ..resources.relations import losses, prediction
from ..resources.relations.cluster_state import LiveState, State
from ..resources.relations.feasibility import check_picture
from ..resources.relations.picture import PlannedJob
from ..resources.relations.state import Forecast, LiveItems
from ..resources.versions import on_all_nodes
from ..storage.resources.storage import Storage
from ..view.cluster import ClusterView
from ..view.replication import guest_of
from . import backup_jobs, cron_jobs, failover
from .replication import last_copy
from .replication.outlook import choose_new_target
from .replication.targets import Targets

_MANY = 2**31
_COUNT: dict[str, Any] = {"limits": (0, _MANY)}
_ROOT = "Only root@pam can set it."
_PRUNING = ("storage", "prune-backups", "remove", "enabled", "all", "vmid", "exclude", "pool")


class BackupJob(Resource):
    name = "backup job"
    plural = "backup jobs"
    module = "backup_job"
    runner = "backups.retention_run.RetentionModule"
    variable = "pve_backup_jobs"
    essentials = {
        "all": "all guests",
        "exclude": "except {}",
        "vmid": "guests {}",
        "pool": "guests of pool {}",
        "node": "only on {}",
        "storage": "to {}",
        "schedule": "schedule {}",
        "prune_backups": ("retention {}", "retention of the storage"),
        "enabled": ("", "disabled"),
    }
    outlives = "its backups stay, and it makes no new ones"
    state_variable = "pve_backup_jobs_state"
    description = ("Creates, changes and removes the backup jobs of a Proxmox VE cluster.",)
    notes = (
        "Defaults come from C(/etc/vzdump.conf) on the node.",
        "A job prunes all backups of a guest on its storage, also those of other jobs. The module refuses a change that"
        " lets one job remove backups that another keeps, and says which retention suits both.",
        "It also refuses a job that could not back up some of its guests, because their node lacks the storage or is not"
        " O(config[].node). Problems that exist before the change are only warnings.",
        "O(config[].all), O(config[].pool) and O(config[].vmid) select guests in different ways. Setting one unsets the others.",
        "The filter P(baremetal.proxmox.backup_stagger#filter) spreads a list of jobs over a time window.",
        "Jobs in C(/etc/pve/vzdump.cron) have no lasting ID. They are named C(cron-) and a checksum of their settings, which"
        " O(state=gathered) shows. The first change moves such a job to C(/etc/pve/jobs.cfg) under that name.",
        NOTE.format("vmid"),
        retention.NOTE,
    )
    examples = """
- name: Back up all guests every night, and keep the backups of the databases longer
  baremetal.proxmox.backup_job:
    config:
      - id: nightly
        schedule: '02:30'
        storage: backup
        exclude: [110, 111, 900]
        prune_backups: {keep_daily: 7, keep_weekly: 4}
      - id: databases
        schedule: '04:00'
        storage: backup
        vmid: [110, 111]
        prune_backups: {keep_daily: 7, keep_weekly: 4, keep_monthly: 12}
        fleecing: {enabled: true, storage: local-lvm}
  run_once: true

- name: Spread the jobs over the night
  baremetal.proxmox.backup_job:
    config: "{{ backup_jobs | baremetal.proxmox.backup_stagger(start='22:00', end='05:00') }}"
  run_once: true
"""

    path = "/cluster/backup"
    reported = ("type", "next-run", cron_jobs.IN_CRON, cron_jobs.HALF_MOVED)
    member_lists = (MemberList("vmid", ["vm", "container"], may_be_empty=False),)
    harmless = ("notification-policy", "notification-target")
    options = losses.OPTIONS
    # jobs that were created without a name have a UUID, and those that Proxmox has moved from vzdump.cron their last ID
    key = Field(
        "id",
        "Job ID.",
        pattern=r"[A-Za-z0-9][A-Za-z0-9_-]+|[0-9a-f]{40}:\d+",
        meaning="at least two letters, digits, '-' and '_', beginning with a letter or digit",
    )
    fields = (
        Field("schedule", "Calendar event, such as V(mon..fri 02:30) or V(*-*-1 03:00).", CALENDAR, required=True),
        Field("enabled", "Run the job.", BOOL, default=True, resets=True),
        Field("repeat-missed", "Run missed jobs as soon as possible.", BOOL, default=False),
        Field("comment", "Comment.", room=512),
        Field("all", "Back up all guests, except O(config[].exclude).", BOOL, default=False),
        Field("vmid", "VMIDs of the guests to back up.", VMIDS, limits=(100, 999999999)),
        Field("exclude", "VMIDs of the guests to skip.", VMIDS, limits=(100, 999999999)),
        Field("pool", "Back up the guests of this resource pool.", refers=Pool),
        Field("node", "Only back up the guests on this node.", refers=Node),
        Field("storage", "Storage for the backups.", refers=Storage),
        Field("mode", "Backup mode for running guests.", choices=["snapshot", "suspend", "stop"]),
        Field("compress", "Compression. V('0') disables it.", choices=["0", "1", "gzip", "lzo", "zstd"]),
        Field("zstd", "Number of zstd threads. V(0) uses half of the cores.", INT, **_COUNT),
        Field("pigz", "Number of pigz threads. V(0) uses gzip instead.", INT, **_COUNT),
        Field("prune-backups", "Retention. If unset, the storage's retention settings apply.", PRUNE),
        Field("remove", "Prune old backups.", BOOL),
        Field("protected", "Protect the backups from removal.", BOOL),
        Field(
            "notes-template",
            "Notes of the backups. May contain C({{cluster}}), C({{guestname}}), C({{node}}) and C({{vmid}}).",
            narrow=True,
        ),
        Field(
            "fleecing",
            "Fleecing images, which buffer writes of VMs during the backup.",
            properties("fleecing", {"enabled": read_bool, "storage": STR.read}, short="enabled"),
        ),
        Field(
            "performance",
            "Performance settings.",
            properties("performance", {"max-workers": within(1, 256), "pbs-entries-max": within(1, _MANY)}),
        ),
        Field(
            "pbs-change-detection-mode",
            "How file changes in containers are detected for backups to a Proxmox Backup Server.",
            choices=["legacy", "data", "metadata"],
        ),
        Field("notification-mode", "Notification system.", choices=["auto", "legacy-sendmail", "notification-system"]),
        Field("mailnotification", "When to send email (legacy notifications).", choices=["always", "failure"]),
        Field("mailto", "Mail recipients (legacy notifications).", LIST),
        Field("bwlimit", "I/O bandwidth limit in KiB/s.", INT, **_COUNT),
        Field("ionice", "I/O priority with the BFQ scheduler. V(8) selects the idle priority.", INT, limits=(0, 8)),
        Field("lockwait", "Minutes to wait for the global lock.", INT, **_COUNT),
        Field("stopwait", "Minutes to wait until a guest is stopped.", INT, **_COUNT),
        Field("stop", "Stop running backup jobs on the host.", BOOL),
        Field("quiet", "Suppress most log messages.", BOOL),
        Field("stdexcludes", "Exclude temporary files and logs.", BOOL),
        Field("exclude-path", "Files and directories of containers to exclude.", texts("paths"), narrow=True),
        Field("tmpdir", f"Directory for temporary files. {_ROOT}", PATH),
        Field("dumpdir", f"Directory for the backups. {_ROOT}", PATH),
        Field("script", f"Hook script. {_ROOT}", PATH),
    )

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return cron_jobs.renamed(api.get(self.path))

    def outstanding(self, values: Item, row: Mapping[str, Any]) -> Item:
        """Any update completes an interrupted move."""
        return {"schedule": row["schedule"]} if cron_jobs.HALF_MOVED in row else {}

    def write(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        row = change.present.raw if change.present else {}
        if cron_jobs.IN_CRON not in row:
            super().write(api, change, form)
        elif change.action == "update":
            api.post(self.path, id=change.key, **{**self._kept(change), **form})
        if row.keys() & {cron_jobs.IN_CRON, cron_jobs.HALF_MOVED}:
            cron_jobs.remove(api, change.key)

    def _kept(self, change: Any) -> dict[str, Any]:
        """The settings that a change leaves alone, including those without a field."""
        kept = {name: value for name, value in change.present.raw.items() if name not in ("id", cron_jobs.IN_CRON)}
        for one in self.fields:
            if isinstance(value := change.present.values.get(one.option), (list, dict)):
                kept[one.name] = change.text(one, value)
        return {name: value for name, value in kept.items() if name not in change.to_unset}

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        # without its own, the retention of the storage applies, which may be shorter
        if retention.is_shortened(change) or "prune-backups" in change.to_unset:
            yield DESTROYS

    def prepare(self, values: Item, present: Item | None) -> Item:
        """One way to select guests takes the place of another, as the API does it."""
        ways = {name for name in ("vmid", "pool") if values.get(name) is not None}
        if values.get("all") or values.get("exclude"):
            ways.add("all")
        if len(ways) > 1:
            raise Invalid(f"{' and '.join(sorted(ways))} exclude each other")
        if ways == {"all"}:
            values["all"] = True
        others = {"vmid": ("all", "exclude", "pool"), "pool": ("all", "exclude", "vmid"), "all": ("vmid", "pool")}
        for way in ways:
            for other in others[way]:
                if other in (present or {}):
                    values[other] = None
        return values

    def check(self, item: Item) -> Iterable[Finding]:
        if not (item.get("all") or item.get("pool") or item.get("vmid") or item.get("stop")):
            yield Finding("", "selects no guests", "Set all, pool or vmid")
        if (item.get("fleecing") or {}).get("enabled") and "storage" not in item["fleecing"]:
            yield Finding("fleecing.storage", "required")
        for name in ("notes_template", "protected"):
            if item.get(name) and not item.get("storage"):
                yield Finding(name, "only valid with storage")
        if item.get("storage") and item.get("dumpdir"):
            yield Finding("dumpdir", "cannot be combined with storage")

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        """Proxmox takes a storage that does not exist, and one for no backups; the job then fails at night."""
        yield from super().problems(api, changes)
        for change in changes:
            if change.action == "create" and not re.fullmatch(r"[A-Za-z][\w-]+", change.key):
                problem = "no such job, and the ID of a new one must start with a letter and have no colon"
                yield change.finding("id", problem, "Use the ID that gathering shows, or choose a new one")
        named = {change.key: change for change in changes if change.to_set.get("storage")}
        view = ClusterView(api)
        for change in named.values():
            storage = change.to_set["storage"]
            if storage in view.storages.by_name and "backup" not in view.storages.by_name[storage].content:
                problem = f"'{storage}' does not allow the content type backup"
                yield change.finding(
                    "storage", problem, pending=True, awaits=(f"storage {storage}: content", *awaited.STORAGES)
                )
        yield from losses.refuse_conflicts(api, changes, _PRUNING)
        yield from self._refuse_losses(api, changes)

    def _refuse_losses(self, api: Api, changes: Sequence[Any]) -> Iterator[Finding]:
        if all(change.action == "delete" for change in changes):
            return
        state, jobs = api.forecast.read_state(api), prediction.read_items(api, self)
        storages = state.items(Storage)
        before = backup_jobs.Setup(jobs, storages)
        after = backup_jobs.Setup(prediction.apply_changes(self, jobs, changes), storages)
        yield from losses.refuse_new(api, changes, *backup_jobs.compare(state, before, after))

    def cautions(self, state: State, places: Mapping[str, str]) -> Iterable[Finding]:
        return backup_jobs.findings(state, state.items(BackupJob), places)

    def explain(self, item: Item, reason: str) -> str | None:
        if "calendar event" in reason or "schedule" in reason:
            return f"Proxmox cannot parse the schedule '{item.get('schedule')}'. See 'man pve-calendar-events'."
        return None


# The first pve-manager that requires pve-guest-common 6.0.6
_SKIP_FREEZE = (9, 2, 27)


class ReplicationJob(Resource):
    name = "replication job"
    plural = "replication jobs"
    module = "replication_job"
    variable = "pve_datacenter_replication_jobs"
    essentials = {"target": "to {}", "schedule": "schedule {}", "disable": ("disabled", "")}
    state_variable = "pve_datacenter_state"
    description = ("Creates, changes and removes the jobs that replicate the disks of guests to another node.",)
    notes = (
        "Proxmox removes a job, with its replicas, in the background. Its ID can be used again after that."
        " A replica stays if the guest's own node lacks any of its volumes.",
        "When a guest moves to a target, Proxmox turns that job around. So O(config[].target) only creates a job. The module"
        " refuses to change it to a node that has neither the guest nor a replica. If the guest has moved on instead, it warns."
        " With O(api_host), it cannot tell the two apart, and refuses both.",
        "In C(site.yml), a new job whose guest has already moved to the target leads to the guest's C(node) instead.",
    )
    examples = """
- name: Replicate the disks of a database every five minutes
  baremetal.proxmox.replication_job:
    config:
      - {id: 110-0, type: local, target: pve2, schedule: '*/5', rate: 50}
  run_once: true
"""

    path = "/cluster/replication"
    reported = ("guest", "jobnum", "source")
    key = Field(
        "id",
        "VMID of the guest and a job number, such as V(100-0).",
        refers=Guest,
        pattern=r"[1-9][0-9]{2,8}-\d{1,9}",
        meaning="a VMID and a job number such as 100-0",
    )
    discriminator = Field("type", "Job type. Required to create a job.", choices=["local"])
    fields = (
        Field("target", "Node that receives the replica.", refers=Node),
        Field("schedule", "Calendar event, such as V(*/15).", CALENDAR, default="*/15"),
        Field("rate", "Rate limit in MB/s.", NUMBER, limits=(1, 2**31)),
        Field("disable", "Disable the job.", BOOL, default=False, flag=True),
        Field("comment", "Comment.", room=4096),
        Field(
            "skip-freeze-fs",
            "Do not freeze the file systems of the guest for the snapshot. The replica is then like a disk after a power cut.",
            BOOL,
            default=False,
            since=_SKIP_FREEZE,
            added="0.8.0",
        ),
    )
    variants = {
        "local": Variant(required="target", optional="schedule rate disable comment skip-freeze-fs", fixed="target")
    }
    recreatable = False

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        view = ClusterView(api)
        return [
            {**job.settings, "target": view.replication.predict_target(job)}
            for job in view.replication.jobs
            if not job.leaving
        ]

    def postponed(self, api: Any, items: Sequence[Wanted]) -> Mapping[str, str]:
        """A job that the recovery has not paused, because it is new or was disabled, would overwrite the same volumes."""
        view, held = ClusterView(api), recovery_holds.settings(self, api, items)
        for item in items:
            keeping = view.replication.list_keeping_nodes(guest_of(item.key))
            if item.key in held or not keeping:
                continue
            targets = {job.id: view.replication.predict_target(job) for job in view.replication.jobs}
            target = targets.get(item.key) or choose_new_target(api, item.key, str(item.values.get("target")))
            if target in keeping:
                held[item.key] = recovery_holds.describe_hold(target)
        return held

    def ignored(self, api: Any, items: Sequence[Wanted]) -> Iterable[Finding]:
        """A guest that has moved to its target, and on to a third node, must not stop the run. An edited target does."""
        view, known = ClusterView(api), Targets(api)
        targets = {job.id: view.replication.predict_target(job) for job in view.replication.jobs if not job.leaving}
        for item in items:
            guest, target = guest_of(item.key), item.values.get("target")
            holders = [node for job, node in targets.items() if guest_of(job) == guest]
            if not target:
                continue
            if item.key not in targets or target in holders or target == _find_home(view, guest):
                known.note(item.key, target)
                continue
            if target not in view.nodes.by_name:
                yield item.finding("target", missing("node", target, view.nodes.by_name))
                continue
            current = targets[item.key]
            problem = (
                f"{target} has no replica of guest {guest}: the job leads to {current}, and cannot change its target"
            )
            hint = f"Add a job for {target} with a new ID and set state: absent on this one, or set target: {current}"
            has_moved = known.has(item.key, target) or guest in view.replication.losses.guests
            yield item.finding("target", problem, hint, warning=has_moved or bool(api.memory and api.memory.repairs))
        if api.only_compares:
            api.unsaved.append(known)
        else:
            known.save()

    def prepare(self, values: Item, present: Item | None) -> Item:
        """Proxmox chooses the target of an existing job, see replicas.py."""
        if present and values.get("target"):
            del values["target"]
        return super().prepare(values, present)

    def references(self, item: Item) -> Iterator[Reference]:
        yield from super().references(item)
        if item.get("id"):
            yield Reference("id", Guest, str(item["id"]).partition("-")[0])

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        for change in changes:
            if change.action == "delete" and (reason := self._reason_to_keep(api, change)):
                problem = f"its replica on {change.present.raw['target']} stays, because {reason}"
                yield change.finding(
                    "", problem, f"It may be the last copy of the guest. {last_copy.RESCUE}", warning=True
                )
            if change.to_set.get("skip-freeze-fs"):
                yield from on_all_nodes(api, change, "skip_freeze_fs", "this option", _SKIP_FREEZE)
            if change.action == "update" and "disable" in change.to_unset:
                yield from last_copy.check_start(api, change, str(change.present.raw["target"]))
        made = [change for change in changes if change.action == "create"]
        if not made:
            return
        view = ClusterView(api)
        leaving = {job.id for job in view.replication.jobs if job.leaving}
        targets = {(str(job.vmid), job.target): job.id for job in view.replication.jobs}
        guests, nodes = view.guests.by_vmid, view.nodes.by_name
        chosen = {change.key: choose_new_target(api, change.key, str(change.to_set["target"])) for change in made}
        yield from _check_guests(api, [change for change in made if change.key not in leaving], chosen)
        for change in made:
            guest, target = guest_of(change.key), chosen[change.key]
            if change.key in leaving:
                hint = "Run again when Proxmox has removed it"
                yield change.finding("", "a job with this ID is still being removed", hint, pending=True)
            elif (guest, target) in targets and targets[guest, target] not in {one.key for one in changes}:
                yield change.finding("", f"job '{targets[guest, target]}' already replicates guest {guest} to {target}")
            if guest not in guests and guest not in api.expected(Guest):
                yield change.finding("id", missing("guest", guest, ()), pending=True, absent=f"guest {guest}")
            elif _find_home(view, guest) == target:
                # its picture has refused that
                continue
            elif (guest, target) not in targets and (found := view.replication.find_replica_volumes(target, guest)):
                problem = f"{target} already has {', '.join(found)}. The job may fail on that data, or delete it"
                hint = volumes.advise_freeing(
                    view, target, found, "If an earlier guest has left it, and nobody needs it,"
                )
                # on the guest's own node, that data may be newer than what runs now
                is_turned = target != change.to_set["target"] and not change.to_set.get("disable")
                yield change.finding("target", problem, hint, warning=not is_turned)
                if not change.to_set.get("disable"):
                    yield from last_copy.check_start(api, change, target)
            if target not in nodes:
                yield change.finding("target", missing("node", target, nodes), pending=True, absent=f"node {target}")

    @staticmethod
    def _reason_to_keep(api: Api, change: Any) -> str:
        return last_copy.find_reason_to_keep(api, change.key, str(change.present.raw["target"]))

    def summary(self, change: Any) -> str:
        if change.action != "delete":
            return ""
        return f"removes the replica on {change.present.raw['target']}, unless it may be the guest's last copy"

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        if "target" in form:
            form = {**form, "target": choose_new_target(api, change.key, str(form["target"]))}
        super().create(api, change, form)

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.delete(self.address(change.key), keep=bool(self._reason_to_keep(api, change)) or None)

    def cautions(self, state: State, places: Mapping[str, str]) -> Iterable[Finding]:
        return failover.of_replication(state, state.items(ReplicationJob), places)

    def explain(self, item: Item, reason: str) -> str | None:
        if "missing replicate feature" in reason:
            return "Only volumes on ZFS can be replicated. Move it there, or set replicate: false for it."
        if "No replicatable volumes" in reason:
            guest = str(item.get("id", "")).partition("-")[0]
            return f"Replication requires disks on local ZFS storage. Guest {guest} has none."
        return None


def _find_home(view: ClusterView, vmid: str) -> str:
    return view.guests.by_vmid[vmid].node if vmid in view.guests.by_vmid else ""


def _check_guests(api: Api, changes: Sequence[Any], targets: Mapping[str, str]) -> Iterator[Finding]:
    """C(targets): those that the new jobs get, by ID."""
    if not changes:
        return
    forecast = api.forecast or Forecast()
    state = LiveState(api, forecast, LiveItems(api, forecast).items)
    for change in changes:
        job = PlannedJob(change.key, targets[change.key], not change.to_set.get("disable"), change.where)
        if picture := state.find_picture(guest_of(change.key)):
            yield from check_picture(state.view, replace(picture, jobs=[job]))
