# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the guests of one kind, on whatever node they are, with their pending changes."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from ....api import guest_locks
from ....api.connection import Api
from ....core.errors import ApiError, ProxmoxError, TaskError, Timeout
from ....core.wait import Deadline
from ....guests.guest import VM, Guest, GuestKind
from ....guests.values import get_table, get_text
from .. import located, settling
from ..options import lxc_lines
from ..options.definition import GuestDefinition, Values
from .settings import parse_settings

# In a row: why a comparison cannot tell the state of the guest
BUSY = "busy"


def list_guest_rows(api: Api, kind: GuestKind) -> list[Mapping[str, object]]:
    return [row for row in api.get("/cluster/resources", type="vm") if row["type"] == kind.type]


def describe_offline_guest(guest: Guest) -> str:
    return f"{guest.kind.noun} {guest.vmid} is on the node {guest.node}, which is offline"


def describe_offline_guests(api: Api, rows: list[Mapping[str, object]]) -> list[str]:
    return [describe_offline_guest(Guest.from_row(row)) for row in located.offline(api, rows)]


def await_tasks(api: Api, upids: Iterable[str]) -> bool:
    """Return whether the tasks have ended, in whatever way. Only a comparison goes on without them."""
    have_ended = True
    for upid in upids:
        try:
            with contextlib.suppress(TaskError):
                api.client.task(upid, api.deadline(api.patience).left)
        except Timeout:
            if not api.only_compares:
                raise
            have_ended = False
    return have_ended


def read_guests(
    api: Api,
    definition: GuestDefinition,
    vmids: Collection[str] | None,
    *,
    except_vmids: Collection[str] = (),
    with_lxc_lines: bool = True,
) -> Iterator[Values]:
    """Yield a row for each of these guests, or for all that can be read. The raw lines of a container take a call."""
    rows = []
    for row in list_guest_rows(api, definition.kind):
        vmid = get_text(row, "vmid")
        if vmid not in except_vmids and (vmids is None or vmid in vmids):
            rows.append(row)
    offline_rows = located.offline(api, rows)
    if offline_rows and vmids is not None:
        problems = "; ".join(describe_offline_guests(api, rows))
        raise ProxmoxError(f"{problems}. Nothing was changed.", hint="Start the node, or leave its guests out.")
    reader = _Reader(api, definition, with_lxc_lines=with_lxc_lines)
    for row in rows:
        if row not in offline_rows and (guest := reader.follow_guest(row)):
            yield guest


class _Reader:
    """Asks each node only once which of its guests run, and waits for all starting guests together."""

    def __init__(self, api: Api, definition: GuestDefinition, *, with_lxc_lines: bool) -> None:
        self._api = api
        self._definition = definition
        self._with_lxc_lines = with_lxc_lines
        self._running_by_node: dict[str, set[str]] = {}
        self._starts = Deadline(settling.SECONDS)

    def follow_guest(self, listed: Mapping[str, object]) -> Values | None:
        """Read a guest that may have migrated since it was listed. Return None if it has been removed."""
        try:
            return self._read_guest(listed)
        except ApiError as error:
            if "does not exist" not in error.reason:
                raise
        for row in list_guest_rows(self._api, self._definition.kind):
            if row["vmid"] == listed["vmid"] and row["node"] != listed["node"]:
                self._running_by_node.pop(get_text(row, "node"), None)
                return self.follow_guest(row)
        return None

    def _read_guest(self, listed: Mapping[str, object]) -> Values:
        guest, obstacle = Guest.from_row(listed), ""
        node, is_running = guest.node, self._is_running(guest)
        if not is_running and listed.get("hastate") in settling.MOVING:
            try:
                node, is_running = settling.after_move(self._api, guest.path)
            except Timeout:
                if not self._api.only_compares:
                    raise
                obstacle = "the HA manager is moving it"
        elif not is_running and settling.will_start(listed):
            node, is_running = settling.after_start(self._api, guest.path, self._api.deadline(self._starts.left))
        guest = replace(guest, node=node)
        row = {BUSY: obstacle, **self._read_settings(guest)}
        row.update(vmid=guest.vmid, location=node, running=is_running, pool=listed.get("pool"))
        if guest.kind is VM:
            _simplify_memory(row)
            _simplify_boot_order(row)
        else:
            self._complete_container(guest, row)
        return row

    def _is_running(self, guest: Guest) -> bool:
        if guest.node not in self._running_by_node:
            rows = guest_locks.listed_as_running(self._api.client, guest.node, guest.kind.type)
            self._running_by_node[guest.node] = {str(row["vmid"]) for row in rows}
        return guest.vmid in self._running_by_node[guest.node]

    def _read_settings(self, guest: Guest) -> Values:
        """Pending changes count as made. A creation that an earlier run has started is awaited."""
        entries = self._api.get(f"{guest.path}/pending")
        is_created = True
        if any(entry["key"] == "lock" and entry.get("value") in ("create", "clone") for entry in entries):
            is_created = await_tasks(self._api, self._list_creating_tasks(guest))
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

    def _list_creating_tasks(self, guest: Guest) -> Iterator[str]:
        for task in self._api.get(f"/nodes/{guest.node}/tasks", source="active"):
            # the task of a clone has the VMID of its source
            if not task.get("endtime") and (task["id"] == guest.vmid or task["type"] in ("qmclone", "vzclone")):
                yield task["upid"]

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
