# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Removes a guest with all its volumes, or says which ones stay.

If Proxmox cannot free a volume of a VM, the removal succeeds with a warning, and before the releases of July 2026 even without
one (destroy_vm in PVE/QemuServer.pm). The removal of a container fails instead. Its configuration then still names the volumes
that are gone, and RBD and LVM fail on those in every later attempt (destroy_lxc_container in PVE/LXC.pm).
"""

from __future__ import annotations

import contextlib
import hashlib
import re

from ...api.connection import Api
from ...core import task_warnings
from ...core.errors import ApiError, InputError, TaskError
from ...core.findings import listed
from ..content_types import takes
from . import located, lock_timeouts, owned_volumes
from .node_files import NodeFiles

_NOT_FREED = re.compile(r"Could not remove disk '([^']+)'")


def remove_guest(api: Api, path: str, **params: bool) -> None:
    """C(path): the guest in the API. Raises C(InputError) if the guest is gone, but one of its volumes is not."""
    for attempts_left in reversed(range(lock_timeouts.ATTEMPTS)):
        try:
            upid = str(api.delete(path, **params))
            break
        except (ApiError, TaskError) as error:
            is_repaired = isinstance(error, TaskError) and "/lxc/" in path and _drop_freed_volumes(api, path, error)
            if not attempts_left or not (is_repaired or lock_timeouts.has_timed_out(error)):
                raise
    _free_remaining_volumes(api, upid)


def _free_remaining_volumes(api: Api, upid: str) -> None:
    node = upid.split(":")[1]
    failures = {}
    for volume in _NOT_FREED.findall("\n".join(lock_timeouts.read_log(api, upid))):
        task_warnings.withdraw(f"'{volume}'")
        try:
            lock_timeouts.free(api, node, volume)
        except InputError as error:
            # Proxmox also fails on a volume that was lost before
            if not _is_gone(api, node, volume, content="images"):
                failures[volume] = error.message.rstrip(".")
    if failures:
        commands = "; ".join(f"pvesm free {volume}" for volume in failures)
        raise InputError(
            f"the guest is removed, but {listed(failures)} is still on {node}: {'; '.join(failures.values())}.",
            hint=f"Fix the cause, and run '{commands}' there.",
            changed=True,
        )


def _is_gone(api: Api, node: str, volume: str, content: str) -> bool:
    """It takes a listing of the storage without the volume. A token may not see it there.

    The listing is also empty for a content type that the storage no longer has (volume_list in PVE/Storage.pm).
    """
    path = f"/nodes/{node}/storage/{volume.partition(':')[0]}"
    with contextlib.suppress(ApiError):
        if "!" in api.user or not takes(api.get(f"{path}/status").get("content"), content):
            return False
        return all(row["volid"] != volume for row in api.get(f"{path}/content", content=content))
    return False


def _drop_freed_volumes(api: Api, path: str, error: TaskError) -> bool:
    """Take the volumes that no longer exist out of a container's configuration. Return whether there were any.

    The API cannot do that: it frees a volume when it drops it, and never drops C(rootfs).
    """
    node, vmid = located.node_in(path), path.rpartition("/")[2]
    try:
        volumes = owned_volumes.owned(api, path, vmid)
    except ApiError:
        # the task has failed after it removed the configuration
        return False
    gone = [volume for volume in volumes if _is_gone(api, node, volume, content="rootdir")]
    file = f"/etc/pve/nodes/{node}/lxc/{vmid}.conf"
    if api.host:
        error.hint = f"If it keeps failing on a volume that is already freed, delete that line from {file}."
    if api.host or not gone:
        return False
    files = NodeFiles(api)
    old = files.read(node, file)
    names_freed = re.compile(rf"\w+:\s*(?:.*,)?(?:volume=)?(?:{'|'.join(map(re.escape, gone))})(?:,|$)")
    new = "".join(line for line in old.splitlines(keepends=True) if not names_freed.match(line))
    digest = hashlib.sha1(old.encode(), usedforsecurity=False).hexdigest()
    files.swap(node, file, new, f"/run/lock/lxc/pve-config-{vmid}.lock", digest)
    return new != old
