# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""High availability: a watchdog on every node, then the resources and their placement."""

from __future__ import annotations

from ...guests import ha_states
from ...guests.phases import guest
from ...steps import exclusion, members, recovering
from ...steps.context import Data, Host
from ...steps.model import Call, Note, Phase, Problem, Work
from ..fencing import watchdog_finding

FENCING, PHASE = Phase("fencing", tags=["ha"]), Phase("ha")


def wanted(host: Host) -> bool:
    """Lists that are not set are not managed."""
    lists = host.values.pick(guests="pve_ha_guests", placement="pve_ha_placement")
    return any(lists.values()) or (bool(lists) and host.values["pve_ha_state"] == "overridden")


def datacenter_options(host: Host) -> Data:
    policy = host.values.pick(shutdown_policy="pve_ha_shutdown_policy")
    return {"ha": policy} if policy else {}


@FENCING.step("node_settings", leaf=True)
def watchdog(host: Host) -> Work:
    if wanted(host) and (module := host.values.get("pve_host_watchdog")):
        yield Call({"config": {"watchdog": module}}, comparison={"reboots": False})


@FENCING.step("node_info", reads=True)
def read(host: Host) -> Work:
    if wanted(host):
        yield Call({"gather": ["host"]})


@FENCING.step(leaf=True)
def check(host: Host) -> Work:
    if not wanted(host):
        return
    found = watchdog_finding(host.name, host.node["watchdogs"], host.values.get("pve_host_watchdog") or "softdog")
    # Proxmox VE loads the watchdog, and may not be installed yet
    early = not host.node["proxmox"]["installed"] if host.run.planning else host.run.check_mode
    if host.values["pve_ha_watchdog_check"] and not early and found and not found.warning:
        yield Problem(found)
    if host.values.get("pve_host_watchdog") and found and found.warning:
        yield Note(found)


@PHASE.step("resources", once=True, leaf=True, after=guest.CHANGED)
def resources(host: Host) -> Work:
    policy = datacenter_options(host)
    absent = {option: host.values.absent(f"pve_ha_{option}") for option in ("guests", "placement")}
    if policy or wanted(host) or any(absent.values()):
        lists = host.values.pick(guests="pve_ha_guests", placement="pve_ha_placement", state="pve_ha_state")
        if lists.get("guests") and (stopped := ha_states.list_stopped(lists["guests"], guest.declared(host))):
            lists["stopped"] = stopped
        for option in absent.keys() & lists.keys():
            lists[option] = [*lists[option], *absent[option]]
        if members.list_absent(host) or recovering.is_recovering(host):
            lists["missing"] = "skip"
        if recovering.is_recovering(host):
            lists["recovering"] = True
        yield from guest.refuse_power_conflicts(host)
        config = {"datacenter_options": {"config": policy} if policy else {}, "ha": lists}
        yield Call({"config": exclusion.added(host, config)})
