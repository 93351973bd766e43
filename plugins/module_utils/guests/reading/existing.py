# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the guests of one kind, on whatever node they are, with their pending changes."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator

from ...api.connection import Api
from ...control import settling
from ...control.tasks import await_tasks
from ...core.errors import ApiError, Timeout
from ...core.wait import Deadline
from ...guest_config.guest import VM, Guest
from ...guest_config.values import get_table, get_text
from ...view.cluster import ClusterView
from ...view.guests import require_online
from ...view.ha import MOVING
from ...view.tasks import Task
from ..options import lxc_lines
from ..options.definition import GuestDefinition, Values
from .settings import parse_settings

# In a row: why a comparison cannot tell the state of the guest
BUSY = "busy"


def await_or_postpone(api: Api, tasks: Iterable[Task]) -> bool:
    """Return whether the tasks have ended, in whatever way. Only a comparison goes on without them."""
    try:
        for task in tasks:
            await_tasks(api, [task], max(api.deadline(api.patience).left, 0.01))
    except Timeout:
        if not api.only_compares:
            raise
        return False
    return True


def read_guests(
    api: Api,
    definition: GuestDefinition,
    vmids: Collection[str] | None,
    *,
    except_vmids: Collection[str] = (),
    with_lxc_lines: bool = True,
) -> Iterator[Values]:
    """Yield a row for each of these guests, or for all that can be read. The raw lines of a container take a call."""
    view, listed = ClusterView(api), []
    for guest in view.guests.by_vmid.values():
        if guest.kind is definition.kind and guest.vmid not in except_vmids and (vmids is None or guest.vmid in vmids):
            listed.append(guest)
    if vmids is not None:
        require_online(view.nodes, listed)
    reader = _Reader(api, definition, with_lxc_lines=with_lxc_lines)
    for guest in listed:
        if not view.nodes.is_offline(guest.node) and (row := reader.follow_guest(guest)):
            yield row


class _Reader:
    """Asks each node only once which of its guests run, and waits for all starting guests together."""

    def __init__(self, api: Api, definition: GuestDefinition, *, with_lxc_lines: bool) -> None:
        self._api = api
        self._definition = definition
        self._with_lxc_lines = with_lxc_lines
        self._running_by_node: dict[str, set[str]] = {}
        self._starts = Deadline(settling.SECONDS)

    def follow_guest(self, listed: Guest) -> Values | None:
        """Read a guest that may have migrated since it was listed. Return None if it has been removed."""
        try:
            return self._read_guest(listed)
        except ApiError as error:
            if "does not exist" not in error.reason:
                raise
        guest = ClusterView(self._api).guests.by_vmid.get(listed.vmid, listed)
        if guest.kind is not listed.kind or guest.node == listed.node:
            return None
        self._running_by_node.pop(guest.node, None)
        return self.follow_guest(guest)

    def _read_guest(self, listed: Guest) -> Values:
        api, guest, obstacle = self._api, listed, ""
        is_running = self._is_running(guest)
        if not is_running and guest.ha_state in MOVING:
            try:
                guest = settling.until_settled(api, guest, api.deadline(api.patience), started=True)
                is_running = settling.follow(api, guest)[1].has_process
            except Timeout:
                if not api.only_compares:
                    raise
                obstacle = "the HA manager is moving it"
        elif not is_running and guest.will_ha_start:
            guest, status = settling.follow(
                api, settling.until_started_by_ha(api, guest, api.deadline(self._starts.left))
            )
            is_running = status.has_process
        row = {BUSY: obstacle, **self._read_settings(guest)}
        row.update(vmid=guest.vmid, location=guest.node, running=is_running, pool=listed.pool or None)
        if guest.kind is VM:
            _simplify_memory(row)
            _simplify_boot_order(row)
        else:
            self._complete_container(guest, row)
        return row

    def _is_running(self, guest: Guest) -> bool:
        if guest.node not in self._running_by_node:
            running = ClusterView(self._api).guests.list_running_on(guest.node, [guest.kind])
            self._running_by_node[guest.node] = {one.vmid for one in running}
        return guest.vmid in self._running_by_node[guest.node]

    def _read_settings(self, guest: Guest) -> Values:
        """Pending changes count as made. A creation that an earlier run has started is awaited."""
        entries = self._api.get(f"{guest.path}/pending")
        is_created = True
        if any(entry["key"] == "lock" and entry.get("value") in ("create", "clone") for entry in entries):
            is_created = await_or_postpone(self._api, self._list_creating_tasks(guest))
            entries = self._api.get(f"{guest.path}/pending")
        settings, pending = {}, []
        for entry in entries:
            if "pending" in entry or entry.get("delete"):
                pending.append(str(entry["key"]))
            if not entry.get("delete"):
                settings[entry["key"]] = entry.get("pending", entry.get("value"))
        row = {**parse_settings(self._definition, settings), "waiting": pending}
        if not is_created:
            row[BUSY] = "it is still being created"
        return row

    def _list_creating_tasks(self, guest: Guest) -> Iterator[Task]:
        for task in ClusterView(self._api).tasks.list_working(guest.node):
            # the task of a clone has the VMID of its source
            if task.subject == guest.vmid or task.action == "clone":
                yield task

    def _complete_container(self, container: Guest, row: Values) -> None:
        # Proxmox leaves it out for a privileged container
        row.setdefault("unprivileged", 0)
        if not self._with_lxc_lines:
            return
        lines = []
        for line in lxc_lines.read_lines(self._api, container):
            if line.startswith(lxc_lines.PRIVATE):
                get_table(row, "omitted")[line.partition(":")[0]] = "it may hold secrets"
            else:
                lines.append(line)
        if lines:
            row["lxc"] = lines


def _simplify_memory(row: Values) -> None:
    """The option is only the current size. Other keys of the setting stay as they are."""
    pairs = list(filter(None, get_text(row, "memory").split(",")))
    for pair in pairs:
        if re.fullmatch(r"(current=)?\d+", pair):
            row["memory"] = pair.removeprefix("current=")
            pairs.remove(pair)
            get_table(row, "unknown")["memory"] = pairs
            return


def _simplify_boot_order(row: Values) -> None:
    row["stored_boot"] = boot = str(row.pop("boot", "")).strip()
    if order := re.search(r"(?:^|,)(order=[^,]*)", boot):
        row["boot"] = order[1]
    elif boot:
        get_table(row, "omitted")["boot"] = f"'{boot}' is the old form of the boot order"
