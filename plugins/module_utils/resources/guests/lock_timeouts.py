# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tasks that have timed out on the lock of a storage, and the volumes that they leave behind.

Proxmox frees the volumes of a failed creation, and those of a removed guest, under the same lock. If that times out, too, it only
logs a warning (clone_vm in PVE/API2/Qemu.pm, destroy_vm in PVE/QemuServer.pm).
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Collection

from ...api.connection import Api
from ...core.errors import ApiError, InputError, TaskError
from ..volume_ids import VolumeId

# Each one waits for 10 seconds in Proxmox. pmxcfs breaks a lock after two minutes.
ATTEMPTS = 15
_TIMED_OUT = re.compile(r"pve-storage-[^']+' - got timeout|got lock request timeout")
_NOT_FREED = re.compile(r"(?:Could not remove disk|removing local copy of) '([^']+)'")
# They stop halfway, and a second look would take that for a template
_CONVERSIONS = ("qmtemplate", "vztemplate")


def is_repeatable(error: TaskError) -> bool:
    return bool(_TIMED_OUT.search(error.reason)) and error.fields["upid"].split(":")[5] not in _CONVERSIONS


def _delete(api: Api, path: str, **params: bool) -> str:
    for _attempt in range(ATTEMPTS - 1):
        try:
            return str(api.delete(path, **params))
        except TaskError as error:
            if not is_repeatable(error):
                raise
    return str(api.delete(path, **params))


def free(api: Api, node: str, volume: str) -> None:
    try:
        _delete(api, f"/nodes/{node}/storage/{volume.partition(':')[0]}/content/{volume}")
    except TaskError as error:
        hint = f"The volume {volume} on {node} belongs to no guest. Remove it with 'pvesm free'."
        raise InputError(error.message, hint=hint, changed=True) from error


def remove_guest(api: Api, path: str, **params: bool) -> None:
    """The removal of a container fails on a lock timeout. That of a VM succeeds, and leaves the volume."""
    upid = _delete(api, path, **params)
    if api.client.task(upid) != "OK":
        free_logged(api, upid)


def free_logged(api: Api, upid: str) -> None:
    """Free the volumes that a removal or a migration had to leave on its node."""
    node = upid.split(":")[1]
    for row in api.get(f"/nodes/{node}/tasks/{upid}/log", start=0, limit=100000):
        named = _NOT_FREED.search(row["t"])
        if named and _TIMED_OUT.search(row["t"]):
            free(api, node, named[1])


class Leftovers:
    """Notes which volumes have the VMID of a new guest already, so that only those of a failed attempt are freed."""

    def __init__(self, api: Api, vmid: str, nodes: Collection[str], storages: Collection[str]) -> None:
        self._api, self._vmid = api, vmid
        self._before: dict[tuple[str, str], set[str]] = {}
        # the only volume of a guest was not allocated if the lock timed out
        for storage in sorted(set(storages)) if len(storages) > 1 else ():
            for node in sorted(nodes):
                # the node of a source may lack the storage of its clone
                with contextlib.suppress(ApiError):
                    self._before[node, storage] = self._volumes(node, storage)

    def free(self) -> None:
        for (node, storage), before in self._before.items():
            for volume in sorted(self._volumes(node, storage) - before):
                free(self._api, node, volume)

    def _volumes(self, node: str, storage: str) -> set[str]:
        rows = self._api.get(f"/nodes/{node}/storage/{storage}/content", vmid=self._vmid)
        volumes = [VolumeId.parse(row["volid"]) for row in rows]
        return {volume.text for volume in volumes if volume and volume.owner == self._vmid}
