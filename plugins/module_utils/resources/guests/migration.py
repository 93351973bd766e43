# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Moving guests to other nodes (PVE/API2/Qemu.pm and PVE/QemuMigrate.pm, PVE/API2/LXC.pm and PVE/LXC/Migrate.pm).

Most refusals only come from the task, when other guests may have moved already. What can be known is asked before.
For a guest in the HA manager, the call only passes the wish on (PVE/HA/Resources/PVEVM.pm).
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ...api.connection import Api
from ...core import wording, workers
from ...core.changes import judge
from ...core.effects import INTERRUPTS, MOVES_DATA
from ...core.errors import ApiError, InputError, ProxmoxError, TaskError, Timeout
from ...core.findings import Finding, listed, missing
from ...core.kinds import read_bool
from ...core.wait import Deadline
from ...guests import identity
from ...guests.cluster_view import ClusterView
from ...guests.storages import INACTIVE_HINT, Storage
from .. import versions
from ..replication import runs
from ..replication.held_targets import HeldTargets
from ..replication.readiness import Readiness
from . import convoy, located, settling
from .actions import Named, named
from .apply import lock_timeouts
from .local_volumes import Transfer
from .placement import Placement
from .reading.cluster import read_cluster

ARGUMENTS: dict[str, Any] = {
    "guests": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "vmid": {"type": "int", "required": True},
            "node": {"type": "str", "required": True},
            "storage": {"type": "str"},
        },
    },
    "node": {"type": "str"},
    "all_of": {"type": "str"},
    "restart": {"type": "bool", "default": False},
    "timeout": {"type": "int", "default": 3600},
    **convoy.ARGUMENTS,
}
_NOT_MOVED = "See 'ha-manager status' and the task log of its node."


@dataclass(frozen=True)
class Move:
    """C(options): parameters of the call besides the target."""

    guest: Named
    options: Mapping[str, Any] = field(default_factory=dict)

    @property
    def target(self) -> str:
        return str(self.guest.item["node"])

    @property
    def live(self) -> bool:
        return not self.options.get("restart")

    def summary(self) -> dict[str, Any]:
        row = self.guest.row
        effects = [MOVES_DATA, *([INTERRUPTS] if self.options.get("restart") else [])]
        values = {"vmid": row["vmid"], "name": row.get("name"), "from": row["node"], "to": self.target}
        return wording.guest(values, "migrate", effects, place=f"to {self.target}")

    def carry_out(self, api: Api, seconds: float) -> None:
        deadline, guest = Deadline(seconds), self.guest
        if not guest.managed:
            self._request(api, guest, deadline)
            return
        # the HA manager may have moved it together with the one before, or is about to
        guest = self._located(api)
        if finished(api, guest, deadline.left):
            guest = self._located(api)
        if guest.row["node"] != self.target:
            settling.until_receptive(api, guest.path, deadline)
            guest = self._located(api)
        if guest.row["node"] != self.target:
            self._request(api, guest, deadline)
        path = settling.until_settled(api, guest.path, deadline, started=True)
        if settling.ha_state(settling.current(api, path)[1]) == "error":
            raise ProxmoxError("the HA manager has failed to start it after the migration.", hint=settling.RECOVERY)
        if (node := self._located(api).row["node"]) != self.target:
            hint = "See the HA rules and the task log."
            raise ProxmoxError(
                f"it has reached {self.target}, but the HA manager has moved it on to {node}.", hint=hint
            )

    def _request(self, api: Api, guest: Named, deadline: Deadline) -> None:
        def arrived() -> tuple[bool, str]:
            nonlocal idle
            row = self._located(api).row
            if row.get("hastate") in settling.MOVING:
                idle = Deadline(settling.SECONDS)
            elif self.guest.managed and row["node"] != self.target and idle.left <= 0:
                # it does not try a requested migration again
                raise ProxmoxError(
                    f"it is still on {row['node']}, and the HA manager is not moving it.", hint=_NOT_MOVED
                )
            return row["node"] == self.target, f"on {row['node']}"

        runs.await_idle(api, guest.row["node"], [guest.vmid], deadline.left)
        runs.between_runs(api, guest.row["node"], guest.vmid, lambda: self._migrate(api, guest, deadline))
        idle = Deadline(settling.SECONDS)
        try:
            deadline.until(f"it to arrive on {self.target}", arrived, interval=1)
        except Timeout as error:
            if self.guest.managed:
                error.hint = f"The HA manager has not migrated it. {_NOT_MOVED}"
            raise

    def _migrate(self, api: Api, guest: Named, deadline: Deadline) -> None:
        """A container is not restarted again for a lock that has timed out."""
        for attempt in range(1, lock_timeouts.ATTEMPTS + 1):
            try:
                api.post_within(deadline.left, f"{guest.path}/migrate", target=self.target, **self.options)
                return
            except TaskError as error:
                if not lock_timeouts.has_timed_out(error):
                    raise
                lock_timeouts.free_logged(api, error.fields["upid"])
                if lock_timeouts.has_only_left_volumes(api, error):
                    return
                repeats = self.live and attempt < lock_timeouts.ATTEMPTS
                if not repeats or self._located(api).row["node"] != guest.row["node"]:
                    raise
            workers.fewer([f"node {self.target}"])

    def _located(self, api: Api) -> Named:
        return Named(api, self.guest.item, located.guests(api)[str(self.guest.vmid)])


def converge(module: Any, api: Api) -> dict[str, Any]:
    seconds, source = module.params["timeout"], module.params["all_of"]
    together = convoy.Convoy(api, module.params)
    cluster = Cluster(api, retry_jobs=not module.check_mode)
    common = {"storage": None, "restart": module.params["restart"]}
    items = [{**common, **item} for item in module.params["guests"]]
    if source is not None:
        items += cluster.spread(source, {item["vmid"] for item in items}, common, seconds)
    found, findings = named(api, items)
    # one that is on its target may be about to leave it
    busy = [guest for guest in found if _away([guest]) or guest.row.get("hastate") in settling.UNSETTLED]
    if [guest for guest in busy if finished(api, guest, seconds)]:
        found, findings = named(api, items)
    moves = []
    for guest in _away(found):
        if reason := cluster.drained.get(guest.item["node"]):
            findings.append(guest.finding("node", reason, "End the maintenance first, or choose another node"))
            continue
        wrong, options = cluster.ask(guest)
        findings += wrong
        moves += [] if any(not one.warning for one in wrong) else [Move(guest, options)]
    judge(module, findings)
    if not module.check_mode:
        together.each(moves, lambda one: one.carry_out(api, seconds))
    return {
        "changed": bool(moves),
        "changes": [one.summary() for one in moves],
        "diff": {
            "before": {one.guest.title: one.guest.row["node"] for one in moves},
            "after": {one.guest.title: one.target for one in moves},
        },
    }


def _away(found: Sequence[Named]) -> list[Named]:
    return [guest for guest in found if guest.row["node"] != guest.item["node"]]


def finished(api: Api, guest: Named, seconds: float) -> bool:
    """Waits for a migration that is under way, such as one of an earlier run. Whether there was any."""
    if settling.ha_state(guest.status) in settling.UNSETTLED:
        settling.until_settled(api, guest.path, Deadline(seconds))
        return True
    if guest.status.get("lock") != "migrate":
        return False
    for task in api.get(f"/nodes/{guest.row['node']}/tasks", source="active", vmid=guest.vmid):
        with contextlib.suppress(TaskError):
            api.client.task(task["upid"], seconds)
    return True


class Cluster:
    """Where guests can go. C(retry_jobs): whether failed replication jobs may be run again to find that out."""

    def __init__(self, api: Api, *, retry_jobs: bool = False) -> None:
        self.api = api
        self.nodes = {str(row["node"]): row["status"] for row in api.get("/nodes")}
        self.storages = {str(row["storage"]): row for row in api.get("/storage")}
        online = [node for node, status in self.nodes.items() if status == "online"]
        self._readiness = Readiness(api, online, retry=retry_jobs)
        self._held = HeldTargets(api)

    @cached_property
    def drained(self) -> Mapping[str, str]:
        return located.drained(self.api)

    @cached_property
    def copies(self) -> Mapping[int, set[str]]:
        """By VMID, the nodes that guests are replicated to."""
        found: dict[int, set[str]] = {}
        for job in self.api.get("/cluster/replication"):
            found.setdefault(int(job["guest"]), set()).add(str(job["target"]))
        return found

    def spread(
        self, node: str, others: Collection[int], common: Mapping[str, Any], seconds: float
    ) -> Iterator[dict[str, Any]]:
        """Items for all guests of a node but C(others). If no node can take a guest, the findings will be those of one."""
        if self.nodes.get(node) != "online":
            known = node in self.nodes
            raise InputError(f"all_of: {f'{node} is offline' if known else missing('node', node, self.nodes)}.")
        rows = self.api.get("/cluster/resources")
        if not Placement(ClusterView.from_resources(rows), [node]).memory:
            raise InputError(f"all_of: no other node than {node} is online.")
        if not any(row.get("node") == node and "vmid" in row for row in rows):
            return
        places = Placement(ClusterView.from_resources(rows), [node, *self.drained])
        if not places.memory:
            raise InputError(f"all_of: no other node can take guests: {'; '.join(self.drained.values())}.")
        for vmid, row in sorted(located.guests(self.api).items(), key=lambda one: int(one[0])):
            item = {**common, "vmid": int(vmid)}
            if row["node"] != node or int(vmid) in others:
                continue
            if (
                finished(self.api, Named(self.api, item, row), seconds)
                and located.guests(self.api)[vmid]["node"] != node
            ):
                continue

            def takes(target: str, row: Any = row, item: Any = item) -> bool:
                wrong, _options = self.ask(Named(self.api, {**item, "node": target}, row))
                return all(one.warning for one in wrong)

            # a new guest has none for some seconds
            memory = int(row.get("maxmem") or 0)
            target = places.choose(memory, (), takes) or places.choose(memory, (), lambda _target: True)
            places.promise(str(target), memory)
            yield {**item, "node": target}

    def left_behind(self, guest: Named) -> list[str]:
        """Storages whose disks would have to be copied to the new node."""
        if guest.item["node"] in self.copies.get(guest.vmid, ()):
            return []
        names = guest.devices.list_data_storages()
        return sorted(name for name in names if not read_bool(self.storages.get(name, {}).get("shared", 0)))

    def ask(self, guest: Named, harmless: Collection[str] = ()) -> tuple[list[Finding], dict[str, Any]]:
        """What stands against a migration, and its options. C(harmless): HA resources that do not block a node."""
        target, storage = guest.item["node"], guest.item["storage"]
        if self.nodes.get(target) != "online":
            known = target in self.nodes
            return [guest.finding("node", f"{target} is offline" if known else missing("node", target, self.nodes))], {}
        if locked := list(guest.locked()):
            return locked, {}
        if guest.managed and guest.status["ha"].get("state") == "error":
            # next_state_error in PVE/HA/Manager.pm
            problem = f"{guest.title} is in the HA state error, in which the HA manager does not move it"
            return [guest.finding("", problem, "See 'Error Recovery' in the manual of the HA manager")], {}
        findings = list(self._of_storage(guest)) if storage is not None else []
        findings += self._inactive_storages(guest)
        findings += self.of_replication(guest)
        if identity.uid(guest.config):
            findings += self.too_old(guest)
        if guest.managed and storage:
            findings.append(guest.finding("storage", "the HA manager cannot change the storage of a guest"))
        if guest.row["type"] == "lxc":
            findings += self._of_container(guest)
            findings += self.of_rules(guest, harmless) if guest.managed else ()
            restart = {"restart": True, "timeout": guest.startup.down} if guest.running else {}
            return findings, {**restart, "target-storage": storage}
        wrong, live = self._of_machine(guest, harmless)
        copies = self.copies.get(guest.vmid, set())
        if guest.running and copies and target not in copies:
            problem = (
                f"{guest.title} is replicated to {listed(sorted(copies))}, and can only be migrated there while it runs"
            )
            wrong.append(guest.finding("node", problem))
        return [*findings, *wrong], {**(live if guest.running else {}), "targetstorage": storage}

    def of_replication(self, guest: Named) -> list[Finding]:
        """What the state of its job to the target says about a migration."""
        if held := self.of_recovery(guest):
            return held
        if guest.vmid not in self.copies:
            return []
        found = self._readiness.findings(guest.row["node"], guest.vmid, guest.item["node"])
        return [one.inside(f"guests[{guest.vmid}]") for one in found]

    def of_recovery(self, guest: Named) -> list[Finding]:
        """Return why an unfinished recovery keeps the guest away from its target."""
        found = self._held.findings(guest.title, guest.vmid, guest.row["node"], guest.item["node"])
        return [one.inside(f"guests[{guest.vmid}]") for one in found]

    def _of_companions(self, guest: Named, answer: Mapping[str, Any]) -> Iterator[Finding]:
        """The HA manager also migrates the guests that a rule keeps with this one."""
        for sid in answer.get("dependent-ha-resources") or ():
            row = located.guests(self.api).get(sid.partition(":")[2])
            if row and row["node"] != guest.item["node"]:
                yield from self.of_recovery(Named(self.api, guest.item, row))

    def too_old(self, guest: Named) -> list[Finding]:
        """For a guest that has an identity, or is about to get one."""
        target = guest.item["node"]
        if (version := versions.of_node(self.api, target)) >= identity.SINCE:
            return []
        problem = f"{target} has Proxmox VE {versions.dotted(version)}, which would erase the identity of {guest.title}"
        return [guest.finding("node", problem, f"Upgrade {target} first")]

    def _of_storage(self, guest: Named) -> Iterator[Finding]:
        name, target = guest.item["storage"], guest.item["node"]
        if name not in self.storages:
            yield guest.finding("storage", missing("storage", name, self.storages))
        elif not self._available(name, target):
            yield guest.finding("storage", f"{name} is not available on {target}")

    @cached_property
    def _view(self) -> ClusterView:
        return read_cluster(self.api)

    def _inactive_storages(self, guest: Named) -> Iterator[Finding]:
        """Proxmox only checks that they are defined for the target."""
        target = guest.item["node"]
        needed = set()
        for name in guest.devices.list_data_storages():
            if not read_bool(self.storages.get(name, {}).get("shared", 0)):
                needed.add(guest.item["storage"] or name)
            elif guest.running:
                needed.add(name)
        for name in sorted(needed):
            if self._view.is_only_elsewhere(target, name):
                yield guest.finding("node", f"storage {name} is not active on {target}", INACTIVE_HINT)

    def _available(self, name: str, node: str) -> bool:
        return Storage(name, self.storages.get(name, {})).is_enabled_on(node)

    def of_rules(self, guest: Named, harmless: Collection[str] = ()) -> list[Finding]:
        """What the rules of the HA manager say about a migration."""
        try:
            answer = self.api.get(f"{guest.path}/migrate", target=guest.item["node"])
        except ApiError as error:
            # for containers, Proxmox VE 8 has no such call
            if error.status != 501:
                raise
            return []
        return [*_of_rules(guest, answer, harmless), *self._of_companions(guest, answer)]

    def _transfer(self, guest: Named) -> Transfer:
        return Transfer(guest, self.storages, has_job=guest.item["node"] in self.copies.get(guest.vmid, ()))

    # -- containers, of whose volumes the API tells nothing beforehand

    def _of_container(self, guest: Named) -> Iterator[Finding]:
        target = guest.item["node"]
        if guest.running and not guest.item["restart"]:
            hint = "Allow it to be restarted on its new node"
            yield guest.finding("", f"{guest.title} is running, and containers cannot be migrated live", hint)
        for name, mount in sorted(guest.devices.disks.items()):
            if mount.is_path and not mount.shared:
                hint = "Add shared: true to the mount point if the target has the same directory"
                yield guest.finding("", f"{name} is the directory {mount.source} of {guest.row['node']}", hint)
            elif mount.storage and not guest.item["storage"] and not self._available(mount.storage, target):
                yield _unavailable(guest, [mount.storage])
        yield from self._transfer(guest).of_container()

    # -- VMs

    def _of_machine(self, guest: Named, harmless: Collection[str]) -> tuple[list[Finding], dict[str, Any]]:
        """Also the options of a live migration."""
        target = guest.item["node"]
        try:
            answer = self.api.get(f"{guest.path}/migrate", target=target)
        except ApiError as error:
            return [guest.finding("", error.reason)], {}
        reasons = answer.get("not_allowed_nodes", {}).get(target) or {}
        disks = answer.get("local_disks") or []
        findings = [*self._of_node(guest, reasons), *_of_devices(guest, answer), *self._transfer(guest).of_vm(disks)]
        findings += _of_rules(guest, answer, harmless)
        findings += self._of_companions(guest, answer)
        copied = any(not read_bool(disk.get("cdrom", 0)) for disk in disks)
        connections = guest.running and answer.get("has-dbus-vmstate") and self._takes_connections(target)
        return findings, {
            "online": True,
            "with-local-disks": copied or None,
            "with-conntrack-state": connections or None,
        }

    def _takes_connections(self, node: str) -> bool:
        """Whether the firewall of the new node can learn the connections of a VM, which would be dropped otherwise."""
        try:
            return bool(self.api.get(f"/nodes/{node}/capabilities/qemu/migration").get("has-dbus-vmstate"))
        except ApiError:
            # before Proxmox VE 9, or not allowed
            return False

    @staticmethod
    def _of_node(guest: Named, reasons: Mapping[str, Any]) -> Iterator[Finding]:
        target = guest.item["node"]
        if (storages := reasons.get("unavailable_storages")) and not guest.item["storage"]:
            yield _unavailable(guest, storages)
        if devices := reasons.get("unavailable-resources"):
            yield guest.finding("node", f"{target} has no device for the hardware mappings of {listed(devices)}")


def _of_rules(guest: Named, answer: Mapping[str, Any], harmless: Collection[str]) -> Iterator[Finding]:
    """The cause node-affinity names the guest itself (PVE/HA/Helpers.pm). The keys for containers have hyphens."""
    target = guest.item["node"]
    reasons = (answer.get("not_allowed_nodes") or answer.get("not-allowed-nodes") or {}).get(target) or {}
    causes = [one for one in reasons.get("blocking-ha-resources") or () if one["sid"] not in harmless]
    if any(one.get("cause") == "node-affinity" for one in causes):
        yield guest.finding("node", f"a node affinity rule keeps {guest.title} on other nodes than {target}")
    if names := sorted({str(one["sid"]) for one in causes if one.get("cause") != "node-affinity"}):
        yield guest.finding("node", f"an HA rule keeps {guest.title} away from {listed(names)} on {target}")
    if others := answer.get("dependent-ha-resources"):
        yield guest.finding("", f"the HA manager also migrates {listed(others)}", warning=True)


def _unavailable(guest: Named, storages: Sequence[str]) -> Finding:
    hint = "Set storage to copy the disks to another one"
    return guest.finding("node", f"storage {listed(storages)} is not available on {guest.item['node']}", hint)


def _of_devices(guest: Named, answer: Mapping[str, Any]) -> Iterator[Finding]:
    """A stopped VM can take devices with a hardware mapping along."""
    mapped = answer.get("mapped-resource-info") or {name: {} for name in answer.get("mapped-resources") or ()}
    bound = sorted(set(answer.get("local_resources") or ()) - set(mapped))
    fixed = [name for name, one in sorted(mapped.items()) if guest.running and not one.get("live-migration")]
    if bound:
        yield guest.finding(
            "", f"{listed(bound)} of {guest.title} only exists on {guest.row['node']}", "Remove it first"
        )
    if fixed:
        yield guest.finding("", f"{listed(fixed)} of {guest.title} cannot be migrated live", "Shut the VM down first")
