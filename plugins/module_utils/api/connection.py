# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Proxmox's API with its tasks awaited, and Ceph's monitors for what the API lacks."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Any, Protocol

from ..core.errors import NotInstalled, ProxmoxError, TaskError
from ..core.wait import Deadline
from .client import Client
from .vm_lock import repeat_while_locked

# How long a comparison waits for all busy guests together. The HA manager needs up to three rounds to start one.
COMPARISON_SECONDS = 40


class Monitors(Protocol):
    """See ceph/connection.py."""

    def command(self, prefix: str, /, **arguments: Any) -> Any:
        pass

    def close(self) -> None:
        pass


class Api:
    """C({node}) in a path is the node that answers. A write that starts a task returns when the task has ended.

    C(writes) counts successful writes. C(on_ceph): whether Ceph is required; C(ceph) is None where this machine has none.
    """

    def __init__(self, client: Client, ceph: Monitors | None = None, *, on_ceph: bool = False) -> None:
        self.client = client
        self.ceph = ceph
        self.product = "Ceph" if on_ceph else client.product.title
        self.writes = 0
        # seconds that a task may take
        self.patience = 600.0
        # the authenticated user or token
        self.user = "root@pam"
        # that user's, if the module got one
        self.password: str | None = None
        # address of a remote API
        self.host: str | None = None
        # further options of the module
        self.options: dict[str, Any] = {}
        # what the API tells only once, for the module's result
        self.results: dict[str, Any] = {}
        # in check mode, what earlier modules of the same run would create or change: resource and identifier
        self.planned: list[tuple[type, str]] = []
        # what earlier modules of the same run have not created, although it is listed: resource and identifier
        self.skipped: set[tuple[type, str]] = set()
        # collects what the modules of this run leave behind, see resources/relations/state.py
        self.forecast: Any = None
        # what the inventory has declared before, see resources/tracking/memory.py
        self.memory: Any = None
        # what it has granted and takes back, see resources/tracking/withdrawal.py
        self.withdrawal: Any = None
        # as C(KIND IDENTITY), the items that a repair leaves alone, because a missing commit has changed them
        self.outdated: Collection[str] = ()
        # findings about values that still differ after the changes, which fail the module at its end
        self.unapplied: list[Any] = []
        # in check mode, the records of applied secrets that a real run would write
        self.unsaved: list[Any] = []
        # the guests that another tool manages, see resources/exclusion.py
        self.exclusion: Any = None
        self.on_ceph = on_ceph
        # whether the run changes nothing
        self.only_compares = False
        self._comparison: Deadline | None = None

    def deadline(self, seconds: float) -> Deadline:
        """Return the deadline of a wait for a guest. In a comparison, all such waits share a short one."""
        if not self.only_compares:
            return Deadline(seconds)
        if self._comparison is None:
            self._comparison = Deadline(COMPARISON_SECONDS)
        return self._comparison.within(seconds)

    @property
    def sees_all(self) -> bool:
        """For any other user or token, Proxmox silently leaves out of a list what it may not use."""
        return self.user == "root@pam"

    @property
    def installed(self) -> bool:
        """Whether Proxmox, or Ceph if it is required, is installed."""
        return self.ceph is not None if self.on_ceph else self.client.installed

    def get(self, path: str, /, **params: Any) -> Any:
        return self.client.get(self._at(path), **params)

    def post(self, path: str, /, **params: Any) -> Any:
        return self._write(self.client.post, path, params, self.patience)

    def post_within(self, seconds: float, path: str, /, **params: Any) -> Any:
        """Post with a time limit for the task other than C(patience)."""
        return self._write(self.client.post, path, params, seconds)

    def put(self, path: str, /, **params: Any) -> Any:
        return self._write(self.client.put, path, params, self.patience)

    def delete(self, path: str, /, **params: Any) -> Any:
        return self._write(self.client.delete, path, params, self.patience)

    def command(self, prefix: str, /, **arguments: Any) -> Any:
        """A command of Ceph's monitors, its answer parsed. Raises CephError."""
        if self.ceph is None:
            raise NotInstalled("Ceph is not configured on this machine.", hint="Run the role pve_ceph first.")
        return self.ceph.command(prefix, **arguments)

    def tell(self, prefix: str, /, **arguments: Any) -> None:
        """A command that changes the cluster."""
        self.command(prefix, **arguments)
        self.writes += 1

    def expected(self, resource: type) -> set[str]:
        """Identifiers of a resource that do not exist yet, but will when the run gets there."""
        return {name for kind, name in self.planned if issubclass(kind, resource)}

    def finish(self, workers: Collection[str]) -> None:
        """Waits for running tasks of these types. Their result does not matter: the state is read afterwards."""
        product = self.client.product
        for row in self.get("/nodes/{node}/tasks", **product.running) if workers else ():
            if row[product.task_type] in workers and not row.get("endtime"):
                try:
                    self.client.task(row["upid"], self.patience)
                except TaskError:
                    continue

    def close(self) -> None:
        self.client.close()
        if self.ceph is not None:
            self.ceph.close()

    def _at(self, path: str) -> str:
        return path.replace("{node}", self.client.node) if "{node}" in path else path

    def _write(self, send: Callable[..., Any], path: str, params: Mapping[str, Any], seconds: float) -> Any:
        def attempt() -> Any:
            answer = send(self._at(path), **params)
            if isinstance(answer, str) and answer.startswith("UPID:"):
                self.client.task(answer, seconds)
            return answer

        answer = repeat_while_locked(attempt)
        self.writes += 1
        return answer


def failure_reason(error: ProxmoxError) -> str:
    """Why a call failed, as Proxmox or Ceph put it."""
    details = [f"{name}: {text}" for name, text in sorted(getattr(error, "errors", {}).items())]
    return "; ".join([str(getattr(error, "reason", "") or getattr(error, "sentence", "")), *details])
