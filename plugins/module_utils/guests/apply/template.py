# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Converts a guest to a template."""

from __future__ import annotations

from ...api.connection import Api
from ...core.errors import TaskError
from ...guest_config.guest import CONTAINER, VM, Guest
from ...view.cluster import ClusterView
from . import lock_timeouts


def convert_to_template(api: Api, guest: Guest) -> None:
    try:
        api.post(f"{guest.path}/template")
    except TaskError as error:
        if guest.kind is not VM or not lock_timeouts.has_timed_out(error):
            raise
        lock_timeouts.finish_template(api, guest)
    if guest.kind is CONTAINER:
        # Proxmox does not tell the task, which only then has checked the storages
        (task,) = ClusterView(api).tasks.list_all(guest.node, typefilter="vztemplate", vmid=guest.vmid, limit=1)
        api.client.task(task.upid, api.patience)
