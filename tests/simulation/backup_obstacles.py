"""What stands in the way of a restore or a drill: the latest backup is not what it seems, or a storage is away."""

import json
import re
import time

from .clock import CLOCK
from .obstacles import obstacle
from .world import STORAGES

_UUID = r"(?<=uuid=)[0-9a-f]{8}"
_END_OF_MAC = r"(?<=:)[0-9A-F]{2}:[0-9A-F]{2}(?=,|$)"


def _find_latest(story, guest):
    """Return the file of its latest backup."""
    names = [name for name, one in story.state.backups.items() if one.vmid == guest.vmid]
    name = max(names, key=lambda name: story.state.backups[name].time, default=None)
    story.require(name and story.state.backups[name].name == guest.name)
    return story.world.base / "backup/dump" / name


def _add_foreign_backup(story, guest, name):
    """Another cluster has a guest with this VMID, and uses the same directory."""
    own = _find_latest(story, guest)
    first, _newline, rest = own.read_bytes().partition(b"\n")
    head = json.loads(first)
    config = re.sub(_UUID, "f" * 8, re.sub(_END_OF_MAC, "FF:FF", head["config"], flags=re.MULTILINE))
    story.require(config != head["config"])
    head |= {"config": config.replace(f"name: {guest.name}", f"name: {name}"), "stamps": {}}
    story.wait(120)
    moment = time.strftime("%Y_%m_%d-%H_%M_%S", time.gmtime(CLOCK.now - 60))
    foreign = own.with_name(re.sub(r"\d{4}_[\d_-]+", moment, own.name))
    foreign.write_bytes(json.dumps(head).encode() + b"\n" + rest)
    yield
    foreign.unlink()


@obstacle("the latest backup of {vmid} is of a guest with another name", "restore drill")
def foreign_backup(story, guest):
    """docs/backup.md: "If the name in the latest backup differs from the guest's name, the run stops"."""
    yield from _add_foreign_backup(story, guest, "stranger")


@obstacle("the latest backup of {vmid} is of another guest with its name", "restore")
def namesake_backup(story, guest):
    """docs/backup.md: "The run also stops if the SMBIOS UUID or the MAC addresses differ"."""
    own = json.loads(_find_latest(story, guest).read_bytes().partition(b"\n")[0])["config"]
    story.require(all(mac in own for macs in guest.macs.values() for mac in macs))
    yield from _add_foreign_backup(story, guest, guest.name)


@obstacle("the latest backup of {vmid} has failed its verification", "restore drill")
def damaged_backup(story, guest):
    """docs/backup.md: if "The latest backup of a guest is damaged", the user has to select another."""
    story.world.damaged_backups.add(f"backup:backup/{_find_latest(story, guest).name}")
    yield
    story.world.damaged_backups.clear()


def _take_away(story, storages):
    story.world.away |= {(None, storage): CLOCK.now + 10**6 for storage in storages}
    story.world.rounds(1)
    yield
    story.world.away.clear()


@obstacle("the storage of the backups is away", "restore drill")
def no_backups(story, _guest):
    yield from _take_away(story, ["backup"])


@obstacle("all storages for the volumes of {vmid} are away", "restore drill")
def no_storage(story, guest):
    _find_latest(story, guest)
    yield from _take_away(story, STORAGES.keys() - {"backup"})
