# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests that are down with their node.

Proxmox keeps their last status for five minutes. After that, only their settings and the node's last tasks tell.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...guests.guest import Guest
from ...guests.values import get_switch
from ..rows.guests import Down
from .states import STARTS, last_power_task
from .survey import Survey


def read(survey: Survey) -> Iterator[Down]:
    for node in sorted(survey.offline):
        running, uncertain = [], []
        for guest in survey.guests.values():
            if guest.node != node or not survey.text(guest):
                continue
            has_run = was_running(survey, guest)
            if has_run:
                running.append(survey.title(guest))
            elif has_run is None:
                uncertain.append(survey.title(guest))
        if running or uncertain:
            yield Down(node, running, uncertain)


def was_running(survey: Survey, guest: Guest) -> bool | None:
    """Return None if nothing tells."""
    settings, status = survey.settings(guest), survey.rows[guest.vmid].get("status", "unknown")
    if settings.is_template or survey.lock(guest) == "suspended" or survey.ha_state(guest) in ("stopped", "disabled"):
        return False
    if status != "unknown":
        return bool(status != "stopped")
    task = last_power_task(one for one in survey.cluster_tasks if one.node == guest.node and guest.vmid in one.vmids)
    if task:
        return task.action in STARTS and not task.has_failed
    if survey.ha_state(guest) or get_switch(settings.settings, "onboot"):
        return True
    return None
