# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Brings a cluster to the point where its nodes can be turned off (pveceph.adoc, "Shutdown Proxmox VE + Ceph HCI Cluster").

HA resources are set to ignored instead of stopped: HA knows no order, kills a guest after its timeout, and fences a node that
boots late even for stopped resources (next_state_stopped in PVE/HA/Manager.pm). Each change is recorded before it is made.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from ..apt import ceph_record
from ..ceph.sparing import Daemons
from ..cluster.attendance import Attendance
from ..control.ha import await_release
from ..control.start_order import Start, group_by_order, shut_down_together
from ..core import variables, wording
from ..core.errors import ProxmoxError, Timeout
from ..core.findings import Finding, listed, show
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..definitions.changes import judge
from ..gate import checks
from ..guest_config.guest import VM
from ..guest_config.values import get_text
from ..lease.record import Record
from ..lease.shutdown_record import SHUTDOWN, Shutdown
from ..view.cluster import ClusterView
from ..view.ha import MOVING
from . import controller
from .cluster import PowerChange, describe

_UNSETTLED = ("error", "fence", "recovery", *MOVING)
_FORCE = "add its VMID to pve_power_force to turn it off without a shutdown"
# Ceph warns for some seconds whenever its autoscaler or balancer moves a placement group
_MOMENT = 20
# For these, Proxmox refuses a shutdown (vm_is_paused in PVE/QemuServer.pm)
_PAUSED = ("paused", "prelaunch", "suspended")


class Stop(PowerChange):
    def run(self) -> dict[str, Any]:
        attendance, view, record = Attendance(self.machine), self.look(), SHUTDOWN.find(self.machine)
        online, absent = sorted(view.nodes.addresses), view.nodes.list_absent_members()
        judge(self.module, self._confirmation(view.datacenter.name))
        if not Record(self.machine).writable:
            if record and record.stopped:
                # an interrupted run has turned the other nodes off
                return self.result(monitors=[])
            hint = checks.advise_without_quorum("Bring the other nodes back first.")
            raise ProxmoxError(f"{self.machine.hostname} has no quorum.", hint=hint)
        with self.locked("shutdown"):
            record = SHUTDOWN.find(self.machine)
            # an interrupted run has turned nodes off, which explains an unhealthy Ceph
            finishing = bool(record and record.stopped and set(absent) - set(self.options.offline))
            ceph_record.require_finished(self.machine)
            # first, because guests may start during its wait
            unhealthy = [] if finishing else list(self._ceph())
            busy = list(self._tasks(online, self.patience() if record else Deadline(0)))
            view = self.look()
            problems = [
                *self._nodes(view, online, absent, finishing),
                *busy,
                *self._guests(view, online),
                *self._ha(view),
            ]
            judge(self.module, [*problems, *unhealthy])
            require_reader()
            record = record or Shutdown()
            running = self._note_running(view, online, record)
            self._release_ha(record)
            if self.real and record.ha:
                # until its release, the HA manager may have started or moved a guest
                running = self._note_running(self.look(), online, record)
                self.save(record)
            self._stop_guests(running)
            if self.ceph and not finishing:
                self._hold_ceph(record, online)
            monitors = (
                [one["name"] for one in self.ceph.command("mon dump")["mons"]] if self.ceph and not finishing else []
            )
            if self.real:
                self._require_goal(attendance, online)
            record.stopped = True
            self.save(record)
        return self.result(monitors=monitors)

    def _require_goal(self, attendance: Attendance, online: Sequence[str]) -> None:
        """The user is going to cut the power."""
        hint = "Run shutdown.yml again, or startup.yml to go back."
        attendance.require_same(hint, counts_returns=True)
        if running := [guest for guest in self.list_guests(self.look(), online) if guest.status != "stopped"]:
            raise ProxmoxError(f"Started during the shutdown: {listed(map(describe, running))}.", hint=hint)

    def _confirmation(self, name: str) -> Iterator[Finding]:
        given = self.options.confirm
        if given != name and (self.real or given):
            problem = f"expected the name of the cluster, {show(name)}, found {show(given or '')}"
            yield Finding(variables.name("confirm"), problem, host=self.machine.hostname)

    def _nodes(
        self, view: ClusterView, online: Sequence[str], absent: Sequence[str], finishing: bool
    ) -> Iterator[Finding]:
        expected = self.options.nodes
        for node in sorted([*online, *absent]):
            if node in online and expected is not None and node not in expected:
                yield Finding("", f"{node} is online, but this run cannot reach it, so it would stay on")
            elif not (node in online or finishing or node in self.options.offline):
                yield Finding("", f"{node} is offline", "If it is off, add it to pve_power_offline")
        for node in sorted(set(expected or ()).difference(online, absent if finishing else ())):
            yield Finding("", f"{node} is on, but is not an online member of this cluster")
        for node in online:
            if (text := view.describe_maintenance(node)) and not finishing:
                yield Finding("", text, "End that first")

    def _tasks(self, online: Sequence[str], deadline: Deadline) -> Iterator[Finding]:
        for node in online:
            try:
                checks.until_idle(self.api, node, deadline)
            except Timeout as error:
                yield Finding("", f"{node} has running tasks: {error.last_seen}", "Wait for them, or stop them")

    def _guests(self, view: ClusterView, online: Sequence[str]) -> Iterator[Finding]:
        lifelines = {*(mac.lower() for mac in self.options.controller_macs), *controller.next_hop(self.machine)}
        for guest in self.list_guests(view, online):
            is_on, name = guest.status != "stopped", describe(guest)
            is_asked = int(guest.vmid) not in self.options.force
            # a hibernated VM stays as it is
            if guest.lock and (is_on or guest.lock != "suspended"):
                yield Finding("", f"{name} is locked ({guest.lock})", "Wait for its task, or unlock it")
            elif is_on and is_asked and guest.kind is VM and view.guests.read_status(guest).detail in _PAUSED:
                yield Finding("", f"{name} is paused, and cannot shut down", f"Resume or hibernate it, or {_FORCE}")
            if is_on and any(
                nic.mac_address.lower() in lifelines
                for nic in view.guests.read_config(guest, current=True).nics.values()
            ):
                hint = "Run the playbook on a machine that reaches the nodes without any guest"
                yield Finding("", f"{name} is the controller, or carries its connection", hint)

    def _note_running(self, view: ClusterView, online: Sequence[str], record: Shutdown) -> list[Start]:
        running = [guest for guest in self.list_guests(view, online) if guest.status != "stopped"]
        record.guests = sorted({*record.guests, *(int(guest.vmid) for guest in running)})
        return [Start(guest, view.guests.read_config(guest, current=True).startup) for guest in running]

    def _ha(self, view: ClusterView) -> Iterator[Finding]:
        """While HA is disarmed, the manager does not follow the configuration."""
        for sid, service in view.ha.status.services.items():
            if service.state in _UNSETTLED and not view.ha.status.is_disarmed:
                hint = "Wait for HA, or disable the resource if it has failed"
                yield Finding("", f"HA resource {sid} is in state {service.state}", hint)

    def _ceph(self) -> Iterator[Finding]:
        try:
            self.until_healthy(Deadline(min(self.options.patience, _MOMENT)))
        except Timeout as error:
            hint = "Repair it, or add the health checks to pve_power_ceph_accept"
            yield Finding("", f"Ceph is not healthy: {error.last_seen}", hint)
            return
        if blocking := sorted(self.flags() & {"noup", "pauserd", "pausewr"}):
            yield Finding("", f"Ceph would not serve the guests with the flags {listed(blocking)}", "Clear them")

    def _release_ha(self, record: Shutdown) -> None:
        """Open watchdogs would reset the last nodes when they lose quorum."""
        states = {sid: get_text(row, "state") or "started" for sid, row in self.look().ha.resources.items()}
        managed = {sid: state for sid, state in states.items() if state not in ("ignored", "disabled")}
        record.ha |= managed
        self.save(record)
        for sid in sorted(managed):
            self.set_ha(sid, "ignored")
        fences = self.arming.fences()
        if self.real:
            await_release(self.api, self.patience(), record.ha)
            self.arming.disarm(self.patience())
        if fences:
            self.changes.append(wording.item("disarm", "HA"))

    def _stop_guests(self, running: Sequence[Start]) -> None:
        for group in reversed(group_by_order(running)):
            if self.real and (left := shut_down_together(self.api, group, self.options.force, self.options.patience)):
                raise ProxmoxError(
                    f"Not shut down: {'; '.join(f'{describe(guest)}: {why}' for guest, why in left.items())}.",
                    hint=f"Shut it down yourself, or {_FORCE}. Then run shutdown.yml again, or startup.yml to go back.",
                )
            self.note("shut down", [start.guest for start in group])

    def _hold_ceph(self, record: Shutdown, online: Sequence[str]) -> None:
        if not self.ceph:
            return
        self.until_healthy(self.patience())
        dump = self.ceph.command("osd dump")
        up = {one["osd"] for one in dump["osds"] if one["up"]}
        record.epoch = dump["epoch"]
        record.osds = {node: [osd for osd in Daemons(self.ceph, node).osds if osd in up] for node in online}
        if "noout" not in self.flags():
            record.noout = True
            self.save(record)
            if self.real:
                self.ceph.command("osd set", key="noout")
            self.changes.append(wording.item("set", "the Ceph flag noout"))
