# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What remains of a guest's backups if several jobs prune them.

Proxmox VE and Proxmox Backup Server choose in the same way (PVE/Storage.pm, pbs-datastore/src/prune.rs). Neither knows which job
has made a backup.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from ...core import calendar
from ...core.findings import Finding, listed
from ...core.resource import Item
from ..retention import keeps_fewer

# The period that a backup stands for, in the order in which the options apply
_PERIODS: dict[str, Callable[[datetime], object]] = {
    "keep_last": lambda time: time,
    "keep_hourly": lambda time: (time.toordinal(), time.hour),
    "keep_daily": datetime.toordinal,
    "keep_weekly": lambda time: time.toordinal() - time.weekday(),
    "keep_monthly": lambda time: (time.year, time.month),
    "keep_yearly": lambda time: time.year,
}
# A fixed day, so that the same jobs always get the same figures
_START = date(2024, 1, 1)
_YEAR = timedelta(days=366)
# Limits of the simulation: days, and backups looked at
_MOST_DAYS, _MOST_WORK = 30 * 366, 400_000
_DEEPEST_NAMESPACE = 7


@dataclass(frozen=True)
class Job:
    """C(keep) is empty if it prunes nothing. C(saves): whether it adds backups that can be pruned."""

    title: str
    schedule: str
    keep: Mapping[str, int]
    saves: bool = True

    def __str__(self) -> str:
        return f"{self.title} ({_options(self.keep) or 'keeps all'})"


@dataclass(frozen=True)
class Remains:
    """The backups in the long run. C(days): the greatest age that one of them reaches."""

    fewest: int
    most: int
    days: int

    def __str__(self) -> str:
        number = str(self.most) if self.fewest == self.most else f"{self.fewest} to {self.most}"
        return f"about {number} will be kept, the oldest for {self.days} day{'s' * (self.days != 1)}"


def counts(retention: object) -> dict[str, int]:
    """Return the keep options that are set in C(prune_backups) or in a prune job."""
    if not isinstance(retention, Mapping):
        return {}
    return {name: retention[name] for name in _PERIODS if retention.get(name)}


def _options(keep: Mapping[str, int]) -> str:
    return listed(f"{name}: {count}" for name, count in keep.items())


def pruned(backups: Sequence[datetime], keep: Mapping[str, int]) -> list[datetime]:
    """Return the backups that a retention keeps, newest first."""
    older = sorted(backups, reverse=True)
    if not keep:
        return older
    kept: list[datetime] = []
    for option, count in counts(keep).items():
        period = _PERIODS[option]
        covered = set(map(period, kept))
        chosen: dict[object, datetime] = {}
        for backup in older:
            if len(chosen) == count:
                break
            if period(backup) not in covered:
                chosen.setdefault(period(backup), backup)
        kept += chosen.values()
        older = [backup for backup in older if period(backup) not in chosen]
    return sorted(kept, reverse=True)


def _history(jobs: Sequence[Job]) -> Iterator[tuple[datetime, timedelta, int]]:
    """Yield the time of each run, the age of the oldest backup before it, and the number of backups after it.

    To save time, only the last run of a job on each day counts, and the others only add their backups.
    """
    events = [calendar.Event.read(job.schedule) for job in jobs]
    backups: list[datetime] = []
    work = 0
    for number in range(_MOST_DAYS):
        times = [event.on(_START + timedelta(days=number)) for event in events]
        for now, index in sorted((time, index) for index, some in enumerate(times) for time in some):
            if jobs[index].saves:
                # jobs of the same minute run one after the other
                backups.append(now + timedelta(seconds=index))
            if backups and now == times[index][-1]:
                work += len(backups)
                age = times[index][0] - min(backups)
                backups = pruned(backups, jobs[index].keep)
                yield now, age, len(backups)
        if work > _MOST_WORK:
            return


def remains(jobs: Sequence[Job]) -> Remains | None:
    """Run the jobs until the backups have not grown older for a year. Return None if that takes too long."""
    if not all(calendar.is_event(job.schedule) for job in jobs):
        return None
    greatest, since = timedelta.min, datetime.min
    numbers: set[int] = set()
    for now, age, number in _history(jobs):
        if age > greatest:
            greatest, since, numbers = age, now, set()
        numbers.add(number)
        if now - since > _YEAR:
            return Remains(min(numbers), max(numbers), max(1, round(greatest / timedelta(days=1))))
    return None


def defeat(jobs: Sequence[Job], victims: Sequence[Job]) -> bool:
    """Return whether one of the jobs removes backups that one of the victims keeps."""
    return any(keeps_fewer(victim.keep, job.keep) for victim in victims for job in jobs)


def combined(jobs: Sequence[Job]) -> str:
    """Return the retention that has the greatest number of each option."""
    greatest = {name: max(job.keep.get(name, 0) for job in jobs) for name in _PERIODS}
    return f"{{{_options(counts(greatest))}}}"


def on_server(jobs: Mapping[str, Item], store: str, namespace: str) -> dict[str, Job]:
    """Return the prune jobs that reach a namespace, by ID (src/server/prune_job.rs)."""
    found = {}
    for name, job in sorted(jobs.items()):
        if reaches(job, store, namespace) and counts(job) and not job.get("disable"):
            found[name] = Job(f"prune job {name}", str(job.get("schedule")), counts(job), saves=False)
    return found


def reaches(job: Mapping[str, object], store: str, namespace: str) -> bool:
    """Return whether a namespace is at most C(max_depth) below the C(ns) of a prune job."""
    above, below = ([part for part in str(ns or "").split("/") if part] for ns in (job.get("ns"), namespace))
    depth = str(job.get("max_depth"))
    deepest = int(depth) if depth.isdecimal() else _DEEPEST_NAMESPACE
    return job.get("store") == store and below[: len(above)] == above and len(below) - len(above) <= deepest


def overlapping(jobs: Mapping[str, Item], places: Mapping[str, str]) -> Iterator[Finding]:
    """Warn of the prune jobs of a backup server that reach the same namespace with different retentions."""
    seen = []
    for store, namespace in sorted({(job.get("store", ""), job.get("ns", "")) for job in jobs.values()}):
        reaching = on_server(jobs, store, namespace)
        own = [name for name in reaching if name in places]
        group = list(reaching.values())
        if not own or group in seen or not defeat(group, group):
            continue
        seen.append(group)
        problem = f"{' and '.join(map(str, group))} prune the same backups in {store}/{namespace}".rstrip("/")
        if left := remains([Job("a nightly backup", "21:00", {}), *group]):
            problem += f". Of one backup a day, {left}"
        hint = f"Separate them with ns and max_depth, or use one job with {combined(group)}"
        yield Finding(places[own[0]], problem, hint, warning=True)
