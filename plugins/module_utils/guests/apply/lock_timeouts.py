# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Calls that have timed out on the lock of a storage, and the volumes that they leave behind.

Proxmox frees the volumes of a failed creation or migration, and those of a removed guest, under the same lock. If that times out,
too, it only logs a warning (clone_vm in PVE/API2/Qemu.pm, destroy_vm in PVE/QemuServer.pm, PVE/QemuMigrate.pm).
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Collection
from functools import partial

from ...api.connection import Api
from ...control import volumes
from ...core import task_warnings
from ...core.errors import ApiError, InputError, TaskError
from ...core.wait import repeat
from ...guest_config.devices import find_storage
from ...guest_config.guest import Guest
from ...guest_config.volume_id import VolumeId
from ...view.cluster import ClusterView

# Each one waits for 10 seconds in Proxmox. pmxcfs breaks a lock after two minutes.
ATTEMPTS = 15
_TIMED_OUT = re.compile(r"pve-storage-[^']+' - got timeout|got lock request timeout")
_NOT_FREED = re.compile(r"(?:Could not remove disk|removing local copy of) '([^']+)'")
# They stop halfway, and a second look would take that for a template
_CONVERSIONS = ("qmtemplate", "vztemplate")
# In the log of a migration
_TARGET = re.compile(r"starting migration of \w+ \d+ to node '([^']+)'")
_IMPORTED = re.compile(r"successfully imported '([^']+)'")
_STALE_OF_CONTAINER = re.compile(r"ERROR: found stale volume copy '([^']+)'")
_COPY_OF_VM = re.compile(r"volume '[^']+' is '([^']+)' on the target")


def has_timed_out(error: ApiError | TaskError) -> bool:
    """A container gets a new volume in the call itself, without a task."""
    lines = [error.message, *error.fields.get("log_tail", ())]
    return any(_TIMED_OUT.search(line) for line in lines)


def is_repeatable(error: ApiError | TaskError) -> bool:
    if isinstance(error, TaskError) and error.fields["upid"].split(":")[5] in _CONVERSIONS:
        return False
    return has_timed_out(error)


def _repeat_after_timeout(call: Callable[[], object]) -> None:
    repeat(call, ATTEMPTS, lambda error: isinstance(error, (ApiError, TaskError)) and has_timed_out(error))


def free(api: Api, node: str, volume: str) -> None:
    try:
        _repeat_after_timeout(partial(volumes.free, api, node, volume))
    except (ApiError, TaskError) as error:
        hint = volumes.advise_freeing(ClusterView(api), node, [volume], "The volume belongs to no guest. To remove it,")
        raise InputError(error.message, hint=f"{hint}.", changed=True) from error


def free_logged(api: Api, upid: str) -> None:
    """Free the volumes that a removal or a migration had to leave on its node, and an aborted migration on its target."""
    lines = ClusterView(api).tasks.read_log(upid)
    for line in lines:
        named = _NOT_FREED.search(line)
        if named and _TIMED_OUT.search(line):
            free(api, upid.split(":")[1], named[1])
            task_warnings.withdraw(f"'{named[1]}'")
    _free_copies(api, upid, "\n".join(lines))


def _free_copies(api: Api, upid: str, log: str) -> None:
    """Free what an aborted migration has copied. Proxmox leaves that of a container, and may silently fail on that of a VM.

    A container's log also calls the volume stale that was not copied, although another one may have that name on the target.
    Replication imports volumes, too. So a volume has to be named in both ways.
    """
    target = _TARGET.search(log)
    if target is None or "ERROR: migration aborted" not in log:
        return
    # a container may have moved before its migration was aborted, and then uses the copies (phase1 in PVE/LXC/Migrate.pm)
    view = ClusterView(api)
    guest = view.guests.by_vmid.get(upid.split(":")[6])
    if guest is None or guest.node != upid.split(":")[1]:
        return
    copies = {*_STALE_OF_CONTAINER.findall(log), *_COPY_OF_VM.findall(log)}
    for volume in sorted(copies.intersection(_IMPORTED.findall(log))):
        if any(stored.id == volume for stored in view.storages.list_volumes(target[1], find_storage(volume))):
            free(api, target[1], volume)


def has_only_left_volumes(api: Api, error: TaskError) -> bool:
    """Return whether a migration has succeeded, except that it timed out on freeing the originals."""
    if error.exitstatus != "migration problems":
        return False
    for line in ClusterView(api).tasks.read_log(error.fields["upid"]):
        is_summary = line.startswith("TASK ") or "migration finished with problems" in line
        is_timeout = _NOT_FREED.search(line) and _TIMED_OUT.search(line)
        if "ERROR" in line and not (is_summary or is_timeout):
            return False
    return True


def free_moved(api: Api, guest: Guest, upid: str, original: str) -> None:
    """Free the original that a move with C(delete) had to leave. A container keeps it as an unused volume, a VM forgets it."""
    if not any(_TIMED_OUT.search(line) for line in ClusterView(api).tasks.read_log(upid)):
        return
    for slot, disk in ClusterView(api).guests.read_config(guest).unused_disks.items():
        if disk.volume == original:
            _repeat_after_timeout(partial(api.put, f"{guest.path}/config", delete=slot))
            return
    free(api, guest.node, original)


def apply_pending(api: Api, path: str, earlier: Collection[str]) -> None:
    """Send the settings again that a failed change of a VM has left pending. C(earlier): those that were pending before.

    Proxmox stores each setting as pending, and only applies them after the last one (update_vm_api in PVE/API2/Qemu.pm).
    """
    settings, removed = {}, []
    for row in api.get(f"{path}/pending"):
        # the password comes back as stars
        if row["key"] in (*earlier, "cipassword"):
            continue
        if row.get("delete"):
            removed.append(row["key"])
        elif "pending" in row:
            settings[row["key"]] = row["pending"]
    if settings or removed:
        _repeat_after_timeout(partial(api.post, f"{path}/config", delete=removed or None, **settings))


def finish_template(api: Api, guest: Guest) -> None:
    """Convert the remaining disks of a VM. Proxmox calls it a template before it converts the first one."""
    for slot, disk in sorted(ClusterView(api).guests.read_config(guest).disks.items()):
        volume = VolumeId.parse(disk.location)
        if disk.holds_data and volume and not volume.is_base:
            _repeat_after_timeout(partial(api.post, f"{guest.path}/template", disk=slot))


class Leftovers:
    """Notes which volumes have the VMID of a new guest already, so that only those of a failed attempt are freed."""

    def __init__(self, api: Api, vmid: str, nodes: Collection[str], storages: Collection[str]) -> None:
        self._api, self._vmid = api, vmid
        self._before: dict[tuple[str, str], set[str]] = {}
        # the only volume of a guest was not allocated if the lock timed out
        if len(storages) < 2:
            return
        for storage in sorted(set(storages)):
            for node in sorted(nodes):
                # the node of a source may lack the storage of its clone
                with contextlib.suppress(ApiError):
                    self._before[node, storage] = self._list_volumes(node, storage)

    def free(self) -> None:
        """Somebody may take the VMID while this waits for a lock. Proxmox lists a new guest before it has any volume."""
        for (node, storage), before in self._before.items():
            new = self._list_volumes(node, storage) - before
            if self._vmid in ClusterView(self._api).guests.by_vmid:
                return
            for volume in sorted(new):
                free(self._api, node, volume)

    def _list_volumes(self, node: str, storage: str) -> set[str]:
        volumes = set()
        for stored in ClusterView(self._api).storages.list_volumes(node, storage, vmid=self._vmid):
            volume = VolumeId.parse(stored.id)
            if volume and volume.owner == self._vmid:
                volumes.add(volume.text)
        return volumes
