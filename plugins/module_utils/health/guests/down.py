# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests that are down with their node.

Proxmox keeps their last status for five minutes. After that, only their settings and the node's last tasks tell.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...core.errors import ProxmoxError
from ...guest_config.guest import Guest
from ...guest_config.values import get_switch
from ...lease import losses
from ...view.cluster import ClusterView
from ..rows.guests import Down
from .states import STARTS, last_power_task
from .survey import Survey


def read(survey: Survey) -> Iterator[Down]:
    for node in sorted(survey.offline):
        running, uncertain = [], []
        for title, has_run in _list_guests(survey, node):
            if has_run:
                running.append(title)
            elif has_run is None:
                uncertain.append(title)
        if running or uncertain:
            yield Down(node, running, uncertain)


def _list_guests(survey: Survey, node: str) -> Iterator[tuple[str, bool | None]]:
    """Yield titles, each with whether the guest was running.

    The node of a failed restore reports its guest as stopped, so the record of the recovery comes first.
    """
    waiting = _read_waiting_guests(survey, node)
    for guest in survey.guests.values():
        affected = waiting.pop(guest.vmid, None)
        if affected and survey.ha_state(guest) in ("stopped", "disabled"):
            continue
        if guest.node == node and survey.text(guest):
            has_run = was_running(survey.view, guest)
            yield survey.title(guest), affected.start if affected and not has_run else has_run
        elif affected and affected.start and guest.status == "stopped":
            yield survey.title(guest), True
    for vmid, affected in waiting.items():
        if affected.parked:
            yield f"guest {vmid}", affected.start


def _read_waiting_guests(survey: Survey, node: str) -> dict[str, losses.Affected]:
    """Return the guests of a node that a recovery may have yet to start. A damaged record is reported by its own check."""
    try:
        recorded = losses.read(survey.machine).guests
    except ProxmoxError:
        return {}
    return {vmid: guest for vmid, guest in recorded.items() if guest.origin == node and guest.start is not False}


def was_running(view: ClusterView, guest: Guest) -> bool | None:
    """Return None if nothing tells."""
    settings = view.guests.read_settings(guest)
    if settings.is_template or settings.lock == "suspended" or guest.ha_state in ("stopped", "disabled"):
        return False
    if guest.status != "unknown":
        return guest.status != "stopped"
    task = last_power_task(one for one in view.tasks.of_cluster if one.node == guest.node and guest.vmid in one.vmids)
    if task:
        return task.action in STARTS and not task.has_failed
    if guest.ha_state not in ("", "ignored") or get_switch(settings.settings, "onboot"):
        return True
    return None
