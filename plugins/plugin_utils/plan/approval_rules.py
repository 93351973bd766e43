# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rules by which an approved plan allows a line of the current one. A line that none of them allows stops the run."""

from __future__ import annotations

import re
from collections.abc import Sequence

from ..catalog.registry import STEPS
from . import hook_lines, pending
from .covering import covers
from .lines import REMOVING, Line

SET_UP = "set up"
GUEST_SYSTEM = "guest_system.system"
SERVER_GUEST = "server_guest.create"
_ENTERPRISE_SOURCE = re.compile(r"/etc/apt/sources\.list\.d/(pve|pbs)-enterprise\.(list|sources)")


class ApprovedPlan:
    """The approved lines, indexed for the rules."""

    def __init__(self, lines: Sequence[Line]) -> None:
        self.changed_hosts: set[str] = set()
        self.rebooted_hosts: set[str] = set()
        self.new_guests: set[str] = set()
        self.new_server_guests: set[str] = set()
        self.unpredicted_hooks: list[Line] = []
        self._installations: set[tuple[str, str]] = set()
        self._by_subject: dict[str, list[Line]] = {}
        for one in lines:
            self._add(one)

    def _add(self, one: Line) -> None:
        host = one["host"]
        self._by_subject.setdefault(one["subject"], []).append(one)
        if one["kind"] == "change":
            self.changed_hosts.add(host)
            if one["action"] == "reboot":
                self.rebooted_hosts.add(host)
        if one["action"] == SET_UP and one["id"] in (GUEST_SYSTEM, SERVER_GUEST):
            self.new_guests.add(host)
            if one["id"] == SERVER_GUEST:
                self.new_server_guests.add(host)
        if one["kind"] == "unknown" and one["id"] in STEPS and STEPS[one["id"]].opaque:
            self.unpredicted_hooks.append(one)
        if one["id"] in STEPS and STEPS[one["id"]].founds:
            self._installations.add((host, one["step"]))

    def installs(self, now: Line) -> bool:
        """Return whether the plan installs Proxmox on the host of this line, and in its phase."""
        return (now["host"], now["step"]) in self._installations

    def lines_about(self, now: Line) -> list[Line]:
        """Return the lines with the same subject. In a line without an action, the whole text is the subject."""
        return [*self._by_subject.get(now["subject"], ()), *self._by_subject.get(now["change"], ())]


def _is_harmless(now: Line) -> bool:
    """Return whether the line is a change that neither deletes an object, destroys, interrupts nor moves data."""
    return now["kind"] == "change" and not now["effects"] and not _removes(now)


def _removes(now: Line) -> bool:
    """Return whether the line removes an object, or lets a job remove backups. Not all of these have a mark."""
    new = now["new"]
    if now["subject"].startswith("pbs_prune_job ") and not new.get("disable"):
        return now["action"] != "update" or bool({*now["old"], *new} - {"comment", "schedule"})
    if now["subject"].startswith("pbs_sync_job ") and new.get("remove_vanished"):
        return True
    return now["action"] in REMOVING or now["change"] == "remove the QDevice"


def approved_change(plan: ApprovedPlan, now: Line) -> bool:
    """The plan has this change, or a larger one that includes it."""
    return any(covers(one, now) for one in plan.lines_about(now))


def note(_plan: ApprovedPlan, now: Line) -> bool:
    """An unknown with an action, such as a reboot by hand, only informs. One without may hide a change."""
    return now["kind"] == "unknown" and bool(now["action"])


def pending_finding(_plan: ApprovedPlan, now: Line) -> bool:
    """A finding changes nothing. The change that solves it has a line of its own."""
    return now["action"] == pending.ACTION


def storage_test(_plan: ApprovedPlan, now: Line) -> bool:
    """The test backup of a storage leaves nothing behind."""
    return now["kind"] == "unknown" and now["id"] == "backup.tests"


def arming_ha(_plan: ApprovedPlan, now: Line) -> bool:
    """HA must not stay disarmed after a killed run, and any node may be the one that arms it."""
    return _is_harmless(now) and now["action"] == "arm"


def interrupted_work(plan: ApprovedPlan, now: Line) -> bool:
    """An interrupted run leaves work to finish on the hosts that it was allowed to change."""
    return _is_harmless(now) and now["action"] in ("finish", "complete") and now["host"] in plan.changed_hosts


def inside_new_guest(plan: ApprovedPlan, now: Line) -> bool:
    """A guest that does not exist cannot be compared, so the line that sets it up stands for the changes inside it."""
    return _is_harmless(now) and now["host"] in plan.new_guests and now["action"] != SET_UP


def mounts_of_new_server(plan: ApprovedPlan, now: Line) -> bool:
    """The mounts of a backup server in a new guest belong to its setup, although a plan cannot compare them."""
    return now["kind"] == "unknown" and now["id"] == "backup_server.mounts" and now["host"] in plan.new_server_guests


def reboot_of_installation(plan: ApprovedPlan, now: Line) -> bool:
    """The reason for the one reboot of a new node depends on where its installation was interrupted."""
    return now["action"] == "reboot" and plan.installs(now) and now["host"] in plan.rebooted_hosts


def rest_of_installation(plan: ApprovedPlan, now: Line) -> bool:
    """An interrupted installation lists its remaining steps one by one. Those without new values add nothing to approve."""
    return _is_harmless(now) and plan.installs(now) and not now["new"]


def enterprise_repository(plan: ApprovedPlan, now: Line) -> bool:
    """Proxmox's packages add this repository after the plan was made, and the installation disables it."""
    return _is_harmless(now) and plan.installs(now) and bool(_ENTERPRISE_SOURCE.fullmatch(now["subject"]))


def file_from_packages(plan: ApprovedPlan, now: Line) -> bool:
    """The installed packages bring their own versions of files, so only the new content has to be the approved one."""
    if not (_is_harmless(now) and plan.installs(now) and now["action"] == "change"):
        return False
    return approved_change(plan, {**now, "old": {}})


def inside_unpredicted_hook(plan: ApprovedPlan, now: Line) -> bool:
    """A hook or task that could not be previewed is approved as it is written. A resumed run may know what it does."""
    if not hook_lines.is_task(now):
        return False
    for one in plan.unpredicted_hooks:
        identity = one["new"] or {hook_lines.HOOK: one["change"]}
        if one["host"] == now["host"] and identity.items() <= now["new"].items():
            return True
    return False


RULES = (
    approved_change,
    note,
    pending_finding,
    storage_test,
    arming_ha,
    interrupted_work,
    inside_new_guest,
    mounts_of_new_server,
    reboot_of_installation,
    rest_of_installation,
    enterprise_repository,
    file_from_packages,
    inside_unpredicted_hook,
)
