# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which guests a run rebuilds, and what they lose. Nothing here changes anything."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection
from dataclasses import replace
from functools import cached_property

from ...api.connection import Api
from ...core.findings import Finding
from ...definitions.changes import Present, Wanted, read_present
from ...guest_config.guest import Guest
from ...guest_config.options import GuestOptions, parse_options
from ...guest_config.values import get_text
from ...resources.records import Build, Records
from ...view import volume_users
from ...view.cluster import ClusterView
from ...view.tasks import Task
from ..options.rebuild_time import OPTION, format_time, parse_request, suggest_request
from ..options.slot_choice import find_actual_slots
from ..planning.request import GuestRequest
from ..reading.existing import BUSY, await_or_postpone, read_guests
from ..reading.settings import GuestState
from .attachments import Attachments, Ties
from .journal import Entry, Rebuild
from .origins import list_marks


class Selection:
    """C(rebuilds) are by VMID, and so are the reasons why a comparison leaves C(busy) guests out.

    C(findings) are about requests that lead to no rebuild.
    """

    def __init__(self, request: GuestRequest, api: Api, journal: Records, warn: Callable[[str], None]) -> None:
        self._request = request
        self._definition = request.definition
        self._api = api
        self._journal = journal
        self._warn = warn
        self._builds = Records(api, "guests")
        self.rebuilds: dict[str, Rebuild] = {}
        self.busy: dict[str, str] = {}
        self.findings: list[Finding] = []

    def select_guests(self) -> None:
        begun = self._journal.names()
        items = self._list_candidates(begun)
        if not items:
            return
        entries = {item.key: Entry.read(self._journal, item.key) for item in items if item.key in begun}
        for vmid, entry in entries.items():
            if entry.node in self._online_nodes and not await_or_postpone(
                self._api, self._list_tasks(entry.node, vmid)
            ):
                self.busy[vmid] = "a task is working on it"
        vmids = [item.key for item in items]
        rows = read_guests(self._api, self._definition, vmids, with_lxc_lines=self._request.needs_lxc_lines)
        present = read_present(self._definition, rows)
        for item in items:
            self._select_guest(item, entries.get(item.key), present.get(item.key))

    def _select_guest(self, item: Wanted, entry: Entry | None, guest: Present | None) -> None:
        if guest and guest.raw[BUSY]:
            self.busy[item.key] = guest.raw[BUSY]
        if item.key in self.busy:
            return
        if entry and entry.kind == self._definition.kind.type:
            self.rebuilds[item.key] = self._resume_rebuild(item, entry, guest)
        elif guest and self._is_due(item, guest):
            self.rebuilds[item.key] = self._begin_rebuild(item, guest)

    def _list_candidates(self, begun: Collection[str]) -> list[Wanted]:
        """Return the items with an open request or an unfinished rebuild, unless this run has to skip them."""
        items = []
        for item in self._request.items:
            if not self._definition.gone(item.values) and (self._has_open_request(item) or item.key in begun):
                items.append(item)
        postponed = self._definition.postponed(self._api, items)
        return [item for item in items if item.key not in postponed]

    def _has_open_request(self, item: Wanted) -> bool:
        """Return whether an item has a request that is newer than the one that its guest was built with."""
        moment = _get_request(item)
        if not moment:
            return False
        if moment > time.time():
            problem = f"{format_time(moment)} UTC is in the future"
            self.findings.append(item.finding(OPTION, problem, f"Set {suggest_request()}"))
            return False
        if not self._journal.available:
            problem, hint = (
                "ignored, because the API cannot rebuild a guest",
                "Run the task as root on a node, without api_host",
            )
            self.findings.append(item.finding(OPTION, problem, hint, warning=True))
            return False
        return moment > Build.read(self._builds, item.key).request

    def _is_due(self, item: Wanted, guest: Present) -> bool:
        """It takes proof that the guest is older than the request. Whatever creates a guest writes its configuration."""
        build = Build.read(self._builds, item.key)
        if build.time and set(build.marks).intersection(list_marks(guest)):
            moment, reason = build.time, "it was built"
        else:
            moment, reason = self._find_last_change(guest), "its age is unknown, and its configuration was written"
        if moment < _get_request(item):
            return True
        problem = f"the {self._definition.name} is not rebuilt, because {reason} at {format_time(moment)} UTC"
        hint = "To rebuild it, set a later time. Otherwise, remove this key"
        self.findings.append(item.finding(OPTION, problem, hint, warning=True))
        return False

    def _locate(self, guest: Present) -> Guest:
        return Guest(guest.key, self._definition.kind, GuestState.from_row(guest.raw).node)

    def _find_last_change(self, guest: Present) -> int:
        if status := self._journal.machine.lstat(self._locate(guest).config_file):
            return int(status.st_mtime)
        return int(time.time())

    def _begin_rebuild(self, item: Wanted, present: Present) -> Rebuild:
        guest, old, view = self._locate(present), parse_options(present.values), ClusterView(self._api)
        ties = Attachments(self._api, self._journal.machine, guest.kind.type, guest.vmid, self._warn).read(present)
        _adapt_interfaces(ties, parse_options(item.values), old)
        entry = Entry(
            kind=guest.kind.type,
            name=old.name,
            node=guest.node,
            running=bool(old.running),
            template=bool(old.template),
            marks=list_marks(present),
            ties=ties,
            since=int(time.time()),
            request=_get_request(item),
        )
        volumes = volume_users.list_owned_volumes(view, guest)
        snapshots = view.guests.list_snapshots(guest)
        clones = volume_users.list_linked_clones(view, guest.node, volumes)
        return Rebuild(item, entry, present, volumes=volumes, snapshots=snapshots, clones=clones)

    def _resume_rebuild(self, item: Wanted, entry: Entry, guest: Present | None) -> Rebuild:
        wanted = parse_options(item.values)
        if entry.name and wanted.name not in ("", entry.name) and not wanted.rename:
            hint = f"Complete it, or give it up by removing {self._journal.path(item.key)}"
            self.findings.append(item.finding("vmid", f"belongs to the unfinished rebuild of {entry.name}", hint))
        if guest is None:
            return Rebuild(item, replace(entry, node=self._choose_node(item, entry)))
        tasks = self._list_successful_tasks(entry, self._locate(guest))
        # the run was killed during the removal, so this is neither the old guest nor the new one
        is_lost = not entry.removed and not tasks.isdisjoint(("qmdestroy", "vzdestroy"))
        if _get_request(item) > entry.request:
            return self._restart_rebuild(item, entry, guest, untied=is_lost)
        if is_lost or not tasks.isdisjoint(("qmrestore", "vzrestore")):
            problem = f"the {self._definition.name} is kept, because it was restored or replaced during its rebuild"
            self.findings.append(item.finding(OPTION, problem, "To rebuild it, set a later time", warning=True))
            return Rebuild(item, replace(entry, untied=entry.untied or is_lost), withdrawn=True, restored=True)
        if entry.removed:
            return Rebuild(item, entry)
        # a removal whose task has died leaves an empty configuration
        is_stub = not GuestState.from_row(guest.raw).devices.settings
        if _get_request(item) < entry.request or not (is_stub or list_marks(guest) == entry.marks):
            return Rebuild(item, entry, withdrawn=True)
        return self._restart_rebuild(item, entry, guest, untied=is_stub)

    def _restart_rebuild(self, item: Wanted, earlier: Entry, guest: Present, *, untied: bool) -> Rebuild:
        """Read the guest anew, and add what an earlier run has taken from it. C(untied): that is everything."""
        rebuild = self._begin_rebuild(item, guest)
        entry = rebuild.entry
        entry.name, entry.running = entry.name or earlier.name, earlier.running
        if untied or earlier.untied:
            entry.ties, entry.template, entry.untied = earlier.ties, earlier.template, True
            return rebuild
        entry.ties.ha = earlier.ties.ha or entry.ties.ha
        jobs = {job["id"]: job for job in (*entry.ties.replication, *earlier.ties.replication)}
        entry.ties.replication = list(jobs.values())
        return rebuild

    def _choose_node(self, item: Wanted, entry: Entry) -> str:
        """A guest that is already destroyed may leave a node that has failed."""
        if entry.node in self._online_nodes:
            return entry.node
        node = get_text(item.values, "node")
        if node not in self._online_nodes:
            problem = f"its rebuild has begun on {entry.node}, which is offline"
            self.findings.append(item.finding("node", problem, "Start that node, or set another one"))
        return node or entry.node

    @cached_property
    def _online_nodes(self) -> set[str]:
        return set(ClusterView(self._api).nodes.online)

    def _list_successful_tasks(self, entry: Entry, guest: Guest) -> set[str]:
        """Return the types of the guest's tasks that have succeeded since its rebuild began."""
        types: set[str] = set()
        for node in self._online_nodes & {entry.node, guest.node}:
            tasks = ClusterView(self._api).tasks.list_all(node, vmid=guest.vmid, since=entry.since, limit=9999)
            types.update(task.type for task in tasks if task.has_succeeded)
        return types

    def _list_tasks(self, node: str, vmid: str) -> list[Task]:
        """The task of a killed run goes on. The state tells how it has ended."""
        tasks = ClusterView(self._api).tasks.list_working(node, vmid=vmid)
        return [task for task in tasks if task.type in self._definition.workers]


def _get_request(item: Wanted) -> int:
    return parse_request(get_text(item.values, OPTION))


def _adapt_interfaces(ties: Ties, wanted: GuestOptions, old: GuestOptions) -> None:
    """The first interface of the item stands for the first one of the old guest, and what the item sets wins."""
    for slot, actual in find_actual_slots(wanted, old).items():
        if actual in ties.macs:
            ties.macs[slot] = ties.macs.pop(actual)
        if actual in ties.filtered:
            ties.filtered[slot] = ties.filtered.pop(actual)
    for slot, nic in wanted.nics.items():
        is_default = f"networks.{slot}.firewall" in wanted.create_only
        # a default for new guests may switch the filter on, but not off
        if "firewall" in nic.keys and not (is_default and ties.filtered.get(slot)):
            ties.filtered.pop(slot, None)
    stated = wanted.list_mac_addresses()
    ties.macs = {slot: mac for slot, mac in ties.macs.items() if mac not in stated.values()} | stated
