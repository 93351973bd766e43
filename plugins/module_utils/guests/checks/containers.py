# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a new container needs, and whether its raw LXC lines can be written and will work."""

from __future__ import annotations

from collections.abc import Iterator

from ...core.findings import Finding, listed
from ...host import subordinate_ids
from ...view.cluster import ClusterView
from ..node_files import NEEDS_NODE
from ..planning.plan import GuestPlan


def check_required_options(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    if not plan.starts_empty:
        return
    if not plan.wanted.ostemplate:
        yield plan.refuse("ostemplate", "required for a new container")
    if "rootfs" not in plan.wanted.disks:
        yield plan.refuse("rootfs", "required for a new container")


def check_lxc_lines(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    if not (plan.to_set.lxc or "lxc" in plan.changed - plan.to_set.stated):
        return
    keeps_running = plan.existing and plan.existing.running and plan.to_set.running is None
    if view.is_remote:
        yield plan.refuse("lxc", NEEDS_NODE)
    elif keeps_running and not plan.wanted.restart:
        yield plan.warn("lxc", "will only take effect after a restart")


def check_id_ranges(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Find the ID maps with which a container would not start on this node."""
    id_maps = subordinate_ids.list_id_maps(plan.to_set.lxc)
    if view.is_remote or not id_maps:
        return
    for id_kind, path in subordinate_ids.FILES.items():
        if lines := subordinate_ids.find_missing_lines(id_kind, id_maps, view.machine.read(path) or ""):
            problem = f"the container cannot start, because {path} lacks {listed(lines)}"
            yield plan.warn("lxc", problem, "Run the module node_id_ranges on all nodes")
