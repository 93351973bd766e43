# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What remains of a guest's backups if several jobs prune them.

Proxmox VE and Proxmox Backup Server choose in the same way (PVE/Storage.pm, pbs-datastore/src/prune.rs). Neither knows which job
has made a backup.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from functools import partial
from itertools import permutations

from ..core.findings import Finding, listed
from ..definitions import calendar
from ..definitions.resource import Item
from ..resources.relations.losses import Loss, as_findings
from ..resources.retention import keeps_fewer

# The period that a backup stands for, in the order in which the options apply
_PERIODS: dict[str, Callable[[datetime], object]] = {
    "keep_last": lambda time: time,
    "keep_hourly": lambda time: (time.toordinal(), time.hour),
    "keep_daily": datetime.toordinal,
    "keep_weekly": lambda time: time.toordinal() - time.weekday(),
    "keep_monthly": lambda time: (time.year, time.month),
    "keep_yearly": lambda time: time.year,
}
# How many of each period a year touches, the longest first
_PER_YEAR = {"keep_yearly": 1, "keep_monthly": 12, "keep_weekly": 53, "keep_daily": 366, "keep_hourly": 366 * 24}
# A fixed day, so that the same jobs always get the same figures
_START = date(2024, 1, 1)
_YEAR = timedelta(days=366)
# Limits of the simulation: days, and backups looked at
_MOST_DAYS, _MOST_WORK = 30 * 366, 400_000
_DEEPEST_NAMESPACE = 7


@dataclass(frozen=True)
class Job:
    """C(keep) is empty if it prunes nothing. C(saves): whether it adds backups that can be pruned.

    C(inherits): C(keep) is that of its storage.
    """

    title: str
    schedule: str
    keep: Mapping[str, int]
    saves: bool = True
    inherits: bool = False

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


def list_shortfalls(victim: Job, job: Job) -> set[Hashable]:
    """Return each option in which a job keeps fewer backups than the victim, with both numbers."""
    if not job.keep:
        return set()
    if not victim.keep:
        return {("keep_all", *job.keep.items())}
    shortfalls: set[Hashable] = set()
    for option, count in victim.keep.items():
        if job.keep.get(option, 0) < count:
            shortfalls.add((option, count, job.keep.get(option, 0)))
    return shortfalls


def _find_rhythm(schedule: str) -> str | None:
    """Return the option with the longest period that has about one run of a schedule."""
    if not calendar.is_event(schedule):
        return None
    event = calendar.Event.read(schedule)
    once_a_day = replace(event, hours=[0], minutes=[0])
    days = sum(len(once_a_day.on(_START + timedelta(days=number))) for number in range(_YEAR.days))
    runs = days * len(event.hours) * len(event.minutes)
    if not runs:
        return None
    for option, most in _PER_YEAR.items():
        if runs <= most:
            return option
    return "keep_last"


def crowds_out(victim: Job, job: Job) -> bool:
    """Return whether a more frequent job fills C(keep_last) of the victim, and no option keeps the victim's rhythm."""
    if victim.inherits or not job.saves or "keep_last" not in victim.keep:
        return False
    own, other = _find_rhythm(victim.schedule), _find_rhythm(job.schedule)
    if own is None or other is None:
        return False
    options = list(_PERIODS)
    long_enough = options[options.index(own) :]
    return other not in long_enough and victim.keep.keys().isdisjoint(long_enough)


def combined(jobs: Sequence[Job]) -> str:
    """Return a retention that keeps what each of the jobs keeps."""
    greatest = counts({name: max(job.keep.get(name, 0) for job in jobs) for name in _PERIODS})
    keep = dict(greatest)
    for victim, job in permutations(jobs, 2):
        if not victim.saves:
            continue
        asked = victim.keep
        if "keep_last" not in asked:
            asked = greatest
        if crowds_out(replace(victim, keep=asked, inherits=False), job):
            option = str(_find_rhythm(victim.schedule))
            keep[option] = max(keep.get(option, 0), asked["keep_last"])
    return f"{{{_options(counts(keep))}}}"


def forecast(jobs: Sequence[Job], backups: str = "a guest's backups") -> str:
    """Return a sentence about what remains, or nothing if that takes too long to find out."""
    left = remains(jobs)
    return f"Of {backups}, {left}" if left else ""


def removes_kept(victim: Job, job: Job) -> bool:
    """Return whether a job removes what the victim keeps of regular backups. Other numbers alone do not prove that."""
    if not keeps_fewer(victim.keep, job.keep):
        return False
    if victim.keep.get("keep_hourly", 0) > job.keep.get("keep_hourly", 0) + job.keep.get("keep_last", 0):
        return True
    years = sum(count / _PER_YEAR.get(option, _YEAR.days) for option, count in victim.keep.items())
    days = min(int((years + 2) * _YEAR.days), _MOST_DAYS)
    newest = datetime.combine(_START, datetime.min.time())
    backups = [newest - timedelta(days=number) for number in range(days)]
    # the reach of the options depends on the day of the week and of the month
    return any(set(pruned(backups[start:], victim.keep)) - set(pruned(backups[start:], job.keep)) for start in range(7))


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


def list_overlaps(jobs: Mapping[str, Item]) -> Iterator[Loss]:
    """Yield the groups of prune jobs that reach one namespace with different retentions.

    A job may keep less in its own namespace than the job of a namespace above it does. Such an overlap has no causes.
    """
    seen = []
    for store, namespace in sorted({(job.get("store", ""), job.get("ns", "")) for job in jobs.values()}):
        reaching = on_server(jobs, store, namespace)
        group = list(reaching.values())
        if group in seen or not defeat(group, group):
            continue
        seen.append(group)
        causes: set[Hashable] = set()
        for victim, other in permutations(reaching, 2):
            is_own = jobs[victim].get("ns", "") == namespace
            if is_own and removes_kept(reaching[victim], reaching[other]):
                for shortfall in list_shortfalls(reaching[victim], reaching[other]):
                    causes.add((store, namespace, victim, other, shortfall))
        yield Loss(
            list(reaching),
            frozenset(causes),
            f"{' and '.join(map(str, group))} prune the same backups in {store}/{namespace}".rstrip("/"),
            f"Separate them with ns and max_depth, or use one job with {combined(group)}",
            forecast=partial(forecast, [Job("a nightly backup", "21:00", {}), *group], "one backup a day"),
        )


def overlapping(jobs: Mapping[str, Item], places: Mapping[str, str]) -> Iterator[Finding]:
    return as_findings(list_overlaps(jobs), places, warning=True)
