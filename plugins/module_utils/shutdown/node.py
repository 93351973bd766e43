# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The part of one machine in the shutdown and startup of its cluster."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable
from typing import Any

from ..api.connection import Api
from ..ceph.connection import Ceph
from ..ceph.health import CephWait
from ..core import variables, wording
from ..core.errors import InputError, Timeout
from ..core.findings import listed
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..definitions.running_module import RunningModule
from ..interfaces import networking
from ..lease import shutdown_record
from ..lease.shutdown_record import SHUTDOWN
from ..machine import commands
from ..machine.files import write
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from .options import NodePowerOptions

# A unit that is skipped would not stop the guests at the next shutdown either, so only its command changes
HOLD = "/etc/systemd/system/pve-guests.service.d/baremetal-proxmox-shutdown.conf"
_HOLD = f"""# Written by shutdown.yml of baremetal.proxmox. startup.yml starts the guests, and removes this file.
[Service]
ExecStart=
ExecStart=/bin/sh -c 'test -e {shutdown_record.PATH} || exec /usr/bin/pvesh --nooutput create /nodes/localhost/startall'
"""
# The units that were stopped. It exists from the beginning of a shutdown until the machine goes off.
STOPPED = "/run/baremetal-proxmox-shutdown"
# pvescheduler would start backups, and pvestatd would mount CephFS again
_CLIENTS = ("pvescheduler.service", "pvestatd.service", "ceph-radosgw.target")
_ACTIVE = commands.Command(("systemctl", "is-active"), ("unit",), ok=(0, 3, 4))
_UNMOUNT = commands.Command(("umount",), ("path",))
# Delayed, so that the module can answer
_POWER_OFF = commands.Command(
    ("systemd-run", "--on-active=2", "--timer-property=AccuracySec=1", "systemctl", "poweroff")
)


class Node:
    def __init__(
        self,
        module: RunningModule,
        options: NodePowerOptions,
        machine: Machine,
        connect: Callable[[], Api],
        ceph: Ceph | None,
    ) -> None:
        self.module, self.machine, self.connect, self.ceph = module, machine, connect, ceph
        self.options, self.real = options, not module.check_mode
        self.changes: list[dict[str, str]] = []

    def run(self) -> dict[str, Any]:
        steps = {"held": self.hold, "idle": self.idle, "off": self.off, "ready": self.ready, "released": self.release}
        steps[self.options.state]()
        lines = "".join(f"{one['action']} {one['item']}\n" for one in self.changes)
        return {"changed": bool(lines), "changes": self.changes, "diff": {"prepared": lines}}

    def _change(self, action: str, item: str) -> bool:
        """Returns whether to make it."""
        self.changes.append(wording.item(action, item))
        return self.real

    def _state(self, unit: str) -> str:
        return self.machine.cli.run(_ACTIVE, unit=unit).stdout.strip()

    def _systemctl(self, verb: str, *units: str) -> None:
        self.machine.cli.run(commands.SYSTEMCTL, verb=verb, units=units, timeout=self.options.patience)

    def _stopped(self) -> list[str]:
        return (self.machine.read(STOPPED) or "").split()

    def hold(self) -> None:
        if self.machine.read(HOLD) != _HOLD and self._change("suspend", "the start of guests at boot"):
            self.machine.path(HOLD).parent.mkdir(parents=True, exist_ok=True)
            write(self.machine.path(HOLD), _HOLD)
        if self.real:
            self.machine.path(STOPPED).touch()

    def idle(self) -> None:
        """While all monitors still answer: without them, CephFS cannot be unmounted."""
        self._require_stopped()
        for unit in _CLIENTS:
            if self._state(unit) == "active" and self._change("stop", unit):
                require_reader()
                write(self.machine.path(STOPPED), "\n".join(sorted({*self._stopped(), unit})))
                self._systemctl("stop", unit)
        mounts = self.machine.read("/proc/mounts") or ""
        for path in re.findall(r"^\S+ (/mnt/pve/[\w.-]+) (?:ceph|fuse\.ceph-fuse) ", mounts, re.MULTILINE):
            if self._change("unmount", path):
                require_reader()
                self.machine.cli.run(_UNMOUNT, path=path, timeout=self.options.patience)

    def off(self) -> None:
        self._require_stopped()
        # no refusal, because the power may be about to fail
        if networking.is_missing_at_boot(self.machine):
            self.module.warn(
                f"{self.machine.hostname}: {networking.PROBLEM}. Enable it on the console after the start."
            )
        if self._change("turn off", self.machine.hostname):
            require_reader()
            self.machine.cli.run(_POWER_OFF)

    def _require_stopped(self) -> None:
        if not (self.real and self.machine.has_proxmox):
            return
        name, record = self.machine.hostname, SHUTDOWN.find(self.machine)
        if not (record and record.stopped):
            raise InputError(f"{name}: its cluster has not been stopped.", hint="Run shutdown.yml for that cluster.")
        with contextlib.closing(self.connect()) as api:
            if running := [one.vmid for one in ClusterView(api).guests.list_on(name) if one.status != "stopped"]:
                hint = "Run shutdown.yml again. Without quorum, shut them down yourself first."
                raise InputError(f"{name}: guests are running: {listed(running)}.", hint=hint)

    def ready(self) -> None:
        if self.real and self.machine.has_proxmox:
            self._until_booted(Deadline(self.options.patience))
        units = [unit for unit in self._stopped() if self._state(unit) != "active"]
        if units and self._change("start", listed(units)):
            self._systemctl("start", *units)

    def _until_booted(self, deadline: Deadline) -> None:
        """pve-guests has to pass while the record exists. It also waits for the node's startall-onboot-delay."""
        record = SHUTDOWN.find(self.machine)
        if record is None or self.machine.lstat(STOPPED):
            return

        def passed() -> tuple[bool, str]:
            jobs = self.machine.cli.run(commands.SYSTEMCTL, verb="list-jobs", units=["pve-guests.service"]).stdout
            return "pve-guests" not in jobs, "see 'systemctl list-jobs'"

        deadline.until("pve-guests.service to finish", passed, interval=1)
        if not (ceph := self.ceph) or "OSD_DOWN" in self.options.accept:
            return

        def missing() -> str | None:
            # the monitors went off too, so their map may still show an OSD as up
            rows = [one for one in ceph.command("osd dump")["osds"] if one["osd"] in own]
            return listed(f"osd.{one['osd']}" for one in rows if not one["up"] or one["up_from"] <= epoch) or None

        own, epoch = record.osds.get(self.machine.hostname, []), record.epoch
        try:
            CephWait(ceph, deadline).until(f"the OSDs of {self.machine.hostname} to start", missing, interval=1)
        except Timeout as error:
            error.hint = (
                f"To start without them, add OSD_DOWN and the other health checks to {variables.mention('accept')}."
            )
            raise

    def release(self) -> None:
        if self.real:
            shutdown_record.require_closed(self.machine)
        if self.machine.lstat(HOLD) and self._change("resume", "the start of guests at boot"):
            self.machine.path(HOLD).unlink(missing_ok=True)
            self._systemctl("daemon-reload")
        if self.real:
            self.machine.path(STOPPED).unlink(missing_ok=True)
