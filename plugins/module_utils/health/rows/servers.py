# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Datastores and jobs of a backup server: RV(baremetal.proxmox.pbs_info#module:health)."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from dataclasses import dataclass, field

from ...core.findings import first_of
from ...core.units import age, size
from ..check import DAY, OFTEN, SELDOM, SENT_BY_PROXMOX, Consumer, Context, Fault, Faults, Rows, Severity, Unknown
from .machine import Certificate
from .storages import is_filling

ROWS = Rows()
# The estimate moves with each backup and garbage collection
_RELIEF_DAYS = 10
# The scheduler starts a job within a minute
LATE_SECONDS = 3600
# How long a running job may log nothing. A prune job logs each backup, but other jobs are silent during a whole disk image.
SHORTEST_SILENCE = DAY
_USUAL_SILENCE = 3 * DAY
_FIRST_SYNC_SILENCE = 14 * DAY
# However much a job logs, it holds up its next runs. Only a first sync may take longer.
_LONGEST_RUN = 30 * DAY
_MANAGER = "proxmox-backup-manager"


@dataclass
class Datastore:
    """C(used) and C(free) are bytes. C(full_at) is the server's estimate."""

    name: str
    used: int | None
    free: int | None
    full_at: float | None
    error: str | None
    damaged: Sequence[str]
    unplugged: bool = False
    maintenance: bool = False

    @property
    def names(self) -> dict[str, str]:
        return {"datastore": self.name}

    @property
    def percent(self) -> float:
        used, free = self.used or 0, self.free or 0
        return 100 * used / (used + free) if used + free > 0 else 0


@dataclass
class Job:
    """A job or a garbage collection. RV(baremetal.proxmox.pbs_info#module:health.jobs) describes the fields."""

    kind: str
    id: str
    scheduled: bool
    failed: bool
    result: str | None
    type: str = ""
    store: str = ""
    time: int | None = None
    task: str | None = None
    warning: str | None = None
    missing_chunks: int = 0
    damaged: Sequence[str] = field(default_factory=list)
    next_run: int | None = None
    catching_up: bool = False
    running_task: str | None = None
    running_since: int | None = None
    silent_since: int | None = None
    first_sync: bool = False
    maintenance: bool = False
    unplugged: bool = False

    @property
    def subject(self) -> str:
        return f"{self.kind} {self.id}"

    @property
    def names(self) -> dict[str, str]:
        return {"type": self.type, "job": self.id, "datastore": self.store}

    @property
    def has_warnings(self) -> bool:
        return (self.result or "").startswith("WARNINGS")

    @property
    def may_lack_chunks(self) -> bool:
        """Whether this is a garbage collection whose log does not explain its warnings, or cannot be read."""
        return self.type == "gc" and self.has_warnings and not self.warning

    @property
    def can_start(self) -> bool:
        return self.scheduled and not (self.running_task or self.maintenance or self.unplugged)

    @property
    def allowed_silence(self) -> int:
        if self.type == "prune":
            return SHORTEST_SILENCE
        if self.first_sync:
            return _FIRST_SYNC_SILENCE
        return _USUAL_SILENCE

    @property
    def start_command(self) -> str:
        if self.type == "gc":
            return f"{_MANAGER} garbage-collection start {self.store}"
        return f"{_MANAGER} {self.type}-job run {self.id}"


@dataclass
class ServerJobConflict:
    """Prune or sync jobs that lose backups. C(job): the first of them."""

    type: str
    job: str
    problem: str
    hint: str


def certificate(expires: float, now: float) -> Certificate:
    return Certificate("proxy.pem", int((expires - now) // DAY))


@ROWS.add(
    "datastore/{node}/{datastore}",
    Datastore,
    title="A datastore cannot be read, or is more than {limit}% full",
    advice="Check its mount, or free some space",
    severity=Severity.CRITICAL,
    # from here on, a backup may not fit, and a garbage collection needs room, too
    limit=98,
    rounds=OFTEN,
)
def unusable(reading: Datastore, context: Context) -> Faults:
    if reading.unplugged or reading.maintenance:
        return
    if reading.error:
        yield Fault(f"datastore {reading.name} cannot be read: {reading.error}", reading.names)
    elif reading.percent > context.check.limit:
        yield Fault(f"datastore {reading.name} is full, with {size(reading.free or 0)} left", reading.names)


@ROWS.add(
    "datastore-filling/{node}/{datastore}",
    Datastore,
    title="A datastore is above `pve_alerts_full_percent`, or will be full within {limit} days",
    advice="Prune and collect garbage, or extend it",
    severity=Severity.WARNING,
    limit=30,
    rounds=OFTEN,
)
def filling(reading: Datastore, context: Context) -> Faults:
    if reading.error or reading.percent > unusable.limit:
        yield Unknown(reading.names)
        return
    if is_filling(reading.percent, reading.names, context):
        yield Fault(f"datastore {reading.name} is {round(reading.percent)}% full", reading.names)
    days = context.check.limit
    if context.is_open(reading.names):
        days += _RELIEF_DAYS
    if reading.full_at and reading.full_at < context.now + days * DAY:
        yield Fault(f"datastore {reading.name} will be full in {age(reading.full_at - context.now)}", reading.names)


@ROWS.add(
    "datastore-damage/{node}/{datastore}",
    Datastore,
    title="A datastore has damaged backups",
    advice="Make new backups, remove these, and check the disks",
    left_out={Consumer.WATCH: "The cluster reports each backup as `damaged`"},
)
def damage(reading: Datastore, _context: Context) -> Faults:
    if reading.damaged:
        yield Fault(f"datastore {reading.name} has damaged backups: {first_of(reading.damaged, 5)}", reading.names)


@ROWS.add(
    "job/{node}/{job}",
    Job,
    title="A job or garbage collection of a backup server has failed. Only a warning if the job has no schedule",
    advice="Read the log of its task",
    left_out=SENT_BY_PROXMOX,
)
def job(reading: Job, _context: Context) -> Faults:
    subject, names = f"{reading.kind} {reading.id}", {"job": reading.id}
    if reading.failed and reading.scheduled:
        yield Fault(f"{subject} has failed: {reading.result}", names)
    elif reading.failed:
        yield Fault(f"{subject}, which has no schedule, has failed: {reading.result}", names, severity=Severity.WARNING)


@ROWS.add(
    "job-conflict/{node}/{type}/{job}",
    ServerJobConflict,
    title="A prune job removes backups that another keeps, or a pull job can remove a namespace that others write to",
    advice="Give each job a namespace of its own",
    left_out={Consumer.WATCH: "This is a setting, not an event"},
    lenient=True,
)
def job_conflict(reading: ServerJobConflict, _context: Context) -> Faults:
    yield Fault(reading.problem, {"type": reading.type, "job": reading.job}, reading.hint)


def _task_command(action: str, upid: str | None) -> str:
    if upid is None:
        return f"{_MANAGER} task list --all"
    return f"{_MANAGER} task {action} {shlex.quote(upid)}"


@ROWS.add(
    "missing-chunks/{node}/{datastore}",
    Job,
    title="The last complete garbage collection has found that backups lack chunks",
    advice="Verify the datastore, replace the damaged backups, check the disks, and collect garbage again",
    severity=Severity.CRITICAL,
    rounds=SELDOM,
    lenient=True,
)
def missing_chunks(reading: Job, _context: Context) -> Faults:
    if reading.type != "gc":
        return
    if reading.maintenance:
        yield Unknown(reading.names)
    elif reading.missing_chunks:
        yield Fault(
            f"datastore {reading.store} has lost chunks that these backups need, and possibly others:"
            f" {first_of(reading.damaged, 5)}",
            reading.names,
            f"Find all damaged backups with `{_MANAGER} verify {reading.store} --ignore-verified false`."
            f" Replace them, and then run `{reading.start_command}`",
        )
    elif reading.failed or reading.may_lack_chunks:
        yield Unknown(reading.names)


@ROWS.add(
    "job-warnings/{node}/{type}/{job}",
    Job,
    title="A garbage collection or a scheduled job of a backup server has ended with warnings",
    advice="Read the log of its task",
    severity=Severity.WARNING,
    rounds=SELDOM,
)
def job_warnings(reading: Job, _context: Context) -> Faults:
    if not reading.scheduled and reading.type != "gc":
        return
    if reading.maintenance or reading.failed or reading.result is None:
        yield Unknown(reading.names)
    elif reading.has_warnings and not reading.missing_chunks:
        text = f"{reading.subject} has ended with {reading.result}"
        if reading.warning:
            text += f" ({reading.warning})"
        elif reading.may_lack_chunks:
            text += ", which usually means that backups have lost chunks"
        yield Fault(text, reading.names, f"Run `{_task_command('log', reading.task)}`")


@ROWS.add(
    "job-hangs/{node}/{type}/{job}",
    Job,
    title="A scheduled job or garbage collection [has logged nothing for days, or has run for a month](#jobs)",
    advice="Read the log of its task, and stop the task",
    severity=Severity.WARNING,
    rounds=SELDOM,
    explained_by=["datastore/{node}/{datastore}"],
)
def job_hangs(reading: Job, context: Context) -> Faults:
    if reading.silent_since is None or reading.running_since is None:
        return
    silence, duration = context.now - reading.silent_since, context.now - reading.running_since
    if silence > reading.allowed_silence:
        symptom = f"it is running, but has logged nothing for {age(silence)}"
    elif duration > _LONGEST_RUN and not reading.first_sync:
        symptom = f"it has been running for {age(duration)}"
    else:
        return
    if reading.maintenance or reading.unplugged:
        yield Unknown(reading.names)
        return
    yield Fault(
        f"{reading.subject} seems to hang: {symptom}",
        reading.names,
        f"It cannot start again until it ends. Run `{_task_command('log', reading.running_task)}`,"
        " and the same command with `stop` in place of `log`",
    )


@ROWS.add(
    "job-overdue/{node}/{type}/{job}",
    Job,
    title="A scheduled job or garbage collection has not started an hour after it was due",
    advice="Read the journal of proxmox-backup-proxy, and start the job by hand",
    severity=Severity.WARNING,
    rounds=SELDOM,
    explained_by=["datastore/{node}/{datastore}"],
)
def job_overdue(reading: Job, context: Context) -> Faults:
    if not reading.scheduled or reading.running_task:
        return
    if not reading.can_start or reading.catching_up:
        yield Unknown(reading.names)
    elif reading.next_run is not None and context.now - reading.next_run > LATE_SECONDS:
        yield Fault(
            f"{reading.subject} was due {age(context.now - reading.next_run)} ago, but has not started",
            reading.names,
            f"Look for the reason with `journalctl -u proxmox-backup-proxy`, or try `{reading.start_command}`",
        )
