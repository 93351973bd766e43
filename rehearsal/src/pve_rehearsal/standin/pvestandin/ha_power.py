"""How the HA stack starts and stops a service, one step in each round (PVE/HA/{Manager,LRM}.pm).

The manager notices what the configuration asks for, and the LRM does it one round later. The step that a service has reached is
in the notes of maintenance.py. A service without one, which a test has written to resources.cfg, counts as settled.
"""

from __future__ import annotations

from typing import Any

from . import configs, guests, ha, pvefiles, tasks
from .errors import Failure
from .storage.activation import Lost

QUEUED, STARTING, RUNNING, STOPPING, STOPPED = "queued", "starting", "running", "request_stop", "stopped"
ERROR = "error"
SHOWN: dict[str, dict[str, Any]] = {
    ERROR: {"state": "error"},
    STARTING: {"state": "started"},
    RUNNING: {"state": "started", "running": 1},
    STOPPING: {"state": "request_stop"},
    STOPPED: {"state": "stopped"},
}
"""In the status of the manager, which does not have a queued service yet."""


def wanted(section: dict[str, Any]) -> str:
    state = section.get("state", "started")
    return "started" if state == "enabled" else str(state)


def step(notes: dict[str, Any], service: str, section: dict[str, Any]) -> str:
    return str(notes["steps"].get(service) or (RUNNING if wanted(section) == "started" else STOPPED))


def advance(node: str, service: str, reached: str, section: dict[str, Any]) -> str:
    """The next step of a service on its own node.

    A start that fails is an error if a volume is lost, or if the service may not be relocated. Otherwise it is tried again,
    here on the same node.
    """
    vmid = service.partition(":")[2]
    if reached == ERROR:
        return STOPPED if wanted(section) == "disabled" else ERROR
    if reached in (STOPPING, STOPPED) and guests.running(vmid):
        configs.stop(vmid)
    if reached == STOPPING:
        return STOPPED
    if wanted(section) != "started":
        return STOPPED if reached == STOPPED else STOPPING
    if reached in (QUEUED, STOPPED):
        return STARTING
    if error := start(node, vmid):
        for _attempt in range(1 + int(section.get("max_restart", 1))):
            tasks.note_failure(node, "qmstart" if service.startswith("vm:") else "vzstart", vmid, error)
        return ERROR
    if guests.running(vmid):
        return RUNNING
    return ERROR if str(section.get("max_relocate")) == "0" else STARTING


def start(node: str, vmid: str) -> str | None:
    """Return the error if a volume is lost."""
    if not guests.running(vmid):
        try:
            configs.start(pvefiles.guests()[vmid]["type"], node, vmid)
        except Failure as error:
            return error.message if isinstance(error, Lost) else None
    return None


def take_stop(notes: dict[str, Any], service: str) -> None:
    """With HA's lock. The manager forgets the command if the service is about to change its state anyway."""
    sections = ha.read(ha.RESOURCES)
    if service not in sections.ids or notes["disarm"] or "target" in notes["moving"].get(service, {}):
        return
    section = sections.ids[service]
    if wanted(section) == "started" and step(notes, service, section) in (STARTING, RUNNING):
        notes["steps"][service] = step(notes, service, section)
        section["state"] = "stopped"
        ha.write(ha.RESOURCES, sections)
