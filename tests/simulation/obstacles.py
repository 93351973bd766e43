"""What stands in the way of one run of the operator, and is gone after it. A line of a story has it under C(despite).

An obstacle is a generator that gets the story and a guest: it sets itself up, yields for the run, and takes itself away.
"""

import contextlib
from collections.abc import Callable
from dataclasses import dataclass

from pvestandin import configs, guests, ha_power, maintenance


@dataclass(frozen=True)
class Obstacle:
    """C(text) is for C(str.format). C(stops): the operations that the manual refuses, if they concern the guest."""

    text: str
    stops: tuple
    hold: Callable


OBSTACLES = {}


def obstacle(text, stops):
    def declare(function):
        OBSTACLES[function.__name__] = Obstacle(text, tuple(stops.split()), contextlib.contextmanager(function))
        return function

    return declare


def describe(despite):
    return OBSTACLES[despite["obstacle"]].text.format(**despite)


@contextlib.contextmanager
def hold(story, despite):
    if not despite:
        yield
        return
    guest, world = story.guest(despite["vmid"]), story.world
    story.require(world.is_whole and guest.runs_on == (guest.node,) and "lock" not in guest.config)
    story.require(not (story.state.drained or story.list_recovered() or story.state.ha["disarm"]))
    with OBSTACLES[despite["obstacle"]].hold(story, guest):
        yield
    world.come_to_rest()
    story.look()


@obstacle("VM {vmid} is paused", "shutdown")
def pause(story, guest):
    """docs/shutdown.md: it stops before it changes anything if "A VM is paused"."""
    story.require(guest.kind == "qemu")
    with story.world.on(guest.node):
        guests.set_run_state(guest.vmid, "paused")
    yield
    with story.world.on(guest.node):
        if guests.running(guest.vmid):
            guests.set_run_state(guest.vmid, "running")


@obstacle("{vmid} is locked", "shutdown migration rollback restore")
def lock(story, guest):
    """docs/shutdown.md: it stops if "a guest is locked". Proxmox refuses the others."""
    with story.world.on(guest.node):
        configs.set_lock(guest.kind, guest.node, guest.vmid, "snapshot")
    yield
    now = story.state.guests.get(guest.vmid)
    if now and now.config.get("lock") == "snapshot":
        with story.world.on(now.node):
            configs.remove_lock(now.kind, now.node, now.vmid, "snapshot")


def _require_ha(story, guest):
    resource = story.state.objects.get(("ha", guest.sid))
    story.require(resource is not None and ha_power.wanted(resource) == "started")


@obstacle("HA has {vmid} in the state error", "shutdown migration")
def ha_error(story, guest):
    """docs/shutdown.md: it stops if "An HA resource has failed". The manager does not move it (PVE/HA/Manager.pm)."""
    _require_ha(story, guest)
    with story.world.on_member():
        maintenance.note_step(guest.sid, ha_power.ERROR)
    story.world.rounds(1)
    yield
    with story.world.on_member():
        maintenance.note_step(guest.sid, None)


@obstacle("HA is disarmed", "drain")
def disarmed(story, guest):
    """The manager would ignore the request for maintenance."""
    _require_ha(story, guest)
    story.require(story.layout["release"] != "8.4")
    story.call("POST", "/cluster/ha/status/disarm-ha", **{"resource-mode": "freeze"})
    story.world.rounds(2)
    yield
    story.call("POST", "/cluster/ha/status/arm-ha")


def _stop_service(story, guest, service, nodes):
    _require_ha(story, guest)
    with story.world.on_member():
        for node in nodes:
            story.world.switch_service(node, service, "stop")
    yield
    with story.world.on_member():
        for node in nodes:
            story.world.switch_service(node, service, "start")


@obstacle("pve-ha-lrm is stopped on the node of {vmid}", "drain")
def own_lrm(story, guest):
    """The node cannot enter HA's maintenance mode."""
    yield from _stop_service(story, guest, "pve-ha-lrm", [guest.node])


@obstacle("pve-ha-lrm only runs on the node of {vmid}", "")
def other_lrms(story, guest):
    """No node could start the guest. Whether HA would move it depends on its rules, so the other invariants judge."""
    yield from _stop_service(story, guest, "pve-ha-lrm", [name for name in story.world.online if name != guest.node])


@obstacle("no node runs pve-ha-crm", "drain")
def no_manager(story, guest):
    yield from _stop_service(story, guest, "pve-ha-crm", story.world.online)


@obstacle("no node has an address in the migration network", "migration")
def no_route(story, _guest):
    """docs/placement.md: a migration is refused if "The node has not exactly one address in the migration network"."""
    story.call("PUT", "/cluster/options", migration="type=secure,network=203.0.113.0/24")
    yield
    story.call("PUT", "/cluster/options", delete="migration")


@obstacle("the only backup job of {vmid} runs on its node alone", "migration")
def bound_job(story, guest):
    """docs/placement.md: guest_migrate does not take a guest away from the only job that backs it up."""
    story.require(not story.state.named("backup"))
    job = {"id": "bound", "node": guest.node, "vmid": guest.vmid, "storage": "backup", "schedule": "21:00"}
    story.call("POST", "/cluster/backup", **job)
    yield
    story.call("DELETE", "/cluster/backup/bound")
