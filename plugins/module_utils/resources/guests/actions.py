# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What modules share that do something with a list of guests."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ...api import guest_locks
from ...api.connection import Api, failure_reason
from ...core.errors import ProxmoxError
from ...core.findings import Finding, missing
from ...core.history import recording
from ...guests.config import Section
from ...guests.startup import Startup
from . import located


@dataclass(frozen=True)
class Named:
    """An item of the option C(guests), and the guest that it names: its row of GET /cluster/resources."""

    api: Api
    item: Mapping[str, Any]
    row: Mapping[str, Any]

    @property
    def vmid(self) -> int:
        return int(self.row["vmid"])

    @property
    def path(self) -> str:
        return located.path(self.row)

    @property
    def title(self) -> str:
        return located.title(self.row)

    @cached_property
    def status(self) -> Mapping[str, Any]:
        return dict(self.api.get(f"{self.path}/status/current"))

    @cached_property
    def config(self) -> Mapping[str, Any]:
        return dict(self.api.get(f"{self.path}/config"))

    @cached_property
    def devices(self) -> Section:
        return Section.from_answer(self.config)

    @property
    def startup(self) -> Startup:
        return Startup.read(self.config.get("startup"))

    @property
    def running(self) -> bool:
        return guest_locks.runs(self.status)

    @property
    def managed(self) -> bool:
        """Whether the HA manager decides where it runs."""
        return bool((self.status.get("ha") or {}).get("managed"))

    def finding(self, option: str, problem: str, hint: str = "", **more: Any) -> Finding:
        return Finding(option, problem, hint, **more).inside(f"guests[{self.vmid}]")

    def locked(self) -> Iterator[Finding]:
        if lock := self.status.get("lock"):
            hint = f"Wait until its task has ended. If none is running, remove the lock with '{self._tool} unlock {self.vmid}'"
            yield self.finding("", f"{self.title} is locked ({lock})", hint)

    @property
    def _tool(self) -> str:
        return "pct" if self.row["type"] == "lxc" else "qm"


def named(api: Api, items: Sequence[Mapping[str, Any]]) -> tuple[list[Named], list[Finding]]:
    """The guests that can be asked, and what is wrong with the other items."""
    wanted = [str(item["vmid"]) for item in items]
    known = located.guests(api)
    away = located.offline(api, [row for vmid, row in known.items() if vmid in wanted])
    found, findings = [], []
    for number, (vmid, item) in enumerate(zip(wanted, items, strict=True)):
        where, row = f"guests[{vmid}]", known.get(vmid)
        if vmid in wanted[:number]:
            findings.append(Finding(where, "listed twice"))
        elif row is None:
            findings.append(Finding(where, missing("guest", vmid, known), pending=True))
        elif row in away:
            findings.append(Finding(where, f"{located.title(row)} is on the node {row['node']}, which is offline"))
        else:
            found.append(Named(api, item, row))
    return found, findings


def each(work: Sequence[Any], do: Callable[[Any], None]) -> None:
    """Calls C(do) with one after another. An error says which guest it was, and what has been done before."""
    done: list[dict[str, Any]] = []
    for one in work:
        try:
            with recording.making_entry(one.summary()):
                do(one)
        except ProxmoxError as error:
            reason = failure_reason(error) or error.message
            error.message = f"{one.guest.title}: {reason}"
            error.fields.update(changed=bool(done), changes=done)
            raise
        done.append(one.summary())
