# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the watch gets the readings for the table of health. The readers below it are those of verify.yml."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, cast

from ..api import disk_health, status
from ..api.client import Client
from ..api.product import BACKUP_SERVER
from ..ceph import connection
from ..ceph.conf import PATH as CEPH_CONF
from ..core.errors import ProxmoxError
from ..health import backup_server, backups, capacity, server_pools, table
from ..health import ceph as ceph_health
from ..health.check import Check, Consumer, Data, Severity, key_from, typed
from ..health.problem import reason_for
from ..health.rows import ceph, disks, ha, servers
from ..health.rows.backups import DamagedBackup, FutureBackups, Guest, Guests
from ..health.rows.cluster import Corosync, Members
from ..health.rows.machine import Api, Bond, Certificate, MissingNic, Service, Unread, Watch, Zone
from ..health.rows.storages import Capacity, Storage, inactive
from ..node import hangs, notify_worker
from ..node.hardware import bonds, nics
from ..node.machine import SERVICES, Machine
from ..sdn import readings as sdn_readings
from ..sdn import runtime as sdn_runtime
from .work import Work

if TYPE_CHECKING:
    from ..node.answer import ApiInfo, CephInfo, ClusterInfo, NodeInfo, StorageInfo, ThinPoolInfo, ZfsPoolInfo

CALL_SECONDS = 30.0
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


class Blocked(Exception):
    """An area cannot be read, or only in part. See C(Unread.blamed)."""

    def __init__(self, reason: str, **blamed: str) -> None:
        super().__init__(reason)
        self.blamed = blamed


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

    def areas(self) -> list[Area]:
        found = [
            Area("node", self._links, [Corosync, Bond], self.name),
            Area("services", self._services, [Service], self.name),
            Area("filesystems", self._filesystems, [disks.FileSystem], self.name),
            Area("thin-pools", self._thin_pools, [disks.ThinPool], self.name),
            Area("zfs", self._zfs, [disks.ZfsPool], self.name),
            Area("smart", self._smart, [disks.Disk], self.name),
        ]
        if self.cluster:
            found += [
                Area("members", self._members, [Members, Watch]),
                Area("ha", self._ha, [ha.Ha]),
                Area("storages", self._capacity, [Capacity]),
                Area("api", self._api, [Api], self.name),
                Area("nics", self._nics, [MissingNic], self.name),
                Area("sdn", self._zones, [Zone], self.name),
                Area("vnets", self._vnets, list(sdn_readings.KINDS.values()), self.name),
                Area("certificates", self._certificates, [Certificate], self.name),
                Area("mounts", self._storages, [Storage], self.name),
                Area("backups", self._backups, [Guests, DamagedBackup, FutureBackups]),
            ]
            if connection.installed(self.machine.root) and connection.has_monitors(self.machine.root):
                found.append(Area("ceph", self._ceph, [ceph.Monitor, ceph.Osd, ceph.HealthCheck]))
        if self.config.get("backup_server"):
            found += [
                Area("datastores", self._datastores, [servers.Datastore], self.name),
                Area("server-certificate", self._server_certificate, [Certificate], self.name),
            ]
        return found

    # -- any machine

    def _bonds(self) -> list[Bond]:
        return [typed(Bond, one) for one in bonds.states(self.machine)]

    def _links(self) -> Readings:
        if self.cluster:
            yield Corosync.of(self.cluster)
        yield from self._bonds()

    def _services(self) -> Readings:
        units: set[str] = set()
        if self.cluster:
            listed = self.config.get("services")
            # without corosync, a member has no quorum, and says so
            units.update(SERVICES.keys() - {"corosync"} if listed is None else listed)
            if notify_worker.state(self.machine):
                units.add(notify_worker.UNIT)
        if self.work.disarmed:
            # before Proxmox VE 9.2, that is done by stopping them
            units -= set(ha.UNITS.values())
        if self.config.get("backup_server"):
            units.update(backup_server.SERVICES)
        for unit, (state, disabled) in self.machine.units(sorted(units)).items():
            yield Service(unit, state, disabled)

    def _filesystems(self) -> Readings:
        for one in self.machine.filesystems():
            yield typed(disks.FileSystem, one)

    def _thin_pools(self) -> Readings:
        return disks.readings({"thin_pools": cast("list[ThinPoolInfo]", disk_health.thin_pools(self.machine))})

    def _zfs(self) -> Readings:
        if not self.cluster:
            found = server_pools.read(self.machine, self._ask_server)
            yield from disks.readings({"zfs": found.pools})
            if found.errors:
                raise Blocked(found.errors[0])
        elif disk_health.has_zfs(self.machine):
            # a hanging zpool would cost pvedaemon one of its few workers in each round
            disk_health.zfs_states(self.machine)
            yield from disks.readings({"zfs": cast("list[ZfsPoolInfo]", disk_health.zfs_pools(self.client, self.name))})

    def _smart(self) -> Readings:
        found = cast("NodeInfo", disk_health.smart(self.machine))
        yield from disks.readings(found)
        if found.get("unread"):
            raise Blocked(found["unread"]["smart"])

    # -- a node

    @cached_property
    def _connection(self) -> Client | ProxmoxError:
        """The API, or its error: a dead one is only waited for once in a round."""
        try:
            client = Client.local(reads=True, timeout=CALL_SECONDS)
            with client.limited_to(status.VERSION_SECONDS):
                client.get("/version")
        except ProxmoxError as error:
            return error
        return client

    @property
    def client(self) -> Client:
        if isinstance(self._connection, ProxmoxError):
            raise Blocked(str(self._connection), api=self.name)
        return self._connection

    def _ask(self, part: str) -> NodeInfo:
        return cast("NodeInfo", status.READERS[part](self.client, self.name))

    def _api(self) -> Readings:
        if isinstance(self._connection, ProxmoxError):
            yield Api(answers=False, error=str(self._connection))

    def _nics(self) -> Readings:
        if nics.configured(self.machine):
            for name, sentence in nics.missing(self.machine, nics.links(self.machine)).items():
                yield MissingNic(name, sentence, self._bonds())

    def _zones(self) -> Readings:
        for one in self._ask("sdn")["sdn"]:
            yield typed(Zone, one)

    def _vnets(self) -> Readings:
        return sdn_runtime.read(self.machine)

    def _certificates(self) -> Readings:
        api = cast("ApiInfo", self._ask("api"))
        for name, days in api["certificates"].items():
            yield Certificate(name, days)

    @cached_property
    def _hanging(self) -> list[StorageInfo]:
        return cast("list[StorageInfo]", status.hanging(self.machine, self.client.get("/storage"), self.name))

    def _storages(self) -> Readings:
        for one in self._hanging:
            yield typed(Storage, one)
        if self._hanging:
            raise Blocked(str(self._hanging[0]["error"]), storage=self._hanging[0]["storage"])
        for state in status.storage_states(self.client, self.name):
            yield typed(Storage, state)

    # -- the cluster

    @cached_property
    def _resources(self) -> list[capacity.Row]:
        return capacity.resources(self.client)

    def _members(self) -> Readings:
        members = Members.of(self.cluster)
        yield members
        for name, online in members.online.items():
            last = self.last_read.get(f"node {name}")
            if online and last and name != self.name:
                yield Watch(name, (self.now - last) / max(self.config["interval"], _SHORTEST_ROUND))

    def _ha(self) -> Readings:
        # only a node itself knows whether its LRM is disabled, and reports it as a service if not
        reading = ha.Ha.of({**self._ask("ha"), "cluster": self.cluster}, optional=Members.of(self.cluster).online)
        reading.disarmed |= self.work.disarmed
        yield reading

    def _ceph(self) -> Readings:
        # Not at the top: most rounds of the watch do not need it
        from ..ceph import info

        with closing(connection.Ceph(CEPH_CONF, CALL_SECONDS / 2)) as session:
            found = cast("CephInfo", info.cluster(session))
        own = ceph_health.own(found, dict.fromkeys(self.config["ceph_flags"], True), self.work.maintenance)
        return ceph.readings(found, [*self.config["ceph_accept"], *own], names={}, wanted={})

    def _capacity(self) -> Readings:
        for one in capacity.storages(self._resources):
            yield typed(Capacity, one)

    def _absent_backup_storages(self) -> Iterator[list[capacity.Row]]:
        """Yield the resources of each one. Listing one that hangs would block pvedaemon."""
        gone = capacity.offline(self._resources)
        hanging = {one["storage"] for one in self._hanging}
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
        found = backups.read(self.client, [row for row in self._resources if row not in absent])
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
        unscheduled = backups.unscheduled(self.client)
        guests = []
        for row in self._resources:
            if row["type"] in ("qemu", "lxc"):
                guests.append(Guest.of(backups.guest(row, unscheduled, found.latest)))
        yield Guests(guests)

    # -- a backup server

    @cached_property
    def _server(self) -> Client:
        try:
            client = Client.local(BACKUP_SERVER, reads=True, timeout=CALL_SECONDS)
            with client.limited_to(status.VERSION_SECONDS):
                client.get("/version")
        except ProxmoxError as error:
            raise Blocked(str(error), server=self.name) from error
        return client

    def _ask_server(self, path: str) -> Data:
        try:
            return dict(self._server.get(path))
        except Blocked as error:
            raise ProxmoxError(str(error)) from error

    def _datastores(self) -> Readings:
        resting = backup_server.in_maintenance(self.machine)
        for one in backup_server.around_hanging(self.machine) or backup_server.datastores(self._server):
            if one["name"] not in resting:
                yield typed(servers.Datastore, one)

    def _server_certificate(self) -> Readings:
        if expires := backup_server.certificate_expires(self._server):
            yield servers.certificate(expires, self.now)
