# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether an existing guest can start on the node that it is on."""

from __future__ import annotations

from collections.abc import Iterator

from ....core.findings import Finding, listed
from ....guests.needs import Needs
from ....view.cluster import ClusterView
from ....view.fit import CHECKS, list_obstacles
from ..planning.plan import GuestPlan


def check_devices(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Hardware changes while the inventory stays the same, and a guest that runs only notices at its next start."""
    if plan.existing and plan.after.passthrough and view.is_online(plan.existing.node):
        needs = Needs.of_options(plan.guest, plan.after)
        for obstacle in list_obstacles(view, needs, plan.existing.node, ignored=CHECKS.keys() - {"device"}):
            yield plan.warn("", obstacle.text, obstacle.hint)


def check_start(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """The start that completes an interrupted creation cannot be left out.

    What the node lacks only warns, because the API hides some things from tokens, and knows no bridges in included files.
    """
    if not (plan.existing and plan.to_set.running):
        return
    node, needs = plan.existing.node, Needs.of_options(plan.guest, plan.after)
    for obstacle in list_obstacles(view, needs, node, ignored=("storage", "VLAN", "HA rule")):
        if obstacle.kind == "maintenance":
            yield plan.refuse("running", obstacle.text, obstacle.hint)
        elif obstacle.is_certain and not plan.existing.running:
            yield plan.warn("running", f"may not start, because {obstacle.text}", obstacle.hint)
    lacking = []
    for slot, disk in plan.existing.devices.disks.items():
        is_kept = slot in plan.after.disks and slot not in plan.to_set.disks
        if is_kept and disk.holds_data and view.lacks_local_volume(node, disk.volume):
            lacking.append(disk.volume)
    if lacking:
        hint = "If HA has moved it away from its volumes, run recover.yml for its old node"
        yield plan.warn("running", f"may not start, because {node} lacks {listed(lacking)}", hint)
