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
import re

from ...api.connection import Api
from ...backups.replication.removal import ReplicaRemoval
from ...control import power
from ...control.volumes import advise_freeing
from ...core import task_warnings, workers
from ...core.errors import ApiError, InputError, ProxmoxError, TaskError
from ...core.findings import listed
from ...definitions.changes import Change
from ...guest_config.content_types import takes
from ...guest_config.devices import find_storage
from ...guest_config.guest import CONTAINER, Guest
from ...guest_config.options import GuestOptions
from ...view import volume_users
from ...view.cluster import ClusterView
from ..node_files import NodeFiles
from ..planning.plan import plan_change
from . import lock_timeouts
from .lxc_lines import swap_config
from .session import Session, get_state

_NOT_FREED = re.compile(r"Could not remove disk '([^']+)'")


def remove_guest(session: Session, change: Change) -> None:
    """Stop a guest, and remove it with its replicas, its jobs and its HA resource."""
    api, plan, state = session.api, plan_change(session.kind, change), get_state(change)
    guest = plan.guest
    if state.running:
        guest = power.stop(api, guest, plan.before.startup.down)
    # Proxmox refuses to remove a guest with any other lock, which then still needs its replicas
    if state.lock in ("", "suspended"):
        for finding in ReplicaRemoval(api, guest).carry_out():
            session.warn(finding.inside(change.where))
    # freeing a large volume holds the lock of its storage for longer than another task waits
    with workers.claimed(dict.fromkeys(_list_storage_claims(ClusterView(api), plan.before, guest.node), 1)):
        destroy_guest(api, guest, purge=True)


def _list_storage_claims(view: ClusterView, options: GuestOptions, node: str) -> list[str]:
    claims = set()
    for storage in options.list_storages().values():
        if view.storages.get(storage).is_shared:
            claims.add(f"freeing {storage}")
        else:
            claims.add(f"freeing {storage} on {node}")
    return sorted(claims)


def destroy_guest(api: Api, guest: Guest, **params: bool) -> None:
    """Raises C(InputError) if the guest is gone, but one of its volumes is not."""
    for attempts_left in reversed(range(lock_timeouts.ATTEMPTS)):
        try:
            upid = str(api.delete(guest.path, **params))
            break
        except (ApiError, TaskError) as error:
            has_begun = isinstance(error, TaskError) and guest.kind is CONTAINER
            is_repaired = has_begun and _drop_freed_volumes(api, guest, error)
            if not attempts_left or not (is_repaired or lock_timeouts.has_timed_out(error)):
                raise
    _free_remaining_volumes(api, upid)


def _free_remaining_volumes(api: Api, upid: str) -> None:
    node = upid.split(":")[1]
    failures = {}
    for volume in _NOT_FREED.findall("\n".join(ClusterView(api).tasks.read_log(upid))):
        task_warnings.withdraw(f"'{volume}'")
        try:
            lock_timeouts.free(api, node, volume)
        except InputError as error:
            # Proxmox also fails on a volume that was lost before
            if not _is_gone(api, node, volume, content="images"):
                failures[volume] = error.message.rstrip(".")
    if failures:
        hint = advise_freeing(ClusterView(api), node, failures, "Fix the cause, and")
        raise InputError(
            f"the guest is removed, but {listed(failures)} is still on {node}: {'; '.join(failures.values())}.",
            hint=f"{hint}.",
            changed=True,
        )


def _is_gone(api: Api, node: str, volume: str, content: str) -> bool:
    """It takes a listing of the storage without the volume. Only root is sure to see it there.

    The listing is also empty for a content type that the storage no longer has (volume_list in PVE/Storage.pm).
    """
    view, storage = ClusterView(api), find_storage(volume)
    with contextlib.suppress(ApiError):
        if not (api.sees_all and takes(view.storages.get(storage).content, content)):
            return False
        return all(stored.id != volume for stored in view.storages.list_volumes(node, storage, content))
    return False


def _drop_freed_volumes(api: Api, container: Guest, error: ProxmoxError) -> bool:
    """Take the volumes that no longer exist out of a container's configuration. Return whether there were any.

    The API cannot do that: it frees a volume when it drops it, and never drops C(rootfs).
    """
    try:
        volumes = volume_users.list_owned_volumes(ClusterView(api), container)
    except ApiError:
        # the task has failed after it removed the configuration
        return False
    if api.host:
        file = container.config_file
        error.hint = f"If it keeps failing on a volume that is already freed, delete that line from {file}."
        return False
    gone = [volume for volume in volumes if _is_gone(api, container.node, volume, content=CONTAINER.content)]
    if not gone:
        return False
    old = NodeFiles(api).read(container.node, container.config_file)
    names_freed = re.compile(rf"\w+:\s*(?:.*,)?(?:volume=)?(?:{'|'.join(map(re.escape, gone))})(?:,|$)")
    new = "".join(line for line in old.splitlines(keepends=True) if not names_freed.match(line))
    swap_config(api, container, old, new)
    return new != old
