# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the watch reads: the declared readings of its machine, and those that need its own settings or ledger."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass
from functools import cached_property, partial
from itertools import chain
from typing import TYPE_CHECKING, cast

from ..ceph import connection
from ..ceph.conf import PATH as CEPH_CONF
from ..health import backup_server, backups, capacity, server_jobs, table
from ..health import ceph as ceph_health
from ..health.check import Check, Consumer, Data, Severity, key_from, typed
from ..health.problem import reason_for
from ..health.rows import ceph, ha, servers
from ..health.rows.backups import DamagedBackup, FutureBackups, Guest, Guests
from ..health.rows.cluster import Corosync, Members
from ..health.rows.machine import Certificate, Unread, Watch
from ..health.rows.storages import Capacity, inactive
from ..health.sources import declared
from ..health.sources.probe import CALL_SECONDS, Blocked, Probe
from ..health.sources.source import Machines
from ..machine import hangs
from ..machine.machine import SERVICES, Machine
from .work import Work

if TYPE_CHECKING:
    from ..machine.answer import CephInfo, ClusterInfo

# For all calls of an area together
AREA_SECONDS = 120.0
# Readings that hang make a round take longer than a short interval
_SHORTEST_ROUND = 60
# In the ID of its task (src/server/verify_job.rs). Only such a verification sends a notification.
_JOB = ":verificationjob:"

Readings = Iterator[object]


@dataclass(frozen=True)
class Area:
    """Readings that are taken together. Without a C(node), whichever node finds them due takes them for the cluster."""

    title: str
    read: Callable[[], Readings]
    kinds: Sequence[type]
    node: str = ""

    @property
    def name(self) -> str:
        """The name in the ledger, which has to stay the same from one release to the next."""
        return f"{self.title} {self.node}".strip()

    @property
    def rows(self) -> list[Check]:
        return table.rows_of(Consumer.WATCH, *self.kinds)

    def examine(self, examination: table.Examination) -> Unread | None:
        """Judge the readings as far as they can be taken. Return what has kept it from the rest."""
        try:
            with hangs.limited_to(AREA_SECONDS):
                for reading in self.read():
                    examination.judge(reading, self.node)
        # even an answer that a reader or a row does not understand must not silence the other areas
        except Exception as error:
            unread = Unread(self.name, f"cannot read {self.title}: {error}")
            if isinstance(error, Blocked):
                unread.blamed = error.blamed
            if self.title == "ceph":
                unread.severity = Severity.CRITICAL
            return unread
        return None


def _joined(areas: Sequence[Area]) -> Iterator[Area]:
    """The ledger has one entry for all areas of one name."""
    for name in dict.fromkeys(area.name for area in areas):
        parts = [area for area in areas if area.name == name]
        kinds = [kind for area in parts for kind in area.kinds]
        yield Area(parts[0].title, partial(_read_all, parts), kinds, parts[0].node)


def _read_all(areas: Sequence[Area]) -> Readings:
    return chain.from_iterable(area.read() for area in areas)


def _unavailable(storage: capacity.Row) -> Blocked:
    name = storage["storage"]
    return Blocked(f"storage {name} is not available", storage=name, statistics=storage["node"])


class Reader:
    """C(cluster): as node_info has it, and empty on a machine that is no node. C(last_read): times by area."""

    def __init__(
        self,
        machine: Machine,
        config: Data,
        cluster: ClusterInfo,
        work: Work,
        last_read: Mapping[str, float],
        now: float,
    ) -> None:
        self.machine = machine
        self.name = machine.hostname
        self.config = config
        self.cluster = cluster
        self.work = work
        self.last_read = last_read
        self.now = now
        self.probe = Probe(machine, services=self._list_services(), accepted=config.get("known"), is_watch=True)

    def areas(self) -> list[Area]:
        machines = Machines.NODES | Machines.CLUSTER if self.cluster else Machines.SERVERS
        if self.config.get("backup_server"):
            machines |= Machines.SERVERS
        found = [Area("node", self._links, [Corosync], self.name)] if self.cluster else []
        for one in declared.select(machines):
            node = "" if one.machines is Machines.CLUSTER else self.name
            found.append(Area(one.area, partial(one.read, self.probe), one.kinds, node))
        if self.cluster:
            found += [
                Area("members", self._members, [Members, Watch]),
                Area("ha", self._ha, [ha.Ha]),
                Area("storages", self._capacity, [Capacity]),
                Area("backups", self._backups, [Guests, DamagedBackup, FutureBackups]),
            ]
            if connection.installed(self.machine.root) and connection.has_monitors(self.machine.root):
                found.append(Area("ceph", self._ceph, [ceph.Monitor, ceph.Osd, ceph.HealthCheck, ceph.StaleKey]))
        if self.config.get("backup_server"):
            found += [
                Area("datastores", self._datastores, [servers.Datastore], self.name),
                Area("server-jobs", self._jobs, [servers.Job], self.name),
                Area("server-certificate", self._server_certificate, [Certificate], self.name),
            ]
        return [area for area in _joined(found) if area.rows]

    def _list_services(self) -> list[str]:
        units: set[str] = set()
        if self.cluster:
            listed = self.config.get("services")
            # without corosync, a member has no quorum, and says so
            units.update(SERVICES.keys() - {"corosync"} if listed is None else listed)
        if self.work.disarmed:
            # before Proxmox VE 9.2, that is done by stopping them
            units -= set(ha.UNITS.values())
        if self.config.get("backup_server"):
            units.update(backup_server.SERVICES)
        return sorted(units)

    def _links(self) -> Readings:
        yield Corosync.of(self.cluster)

    # -- the cluster

    @cached_property
    def _resources(self) -> list[capacity.Row]:
        return capacity.without_stale(list(map(dict, self.probe.view.resources)))

    def _members(self) -> Readings:
        members = Members.of(self.cluster)
        yield members
        for name, online in members.online.items():
            last = self.last_read.get(f"node {name}")
            if online and last and name != self.name:
                yield Watch(name, (self.now - last) / max(self.config["interval"], _SHORTEST_ROUND))

    def _ha(self) -> Readings:
        # only a node itself knows whether its LRM is disabled, and reports it as a service if not
        reading = ha.Ha.of({**self.probe.ask("ha"), "cluster": self.cluster}, optional=Members.of(self.cluster).online)
        reading.disarmed |= self.work.disarmed
        yield reading

    def _ceph(self) -> Readings:
        # Not at the top: most rounds of the watch do not need it
        from ..ceph import info

        with closing(connection.Ceph(CEPH_CONF, CALL_SECONDS / 2)) as session:
            found = cast("CephInfo", info.cluster(session) | info.stale_keys(self.machine, session))
        own = ceph_health.own(found, dict.fromkeys(self.config["ceph_flags"], True), self.work.maintenance)
        return ceph.readings(found, [*self.config["ceph_accept"], *own], names={}, wanted={})

    def _capacity(self) -> Readings:
        for one in capacity.storages(self._resources):
            yield typed(Capacity, one)

    def _absent_backup_storages(self) -> Iterator[list[capacity.Row]]:
        """Yield the resources of each one. Listing one that hangs would block pvedaemon."""
        gone = capacity.offline(self._resources)
        hanging = {one["storage"] for one in self.probe.hanging}
        for group in capacity.grouped(row for row in backups.places(self._resources) if row["node"] not in gone):
            if group[0]["storage"] in hanging or all(row["status"] != "available" for row in group):
                yield group

    def _may_be_inactive(self, storage: capacity.Row) -> bool:
        return bool(reason_for(key_from(inactive.pattern, storage), self.config.get("known") or {}))

    def _backups(self) -> Readings:
        absent = []
        for group in self._absent_backup_storages():
            if not any(map(self._may_be_inactive, group)):
                # this is tried again in each round, which is too often for listing the others
                raise _unavailable(group[0])
            absent += group
        found = backups.read(self.probe.client, [row for row in self._resources if row not in absent])
        for one in found.damaged:
            is_reporting = one["storage"] in (self.config.get("reporting_storages") or ())
            yield DamagedBackup(one["backup"], announced=is_reporting and _JOB in one["task"])
        for storage, volumes in backups.by_storage(found.future).items():
            yield FutureBackups("storage", storage, volumes)
        if found.errors:
            raise Blocked(found.errors[0])
        if absent:
            # its backups would seem to be missing
            raise _unavailable(absent[0])
        unscheduled = backups.unscheduled(self.probe.client)
        guests = []
        for row in self._resources:
            if row["type"] in ("qemu", "lxc"):
                guests.append(Guest.of(backups.guest(row, unscheduled, found.latest)))
        yield Guests(guests)

    # -- a backup server

    @cached_property
    def _hanging_stores(self) -> list[backup_server.Row]:
        return backup_server.around_hanging(self.machine)

    @cached_property
    def _stores(self) -> list[backup_server.Row]:
        return self._hanging_stores or backup_server.datastores(self.probe.server)

    def _datastores(self) -> Readings:
        resting = backup_server.in_maintenance(self.machine)
        for one in self._stores:
            if one["name"] not in resting:
                yield typed(servers.Datastore, one)

    def _jobs(self) -> Readings:
        # the list of garbage collections opens each datastore
        for one in self._hanging_stores:
            if one["error"]:
                raise Blocked(one["error"], datastore=one["name"])
        # Jobs of a datastore in maintenance are included. Without them, their problems would seem to have ended.
        for job in server_jobs.read(self.probe.server):
            yield typed(servers.Job, job)

    def _server_certificate(self) -> Readings:
        if expires := backup_server.certificate_expires(self.probe.server):
            yield servers.certificate(expires, self.now)
