# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes the steps of a plan: with Proxmox's API where it can, otherwise with the commands of Ceph and LVM."""

from __future__ import annotations

import contextlib
import functools
import re
from collections.abc import Sequence
from typing import Any

from ...api.client import Client
from ...core.errors import CliError, ConnectionLost, ProxmoxError, TaskError
from ...core.reader import require_reader
from ...core.wait import Deadline
from ...hardware.disks import current_name
from ...history import recording
from ...machine import commands
from ..connection import Ceph, CephError
from ..health import CephWait
from ..osd_map import Osd, OsdMap
from ..verdicts import inactive, not_drained, not_safe
from . import advice, steps
from .activation import activate
from .disk_safety import DiskSafety
from .disks import Disk
from .lock import settle

# PVE/Tools.pm (lock_file), around every change of a disk: another process held it for more than 10 s; nothing was done
LOCKED = re.compile(r"can't lock file '.*' - got timeout|can't acquire lock")
TASK_SECONDS = 1800.0
UMOUNT = commands.Command(("umount",), ("path",))
DEACTIVATE = commands.Command(("vgchange", "--activate", "n"), ("group",))
LVREMOVE = commands.Command(("lvremove", "--yes"), ("volume",))
# Closes encrypted volumes, unmounts, and removes volumes, group and physical volume (ceph-volume, devices/lvm/zap.py)
ZAP = commands.Command(("ceph-volume", "lvm", "zap", "--destroy", "--osd-fsid"), ("uuid",))
ZAP_LABELS = commands.Command(
    ("ceph-bluestore-tool", "zap-device", "--yes-i-really-really-mean-it", "--dev"), ("device",)
)
# Creates the OSDs that an interrupted run did not get to (ceph-volume, devices/lvm/batch.py)
BATCH = commands.Command(
    ("ceph-volume", "lvm", "batch"),
    (),
    {
        "device_class": commands.value("--crush-device-class"),
        "encrypted": lambda given: ["--dmcrypt"] if given else [],
        "count": commands.value("--osds-per-device"),
    },
    rest="devices",
)


class Applier:
    """C(done): the steps that were taken, also when one fails."""

    def __init__(
        self,
        client: Client,
        ceph: Ceph,
        safety: DiskSafety,
        *,
        timeout: float,
        drain_timeout: float,
    ) -> None:
        self.client = client
        self.ceph = ceph
        self.safety = safety
        self.machine = safety.machine
        self.disks = safety.disks
        self.timeout = timeout
        self.drain_timeout = drain_timeout
        self.done: list[steps.OsdStep] = []

    @property
    def path(self) -> str:
        return f"/nodes/{self.client.node}/ceph/osd"

    def apply(self, plan: Sequence[steps.OsdStep]) -> None:
        leaving = [step for step in plan if isinstance(step, steps.Destroy)]
        drained = False
        for step in plan:
            try:
                require_reader()
                if isinstance(step, steps.Destroy) and not drained:
                    recording.announce("move the data off the OSDs that are removed")
                    self._drain(leaving)
                    drained = True
                with recording.making_entry(step.summary()):
                    self._take(step)
            except ProxmoxError as error:
                error.message = f"{step.where}: {error.message}"
                if self.done:
                    error.fields["changed"] = True
                    error.fields["changes"] = [one.summary() for one in self.done]
                raise
            self.done.append(step)

    @functools.singledispatchmethod
    def _take(self, step: steps.OsdStep) -> None:
        raise TypeError(f"unknown step {step}")

    @_take.register(steps.Forget)
    def _forget(self, step: steps.Forget) -> None:
        self.machine.cli.run(LVREMOVE, volume=step.volume)

    @_take.register(steps.Configure)
    def _configure(self, step: steps.Configure) -> None:
        if step.first:
            prefix, arguments = step.first
            self.ceph.command(prefix, **arguments)
        self.ceph.command(step.prefix, **dict(step.arguments))

    # Creating

    @_take.register(steps.Create)
    def _create(self, step: steps.Create) -> None:
        beside = [self.disks.find(device) for _kind, device, _size in step.entry.db_devices()]
        for disk in [step.disk, *(disk for disk in beside if disk and (disk.empty or disk.path in self._wiped()))]:
            self.safety.marks.add(disk)
        form = step.entry.form()
        form |= {key: current_name(self.machine, form[key]) for key in ("dev", "db_dev", "wal_dev") if form.get(key)}
        deadline = Deadline(self.timeout)

        def attempt() -> tuple[bool, Any]:
            try:
                self._task(self.client.post(self.path, **form))
            except TaskError as error:
                if not LOCKED.search(error.exitstatus):
                    raise
                return False, error.exitstatus
            except ConnectionLost as error:
                if not error.maybe_done:
                    raise
                settle(self.client, self.machine, deadline)
                self.disks.read()
                disk = self.disks.find(step.entry.device)
                if disk is None or not any(label.uuid and label.fsid for label in disk.labels):
                    raise
            return True, None

        deadline.until("the lock on the disks of this node", attempt)

    def _wiped(self) -> set[str]:
        """Disks that steps of this run have wiped."""
        found = {step.disk.path for step in self.done if isinstance(step, steps.Wipe)}
        return found | {disk.path for step in self.done if isinstance(step, steps.Clean) for disk in step.disks}

    @_take.register(steps.Complete)
    def _complete(self, step: steps.Complete) -> None:
        """Proxmox refuses a device with an OSD on it; Ceph's own command fills the free slots."""
        entry = step.entry
        self.machine.cli.run(
            BATCH,
            timeout=TASK_SECONDS,
            device_class=entry.device_class,
            encrypted=entry.encrypted,
            count=entry.count,
            devices=("--yes", "--no-auto", "--", step.disk.path),
        )

    @_take.register(steps.Start)
    def _start(self, step: steps.Start) -> None:
        if step.activate:
            activate(self.safety, self.ceph, step.osd, self.timeout)
        else:
            self._task(self.client.post(f"/nodes/{self.client.node}/ceph/start", service=step.osd.name))

    @_take.register(steps.MarkIn)
    def _mark_in(self, step: steps.MarkIn) -> None:
        self.ceph.command("osd in", ids=[str(step.osd.number)])

    # Cleaning up

    @_take.register(steps.Clean)
    def _clean(self, step: steps.Clean) -> None:
        """The disks first, then the number: a disk whose OSD is gone could no longer be recognized after an interruption."""
        if step.osd:
            self.machine.cli.run(commands.SYSTEMCTL, verb="stop", units=[f"ceph-osd@{step.osd.number}.service"])
            if step.zap:
                self.machine.cli.run(ZAP, timeout=self.timeout, uuid=step.osd.uuid)
            else:
                self._unmount(step.osd.number)
        for disk in step.disks:
            self._wipe(disk)
        if step.osd:
            self._purge(step.osd)

    def _unmount(self, number: int) -> None:
        """The tmpfs that ceph-volume mounts for an OSD (ceph_volume/util/prepare.py)."""
        path = f"/var/lib/ceph/osd/ceph-{number}"
        lines = (self.machine.read("/proc/self/mountinfo") or "").splitlines()
        if any(f" {path} " in line for line in lines):
            self.machine.cli.run(UMOUNT, path=path)

    @_take.register(steps.Purge)
    def _purge_number(self, step: steps.Purge) -> None:
        self._purge(step.osd)

    @_take.register(steps.Wipe)
    def _wipe_disk(self, step: steps.Wipe) -> None:
        self._wipe(step.disk, step.given_up)

    def _purge(self, osd: Osd) -> None:
        """The monitors refuse this for an OSD that was ever up (ceph, src/mon/OSDMonitor.cc)."""
        try:
            self.ceph.command("osd purge-new", id=osd.number, yes_i_really_mean_it=True)
        except CephError:
            if osd.number in OsdMap.read(self.ceph).osds:
                raise

    def _wipe(self, planned: Disk, given_up: Sequence[str] = ()) -> None:
        """Proxmox's own wipe, after the volume group is deactivated, and only if the disk is as it was when it was planned."""
        self.disks.read()
        disk = self.disks.all.get(planned.path)
        if disk is None or disk.name != planned.name or disk.contents != planned.contents:
            found = disk.description() if disk else "no such disk"
            raise ProxmoxError(
                f"{planned.name}: the disk changed during the run: expected {planned.description()}, found {found}."
            )
        for group in disk.groups:
            if group and any(one["what"] == "held" for one in disk.contents):
                if given_up:
                    self._zap_volumes(disk, group)
                self.machine.cli.run(DEACTIVATE, group=group)
        self._task(self.client.put(f"/nodes/{self.client.node}/disks/wipedisk", disk=disk.path))
        self._empty(disk, but="ceph_remains")
        # Proxmox only wipes the beginning of a disk. Another cluster's label may be too new for the installed tool.
        fsids = (None, self.safety.osd_map.fsid, *given_up)
        if any(label.fsid in fsids for label in self.disks.all[disk.path].labels):
            self.machine.cli.run(ZAP_LABELS, timeout=self.timeout, device=disk.path)
            self._empty(disk)

    def _zap_volumes(self, disk: Disk, group: str) -> None:
        """A new volume would lie on the copies of their labels. An encrypted one has no label, so the tool may fail."""
        for volume in disk.volumes:
            with contextlib.suppress(CliError):
                self.machine.cli.run(ZAP_LABELS, timeout=self.timeout, device=f"/dev/{group}/{volume}")

    def _empty(self, disk: Disk, but: str = "") -> None:
        def probe() -> tuple[bool, Any]:
            self.disks.read()
            now = self.disks.all.get(disk.path)
            rest = [one for one in now.contents if one["what"] != but] if now else []
            return bool(now and not rest and now.empty is not None), now.description() if now else "no such disk"

        Deadline(self.timeout).until(f"{disk.name} to be empty", probe)

    # Removing

    def _drain(self, leaving: Sequence[steps.Destroy]) -> None:
        """All of them at once, so that no data is moved twice."""
        for step in leaving:
            if step.osd.inside:
                self.client.post(f"{self.path}/{step.osd.number}/out")
        waiting = [step for step in leaving if not step.forced]
        empty = [step.osd.number for step in waiting if not (step.dead and step.replaced)]
        if empty:
            names = ", ".join(f"osd.{number}" for number in empty)
            try:
                CephWait(self.ceph, self.drain_timeout).until(
                    f"{names} to be safe to destroy", lambda: require_reader() or not_drained(self.ceph, empty)
                )
            except ProxmoxError as error:
                error.hint = (
                    f"No OSD was destroyed. Still out: {names}. Run again to continue, or undo that with 'ceph osd in'."
                )
                error.fields["changed"] = any(step.osd.inside for step in leaving)
                raise
        if any(step.dead and step.replaced for step in waiting):
            try:
                CephWait(self.ceph, self.timeout).until(
                    "all placement groups to be active", lambda: inactive(self.ceph.command("status"))
                )
            except ProxmoxError as error:
                error.hint = (
                    "The dead OSD may have the last copy of this data and was not removed. To remove it anyway,"
                    f" {advice.force()}."
                )
                raise

    @_take.register(steps.Destroy)
    def _destroy(self, step: steps.Destroy) -> None:
        osd = step.osd
        if not step.dead:
            if not step.forced:
                # somebody may have taken it back in, and the removal of the one before moves data again
                CephWait(self.ceph, self.drain_timeout).until(
                    f"{osd.name} to be safe to destroy", lambda: require_reader() or not_safe(self.ceph, [osd.number])
                )
            self._stop(osd)
        elif step.frees:
            # first, because a volume whose OSD is gone could no longer be recognized after an interruption
            self._cleanup(step)
        if step.known:
            self._task(self.client.delete(f"{self.path}/{osd.number}", cleanup=step.cleanup or None))
        else:
            # Proxmox refuses an OSD that is not below its host in the CRUSH tree. The monitors do not pass "osd purge" on to
            # a manager; this is what the manager sends them once it finds it safe (DaemonServer.cc)
            self.ceph.command("osd purge-actual", id=osd.number, yes_i_really_mean_it=True)
            self.machine.cli.run(commands.SYSTEMCTL, verb="disable", units=[f"ceph-osd@{osd.number}.service"])
            self._unmount(osd.number)
        if osd.location.get("host") not in (None, self.client.node):
            # the next OSD of this number belongs to its own host
            self.ceph.command("config rm", who=osd.name, name="crush_location")
        if step.cleanup:
            self._cleanup(step)

    def _stop(self, osd: Osd) -> None:
        if osd.up or self.safety.running(osd):
            self._task(self.client.post(f"/nodes/{self.client.node}/ceph/stop", service=osd.name))

        def probe() -> tuple[bool, Any]:
            now = OsdMap.read(self.ceph).osds.get(osd.number)
            return now is None or not now.up, "up"

        Deadline(self.timeout).until(f"{osd.name} to be down", probe)

    def _cleanup(self, step: steps.Destroy) -> None:
        """Proxmox only warns when it fails to wipe, and does not wipe for an OSD that it does not find."""
        self.disks.read()
        disks = self.safety.freeable(step.osd)
        # one call removes its volumes from all disks, and a second one would fail
        if any(disk.groups for disk in disks):
            self.machine.cli.run(ZAP, timeout=self.timeout, uuid=step.osd.uuid)
            self.disks.read()
        for disk in disks:
            if not disk.groups:
                self._wipe(disk)

    def _task(self, upid: str) -> None:
        self.client.task(upid, TASK_SECONDS)
