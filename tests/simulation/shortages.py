"""Obstacles (obstacles.py) by which a node lacks what a guest needs, or a guest cannot leave it."""

from pvestandin import configs

from .clock import CLOCK
from .obstacles import obstacle


@obstacle("a killed backup has left {vmid} locked", "migration rollback restore")
def backup_lock(story, guest):
    with story.world.on(guest.node):
        configs.set_lock(guest.kind, guest.node, guest.vmid, "backup")
    yield
    now = story.state.guests.get(guest.vmid)
    if now and now.config.get("lock") == "backup":
        with story.world.on(now.node):
            configs.remove_lock(now.kind, now.node, now.vmid, "backup")


def _take_storages_away(story, guest, nodes):
    for node in nodes:
        for volid in guest.volumes.values():
            story.world.away[node, volid.partition(":")[0]] = CLOCK.now + 10**6
    yield
    story.world.away.clear()


@obstacle("the storages of {vmid} are away on its node", "")
def storage_away(story, guest):
    yield from _take_storages_away(story, guest, [guest.node])


@obstacle("the storages of {vmid} are away on the other nodes", "migration")
def target_storage_away(story, guest):
    """docs/placement.md: "A storage is not active: Refused if it runs"."""
    story.require(guest.volumes)
    yield from _take_storages_away(story, guest, [name for name in story.world.online if name != guest.node])


def _limit_vmids(story, limit):
    story.require(story.layout["release"] == "9.3")
    story.call("PUT", "/cluster/options", **{"next-id": f"enforce=1,{limit}"})
    yield
    story.call("PUT", "/cluster/options", delete="next-id")


@obstacle("the datacenter allows no VMID to be used twice", "")
def unique_vmids(story, _guest):
    yield from _limit_vmids(story, "unique=1")


@obstacle("the datacenter only allows new VMIDs from 150 on", "")
def narrow_vmids(story, _guest):
    yield from _limit_vmids(story, "lower=150")
