# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps several of Proxmox's tasks running, within limits.

Each job has a thread, but only one thread runs at a time: a job lets the others run while it waits in C(wait.idle). So jobs can
share a connection and other state without locks, and jobs that never wait run in their order.
"""

from __future__ import annotations

import contextlib
import threading
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from . import wait
from .errors import InputError, ProxmoxError
from .reader import require_reader

# What every job claims if they have to run one after another
ALL = "all"
PER_NODE = 2


@dataclass(frozen=True, eq=False)
class Job:
    """C(claims): what it uses, such as a node, each with the most jobs that may use it at once, this one included.

    C(after): keys of earlier jobs that have to succeed first.
    """

    key: str
    work: Callable[[], object]
    claims: Mapping[str, int] = field(default_factory=dict)
    after: Collection[str] = ()


@dataclass
class Outcome:
    """The keys of the jobs, in the order in which they were given."""

    done: list[str]
    failed: dict[str, ProxmoxError]
    not_started: list[str]

    def error(self) -> ProxmoxError:
        """Return the first error, after adding the others and the jobs that were left."""
        first, *others = self.failed.values()
        lines = [first.hint or "", *map(str, others)]
        if self.not_started:
            lines.append(f"Not begun: {', '.join(self.not_started)}.")
        first.hint = "\n".join(filter(None, lines))
        return first


def given(number: int | None) -> int | None:
    """Return the option C(workers) of a module, checked."""
    if number is not None and number < 1:
        raise InputError(f"workers (pve_guest_workers): expected 1 or more, found {number}.")
    return number


class _Current(threading.local):
    pool: _Pool | None = None
    job: Job


_current = _Current()


class _Pool:
    def __init__(self, jobs: Sequence[Job]) -> None:
        self.baton = threading.Condition(threading.Lock())
        self.waiting = list(jobs)
        self.unfinished = {job.key for job in jobs}
        self.errors: dict[str, BaseException] = {}
        self.running: set[str] = set()
        # by claim: the limit of each job that holds it, and the limit after a lock timeout
        self.holders: dict[str, dict[str, int]] = defaultdict(dict)
        self.lowered: dict[str, int] = {}
        self.retrying: set[str] = set()

    def fits(self, claims: Mapping[str, int]) -> bool:
        for name, limit in claims.items():
            holders = self.holders[name]
            if len(holders) >= min(limit, self.lowered.get(name, limit), *holders.values()):
                return False
        return True

    def take(self, key: str, claims: Mapping[str, int]) -> None:
        self.baton.wait_for(lambda: self.fits(claims))
        for name, limit in claims.items():
            self.holders[name][key] = limit

    def release(self, key: str, claims: Mapping[str, int]) -> None:
        for name in claims:
            del self.holders[name][key]
        self.baton.notify_all()

    def next_job(self) -> Job | None:
        if self.errors or self.retrying:
            return None
        for job in self.waiting:
            if self.fits(job.claims) and self.unfinished.isdisjoint(job.after):
                return job
        return None

    def start(self, job: Job) -> None:
        """Return when the job waits for the first time, or has ended."""
        self.take(job.key, job.claims)
        self.running.add(job.key)
        threading.Thread(target=self._work, args=(job,), daemon=True).start()
        self.baton.wait_for(lambda: job not in self.waiting)

    def _work(self, job: Job) -> None:
        with self.baton:
            _current.pool, _current.job = self, job
            wait.of_thread.baton = self.baton
            self.waiting.remove(job)
            self.baton.notify_all()
            try:
                require_reader()
                job.work()
                self.unfinished.remove(job.key)
            except BaseException as error:  # run raises it again
                self.errors[job.key] = error
            self.running.remove(job.key)
            self.release(job.key, job.claims)


def run(jobs: Sequence[Job], report: Callable[[int, int], None] | None = None) -> Outcome:
    """After a failure, start nothing new, and wait for what runs. C(report) gets the numbers of finished jobs and of all."""
    pool, reported = _Pool(jobs), None
    with pool.baton:
        while True:
            finished = len(jobs) - len(pool.unfinished)
            if report and finished != reported:
                report(finished, len(jobs))
                reported = finished
            if job := pool.next_job():
                pool.start(job)
            elif pool.running:
                pool.baton.wait()
            else:
                return _outcome(jobs, pool)


def _outcome(jobs: Sequence[Job], pool: _Pool) -> Outcome:
    outcome = Outcome([], {}, [job.key for job in pool.waiting])
    for job in jobs:
        error = pool.errors.get(job.key)
        if isinstance(error, ProxmoxError):
            outcome.failed[job.key] = error
        elif error:
            raise error
        elif job.key not in pool.unfinished:
            outcome.done.append(job.key)
    if outcome.not_started and not outcome.failed:
        raise ValueError(f"These jobs wait for each other: {outcome.not_started}")
    return outcome


@contextlib.contextmanager
def claimed(claims: Mapping[str, int]) -> Iterator[None]:
    """Hold further claims for a part of a job. No job may have these names among its own claims."""
    pool = _current.pool
    if pool:
        pool.take(_current.job.key, claims)
    try:
        yield
    finally:
        if pool:
            pool.release(_current.job.key, claims)


def fewer(names: Collection[str]) -> None:
    """After a lock timeout: halve the number of jobs on these claims of this job, and wait for its place among them."""
    pool = _current.pool
    if pool is None:
        return
    job = _current.job
    claims = {name: limit for name, limit in job.claims.items() if name in names}
    for name in claims:
        pool.lowered[name] = max(1, len(pool.holders[name]) // 2)
    pool.retrying.add(job.key)
    pool.release(job.key, claims)
    pool.take(job.key, claims)
    pool.retrying.remove(job.key)
    pool.baton.notify_all()
