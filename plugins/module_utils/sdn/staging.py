# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pending changes of SDN, the lock, and applying (PVE/API2/Network/SDN.pm of pve-network).

Proxmox applies all pending changes, whoever staged them. Those that the given lists describe count as ours, so that a run
completes what an interrupted one has staged. The global lock (from 9.0 on) is only held to check the pending changes once more
and to apply them. A lock of somebody else is waited for, and only removed if all pending changes are ours, because then it is
from an interrupted run.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..api.connection import Api
from ..core import variables
from ..core.errors import ApiError, ConnectionLost, InputError, ProxmoxError, Timeout
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..definitions.changes import Present, Wanted, lenient, read_present
from ..definitions.kinds import option_name
from ..view.cluster import ClusterView
from . import fabrics, hosts, reloads
from .common import PATH, Row, staged
from .layout import Layout
from .objects import TABLES

WORKERS = ("reloadnetworkall",)
LOCKED = "invalid lock token"
_UNLOCK = "pvesh delete /cluster/sdn/lock --force 1"
# This module holds the lock for milliseconds, others perhaps for some seconds
PATIENCE = 20.0
# For a node that has just gone offline
_NODE_SECONDS = 15.0
_FIRST_WITH_LOCK = (9, 0)
_LEFT = "The changes staged so far are not applied. The next run continues from there."


@dataclass(frozen=True)
class Leftover:
    """An item with pending changes. C(settings): the options in which the staged and the running form differ."""

    kind: str
    key: str
    state: str
    settings: frozenset[str]

    def __str__(self) -> str:
        settings = f" ({', '.join(sorted(self.settings))})" if self.state == "changed" and self.settings else ""
        return f"{TABLES[self.kind].name} '{self.key}' {self.state}{settings}"


class View:
    """The running and the staged configuration at one time."""

    def __init__(self, rows: Mapping[str, Sequence[Row]]) -> None:
        self.rows = rows

    @classmethod
    def read(cls, api: Api, immediate: Collection[str] = ()) -> View:
        """All lists that are staged, and those in C(immediate). The others are empty."""
        rows: dict[str, Sequence[Row]] = dict.fromkeys(TABLES, ())
        for option, table in TABLES.items():
            if not isinstance(table, fabrics.FabricObject) and (not table.immediate or option in immediate):
                rows[option] = list(table.pending(api))
        return cls(rows | (fabrics.read_all(api) if fabrics.Fabric.known_in(api.client.version) else {}))

    def present(self, option: str) -> dict[str, Present]:
        return read_present(TABLES[option], [row for row in map(staged, self.rows[option]) if row])

    def running(self) -> Layout:
        """Return the configuration that was last applied."""
        found = {}
        for option, table in TABLES.items():
            found[option] = read_present(table, [row for row in self.rows[option] if row.get("state") != "new"])
        return layout_of(found)

    def leftovers(self) -> list[Leftover]:
        return [one for option in TABLES for one in self._of(option)]

    def _of(self, option: str) -> Iterator[Leftover]:
        table = TABLES[option]
        for row in self.rows[option]:
            state = str(row.get("state") or "")
            pending = row.get("pending") or {}
            settings = {name for name, value in pending.items() if _differs(option, name, row.get(name), value)}
            # Proxmox considers some equal lists changed
            if state == "changed" and pending and not settings:
                continue
            if state:
                scopes = [row[one.name] for one in table.scope]
                key = table.identity(None, str(row[table.key.name]), scopes)
                yield Leftover(option, key, state, frozenset(map(option_name, settings)))


def layout_of(lists: Mapping[str, Mapping[str, Present]]) -> Layout:
    found = {}
    for option, items in lists.items():
        found[option] = {key: one.config(TABLES[option]) for key, one in items.items()}
    return Layout(found)


def _differs(option: str, name: str, running: Any, pending: Any) -> bool:
    one = next((one for one in TABLES[option].fields if one.name == name), None)
    if one is None or running in (None, "", []) or pending == "deleted":
        return True
    return bool(lenient(one, running) != lenient(one, pending))


class Stage:
    """One run. C(wanted): the items of each list, None if it is not given. C(allowed): also apply the changes of others."""

    def __init__(
        self,
        api: Api,
        state: str,
        wanted: Mapping[str, Sequence[Wanted] | None],
        *,
        allowed: bool,
    ) -> None:
        self.api = api
        self.state = state
        self.allowed = allowed
        self._wanted = {
            option: None if items is None else {item.key: item for item in items} for option, items in wanted.items()
        }
        self.warnings: list[str] = []

    @property
    def locks(self) -> bool:
        return self.api.client.version >= _FIRST_WITH_LOCK

    def others(self, leftovers: Collection[Leftover]) -> list[Leftover]:
        """Those that this run would not have staged."""
        return [one for one in leftovers if not self._ours(one)]

    def _ours(self, one: Leftover) -> bool:
        items = self._wanted.get(one.kind)
        if items is None:
            return False
        if one.key not in items:
            # a WireGuard node loses its peers before it is deleted
            detached = (one.kind, one.state, one.settings) == ("fabric_nodes", "changed", {"peers"})
            return self.state == "overridden" and (one.state == "deleted" or detached)
        item = items[one.key]
        if self.state != "merged" or one.state != "changed" or item.recreate or item.absent:
            return True
        generated = {field.option for field in TABLES[one.kind].fields if field.generated}
        return one.settings <= item.values.keys() | generated

    def refuse(self, others: Sequence[Leftover], done: str = "Nothing was changed.") -> None:
        if others and not self.allowed:
            raise InputError(
                f"SDN has pending changes that are not from this run: {'; '.join(map(str, others))}. {done}",
                hint=f"Apply or revert them first, or set {variables.name('apply_pending')}: true.",
            )

    # -- applying

    def apply(self) -> None:
        """Applies all pending changes, and waits for the nodes. Raises InputError if others have staged some."""
        hosts.refuse_pending(self.api, _LEFT)
        with self._locked() as along:
            self.refuse(self.others(View.read(self.api).leftovers()), _LEFT)
            require_reader()
            upid = self._put(along)
        failed, offline = reloads.failures(self.api, upid) if upid else ([], [])
        if failed:
            raise ProxmoxError("; ".join(failed), hint="Repair the cause. The next run applies SDN again.")
        self.warnings += offline

    @contextlib.contextmanager
    def _locked(self) -> Iterator[dict[str, Any]]:
        """Parameters for the call that releases the lock; if that call is not made, it is released here.

        C(release-lock) has a default in the schema only: without the parameter, Proxmox keeps the lock.
        """
        if not self.locks:
            yield {}
            return
        token = str(self.api.post(f"{PATH}/lock", **{"allow-pending": 1}))
        try:
            yield {"lock-token": token, "release-lock": 1}
        except BaseException as error:
            self._release(token, error)
            raise

    def _release(self, token: str, cause: BaseException) -> None:
        """The call may have released it although its answer was lost, and by now somebody else may hold one."""
        try:
            self.api.client.delete(f"{PATH}/lock", **{"lock-token": token})
        except ProxmoxError as error:
            if isinstance(cause, ProxmoxError) and LOCKED not in error.message:
                still = f"SDN is still locked ({error.message}). To remove the lock: {_UNLOCK}"
                cause.hint = f"{cause.hint} {still}" if cause.hint else still

    def _put(self, along: Mapping[str, Any]) -> str | None:
        try:
            return str(self.api.put(PATH, **along))
        except ConnectionLost as error:
            self.api.finish(WORKERS)
            if not error.maybe_done or View.read(self.api).leftovers():
                raise
            return None

    def lagging(self) -> list[str]:
        """Nodes that have not loaded the running configuration, because they were offline or failed when it was applied.

        A zone counts as available once its file is written, so only the task of a node shows a failed reload.
        """
        rows = self.api.get("/cluster/resources", **({} if self.locks else {"type": "sdn"}))
        suspects = {
            row["node"]
            for row in rows
            if row.get("type") in ("sdn", "network") and row.get("status") in ("pending", "error")
        }
        late = []
        for node in ClusterView(self.api).nodes.online:
            with contextlib.suppress(ApiError, ConnectionLost), self.api.client.limited_to(_NODE_SECONDS):
                if reloads.last_failure(self.api, node) or (node in suspects and self._pending_on(node)):
                    late.append(node)
        return late

    def _pending_on(self, node: str) -> bool:
        """Ask the node itself, because the status in the cluster may be ten seconds old."""
        return any(row["status"] == "pending" for row in self.api.get(f"/nodes/{node}/sdn/zones"))

    # -- when it fails

    def undo(self, *, clean: bool) -> tuple[bool, str]:
        """Rolls back what this run has staged, unless others have changes. C(clean): there were none before.

        Returns whether it did, and a sentence.
        """
        if not clean or not self.locks:
            return False, _LEFT
        try:
            with self._locked() as along:
                if self.others(View.read(self.api).leftovers()):
                    raise InputError("Someone else has made new changes that are pending.")
                self.api.post(f"{PATH}/rollback", **along)
        except ProxmoxError as error:
            return False, f"{_LEFT} The rollback failed: {error}"
        return True, "The changes of this run were rolled back."

    # -- the lock

    def patiently(self, call: Callable[[], Any]) -> Any:
        """Repeats a call as long as somebody else holds the lock."""

        def attempt() -> tuple[bool, Any]:
            try:
                return True, call()
            except ApiError as error:
                if LOCKED not in error.reason:
                    raise
                return False, "locked"

        try:
            return Deadline(PATIENCE).until("the SDN lock", attempt, interval=1.0)
        except Timeout as error:
            leftovers = View.read(self.api).leftovers()
            if not leftovers or self.others(leftovers):
                error.message = f"SDN has been locked by someone else for more than {PATIENCE:g} seconds."
                error.hint = f"If the lock is stale, remove it: {_UNLOCK}"
                raise
        self.api.delete(f"{PATH}/lock", force=1)
        self.warnings.append("Removed the SDN lock of an interrupted run.")
        return call()


class Patient(Api):
    """An Api whose writes wait for the lock of SDN."""

    stage: Stage | None = None

    def post(self, path: str, /, **params: Any) -> Any:
        return self._wait(lambda: super(Patient, self).post(path, **params))

    def put(self, path: str, /, **params: Any) -> Any:
        return self._wait(lambda: super(Patient, self).put(path, **params))

    def delete(self, path: str, /, **params: Any) -> Any:
        return self._wait(lambda: super(Patient, self).delete(path, **params))

    def _wait(self, call: Callable[[], Any]) -> Any:
        return self.stage.patiently(call) if self.stage else call()
