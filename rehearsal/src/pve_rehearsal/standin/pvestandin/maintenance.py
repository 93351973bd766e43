"""The rounds of the HA stack: node maintenance, disarming, and moving services (PVE/HA/{Manager,NodeStatus,LRM}.pm).

The manager notes from where it has moved a guest, and moves it back after the maintenance. Here, each node does this for its own
guests, and the notes are in a file of their own.

A service is in C(migrate) or C(relocate) for a round before its configuration moves, and for two rounds of its new node after
that, while a container is off. For one more round, it is C(started) without C(running).
"""

from __future__ import annotations

import contextlib
import json
import uuid
from collections.abc import Iterator
from typing import Any

from . import guests, ha, ha_placement, ha_power, migration, paths, pvefiles
from .errors import Failure

NOTES = "ha/standin-maintenance"
_COMMAND = "-node-maintenance"


def ask(command: str, node: str) -> None:
    """C(command): enable or disable."""
    if node not in pvefiles.node_names():
        raise Failure(f"no such cluster node '{node}'")
    queue(f"{command}{_COMMAND} {node}")


def queue(line: str) -> None:
    with ha.lock("queue command failed"):
        paths.pve("ha").mkdir(exist_ok=True)
        pvefiles.write(migration.HA_COMMANDS, f"{pvefiles.read(migration.HA_COMMANDS)}{line}\n")


def notes() -> dict[str, Any]:
    """The nodes, where the guests come from that have left them, migrations, and the resource mode while disarmed.

    C(arrived): the rounds that a service has been on its new node. C(steps): see ha_power.py.
    """
    found = json.loads(pvefiles.read(NOTES).strip() or "{}")
    return {"nodes": [], "services": {}, "moving": {}, "arrived": {}, "steps": {}, "disarm": None, **found}


def mode(node: str) -> str:
    """What the manager wants of a node's LRM."""
    found = notes()
    return "maintenance" if node in found["nodes"] else "disarm" if found["disarm"] else "active"


@contextlib.contextmanager
def _changed() -> Iterator[dict[str, Any]]:
    with ha.lock("update maintenance failed"):
        found = notes()
        yield found
        if any(found.values()):
            paths.pve("ha").mkdir(exist_ok=True)
            pvefiles.write(NOTES, json.dumps(found))
        elif pvefiles.read(NOTES):
            pvefiles.remove(NOTES)


def _note(kind: str, service: str, value: Any) -> None:
    if notes()[kind].get(service) != value:
        with _changed() as found:
            found[kind] = {name: one for name, one in {**found[kind], service: value}.items() if one}


def note_step(service: str, step: str | None) -> None:
    _note("steps", service, step)


def forget_move(service: str) -> None:
    for kind in ("moving", "arrived"):
        _note(kind, service, None)


def requests() -> list[str]:
    """The commands that any node may take."""
    return [line for line in pvefiles.read(migration.HA_COMMANDS).splitlines() if not line.startswith("migrate ")]


def take_requests(_node: str) -> None:
    if not requests():
        return
    with _changed() as found:
        taken = requests()
        for line in taken:
            verb, _space, word = line.partition(" ")
            if verb == "disarm-ha":
                found["disarm"] = found["disarm"] or word
            elif verb == "arm-ha":
                found["disarm"] = None
            elif verb == "stop":
                ha_power.take_stop(found, word.split()[0])
            elif verb == f"disable{_COMMAND}":
                found["nodes"] = sorted({*found["nodes"]} - {word})
            elif not found["disarm"]:
                found["nodes"] = sorted({*found["nodes"], word})
        lines = pvefiles.read(migration.HA_COMMANDS).splitlines()
        pvefiles.write(migration.HA_COMMANDS, "".join(f"{line}\n" for line in lines if line not in taken))


def carry_out(node: str) -> None:
    """The LRM does what the manager has decided in the last round. Then the manager decides on the guests of this node."""
    take_requests(node)
    _receive(node)
    _send(node)
    status, resources, found = ha.manager_status(), ha.read(ha.RESOURCES).ids, notes()
    if status.get("disarm") or not status:
        return
    for service in found["steps"]:
        if resources.get(service, {"state": "ignored"}).get("state") == "ignored":
            note_step(service, None)
    started = []
    for service, section in sorted(resources.items()):
        if _place(service) != node or section.get("state") == "ignored" or service in found["moving"]:
            continue
        step = ha_power.advance(node, service, ha_power.step(found, service, section), section)
        note_step(service, step)
        if step in (ha_power.STARTING, ha_power.RUNNING):
            started.append(service)
    for service, target in (_targets(node, started) if started else {}).items():
        announce(service, node, target)
        if notes()["services"].get(service) != node:
            _note("services", service, None)


def _send(node: str) -> None:
    """The migrations from this node. After one has failed, the manager may order it again, with a new uid."""
    members = pvefiles.members().get("nodelist", {})
    for service, entry in notes()["moving"].items():
        if entry["node"] != node or "target" not in entry or _place(service) != node:
            continue
        vmid = service.partition(":")[2]
        if members.get(entry["target"], {}).get("online"):
            with contextlib.suppress(Failure):
                move(pvefiles.guests()[vmid]["type"], node, vmid, entry["target"])
        if _place(service) == node:
            _note("moving", service, None)


def announce(service: str, node: str, target: str) -> None:
    state = "migrate" if service.startswith("vm:") else "relocate"
    _note("arrived", service, None)
    _note("moving", service, {"state": state, "node": node, "target": target, "uid": uuid.uuid4().hex})


def move(kind: str, node: str, vmid: str, target: str) -> None:
    """The LRM shuts a container down, and leaves its start to the LRM of the new node."""
    migration.migrate(kind, node, vmid, target, kind == "qemu" and guests.running(vmid), True, None)


def _place(service: str) -> str | None:
    return pvefiles.guests().get(service.partition(":")[2], {}).get("node")


def _receive(node: str) -> None:
    """One round for the services that have moved to this node."""
    found, resources = notes(), ha.read(ha.RESOURCES).ids
    for service, entry in found["moving"].items():
        if _place(service) not in (node, None) or (entry["node"] == node and "target" in entry):
            continue
        vmid, rounds = service.partition(":")[2], found["arrived"].get(service, 0) + 1
        starts = _place(service) and service in resources and ha_power.wanted(resources[service]) == "started"
        _note("arrived", service, rounds)
        if rounds == 1:
            continue
        if rounds == 2 and starts:
            _note("moving", service, {"state": "started", "node": node})
            continue
        if starts:
            ha_power.start(node, vmid)
        _note("moving", service, None)
        _note("arrived", service, None)


def _targets(node: str, services: list[str]) -> dict[str, str]:
    """The manager decides on all services before the first one moves. It knows nothing of storages, devices or memory."""
    placement, found = ha_placement.current(), {}
    closed = ha.lrm_status(node).get("mode") == "maintenance"
    for service in (one for one in services if one in placement.services and (closed or node in placement.online)):
        entry = placement.services[service]
        if closed:
            entry["maintenance_node"] = node
            _note("services", service, node)
        target = placement.select(service, failback=ha_placement.fails_back(service))
        if target != node:
            entry["target"] = found[service] = target
        elif not closed and entry.get("maintenance_node") == node:
            _note("services", service, None)
    return found
