# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What stands against one migration, and its options (PVE/QemuMigrate.pm, PVE/LXC/Migrate.pm and their API)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from ..backups.replication.readiness import Readiness
from ..core.errors import ApiError
from ..core.findings import Finding, dotted, listed, missing
from ..guest_config import identity
from ..guest_config.config import Section
from ..guest_config.guest import CONTAINER, VM, Guest
from ..guest_config.needs import Needs
from ..guest_config.values import get_switch
from ..network.transfer_addresses import check_addresses
from ..resources.actions import about, check_lock
from ..view.cluster import ClusterView
from ..view.fit import VITAL, Obstacle, check_newer_data, list_obstacles, take_space
from ..view.guests import GuestStatus
from .local_volumes import Transfer
from .move import Move
from .slots import number_of_bytes

# Proxmox's own preconditions tell these, and know more
_LEFT_TO_PROXMOX = ("HA rule", "path", "mapping")
ALLOW_RESTART = "Allow it to be restarted on its new node"


def list_refusals(findings: Iterable[Finding]) -> list[Finding]:
    return [finding for finding in findings if not finding.warning]


def choose_migration(candidates: Iterable[Migration]) -> Migration:
    """Return the first that is possible and has no obstacles, or else the first that is possible, or else the first."""
    tried = []
    for migration in candidates:
        if not (list_refusals(migration.findings) or migration.obstacles):
            return migration
        tried.append(migration)
    return min(tried, key=lambda migration: bool(list_refusals(migration.findings)))


@dataclass
class Migration:
    """C(storage): where its local volumes go. C(harmless): HA resources that do not block a node.

    C(returns): it ends the maintenance of its target.
    """

    view: ClusterView
    jobs: Readiness
    guest: Guest
    target: str
    storage: str | None = None
    may_restart: bool = False
    harmless: Collection[str] = ()
    returns: bool = False

    @property
    def status(self) -> GuestStatus:
        return self.view.guests.read_status(self.guest)

    @property
    def config(self) -> Section:
        return self.view.guests.read_config(self.guest)

    @cached_property
    def findings(self) -> list[Finding]:
        return about(self.guest, list(self._check_state()) or self._check_all())

    @property
    def move(self) -> Move:
        options: dict[str, object] = {}
        if self.guest.kind is CONTAINER and self.status.is_running:
            options = {"restart": True, "timeout": self.config.startup.down}
        elif self.status.is_running:
            has_copies = any(not get_switch(disk, "cdrom") for disk in self._local_disks)
            keeps_connections = self._preconditions.get("has-dbus-vmstate") and self._takes_connections()
            options = {
                "online": True,
                "with-local-disks": has_copies or None,
                "with-conntrack-state": keeps_connections or None,
            }
        options["target-storage" if self.guest.kind is CONTAINER else "targetstorage"] = self.storage
        return Move(self.guest, self.target, options, self.status.is_managed)

    @cached_property
    def copied_storages(self) -> list[str]:
        """Those whose volumes would have to be copied to the new node."""
        if self.target in self.view.replication.list_job_targets(self.guest.vmid):
            return []
        return sorted(name for name in self.config.list_data_storages() if not self.view.storages.get(name).is_shared)

    @cached_property
    def _needs(self) -> Needs:
        storages, space, vmid = set(), Counter[str](), self.guest.vmid
        # a job may not have run yet, and a disk may be exempt from it
        has_job = self.target in self.view.replication.list_job_targets(vmid)
        replicas = self.view.replication.find_replica_volumes(self.target, vmid) if has_job else []
        for disk in self.config.disks_with_unused.values():
            if disk.holds_data and disk.storage:
                is_shared = self.view.storages.get(disk.storage).is_shared
                name = disk.storage if is_shared else self.storage or disk.storage
                storages.add(name)
                if disk.size and not is_shared:
                    space[name] += 0 if disk.volume in replicas else number_of_bytes(disk.size)
        return replace(
            Needs.of_config(self.guest, self.config),
            storages=storages,
            space={name: (0, size) for name, size in space.items()},
            starts=self.status.is_running,
            is_live=self.status.is_running and self.guest.kind is VM,
        )

    @cached_property
    def obstacles(self) -> list[Obstacle]:
        if not self.returns:
            return list_obstacles(self.view, self._needs, self.target, _LEFT_TO_PROXMOX)
        obstacles = []
        for obstacle in list_obstacles(self.view, self._needs, self.target, (*_LEFT_TO_PROXMOX, "maintenance")):
            # the guest has run with that CPU and network, and the API does not list what included files set up
            obstacles.append(replace(obstacle, is_certain=obstacle.is_certain and obstacle.kind not in VITAL))
        return obstacles

    def take_space(self) -> None:
        if not list_refusals(self.findings):
            take_space(self.view, self._needs, self.target)

    def foresee(self) -> list[Finding]:
        """For a move that the HA manager makes in any case. Count its space, and return warnings about what the node lacks."""
        lacks = [replace(obstacle, is_certain=False) for obstacle in self.obstacles if obstacle.kind != "newer data"]
        take_space(self.view, self._needs, self.target)
        unreachable = [replace(finding, warning=True) for finding in self._check_addresses()]
        return about(self.guest, [*map(self._describe, lacks), *unreachable])

    @cached_property
    def _preconditions(self) -> Mapping[str, Any]:
        return self.view.read_preconditions(self.guest, self.target)

    @property
    def _local_disks(self) -> list[Mapping[str, Any]]:
        return list(self._preconditions.get("local_disks") or ())

    @property
    def _objections(self) -> Mapping[str, Any]:
        """The keys for containers have hyphens."""
        by_node = self._preconditions.get("not_allowed_nodes") or self._preconditions.get("not-allowed-nodes") or {}
        return by_node.get(self.target) or {}

    def _check_state(self) -> Iterator[Finding]:
        if self.target not in self.view.nodes.by_name:
            yield Finding("node", missing("node", self.target, self.view.nodes.by_name))
        elif self.view.nodes.is_offline(self.target):
            yield Finding("node", f"{self.target} is offline")
        elif self.status.lock:
            yield from check_lock(self.view, self.guest)
        elif self.status.is_managed and self.status.ha_state == "error":
            # next_state_error in PVE/HA/Manager.pm
            problem = f"{self.guest.title} is in the HA state error, in which the HA manager does not move it"
            yield Finding("", problem, "See 'Error Recovery' in the manual of the HA manager")
        elif self.storage is not None and self.storage not in self.view.storages.by_name:
            yield Finding("storage", missing("storage", self.storage, self.view.storages.by_name))
        elif self.storage and self.status.is_managed:
            yield Finding("storage", "the HA manager cannot change the storage of a guest")

    def _check_all(self) -> Iterator[Finding]:
        for obstacle in self.obstacles:
            yield self._describe(obstacle)
        yield from self._check_addresses()
        yield from self._check_transfer()

    def check_transfer(self) -> list[Finding]:
        """Return what the guest itself, its volumes and its jobs have against it, whatever HA's present rules say."""
        return list(self._check_transfer(with_rules=False))

    def _check_transfer(self, *, with_rules: bool = True) -> Iterator[Finding]:
        if not self.holds:
            yield from self._check_job()
        if identity.uid(self.config.settings):
            yield from self.check_version()
        transfer = Transfer(self.view, self.guest, self.target, self.storage)
        if self.guest.kind is CONTAINER:
            yield from self._check_container()
            yield from transfer.of_container()
            yield from self.check_rules() if with_rules and self.status.is_managed else ()
            return
        try:
            yield from self._check_vm()
        except ApiError as error:
            yield Finding("", error.reason)
            return
        yield from transfer.of_vm(self._local_disks)
        yield from self.check_rules() if with_rules else ()

    def _check_addresses(self) -> Iterator[Finding]:
        is_replicated = self.target in self.view.replication.list_job_targets(self.guest.vmid)
        return check_addresses(self.view, self.target, is_replicated=is_replicated)

    def _describe(self, obstacle: Obstacle) -> Finding:
        if obstacle.kind == "newer data":
            return obstacle.as_finding()
        if obstacle.kind == "storage" and not (obstacle.hint or self.storage):
            obstacle = replace(obstacle, hint="Set storage to copy the disks to another one")
        return obstacle.as_finding("storage" if self.storage and obstacle.kind in ("storage", "space") else "node")

    @property
    def holds(self) -> list[Finding]:
        """Why an unfinished recovery keeps the guest away from its target."""
        obstacles = check_newer_data(self.view, Needs(self.guest), self.target)
        return about(self.guest, map(Obstacle.as_finding, obstacles))

    def check_replication(self) -> list[Finding]:
        return self.holds or about(self.guest, self._check_job())

    def list_doubts(self) -> list[Finding]:
        """Return the warnings about its target."""
        return about(self.guest, map(self._describe, self.obstacles)) + self.check_replication()

    def _check_job(self) -> Iterator[Finding]:
        if self.view.replication.list_jobs(self.guest.vmid):
            yield from self.jobs.findings(self.guest.node, int(self.guest.vmid), self.target)

    def check_version(self) -> Iterator[Finding]:
        """For a guest that has an identity, or is about to get one."""
        if (version := self.view.nodes.read_version(self.target)) < identity.SINCE:
            problem = (
                f"{self.target} has Proxmox VE {dotted(version)}, which would erase the identity of {self.guest.title}"
            )
            yield Finding("node", problem, f"Upgrade {self.target} first")

    def check_rules(self) -> Iterator[Finding]:
        """The cause node-affinity names the guest itself (PVE/HA/Helpers.pm). An automatic pin follows the guest."""
        title, target = self.guest.title, self.target
        causes = [one for one in self._objections.get("blocking-ha-resources") or () if one["sid"] not in self.harmless]
        if any(one.get("cause") == "node-affinity" for one in causes) and not self.view.ha.find_pin(self.guest.sid):
            yield Finding("node", f"a node affinity rule keeps {title} on other nodes than {target}")
        if names := sorted({str(one["sid"]) for one in causes if one.get("cause") != "node-affinity"}):
            yield Finding("node", f"an HA rule keeps {title} away from {listed(names)} on {target}")
        companions = self._preconditions.get("dependent-ha-resources") or ()
        if companions:
            yield Finding("", f"the HA manager also migrates {listed(companions)}", warning=True)
        for guest in self.view.guests.by_vmid.values():
            if guest.sid in companions and guest.node != target:
                follower = Migration(self.view, self.jobs, guest, target, returns=self.returns)
                for obstacle in follower.obstacles:
                    yield replace(obstacle, text=f"{guest.sid} follows it, but {obstacle.text}").as_finding()

    def _check_container(self) -> Iterator[Finding]:
        if self.status.is_running and not self.may_restart:
            yield Finding("", f"{self.guest.title} is running, and containers cannot be migrated live", ALLOW_RESTART)
        for name, mount in sorted(self.config.disks.items()):
            if mount.is_path and not mount.shared:
                hint = "Add shared: true to the mount point if the target has the same directory"
                yield Finding("", f"{name} is the directory {mount.source} of {self.guest.node}", hint)

    def _check_vm(self) -> Iterator[Finding]:
        """A stopped VM can take devices with a hardware mapping along."""
        title, target, answer, is_running = self.guest.title, self.target, self._preconditions, self.status.is_running
        # such as that of an ISO image or of a snapshot's memory
        for name in sorted(set(self._objections.get("unavailable_storages") or ()) - set(self._needs.storages)):
            if not self.storage:
                yield self._describe(Obstacle(f"storage {name} is not available on {target}", kind="storage"))
        if devices := self._objections.get("unavailable-resources"):
            yield Finding("node", f"{target} has no device for the hardware mappings of {listed(devices)}")
        mapped = answer.get("mapped-resource-info") or {name: {} for name in answer.get("mapped-resources") or ()}
        if bound := sorted(set(answer.get("local_resources") or ()) - set(mapped)):
            yield Finding("", f"{listed(bound)} of {title} only exists on {self.guest.node}", "Remove it first")
        if fixed := [name for name, one in sorted(mapped.items()) if is_running and not one.get("live-migration")]:
            yield Finding("", f"{listed(fixed)} of {title} cannot be migrated live", "Shut the VM down first")
        replicas = self.view.replication.list_job_targets(self.guest.vmid)
        if is_running and replicas and target not in replicas:
            yield Finding(
                "node", f"{title} is replicated to {listed(replicas)}, and can only be migrated there while it runs"
            )

    def _takes_connections(self) -> bool:
        """Whether the firewall of the new node can learn the connections of a VM, which would be dropped otherwise."""
        try:
            return bool(self.view.api.get(f"/nodes/{self.target}/capabilities/qemu/migration").get("has-dbus-vmstate"))
        except ApiError:
            # before Proxmox VE 9, or not allowed
            return False
