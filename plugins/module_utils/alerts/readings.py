# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the watch reads on a node, by area. Areas of the whole cluster are read by whichever node finds them due."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import closing
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from ..api import status
from ..api.client import Client
from ..ceph import connection, info
from ..ceph.conf import PATH as CEPH_CONF
from ..core.errors import ProxmoxError
from ..health import backups, capacity
from ..health import ceph as ceph_health
from ..health import cluster as cluster_health
from ..health import node as node_health
from ..health.trouble import Trouble, key_of
from ..lease.record import Record
from ..node.machine import Machine

# Listing backups wakes disks, and neither they nor certificates change by the minute
SLOW = 15
_SECONDS = 30.0


@dataclass(frozen=True)
class Area:
    """C(rounds): how often it is read."""

    name: str
    read: Callable[[], Iterator[Trouble]]
    rounds: int = 1


def area_names(nodes: Collection[str]) -> set[str]:
    return {
        "members",
        "ceph",
        "storages",
        "backups",
        *(f"{kind} {one}" for one in nodes for kind in ("node", "certificates")),
    }


class Reader:
    """C(cluster): as node_info has it. C(known): the keys of the troubles so far."""

    def __init__(
        self,
        machine: Machine,
        config: Mapping[str, Any],
        cluster: Mapping[str, Any],
        known: Collection[str],
        now: float,
    ) -> None:
        self.machine, self.config, self.cluster, self.known, self.now = machine, config, cluster, known, now
        self.name = machine.hostname

    def areas(self) -> list[Area]:
        """Those that this node can read, besides its own."""
        found = [Area("members", self._members)]
        if connection.installed(self.machine.root) and connection.has_monitors(self.machine.root):
            found.append(Area("ceph", self._ceph))
        return [
            *found,
            Area("storages", self._storages),
            Area("backups", self._backups, SLOW),
            Area(f"certificates {self.name}", self._certificates, SLOW),
        ]

    def own(self) -> Iterator[Trouble]:
        found = (
            *cluster_health.links(self.cluster),
            *cluster_health.qdevice(self.cluster),
            *node_health.bonds(self.name, node_health.read_bonds(self.machine)),
        )
        return map(self._here, found)

    def unreadable(self, area: Area, error: Exception) -> Trouble:
        text = f"cannot read {area.name.split()[0]}: {error}"
        # a node that goes away breaks the requests that are passed on to it, but only for a moment
        return self._here(Trouble(key_of("unread", area.name), text, severe=area.name == "ceph"))

    def _here(self, trouble: Trouble) -> Trouble:
        return replace(trouble, text=f"{self.name}: {trouble.text}")

    @cached_property
    def _maintenance(self) -> Collection[str]:
        return Record(self.machine).read().nodes

    @cached_property
    def client(self) -> Client:
        return Client.local(reads=True, timeout=_SECONDS)

    @cached_property
    def _resources(self) -> list[capacity.Row]:
        return capacity.resources(self.client)

    def _members(self) -> Iterator[Trouble]:
        expected = {key_of("node", name) for name in self._maintenance}
        for one in cluster_health.members(self.cluster):
            yield replace(one, tell="none") if one.key in expected else one

    def _ceph(self) -> Iterator[Trouble]:
        with closing(connection.Ceph(CEPH_CONF, _SECONDS / 2)) as ceph:
            found = info.cluster(ceph)
        own = ceph_health.own(found, dict.fromkeys(self.config["ceph_flags"], True), self._maintenance)
        return ceph_health.troubles(found, [*self.config["ceph_accept"], *own])

    def _storages(self) -> Iterator[Trouble]:
        return capacity.filling(capacity.storages(self._resources), self.config["full_percent"], self.known)

    def _certificates(self) -> Iterator[Trouble]:
        days = status.READERS["api"](self.client, self.name)["certificates"]
        return map(self._here, node_health.certificates(self.name, days, node_health.CERTIFICATE_DAYS))

    def _backups(self) -> Iterator[Trouble]:
        """Without one of the storages, backups would seem to be missing, and damaged ones to be gone."""
        rows, gone = self._resources, capacity.offline(self._resources)
        for group in capacity.grouped(row for row in backups.places(rows) if row["node"] not in gone):
            if all(row["status"] != "available" for row in group):
                raise ProxmoxError(f"storage {group[0]['storage']} is not available")
        found, unscheduled = backups.read(self.client, rows), backups.unscheduled(self.client)
        if found.errors:
            raise ProxmoxError(found.errors[0])
        guests = [
            row
            for row in rows
            if row["type"] in ("qemu", "lxc") and not int(row.get("template") or 0)
            if int(row["vmid"]) not in unscheduled
        ]
        for guest in guests:
            # its backups may be on the disk of its node
            late = backups.old([guest], found, self.now, self.config["backup_max_age"])
            yield from (replace(one, after=[key_of("node", guest["node"])]) for one in late)
        yield from backups.damaged(found, self.config["reporting_storages"])
