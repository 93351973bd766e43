"""How the HA manager takes the services from a dead node (PVE/HA/{Manager,NodeStatus}.pm).

The states follow from how long the node has been silent: the manager waits a minute, and the node's lock expires after two.
"""

from __future__ import annotations

from typing import Any

from . import guests, ha, ha_placement, ha_power, last_reports, maintenance, paths, peers, pvefiles

_DELAY, _LOCK_EXPIRY = 60, 120
_REMOVED_LOCKS = (
    "backup",
    "mounted",
    "migrate",
    "clone",
    "rollback",
    "snapshot",
    "snapshot-delete",
    "suspending",
    "suspended",
)


def is_fenced(node: str) -> bool:
    return last_reports.silence(node) > _LOCK_EXPIRY


def state(node: str, step: str, section: dict[str, Any]) -> str | None:
    """C(fence) or C(recovery), if a service that has reached this step is in one of them."""
    if step == ha_power.ERROR or last_reports.silence(node) <= _DELAY:
        return None
    in_maintenance = ha.lrm_status(node).get("mode") == "maintenance"
    if step == ha_power.STOPPED and (in_maintenance or ha_power.wanted(section) == "disabled"):
        return None
    return "recovery" if is_fenced(node) else "fence"


def recover(own: str) -> None:
    """Move the file of each service in recovery, whether or not the new node has its volumes. One node does it for all."""
    if peers.online()[:1] != [own] or not any(map(is_fenced, pvefiles.node_names())):
        return
    for service, entry in sorted(ha.manager_status().get("service_status", {}).items()):
        if entry["state"] != "recovery":
            continue
        wanted = ha_power.wanted(ha.read(ha.RESOURCES).ids[service])
        target = ha_placement.current().select(service)
        if target != entry["node"]:
            maintenance.forget_move(service)
            maintenance.note_step(service, ha_power.STARTING if wanted == "started" else ha_power.STOPPING)
            _steal(service.partition(":")[2], entry["node"], target)
        elif wanted == "disabled":
            maintenance.note_step(service, ha_power.STOPPED)


def _steal(vmid: str, node: str, target: str) -> None:
    """Locks of tasks that died with the node go (fence_recovery_cleanup)."""
    kind = pvefiles.guests()[vmid]["type"]
    guest = guests.read(node, vmid, kind)
    if guest.current.get("lock") in _REMOVED_LOCKS:
        del guest.current["lock"]
        guests.write(node, vmid, guest, kind)
    new = paths.pve(guests.file(target, vmid, kind))
    new.parent.mkdir(parents=True, exist_ok=True)
    paths.pve(guests.file(node, vmid, kind)).rename(new)
