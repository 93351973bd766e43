# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starts and stops one guest. A function that returns the guest does so because HA may have moved it."""

from __future__ import annotations

from ..api.connection import Api
from ..core.errors import ApiError, ProxmoxError, TaskError
from ..core.findings import Finding
from ..core.reader import require_reader
from ..core.wait import Deadline, despite_lost_answers
from ..guest_config.guest import BACKUP_LOCK, Guest
from ..lease.losses import advise_finishing
from ..view.cluster import ClusterView
from ..view.ha import UNSETTLED
from . import settling
from .tasks import await_backup


def start(api: Api, guest: Guest, seconds: float | None = None) -> bool:
    """Start a guest in whatever state it is, and return whether it was off. One that shuts itself down has started."""
    guest, status = settling.follow(api, guest)
    # a backup runs a stopped VM while it reads the disks
    if status.lock == BACKUP_LOCK:
        await_backup(api, guest, seconds)
        guest, status = settling.follow(api, guest)
    if status.ha_state in UNSETTLED:
        guest, status = settling.follow(api, settling.until_settled(api, guest, Deadline(api.patience)))
    if status.has_process:
        return False

    def is_off() -> bool:
        return not settling.follow(api, guest)[1].has_process

    def request() -> None:
        if is_off():
            api.post_within(seconds or api.patience, f"{guest.path}/status/start")

    if status.is_managed:
        _refuse_rebalancing(api, guest)
    try:
        despite_lost_answers(request)
    except (ApiError, TaskError) as error:
        # Proxmox's own start after a boot, or that of a killed run, may have won
        if is_off():
            if status.lock:
                error.hint = guest.advise_on_lock()
            raise
    if status.is_managed:
        settling.until_switched(api, guest, is_on=True)
    return True


def start_stopped(api: Api, guest: Guest) -> Guest:
    """For a guest that the caller has just read."""
    _refuse_rebalancing(api, guest)
    api.post(f"{guest.path}/status/start")
    return settling.until_switched(api, guest, is_on=True)


def find_rebalancing(view: ClusterView, guest: Guest) -> Finding | None:
    """Return why a start could cost the volumes that a recovery keeps."""
    for node in filter(view.nodes.is_online, view.replication.list_held_nodes(guest.vmid)):
        if view.ha.rebalances_on_start and view.guests.read_status(guest).is_managed:
            return Finding("", f"HA could migrate it to {node}, whose volumes may be newer", advise_finishing(node))
    return None


def _refuse_rebalancing(api: Api, guest: Guest) -> None:
    if risk := find_rebalancing(ClusterView(api), guest):
        raise ProxmoxError(f"guest {guest.vmid} is not started, because {risk.problem}", hint=risk.hint)


def stop(api: Api, guest: Guest, seconds: int | None) -> Guest:
    """Shut a guest down, and turn it off if that takes longer than C(seconds)."""
    guest = settling.until_receptive(api, guest, Deadline(api.patience))
    # the shutdown of a container that has not started yet is refused before HA hears of it (PVE/API2/LXC/Status.pm)
    guest = settling.until_settled(api, guest, Deadline(settling.SECONDS), started=True)
    require_reader()
    api.post(f"{guest.path}/status/shutdown", forceStop=True, timeout=seconds or 60)
    return settling.until_switched(api, guest, seconds or 0, is_on=False)


def shut_down(api: Api, guest: Guest, seconds: int) -> None:
    """For a guest outside of HA. It keeps running if it ignores the request."""
    require_reader()
    api.post_within(seconds + 10, f"{guest.path}/status/shutdown", timeout=seconds)


def turn_off(api: Api, guest: Guest) -> None:
    api.post(f"{guest.path}/status/stop")


def restart(api: Api, guest: Guest, seconds: int | None) -> Guest:
    api.post(f"{guest.path}/status/reboot", timeout=seconds)
    # the task of a VM ends when it is off, before qmeventd starts it again
    return settling.until_switched(api, guest, is_on=True)
