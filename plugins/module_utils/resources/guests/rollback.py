# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rolling guests back to a snapshot (snapshot_rollback of PVE/AbstractConfig.pm in pve-guest-common).

Proxmox stops a running guest for it, and only starts it again if the snapshot has its RAM.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...api.connection import Api
from ...core import wording
from ...core.changes import judge
from ...core.effects import DESTROYS, INTERRUPTS
from ...core.findings import Finding, listed, missing
from ...guests import storage_types
from ...guests.config import Section
from ..replication import runs
from .actions import Named, each, named
from .rollback_start import await_start

ARGUMENTS: dict[str, Any] = {
    "guests": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "vmid": {"type": "int", "required": True},
            "snapshot": {"type": "str", "required": True},
            "start": {"type": "bool"},
        },
    },
    "snapshot": {"type": "str"},
    "allow_rollback": {"type": "list", "elements": "str", "default": []},
}
# What is no setting, is made anew, or is secret
_LEFT_OUT = re.compile(
    r"digest|description|lock|parent|snaptime|vmstate|vmgenid|running.*|unused\d+|cipassword|lxc", re.ASCII
)


@dataclass(frozen=True)
class Rollback:
    """C(before) and C(after): settings that differ."""

    guest: Named
    start: bool
    before: Mapping[str, Any]
    after: Mapping[str, Any]

    def summary(self) -> dict[str, Any]:
        row = self.guest.row
        effects = [DESTROYS, *([INTERRUPTS] if self.guest.running else [])]
        values = {"vmid": row["vmid"], "name": row.get("name"), "snapshot": self.guest.item["snapshot"]}
        return wording.guest(values, "roll back", effects)

    def carry_out(self, api: Api, warn: Callable[[str], None]) -> None:
        node, vmid = self.guest.row["node"], self.guest.vmid
        path = f"{self.guest.path}/snapshot/{self.guest.item['snapshot']}/rollback"
        upid = runs.between_runs(api, node, vmid, lambda: api.post(path, start=self.start or None))
        if self.start and (reason := await_start(api, upid)):
            warn(f"{self.guest.title} was rolled back, but has not started: {reason}")
        for text in runs.catch_up(api, node, vmid):
            warn(text)


def converge(module: Any, api: Api) -> dict[str, Any]:
    found, findings = named(api, module.params["guests"])
    storages: dict[str, Mapping[str, Any]] = {}
    if found:
        storages = {str(row["storage"]): row for row in api.get("/storage")}
    ready = []
    for guest in found:
        wrong = list(_problems(api, guest, module.params["allow_rollback"], storages))
        findings += wrong
        ready += [] if wrong else [guest]
    judge(module, findings)
    work = [_plan(api, guest) for guest in ready]
    if not module.check_mode:
        each(work, lambda one: one.carry_out(api, module.warn))
    return {
        "changed": bool(work),
        "changes": [one.summary() for one in work],
        "diff": {
            "before": {one.guest.title: one.before for one in work},
            "after": {one.guest.title: one.after for one in work},
        },
    }


def _problems(
    api: Api, guest: Named, allow: Collection[str], storages: Mapping[str, Mapping[str, Any]]
) -> Iterator[Finding]:
    name = guest.item["snapshot"]
    times = {row["name"]: row["snaptime"] for row in api.get(f"{guest.path}/snapshot") if row["name"] != "current"}
    if name not in times:
        yield guest.finding("snapshot", missing("snapshot", name, times), pending=True)
        return
    yield from guest.locked()
    # the list of guests is some seconds behind
    word = f"{guest.vmid} {guest.status.get('name', '')}".strip()
    if word not in allow:
        problem = f"everything that {guest.title} has written since the snapshot would be lost"
        yield guest.finding("", problem, f"To roll back, set allow_rollback: ['{word}']")
    later = [other for other, time in times.items() if time > times[name]]
    if blocking := _in_the_way(api, guest, later, storages):
        problem = f"its storage only rolls back to the latest snapshot, and {listed(blocking)} is later"
        yield guest.finding("snapshot", problem, "Remove later snapshots first")


def _in_the_way(api: Api, guest: Named, later: Sequence[str], storages: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Later snapshots of the same volumes, where storages cannot skip them (volume_rollback_is_possible)."""
    volumes = {
        volume
        for volume in (_volumes(_settings(api, guest, guest.item["snapshot"])) if later else ())
        if _in_a_row(storages.get(volume.partition(":")[0], {}))
    }
    return [name for name in sorted(later) if volumes and volumes & _volumes(_settings(api, guest, name))]


def _in_a_row(storage: Mapping[str, Any]) -> bool:
    able = storage_types.abilities(storage)
    return able.only_latest if able else storage_types.has_volume_chains(storage)


def _settings(api: Api, guest: Named, snapshot: str | None = None) -> dict[str, Any]:
    found = api.get(f"{guest.path}/config", snapshot=snapshot)
    return {name: value for name, value in found.items() if not _LEFT_OUT.fullmatch(name)}


def _volumes(settings: Mapping[str, Any]) -> set[str]:
    return {disk.location for disk in Section.from_answer(settings).disks.values() if disk.holds_data}


def _plan(api: Api, guest: Named) -> Rollback:
    now, then = _settings(api, guest), _settings(api, guest, guest.item["snapshot"])
    different = {name for name in now.keys() | then.keys() if now.get(name) != then.get(name)}
    start = guest.item.get("start")
    return Rollback(
        guest,
        guest.running if start is None else start,
        {name: now[name] for name in sorted(different & now.keys())},
        {name: then[name] for name in sorted(different & then.keys())},
    )
