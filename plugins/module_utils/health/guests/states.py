# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests of this node that are locked, paused, stopped or full, or that HA cannot start or move."""

from __future__ import annotations

import time
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from ...guest_config.guest import CONTAINER, KINDS, VM, Guest
from ...guest_config.values import get_switch
from ...view.tasks import Task
from ..rows.guests import FULL_ROOT_PERCENT, HALTS, Failing, FullRoot, Lack, Locked, Paused, Stop, Stopped
from ..rows.storages import RELIEF_PERCENT
from . import refused_moves
from .survey import Survey

STARTS = ("start", "reboot")
# After these, a guest is off because somebody has wanted it, or has not been started yet
_STOPS = ("stop", "shutdown", "suspend", "rollback", "create", "restore", "migrate", "destroy")
# PVE/API2/Nodes.pm starts the guests at boot from this unit
_BOOT_UNIT = "pve-guests"
_FAILED_ATTEMPTS = 3
# HA tries again within seconds
_RETRY_SECONDS = 300


def read(survey: Survey, lacks: Sequence[Lack]) -> Iterator[object]:
    statuses = _read_statuses(survey)
    yield from _locked(survey)
    yield from _paused(survey, statuses)
    yield from _stopped(survey, [guest for guest in survey.own if statuses.get(guest.vmid) == "stopped"], lacks)
    yield from _failing(survey, lacks)
    yield from _full_roots(survey)


def last_power_task(tasks: Iterable[Task]) -> Task | None:
    """A failed migration or restore has left the guest as it was, but a shutdown that has timed out still shows a wish."""
    last = None
    for task in tasks:
        if task.action in (*STARTS, "stop", "shutdown") or (task.action in _STOPS and not task.has_failed):
            last = task
    return last


def _read_statuses(survey: Survey) -> dict[str, str]:
    """The node is only asked in case of doubt, because it then asks each of its guests."""
    statuses = {guest.vmid: guest.status for guest in survey.own}
    for kind in KINDS.values():
        if not any(_is_in_doubt(survey, guest, statuses[guest.vmid]) for guest in survey.own if guest.kind is kind):
            continue
        options = {"full": 1} if kind is VM else {}
        for guest in survey.view.guests.list_on(survey.node, [kind], **options):
            # a QEMU that is too busy to answer leaves out its own status
            if guest.qemu_status or guest.status != "running" or statuses.get(guest.vmid) not in HALTS:
                statuses[guest.vmid] = guest.qemu_status or guest.status
    return statuses


def _is_in_doubt(survey: Survey, guest: Guest, status: str) -> bool:
    if survey.settings(guest).is_template:
        return False
    if status == "stopped":
        task = last_power_task(survey.tasks_of(guest))
        return task is not None and task.action in STARTS
    return status in ("unknown", *HALTS)


def _locked(survey: Survey) -> Iterator[Locked]:
    groups: dict[tuple[str, str, bool], dict[str, str]] = defaultdict(dict)
    for guest in survey.own:
        lock = survey.lock(guest)
        # a hibernated VM keeps its lock until it starts, and 'pct fstrim' has no task
        if lock in ("", "suspended") or (lock == "fstrim" and survey.machine.running("fstrim")):
            continue
        if not survey.is_busy(guest) and not survey.has_changed(guest):
            groups[guest.kind.tool, lock, survey.may_be_busy(guest)][guest.vmid] = survey.title(guest)
    for (tool, lock, may_be_busy), guests in groups.items():
        yield Locked(guests, tool, lock, may_be_busy)


def _paused(survey: Survey, statuses: dict[str, str]) -> Iterator[Paused]:
    groups: dict[tuple[str, tuple[str, ...]], dict[str, str]] = defaultdict(dict)
    for guest in survey.own:
        if statuses.get(guest.vmid) in HALTS:
            disks = survey.settings(guest).disks.values()
            storages = sorted({disk.storage for disk in disks if disk.holds_data and disk.storage})
            groups[statuses[guest.vmid], tuple(storages)][guest.vmid] = survey.title(guest)
    for (status, names), guests in groups.items():
        yield Paused(guests, status, list(names))


def _full_roots(survey: Survey) -> Iterator[FullRoot]:
    """Proxmox only knows the usage of a running container (vmstatus in PVE/LXC.pm)."""
    for guest in survey.own:
        if guest.kind is not CONTAINER or not guest.root_size:
            continue
        percent = 100 * guest.used_root / guest.root_size
        if percent > FULL_ROOT_PERCENT - RELIEF_PERCENT:
            yield FullRoot(guest.vmid, survey.title(guest), percent)


def _first_needs(lacks: Sequence[Lack]) -> dict[str, str]:
    return {vmid: lack.need for lack in reversed(lacks) for vmid in lack.guests}


def _stopped(survey: Survey, stopped: Sequence[Guest], lacks: Sequence[Lack]) -> Iterator[Stopped]:
    # HA restarts its own guests
    stopped = [guest for guest in stopped if not (survey.settings(guest).is_template or survey.ha_state(guest))]
    if not stopped or survey.machine.services([_BOOT_UNIT])[_BOOT_UNIT] == "activating":
        return
    needs = _first_needs(lacks)
    groups: dict[tuple[str, bool, Stop, str, str], dict[str, str]] = defaultdict(dict)
    for guest in stopped:
        if survey.may_be_busy(guest):
            continue
        at_boot = bool(get_switch(survey.settings(guest).settings, "onboot"))
        stop, error = _explain_stop(survey, guest, at_boot=at_boot)
        groups[guest.kind.tool, at_boot, stop, error, needs.get(guest.vmid, "")][guest.vmid] = survey.title(guest)
    for (tool, at_boot, stop, error, need), guests in groups.items():
        yield Stopped(guests, tool, at_boot, stop.value, error, need)


def _explain_stop(survey: Survey, guest: Guest, *, at_boot: bool) -> tuple[Stop, str]:
    if survey.lock(guest) == "suspended":
        return Stop.WANTED, ""
    task = last_power_task(survey.tasks_of(guest))
    if task is None:
        return (Stop.SKIPPED if at_boot and _was_there_at_boot(survey, guest) else Stop.WANTED), ""
    if task.action not in STARTS:
        return Stop.WANTED, ""
    if task.has_failed:
        return Stop.FAILED, task.status
    return Stop.ENDED, ""


def _was_there_at_boot(survey: Survey, guest: Guest) -> bool:
    """A clone, or a guest that has arrived while it was off, has no task of its own, but a new file."""
    if not survey.tasks:
        return not any(guest.vmid in task.vmids for task in survey.view.tasks.of_cluster)
    # without this task, the archive may also have dropped the one that has stopped the guest
    boot = next((task for task in survey.tasks if task.action == "startall"), None)
    file = survey.machine.lstat(guest.config_file)
    return boot is not None and file is not None and file.st_mtime < boot.began


def _failing(survey: Survey, lacks: Sequence[Lack]) -> Iterator[Failing]:
    needs = _first_needs(lacks)
    refused = refused_moves.find_guests(survey)
    errors = refused_moves.list_repeated_errors(survey, _FAILED_ATTEMPTS, _RETRY_SECONDS) if refused else []
    for guest in survey.own:
        if errors and guest in refused:
            yield Failing(guest.sid, guest.vmid, survey.title(guest), "migrate", "; ".join(errors), has_tasks=False)
            continue
        # in the state error, HA has given up, which has its own check
        if survey.ha_state(guest) in ("", "error", "stopped", "disabled"):
            continue
        for action in ("migrate", "start"):
            attempts = [task for task in survey.tasks_of(guest) if task.action == action]
            finished = [task for task in attempts if task.ended][-_FAILED_ATTEMPTS:]
            if len(finished) < _FAILED_ATTEMPTS or not all(task.has_failed for task in finished):
                continue
            if attempts[-1].ended is None or time.time() - attempts[-1].ended < _RETRY_SECONDS:
                need = needs.get(guest.vmid, "") if action == "start" else ""
                yield Failing(guest.sid, guest.vmid, survey.title(guest), action, finished[-1].status, need)
                break
