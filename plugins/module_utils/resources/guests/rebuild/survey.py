# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which guests a run rebuilds, and what they lose. Nothing here changes anything."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from functools import cached_property

from ....api.connection import Api
from ....core.changes import Present, Wanted, read_present
from ....core.errors import TaskError
from ....core.findings import Finding
from ... import linked_clones
from .. import hardware, origins, owned_volumes
from ..goal import GuestGoal
from ..records import Build, Records
from . import request
from .journal import Entry, Rebuild
from .ties import TiedGuest


class Survey:
    """C(findings): about requests that lead to no rebuild."""

    def __init__(self, guest: GuestGoal, api: Api, warn: Callable[[str], None]) -> None:
        self._guest = guest
        self._api = api
        self._warn = warn
        self._builds = Records(api, "guests")
        self.journal = Records(api, "rebuilds")
        self.findings: list[Finding] = []

    def tied(self, vmid: str) -> TiedGuest:
        return TiedGuest(self._api, self.journal.machine, self._guest.type, vmid, self._warn)

    def rebuilds(self, wanted: Sequence[Wanted]) -> dict[str, Rebuild]:
        self.findings = []
        begun = self.journal.names()
        items = self._candidates(wanted, begun)
        if not items:
            return {}
        entries = {}
        for item in items:
            if item.key in begun:
                entries[item.key] = Entry.read(self.journal, item.key)
        for vmid, entry in entries.items():
            if entry.node in self._online:
                self._await_tasks(entry.node, vmid)
        present = read_present(self._guest, self._guest.named(self._api, [item.key for item in items]))
        found = {}
        for item in items:
            guest = present.get(item.key)
            if item.key in self._guest.busy:
                continue
            if item.key in entries and entries[item.key].kind == self._guest.type:
                found[item.key] = self._resumed(item, entries[item.key], guest)
            elif guest and self._is_due(item, guest):
                found[item.key] = self._begun(item, guest)
        return found

    def _candidates(self, wanted: Sequence[Wanted], begun: Collection[str]) -> list[Wanted]:
        """Return the items with an open request or an unfinished rebuild, unless this run has to skip them."""
        items = []
        for item in wanted:
            if self._guest.gone(item.values):
                continue
            if self._is_open(item) or item.key in begun:
                items.append(item)
        if not items:
            return []
        later = self._guest.postponed(self._api, items)
        return [item for item in items if item.key not in later]

    def _is_open(self, item: Wanted) -> bool:
        """Return whether an item has a request that is newer than the one that its guest was built with."""
        moment = request.seconds(item.values)
        if not moment:
            return False
        if moment > time.time():
            problem = f"{request.text(moment)} UTC is in the future"
            self.findings.append(item.finding(request.OPTION, problem, f"Set {request.renewal()}"))
            return False
        if not self.journal.available:
            hint = "Run the task as root on a node, without api_host"
            self.findings.append(
                item.finding(request.OPTION, "ignored, because the API cannot rebuild a guest", hint, warning=True)
            )
            return False
        return moment > Build.read(self._builds, item.key).request

    def _is_due(self, item: Wanted, guest: Present) -> bool:
        """It takes proof that the guest is older than the request. Whatever creates a guest writes its configuration."""
        build = Build.read(self._builds, item.key)
        if build.time and set(build.marks).intersection(origins.marks(guest)):
            moment, reason = build.time, "it was built"
        else:
            moment, reason = self._last_change(guest), "its age is unknown, and its configuration was written"
        if moment < request.seconds(item.values):
            return True
        problem = f"the {self._guest.name} is not rebuilt, because {reason} at {request.text(moment)} UTC"
        hint = "To rebuild it, set a later time. Otherwise, remove this key"
        self.findings.append(item.finding(request.OPTION, problem, hint, warning=True))
        return False

    def _last_change(self, guest: Present) -> int:
        directory = "lxc" if self._guest.type == "lxc" else "qemu-server"
        status = self.journal.machine.lstat(f"/etc/pve/nodes/{guest.raw['location']}/{directory}/{guest.key}.conf")
        return int(status.st_mtime if status else time.time())

    def _begun(self, item: Wanted, guest: Present) -> Rebuild:
        ties = self.tied(item.key).read(guest)
        # the first interface of the item stands for the first one of the old guest
        for slot, actual in hardware.actual_slots(item.values, guest.values).items():
            if actual in ties.macs:
                ties.macs[slot] = ties.macs.pop(actual)
            if actual in ties.filtered:
                ties.filtered[slot] = ties.filtered.pop(actual)
        for slot, network in (item.values.get("networks") or {}).items():
            is_default = f"networks.{slot}.firewall" in (item.values.get("create_only") or ())
            # a default for new guests may switch the filter on, but not off
            if "firewall" in (network or {}) and not (is_default and ties.filtered.get(slot)):
                ties.filtered.pop(slot, None)
        stated = origins.mac_addresses(item.values)
        ties.macs = {slot: mac for slot, mac in ties.macs.items() if mac not in stated.values()} | stated
        entry = Entry(
            kind=self._guest.type,
            name=guest.values.get(self._guest.title, ""),
            node=guest.raw["location"],
            running=guest.raw["running"],
            template=bool(guest.values.get("template")),
            marks=origins.marks(guest),
            ties=ties,
            since=int(time.time()),
            request=request.seconds(item.values),
        )
        path = f"/nodes/{entry.node}/{entry.kind}/{item.key}"
        rebuild = Rebuild(item, entry, guest, volumes=owned_volumes.owned(self._api, path, item.key))
        rebuild.snapshots = sorted(row["name"] for row in self._api.get(f"{path}/snapshot") if row["name"] != "current")
        rebuild.clones = linked_clones.of_template(self._api, entry.node, rebuild.volumes)
        return rebuild

    def _resumed(self, item: Wanted, entry: Entry, guest: Present | None) -> Rebuild:
        renamed = entry.name and item.values.get(self._guest.title, entry.name) != entry.name
        if renamed and not item.values.get("rename"):
            hint = f"Complete it, or give it up by removing {self.journal.path(item.key)}"
            self.findings.append(item.finding("vmid", f"belongs to the unfinished rebuild of {entry.name}", hint))
        if guest is None:
            return Rebuild(item, replace(entry, node=self._new_node(item, entry)))
        moment, tasks = request.seconds(item.values), self._tasks_since(entry, guest)
        # the run was killed during the removal, so this is neither the old guest nor the new one
        lost = not entry.removed and not tasks.isdisjoint(("qmdestroy", "vzdestroy"))
        if moment > entry.request:
            return self._again(item, entry, guest, untied=lost)
        if not tasks.isdisjoint(("qmrestore", "vzrestore")) or lost:
            problem = f"the {self._guest.name} is kept, because it was restored or replaced during its rebuild"
            self.findings.append(item.finding(request.OPTION, problem, "To rebuild it, set a later time", warning=True))
            return Rebuild(item, replace(entry, untied=entry.untied or lost), withdrawn=True, restored=True)
        if entry.removed:
            return Rebuild(item, entry)
        # a removal whose task has died leaves an empty configuration
        is_stub = not guest.raw["texts"]
        if moment < entry.request or not (is_stub or origins.marks(guest) == entry.marks):
            return Rebuild(item, entry, withdrawn=True)
        return self._again(item, entry, guest, untied=is_stub)

    def _again(self, item: Wanted, entry: Entry, guest: Present, *, untied: bool) -> Rebuild:
        """Read the guest anew, and add what an earlier run has taken from it. C(untied): that is everything."""
        rebuild = self._begun(item, guest)
        now = rebuild.entry
        now.name, now.running = now.name or entry.name, entry.running
        if untied or entry.untied:
            now.ties, now.template, now.untied = entry.ties, entry.template, True
            return rebuild
        now.ties.ha = entry.ties.ha or now.ties.ha
        jobs = {job["id"]: job for job in (*now.ties.replication, *entry.ties.replication)}
        now.ties.replication = list(jobs.values())
        return rebuild

    def _new_node(self, item: Wanted, entry: Entry) -> str:
        """A guest that is already destroyed may leave a node that has failed."""
        if entry.node in self._online:
            return entry.node
        if item.values.get("node") not in self._online:
            problem = f"its rebuild has begun on {entry.node}, which is offline"
            self.findings.append(item.finding("node", problem, "Start that node, or set another one"))
        return str(item.values.get("node"))

    @cached_property
    def _online(self) -> set[str]:
        return {row["node"] for row in self._api.get("/nodes") if row["status"] != "offline"}

    def _tasks_since(self, entry: Entry, guest: Present) -> set[str]:
        """Return the types of the guest's tasks that have succeeded since its rebuild began."""
        found = set()
        for node in self._online & {entry.node, guest.raw["location"]}:
            for task in self._api.get(
                f"/nodes/{node}/tasks", source="all", vmid=guest.key, since=entry.since, limit=9999
            ):
                if str(task.get("status")).startswith(("OK", "WARNINGS")):
                    found.add(task["type"])
        return found

    def _await_tasks(self, node: str, vmid: str) -> None:
        """The task of a killed run goes on. The state tells how it has ended."""
        for task in self._api.get(f"/nodes/{node}/tasks", source="active", vmid=vmid):
            if task["type"] in self._guest.workers and not task.get("endtime"):
                with (
                    contextlib.suppress(TaskError),
                    self._guest.unless_busy(self._api, vmid, "a task is working on it"),
                ):
                    self._api.client.task(task["upid"], self._api.deadline(self._api.patience).left)
