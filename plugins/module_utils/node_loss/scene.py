# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the user asks for, and the cluster at one moment of a recovery."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, cached_property, partial
from typing import Any

from ..api.connection import Api
from ..cluster.membership import read_membership
from ..guests.cluster_view import ClusterView
from ..guests.config import Section
from ..guests.guest import Guest
from ..guests.lazy import LazyLookup
from ..guests.storages import read_guest_storages
from ..health.guests import down
from ..health.guests.survey import Survey
from ..health.sources.probe import Probe
from ..lease.record import Record
from ..maintenance.ha import Ha
from ..node.machine import Machine
from ..resources.guests.reading.cluster import read_cluster
from ..resources.new_vmids import NewVmids
from ..resources.replication import runs
from ..resources.replication.job_state import Job


@dataclass(frozen=True)
class Request:
    """The options of M(baremetal.proxmox.node_recover). C(is_rejoining): the nodes have a new boot disk."""

    nodes: Sequence[str]
    guests: Collection[str] = ()
    exclude: Collection[str] = ()
    running: Collection[str] = ()
    addresses: Collection[str] = ()
    ignore_addresses: Collection[str] = ()
    surviving_storages: Collection[str] = ()
    storages: Mapping[str, str] = field(default_factory=dict)
    remove: Collection[str] = ()
    is_rejoining: bool = False
    workers: int = 4
    timeout: int = 600

    def names(self, guest: Guest) -> bool:
        return guest.vmid in self.guests or guest.name in self.guests

    def selects(self, guest: Guest) -> bool:
        is_excluded = guest.vmid in self.exclude or guest.name in self.exclude
        return not is_excluded and (self.names(guest) or not self.guests)


def _read_view(api: Api, machine: Machine) -> ClusterView:
    """A storage that hangs stops pvestatd. The cluster then knows neither the status of that node nor that of its storages."""
    view, members = read_cluster(api, machine), read_membership(machine).members
    online = {name for name, member in members.items() if member.online}
    nodes = {name: replace(node, status="online") if name in online else node for name, node in view.nodes.items()}
    storages = cache(partial(read_guest_storages, api))

    def is_inactive(place: tuple[str, str]) -> bool:
        storage = storages(place[0]).get(place[1])
        return storage is not None and not storage.is_active

    return replace(view, nodes=nodes, inactive_storages=LazyLookup(is_inactive))


class Scene:
    """Each answer is read once. C(reviving_storages): those that only work after a repair that a preview does not make."""

    def __init__(self, api: Api, machine: Machine, request: Request) -> None:
        self.api, self.machine, self.request = api, machine, request
        self.view = _read_view(api, machine)
        self.reviving_storages: set[str] = set()
        self._jobs: dict[str, list[Job]] = {}
        self._survey = Survey(Probe(machine, client=api.client))

    @cached_property
    def ha(self) -> Ha:
        return Ha(self.api, self.machine.cli, self.machine.hostname)

    @cached_property
    def guests(self) -> dict[str, Guest]:
        """The cluster forgets the name of a guest five minutes after the loss of its node."""
        known = self._survey.guests.items()
        return {vmid: replace(guest, name=self.settings(guest).name) for vmid, guest in known if self.text(guest)}

    @cached_property
    def members(self) -> set[str]:
        """From corosync.conf, because the API still lists a removed node for a moment."""
        conf = read_membership(self.machine).conf
        return set(conf.nodes) if conf else set()

    @cached_property
    def options(self) -> Mapping[str, Any]:
        """Those of the datacenter."""
        return dict(self.api.get("/cluster/options"))

    @cached_property
    def new_vmids(self) -> NewVmids:
        """The VMID of a guest is free during its restore, so these limits may apply."""
        return NewVmids.read(self.api, self.machine)

    def list_jobs_on(self, node: str) -> list[Job]:
        """Reading their state takes a lock of the cluster, so a preview without quorum finds none."""
        if node not in self._jobs:
            self._jobs[node] = runs.on_node(self.api, node) if Record(self.machine).writable else []
        return self._jobs[node]

    def text(self, guest: Guest) -> str:
        return self._survey.text(guest)

    def settings(self, guest: Guest) -> Section:
        return self._survey.settings(guest)

    def has_local_volumes(self, guest: Guest) -> bool:
        return any(self.view.get_storage(name).is_local for name in self.settings(guest).list_data_storages())

    def status(self, guest: Guest) -> str:
        """Return what its node has reported last: V(running), V(stopped), or V(unknown) after five minutes."""
        return str(self._survey.rows[guest.vmid].get("status", "unknown"))

    def was_running(self, guest: Guest) -> bool | None:
        return down.was_running(self._survey, guest)

    def is_being_changed(self, guest: Guest) -> bool:
        """Return whether a task on a node that is online holds the guest, whose volumes may then be on their way."""
        lock = self._survey.lock(guest)
        return bool(lock) and any(task.is_working and guest.vmid in task.vmids for task in self._survey.cluster_tasks)

    def ha_resource(self, guest: Guest) -> Mapping[str, object]:
        return self.ha.resources.get(sid_of(guest), {})

    def requested_state(self, guest: Guest) -> str:
        """Return what HA is to do with a guest, or nothing if it is no HA resource."""
        resource = self.ha_resource(guest)
        state = str(resource.get("state") or "started") if resource else ""
        return "started" if state == "enabled" else state

    @cached_property
    def ha_status(self) -> Mapping[str, Any]:
        return self.ha.status()

    def ha_service(self, guest: Guest) -> Mapping[str, object]:
        """Return what the manager has noted of a guest."""
        services: Mapping[str, Mapping[str, object]] = self.ha_status.get("service_status") or {}
        return services.get(sid_of(guest), {})

    def will_ha_recover(self, guest: Guest) -> bool:
        """The manager leaves a guest alone that has failed before, or that was frozen for a reboot of its node.

        Nor does it fence a node in maintenance for a stopped guest (next_state_stopped in PVE/HA/Manager.pm).
        """
        requested, state = self.requested_state(guest), self.ha_service(guest).get("state")
        if requested not in ("started", "stopped"):
            return False
        if self.ha_status.get("disarm"):
            return True
        if requested == state == "stopped" and self.ha_status["node_status"].get(guest.node) == "maintenance":
            return False
        return state not in ("freeze", "error")

    def will_be_online(self, node: str) -> bool:
        return self.view.is_online(node) or (self.request.is_rejoining and node in self.request.nodes)

    def list_hosts(self) -> list[str]:
        return sorted(filter(self.will_be_online, self.view.nodes))

    def list_lost_nodes(self) -> list[str]:
        """Return those of the user's nodes that are not online."""
        return [node for node in self.request.nodes if not self.view.is_online(node)]

    def list_absent_nodes(self) -> list[str]:
        """Return the nodes that are offline, although the user has not named them."""
        return sorted(self.members - {*self.list_hosts(), *self.request.nodes})

    def count_free_memory(self) -> dict[str, int]:
        rows = (row for row in self._survey.probe.resources if row["type"] == "node" and row.get("maxmem"))
        return {str(row["node"]): int(row["maxmem"]) - int(row.get("mem") or 0) for row in rows}

    def find_forbidding_rule(self, guest: Guest, node: str) -> str:
        """Return the strict rule by which HA would move a guest away from a node."""
        if self.requested_state(guest) not in ("started", "stopped"):
            return ""
        for rule in self.ha.node_rules:
            if sid_of(guest) in rule.guests and not rule.best([node]):
                return rule.title
        return ""


def sid_of(guest: Guest) -> str:
    return f"{guest.kind.ha_prefix}:{guest.vmid}"
