# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a change is meant for this guest, and whether the guest takes it now."""

from __future__ import annotations

from collections.abc import Iterator

from ...core.findings import Finding, missing
from ...guest_config.options import GuestOptions
from ...guest_config.values import get_table
from ...lease.losses import advise_finishing
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan
from .items import advise_on_item


def check_name(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    """A guest with another name than its item is probably not the one that was meant."""
    name, noun = plan.before.name, plan.kind.noun
    if not (plan.existing and name):
        return
    if plan.is_removal and plan.wanted.name not in ("", name):
        yield plan.refuse("vmid", f"belongs to the {noun} {name}", "Correct the VMID or the name")
    if plan.to_set.name and not plan.wanted.rename:
        problem = f"already used by the {noun} {name} on {plan.existing.node}"
        yield plan.refuse("vmid", problem, f"To rename that {noun}, set rename: true")


def check_ha_state(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """HA takes no request to start or stop such a guest (check_service_state in PVE/API2/HA/Resources.pm)."""
    if (
        plan.existing
        and "running" in plan.changed
        and view.guests.by_vmid.get(plan.vmid, plan.guest).ha_state == "error"
    ):
        hint = f"Repair it, and run 'ha-manager set {plan.guest.sid} --state disabled'"
        yield plan.refuse_for_now("running", f"the {plan.kind.noun} is in the HA state error", hint)


def check_rebalancing(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Foresee what the start itself refuses while a recovery is open."""
    guest = view.guests.by_vmid.get(plan.vmid)
    if not (guest and guest.ha_state and plan.to_set.running) or _changes_scheduling(view):
        return
    for node in filter(view.nodes.is_online, view.replication.list_held_nodes(plan.vmid)):
        if view.ha.rebalances_on_start and view.guests.read_status(guest).is_managed:
            problem = f"at its start, HA could migrate the {plan.kind.noun} to {node}, whose volumes may be newer"
            yield plan.refuse("running", problem, advise_finishing(node))


def _changes_scheduling(view: ClusterView) -> bool:
    """Return whether this call turns the rebalancing off before it starts guests."""
    for part in view.api.forecast.parts if view.api.forecast else ():
        for item in part.wanted if part.name == "datacenter_options" else ():
            if "crs" in item.values and not get_table(item.values, "crs").get("ha_rebalance_on_start"):
                return True
    return False


def check_firmware(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    """An item that removes the EFI disk does so on purpose."""
    if "efidisk0" not in plan.before.disks:
        for finding in advise_on_item(plan.after):
            yield finding.inside(plan.where)


def check_unreadable_slots(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    """A slot that cannot be read is not free."""
    if plan.existing is None:
        return
    for slot, option in _list_device_options(plan.to_set):
        if slot in plan.existing.omitted:
            problem = f"cannot be read: {plan.existing.omitted[slot]}"
            yield plan.refuse(option, problem, "Correct the guest's configuration file")


def _list_device_options(options: GuestOptions) -> Iterator[tuple[str, str]]:
    for slot, disk in options.disks.items():
        yield slot, disk.option
    for slot in options.nics:
        yield slot, f"networks.{slot}"
    for slot in options.ipconfig:
        yield slot, f"ipconfig.{slot}"
    for slot, device in options.passthrough.items():
        yield slot, f"{device.option}.{slot}"
    for slot in options.numa_cpus:
        yield slot, f"numa_nodes.{slot}"


def check_pool(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    pool = plan.to_set.pool
    if not pool:
        return
    pools = {*view.list_pools(), *view.planned.pools}
    if pool not in pools:
        yield plan.refuse_for_now("pool", missing("pool", pool, pools), "Create the pool first", absent=f"pool {pool}")
