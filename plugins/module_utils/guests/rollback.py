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

from ..api.connection import Api
from ..backups.replication import runs
from ..core import wording
from ..core.effects import DESTROYS, INTERRUPTS
from ..core.findings import Finding, listed, missing
from ..core.reader import require_reader
from ..definitions.changes import judge
from ..definitions.option import as_arguments
from ..guest_config import storage_types
from ..guest_config.config import Section
from ..guest_config.devices import UNUSED_SLOT, find_storage
from ..guest_config.guest import Guest
from ..resources.actions import about, check_lock, each, find_named
from ..view.cluster import ClusterView
from ..view.volume_users import list_volume_uses
from .options.operations import RollbackOptions
from .rollback_start import await_start

# What is no setting, is made anew, or is secret
_LEFT_OUT = re.compile(
    f"digest|description|lock|parent|snaptime|vmstate|vmgenid|running.*|{UNUSED_SLOT}|cipassword|lxc", re.ASCII
)


@dataclass(frozen=True)
class Rollback:
    """C(before) and C(after): settings that differ."""

    guest: Guest
    snapshot: str
    interrupts: bool
    start: bool
    before: Mapping[str, Any]
    after: Mapping[str, Any]

    def summary(self) -> dict[str, Any]:
        effects = [DESTROYS, *([INTERRUPTS] if self.interrupts else [])]
        values = {"vmid": int(self.guest.vmid), "name": self.guest.name or None, "snapshot": self.snapshot}
        return wording.guest(values, "roll back", effects)

    def carry_out(self, api: Api, warn: Callable[[str], None]) -> None:
        node, vmid = self.guest.node, int(self.guest.vmid)
        path = f"{self.guest.path}/snapshot/{self.snapshot}/rollback"

        def roll_back() -> Any:
            require_reader()
            return api.post(path, start=self.start or None)

        upid = runs.between_runs(api, node, vmid, roll_back)
        if self.start and (reason := await_start(api, upid)):
            warn(f"{self.guest.title} was rolled back, but has not started: {reason}")
        for text in runs.catch_up(api, node, vmid):
            warn(text)


def roll_back_guests(module: Any, options: RollbackOptions, api: Api) -> dict[str, Any]:
    view = ClusterView(api)
    found, findings = find_named(view, [as_arguments(item) for item in options.guests])
    ready = []
    for guest, item in found:
        wrong = about(guest, _problems(view, guest, item["snapshot"], options.allow_rollback))
        findings += wrong
        ready += [] if wrong else [(guest, item)]
    judge(module, findings)
    work = [_plan(view, guest, item) for guest, item in ready]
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


def _problems(view: ClusterView, guest: Guest, name: str, allow: Collection[str]) -> Iterator[Finding]:
    times = view.guests.read_snapshot_times(guest)
    if name not in times:
        yield Finding("snapshot", missing("snapshot", name, times), pending=True)
        return
    yield from check_lock(view, guest)
    # the list of guests is some seconds behind
    word = f"{guest.vmid} {view.guests.read_status(guest).name}".strip()
    if word not in allow:
        problem = f"everything that {guest.title} has written since the snapshot would be lost"
        yield Finding("", problem, f"To roll back, set allow_rollback: ['{word}']")
    yield from _check_other_users(view, guest, name, allow)
    later = [other for other, time in times.items() if time > times[name]]
    if blocking := _in_the_way(view, guest, name, later):
        problem = f"its storage only rolls back to the latest snapshot, and {listed(blocking)} is later"
        yield Finding("snapshot", problem, "Remove later snapshots first")


def _check_other_users(view: ClusterView, guest: Guest, snapshot: str, allow: Collection[str]) -> Iterator[Finding]:
    """Proxmox rolls back each volume of the snapshot, whoever else has attached it."""
    saved = view.guests.read_config_file(guest).snapshots.get(snapshot)
    volumes = {disk.location for disk in saved.disks.values() if disk.holds_data} if saved else set()
    for use in list_volume_uses(view):
        if use.guest.vmid == guest.vmid or use.location not in volumes:
            continue
        is_same = use.guest.node == guest.node or view.storages.get(find_storage(use.location)).is_shared
        word = f"{use.guest.vmid} {view.guests.read_settings(use.guest).name}".strip()
        if is_same and word not in allow:
            problem = f"{use.guest.title} uses {use.location} as {use.slot}, and would lose what it has written, too"
            yield Finding("", problem, f"Detach it there, or add '{word}' to allow_rollback")


def _in_the_way(view: ClusterView, guest: Guest, snapshot: str, later: Sequence[str]) -> list[str]:
    """Later snapshots of the same volumes, where storages cannot skip them (volume_rollback_is_possible)."""
    volumes = _volumes(_settings(view, guest, snapshot)) if later else set()
    volumes = {volume for volume in volumes if _in_a_row(view.storages.get(find_storage(volume)).settings)}
    return [name for name in sorted(later) if volumes and volumes & _volumes(_settings(view, guest, name))]


def _in_a_row(storage: Mapping[str, Any]) -> bool:
    able = storage_types.abilities(storage)
    return able.only_latest if able else storage_types.has_volume_chains(storage)


def _settings(view: ClusterView, guest: Guest, snapshot: str | None = None) -> dict[str, Any]:
    found = view.api.get(f"{guest.path}/config", snapshot=snapshot)
    return {name: value for name, value in found.items() if not _LEFT_OUT.fullmatch(name)}


def _volumes(settings: Mapping[str, Any]) -> set[str]:
    return {disk.location for disk in Section.from_answer(settings).disks.values() if disk.holds_data}


def _plan(view: ClusterView, guest: Guest, item: Mapping[str, Any]) -> Rollback:
    now, then = _settings(view, guest), _settings(view, guest, item["snapshot"])
    different = {name for name in now.keys() | then.keys() if now.get(name) != then.get(name)}
    is_running = view.guests.read_status(guest).is_running
    return Rollback(
        guest,
        item["snapshot"],
        is_running,
        item.get("start", is_running),
        {name: now[name] for name in sorted(different & now.keys())},
        {name: then[name] for name in sorted(different & then.keys())},
    )
