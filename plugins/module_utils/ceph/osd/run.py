# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""C(ceph_osd) from start to end: reads the node and the cluster, plans, refuses or applies, waits, and reads again."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from ...api.client import Client
from ...core.errors import ApiError, InputError, ProxmoxError, TaskError
from ...core.wait import Deadline
from ...definitions.mismatches import Mismatch, report_mismatches
from ...definitions.option import read_options
from ...hardware.devices import Devices
from ...lease.lock import held
from ...machine.machine import Machine, require_root
from ..connection import Ceph, NotAvailable
from ..health import CephWait
from ..osd_map import Osd, OsdMap
from . import advice, leftovers, lock, options, reviving, steps
from .creation import Creation
from .default_sizes import DefaultSizes
from .disk_safety import DiskSafety
from .disks import Disk, Disks
from .options import OsdEntry, OsdOptions
from .steps import Configure, Create, OsdPlan, OsdStep

if TYPE_CHECKING:
    from ...definitions.running_module import RunningModule
    from .apply import Applier

# The monitors did not answer Proxmox (PVE/RADOS.pm, librados): an election, or they have just started
_TRANSIENT = re.compile(r"got timeout|Connection timed out|error connecting to the cluster")
_ATTEMPTS = 3


class OsdRun:
    """One run on one node. C(ceph) is None where there is no Ceph to ask yet."""

    def __init__(
        self, module: RunningModule, client: Client, ceph: Ceph | None, machine: Machine, devices: Devices | None = None
    ) -> None:
        self.module = module
        self.options = read_options(OsdOptions, module.params)
        self.client = client
        self.ceph = ceph
        self.machine = machine
        self.devices = devices
        self.node = client.node if client.installed else machine.hostname
        self.reinstalled = self.options.take_back_from
        self.mismatches: list[Mismatch] = []

    def close(self) -> None:
        self.client.close()
        if self.ceph:
            self.ceph.close()

    def result(self) -> dict[str, Any]:
        entries = options.entries(self.options.config)
        _refuse([f"{entry.where}: {finding}." for entry in entries for finding in options.problems(entry)])
        if self.ceph is None:
            if not self.module.check_mode and self.options.state != "gathered":
                raise NotAvailable
            if self.reinstalled:
                self.module.warn("Ceph is not running here yet. The plan assumes that it knows the OSDs on the disks.")
            elif self.options.state != "gathered":
                self.module.warn("Ceph is not running here yet. The plan assumes a new cluster without any OSD.")
        if self.ceph is None or self.options.state == "gathered":
            return self._main(entries)
        deadline = Deadline(self.options.timeout)
        with contextlib.nullcontext() if self.module.check_mode else lock.exclusive(self.machine, deadline):
            lock.settle(self.client, self.machine, deadline)
            return self._main(entries)

    def _main(self, entries: list[OsdEntry]) -> dict[str, Any]:
        self._read()
        if self.options.state == "gathered":
            # a comparison is sent without it (shipping/subjects.py)
            from .gathering import gathered

            found, notes = gathered(self.safety, self.node)
            for note in notes:
                self.module.warn(f"{note}.")
            return {"changed": False, "gathered": found, "osds": osds(self.safety, self.node)}
        planned, revived = self._plan(entries), []
        if self.ceph and not self.module.check_mode:
            if not self.options.start_failed:
                revived = reviving.revive(self._applier(self.ceph), planned, self.module.warn)
                planned = self._awaited(planned)
            removes = any(isinstance(step, steps.Destroy) for step in planned)
            with held(self.machine, f"removal of OSDs on {self.node}") if removes else contextlib.nullcontext():
                self._apply(self.ceph, planned, entries)
        if revived:
            self._read()
            planned = [*revived, *planned]
        result = {
            "changed": bool(planned),
            **({"revived": [step.osd.number for step in revived]} if revived else {}),
            "osds": osds(self.safety, self.node),
            "changes": [step.summary() for step in planned],
            "diff": steps.diff(planned),
        }
        fails = self.options.on_mismatch == "fail" and not self.reinstalled
        return report_mismatches(self.module, self.mismatches, result, fails=fails)

    def _read(self) -> None:
        disks = Disks(self.machine, self.devices)
        osd_map = OsdMap.read(self.ceph) if self.ceph else OsdMap()
        if self.reinstalled and not self.ceph:
            # a comparison is only sent with it if it has this option (shipping/subjects.py)
            from .take_back import assumed_map

            osd_map = assumed_map(disks)
        self.safety = DiskSafety(self.machine, disks, osd_map)

    def _plan(self, entries: list[OsdEntry]) -> list[OsdStep]:
        plan: OsdPlan
        if self.options.state == "absent":
            # a comparison is only sent with it for this state (shipping/subjects.py)
            from .removal import Removal

            plan = removal = Removal(self.safety, self.node, self.options.force, cleanup=self.options.cleanup)
            removal.plan(entries, self.options.osds)
            if self.ceph and not plan.problems:
                plan.problems += [
                    f"The OSDs would never become safe to destroy: {reason}. To remove them anyway, {advice.force()}."
                    for reason in removal.unreachable(self.ceph)
                ]
            if self.ceph and not plan.problems and any(osd.up and osd.inside for osd in removal.draining):
                from .neighbors import list_in_maintenance

                away = list_in_maintenance(self.client, self.machine)
                plan.problems += [
                    f"While {', '.join(away)} is in maintenance, {reason}."
                    for reason in (removal.unreachable(self.ceph, away) if away else ())
                ]
        else:
            plan = self._creation(entries, leftovers.orphans(self.safety, self.ceph) if self.ceph else [])
        _refuse(plan.problems)
        for sentence in plan.warnings:
            self.module.warn(sentence)
        self.mismatches = plan.mismatches
        return plan.steps

    def _creation(self, entries: list[OsdEntry], orphans: Sequence[Osd]) -> Creation:
        sizes = DefaultSizes(self.machine, self.ceph, certain=not self.module.check_mode)
        plan: Creation
        if self.reinstalled:
            from .take_back import TakeBack

            plan = TakeBack(self.safety, self.reinstalled, self.options.force, sizes)
        else:
            plan = Creation(self.safety, self.node, self.options.force, sizes, allow_wipe=self.options.allow_wipe)
        plan.plan(entries, orphans, start_failed=self.options.start_failed)
        return plan

    def _awaited(self, planned: list[OsdStep]) -> list[OsdStep]:
        """The steps that have to succeed."""
        return [step for step in planned if self.options.start_failed or not reviving.is_revival(step)]

    def _applier(self, ceph: Ceph) -> Applier:
        # a comparison is sent without it (shipping/subjects.py)
        from .apply import Applier

        timeout, drain = float(self.options.timeout), float(self.options.drain_timeout)
        return Applier(self.client, ceph, self.safety, timeout=timeout, drain_timeout=drain)

    def _apply(self, ceph: Ceph, planned: list[OsdStep], entries: list[OsdEntry]) -> None:
        timeout = float(self.options.timeout)
        left = planned
        for attempt in range(_ATTEMPTS):
            applier = self._applier(ceph)
            try:
                applier.apply(left)
                break
            except (ApiError, TaskError) as error:
                # Proxmox asks the monitors before it starts a task, and again in the task
                reason = error.exitstatus if isinstance(error, TaskError) else error.reason
                if not _TRANSIENT.search(reason) or attempt == _ATTEMPTS - 1:
                    raise
            # As after an interrupted run: an OSD may have its number, a disk may be half written
            lock.settle(self.client, self.machine, Deadline(timeout))
            self._read()
            left = self._awaited(self._plan(entries))
        try:
            if planned:
                self._read()
            if self.options.state == "present" and self._wait(ceph, planned, entries, timeout):
                self._read()
                if rest := self._rest(entries):
                    applier.apply(rest)
                    self._read()
        except ProxmoxError as error:
            if planned:
                error.fields.update(changed=True, changes=[step.summary() for step in planned])
            raise
        self._remove_marks()

    def _wait(self, ceph: Ceph, planned: list[OsdStep], entries: list[OsdEntry], timeout: float) -> bool:
        """Waits until new and started OSDs are up, and in unless somebody took them out. Whether there were any."""
        created = {step.entry.index for step in planned if isinstance(step, Create)}
        numbers = set()
        for entry in entries:
            disk = self.safety.disks.find(entry.device)
            found = self.safety.osds(disk) if disk else []
            if entry.index in created and len(found) < entry.count:
                contents = disk.description() if disk else "no such disk"
                raise ProxmoxError(f"{entry.where}: expected {entry.count} OSD(s) after creation, found {contents}.")
            down = [osd for osd in found if not osd.up and (osd.inside or osd.new)]
            # one that fails right after this run has started it is an error
            started = {step.osd.number for step in planned if isinstance(step, steps.Start)}
            awaited = [osd for osd in down if osd.number in started or not self.safety.failed(osd)]
            if not self.options.start_failed:
                awaited = [osd for osd in awaited if osd.number in started or osd.new]
            numbers |= {osd.number for osd in (found if entry.index in created else awaited)}
        if numbers:
            try:
                CephWait(ceph, timeout).osds(sorted(numbers))
            except ProxmoxError as error:
                flags = ", ".join(self.safety.osd_map.flags)
                units = " -u ".join(f"ceph-osd@{number}" for number in sorted(numbers))
                error.hint = f"See 'journalctl -u {units}' on this node."
                error.hint += f" These flags are set: {flags}." if flags else ""
                raise
        return bool(planned or numbers)

    def _rest(self, entries: list[OsdEntry]) -> list[OsdStep]:
        """Device classes and CRUSH locations of the new OSDs; anything else would be a mistake in the plan."""
        plan = self._creation(entries, ())
        _refuse(plan.problems)
        left = self._awaited(plan.steps)
        if other := [step for step in left if not isinstance(step, Configure)]:
            names = "; ".join(f"{step.where}: {step.action}" for step in other)
            raise ProxmoxError(f"These changes were not completed: {names}.", hint="Run it again.")
        return left

    def _remove_marks(self) -> None:
        """From disks with an OSD that has been up."""
        roles = ("block", "db", "wal", None)
        disks = self.safety.disks.all.values()
        self.safety.marks.remove([disk for disk in disks if any(not osd.new for osd in self.safety.osds(disk, roles))])


def _refuse(problems: list[str]) -> None:
    if problems:
        raise InputError("Nothing was changed. " + " ".join(problems), problems=problems)


def osds(safety: DiskSafety, node: str) -> list[dict[str, Any]]:
    """The OSDs of a node: those on its disks, and those that Ceph has there without a disk."""
    found: dict[int, dict[str, Any]] = {}
    for disk in safety.disks.all.values():
        for osd in safety.osds(disk):
            found[osd.number] = _osd(osd, disk)
    for osd in safety.osd_map.of_host(node):
        found.setdefault(osd.number, _osd(osd, None))
    return [found[number] for number in sorted(found)]


def _osd(osd: Osd, disk: Disk | None) -> dict[str, Any]:
    return {
        "id": osd.number,
        "uuid": osd.uuid,
        "device": disk.name if disk else None,
        "path": disk.path if disk else None,
        "up": osd.up,
        "in": osd.inside,
        "device_class": osd.device_class,
        "location": dict(osd.location),
    }


def local(module: RunningModule) -> OsdRun:
    """This node."""
    require_root()
    ceph = Ceph.from_module(module)
    return OsdRun(module, Client.local(reads=module.check_mode), ceph, Machine())
