# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a new guest is really new, whether Proxmox accepts its VMID, and whether its node has its files."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ...core.findings import Finding, missing
from ...guest_config.guest import Guest
from ...resources.new_vmids import NewVmids
from ...view.cluster import ClusterView
from ...view.guests import describe_offline_guest
from ..planning.plan import GuestPlan


def check_namesakes(plans: Sequence[GuestPlan], view: ClusterView, listed_vmids: Collection[str]) -> Iterator[Finding]:
    """Find the guests that were probably meant by an item whose VMID has changed."""
    unique = [plan for plan in plans if plan.wanted.unique_name]
    if not unique:
        return
    for guest in view.guests.by_vmid.values():
        if guest.kind is not unique[0].kind or guest.vmid in listed_vmids:
            continue
        if not guest.name and view.nodes.is_offline(guest.node):
            yield _warn_of_unknown_name(guest)
            continue
        name = guest.name or view.guests.read_config(guest).name
        for plan in unique:
            if name and plan.wanted.name == name:
                problem = f"the {guest.kind.noun} {name} already exists with the VMID {guest.vmid}"
                hint = f"Set vmid: {guest.vmid} to change it, or unique_name: false to create a second one"
                yield plan.refuse("vmid", problem, hint)


def _warn_of_unknown_name(guest: Guest) -> Finding:
    risk = "so a new one may have the same name"
    problem, general = f"{describe_offline_guest(guest)}, {risk}", f"on the offline node {guest.node}, {risk}"
    return Finding(f"{guest.kind.noun.lower()}[{guest.vmid}]", problem, warning=True, general=general)


def check_vmid_range(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    if plan.vmid not in view.guests.by_vmid and (objection := NewVmids.read(view).objection(int(plan.vmid))):
        hint = "Choose another VMID, or turn enforce off first"
        yield plan.refuse("vmid", f"the datacenter option next-id {objection}", hint)


def check_free_vmid(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    if other := view.guests.by_vmid.get(plan.vmid):
        whom = f"the {other.kind.noun} {other.name}".strip()
        yield plan.refuse("vmid", f"already used by {whom} on {other.node}")


def check_files(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """An existing guest is only checked for the images that it gets."""
    files, node = plan.wanted.list_files(), plan.wanted.node or view.api.client.node
    if plan.existing:
        files, node = dict(plan.to_set.list_files().items() - plan.before.list_files().items()), plan.existing.node
    for option, volume in sorted(files.items()):
        volumes = view.storages.find_files_like(node, volume)
        if volume not in volumes:
            problem = f"{missing('volume', volume, volumes)} on {node}"
            yield plan.refuse_for_now(option, problem, absent=f"volume {volume}")
