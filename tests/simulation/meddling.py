"""What somebody else does while a run is at work, between its checks and its writes, or before it reads its goal.

A meddling is a fault (faults.py) about the subject of a situation, whose step names it after a "!":

    drain!guest_is_started          at the moment that the meddling declares
    recover!vmid_is_taken@2-6       before a write of the run, here one from the second to the sixth
    apply!vmid_is_taken@POST.*qemu$ before the first call whose "METHOD path" has this pattern

A pattern may have the {node} and the {kind} of the subject. A step may have several meddlings.
From its moment on, it waits until it is possible. What it changes counts as part of C(run.before), so the invariants protect it
like anything else, and do not blame the run for it. C(run.outcome.struck) has its name.
"""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass

from pvestandin import guests, maintenance, pvefiles
from pvestandin.storage import volumes

from .state import State, read_guest
from .world import TEMPLATE, Incidents, World


@dataclass(frozen=True)
class Scene:
    """C(vmid): the subject. C(node) and C(storage): where it was before the run, or else any."""

    world: World
    vmid: str
    node: str
    storage: str

    @property
    def guest(self):
        """The subject as it is now, or None."""
        known = pvefiles.guests().get(self.vmid)
        if not known:
            return None
        markers = {name: self.world.base / name / guests.RUNNING.lstrip("/") / self.vmid for name in self.world.nodes}
        return read_guest(self.vmid, known, [name for name, marker in markers.items() if marker.exists()])


@dataclass(frozen=True)
class Meddling:
    """C(moment): as after an "@". C(passes): of the calls at which it could strike, it lets a drawn number pass, up to this."""

    play: Callable
    is_possible: Callable
    moment: str
    passes: int


MEDDLINGS = {}


def meddling(is_possible, moment="1", passes=0):
    def declare(play):
        MEDDLINGS[play.__name__] = Meddling(play, is_possible, moment, passes)
        return play

    return declare


def draw(story, words):
    """Return the fault for the words after a "!"."""
    name, _at, moment = words.partition("@")
    moment, guest = moment or MEDDLINGS[name].moment, story.state.guests.get(story.subject)
    story.require(story.subject)
    storages = [volid.partition(":")[0] for volid in guest.volumes.values()] if guest else []
    fault = {"kind": name, "counts": "writes", "at": 0, "passes": story.random.randint(0, MEDDLINGS[name].passes)}
    if writes := re.fullmatch(r"(\d+)(?:-(\d+))?", moment):
        fault["at"] = story.random.randint(int(writes[1]), int(writes[2] or writes[1]))
    else:
        fault["call"] = moment.format(node=guest.node, kind=guest.kind) if guest else moment
    node = guest.node if guest else story.pick(story.world.online)
    return {**fault, "vmid": story.subject, "node": node, "storage": story.pick(storages or story.storages)}


def attempt(world, fault):
    """Return the states before and after the meddling, or None if it has to wait."""
    scene, declared = Scene(world, fault["vmid"], fault["node"], fault["storage"]), MEDDLINGS[fault["kind"]]
    if not (world.online and world.has_quorum(world.online[0]) and declared.is_possible(scene)):
        return None
    if fault["passes"]:
        fault["passes"] -= 1
        return None
    earlier, of_run, world.incidents = State(world), world.incidents, Incidents()
    declared.play(scene)
    world.incidents = of_run
    return earlier, State(world, earlier)


def _is_stopped(scene):
    guest = scene.guest
    return guest and not guest.runs_on and guest.node in scene.world.online and "lock" not in guest.config


def _is_ready_for_power_off(scene):
    record = scene.world.pve / "priv/baremetal-proxmox-shutdown.json"
    return record.exists() and json.loads(record.read_text()).get("stopped")


@meddling(
    lambda scene: _is_stopped(scene) and not _is_ready_for_power_off(scene), "GET /nodes/{node}/{kind}$", passes=1
)
def guest_is_started(scene):
    scene.world.call("POST", f"{scene.guest.path}/status/start")


@meddling(lambda scene: scene.node in maintenance.notes()["nodes"], "POST .*/status/shutdown")
def maintenance_is_ended(scene):
    with scene.world.on(scene.node):
        maintenance.ask("disable", scene.node)
    scene.world.rounds(2)


@meddling(lambda scene: not scene.guest)
def vmid_is_taken(scene):
    """By a guest that runs, and has data."""
    world, name = scene.world, f"other{scene.vmid}"
    node = scene.node if scene.node in world.online else world.online[0]
    if world.layout["kinds"][-1] == "vm":
        path, settings = f"/nodes/{node}/qemu", {"name": name, "scsi0": "nas:1"}
    else:
        path, settings = f"/nodes/{node}/lxc", {"hostname": name, "rootfs": "nas:1", "ostemplate": TEMPLATE}
    world.call("POST", path, vmid=scene.vmid, **settings)
    world.call("POST", f"{path}/{scene.vmid}/status/start")
    world.data.write(filter(None, [scene.guest]))


@meddling(lambda scene: _is_stopped(scene) and _is_ready_for_power_off(scene), "GET /nodes/{node}/{kind}$")
def guest_is_started_late(scene):
    guest_is_started(scene)


@meddling(lambda scene: scene.node not in maintenance.notes()["nodes"], "POST .*/status/start")
def maintenance_is_begun(scene):
    with scene.world.on(scene.node):
        maintenance.ask("enable", scene.node)
    scene.world.rounds(2)


@meddling(lambda _scene: True, "0")
def guest_ignores_shutdown(scene):
    scene.world.deaf_guests.add(scene.vmid)


@meddling(lambda _scene: True, "0")
def starts_fail(scene):
    scene.world.can_start_guests = False


def _list_shared_volumes(scene):
    return [volid for volid in scene.guest.volumes.values() if volid.startswith("nas:")] if scene.guest else []


def _is_being_recovered(scene):
    """The recovery has made its plan, and has noted that the volumes of the subject will be outdated."""
    record = scene.world.pve / "priv/baremetal-proxmox-losses.json"
    return record.exists() and json.loads(record.read_text())["guests"].get(scene.vmid, {}).get("outdated")


@meddling(_is_being_recovered)
def storage_is_filled(scene):
    scene.world.filled_for_run.add(scene.storage)


@meddling(lambda scene: _is_being_recovered(scene) and scene.guest and scene.guest.node not in scene.world.online)
def node_comes_back(scene):
    scene.world.bring_back(scene.node)


@meddling(lambda scene: _is_being_recovered(scene) and _list_shared_volumes(scene))
def shared_volume_vanishes(scene):
    with scene.world.on_member():
        volumes.free(_list_shared_volumes(scene)[-1])


@meddling(lambda _scene: True)
def rebalancing_is_enabled(scene):
    scene.world.call("PUT", "/cluster/options", crs="ha-rebalance-on-start=1")
