"""The data on the disks. A running guest writes a stamp to each of its volumes, and each write remembers the one before it."""

import calendar
import contextlib
import json
import re
import time
from dataclasses import dataclass

from pvestandin import pvefiles
from pvestandin.storage import records

from .clock import CLOCK

SLOT = re.compile(r"(?:scsi|virtio|sata|ide|mp|efidisk|tpmstate)\d+|rootfs")


@dataclass(frozen=True)
class Write:
    vmid: str
    slot: str
    time: int
    parent: str
    size: int


@dataclass(frozen=True)
class Volume:
    """C(place): a node, or _shared. C(used): a write fills half of the size that its volume has then."""

    place: str
    volid: str
    used: int
    stamp: str

    @property
    def storage(self):
        return self.volid.partition(":")[0]

    @property
    def vmid(self):
        return re.search(r"-(\d+)-", self.volid.rpartition("/")[2])[1]

    @property
    def is_shared(self):
        return self.place == "_shared"


@dataclass(frozen=True)
class Backup:
    """C(name): that of its guest. C(stamps): by slot."""

    vmid: str
    name: str
    time: int
    stamps: dict
    kind: str


class Data:
    """C(writes): by stamp. C(given_up): stamps that nobody has to keep.

    C(failed_over): by node, the guests that HA has taken from it by itself.
    """

    def __init__(self, world):
        self.world, self.writes, self.given_up, self.failed_over = world, {}, set(), {}

    def _read(self, pattern):
        for file in sorted(self.world.pve.glob(f"standin-volumes/{pattern}/*.json")):
            record = json.loads(file.read_text())
            if not record["freed"]:
                yield file, record

    def list_volumes(self, place="*", storage="*"):
        volumes = []
        for file, record in self._read(f"{place}/{storage}"):
            write = self.writes.get(record["stamp"])
            # a linked clone shares the blocks of its base until it writes
            is_linked = write and re.search(rf"base\w*-{write.vmid}-.*/", record["volid"])
            used = write.size // 2 if write and not is_linked else 0
            volumes.append(Volume(file.parts[-3], record["volid"], used, record["stamp"]))
        return volumes

    def list_backups(self):
        """Return them by the names of their files."""
        found = {}
        for file in sorted(self.world.base.glob("backup/dump/vzdump-*")):
            if file.suffix not in (".notes", ".protected"):
                with file.open("rb") as stream:
                    head = json.loads(stream.readline())
                vmid, moment = re.search(r"-(\d+)-([\d_-]+)", file.name).groups()
                name = re.search(r"(?m)^(?:host)?name: (.*)", head["config"])
                made = calendar.timegm(time.strptime(moment, "%Y_%m_%d-%H_%M_%S"))
                kind = file.name.split("-")[1]
                found[file.name] = Backup(vmid, name[1] if name else "", made, head.get("stamps", {}), kind)
        return found

    def write(self, guests):
        """Each guest that runs where its configuration is writes to its own volumes. So does any installation."""
        files = {(file.parts[-3], record["volid"]): (file, record) for file, record in self._read("*/*")}
        for guest in guests:
            for slot, volid in guest.volumes.items():
                if f"-{guest.vmid}-" not in records.name_of(volid):
                    continue
                file, record = files.get((guest.node, volid)) or files.get(("_shared", volid)) or (None, None)
                if file and (guest.node in guest.runs_on or not record["stamp"]):
                    stamp = f"{guest.vmid}/{slot}/{len(self.writes)}"
                    self.writes[stamp] = Write(guest.vmid, slot, CLOCK.now, record["stamp"], record["size"])
                    file.write_text(json.dumps({**record, "stamp": stamp}))

    def write_stray(self, vmid, volid):
        """Put data into a volume of the present node that no guest has."""
        stamp = f"{vmid}/stray/{len(self.writes)}"
        self.writes[stamp] = Write(vmid, "stray", CLOCK.now, "", 0)
        records.set_stamp(volid, stamp)

    def find_earlier(self, stamp, moment):
        """Return what a volume with this stamp had at a time."""
        while stamp and self.writes[stamp].time > moment:
            stamp = self.writes[stamp].parent
        return stamp

    def trace(self, stamps):
        """Return all writes that copies with these stamps contain."""
        found = set()
        for stamp in stamps:
            while stamp and stamp not in found:
                found.add(stamp)
                stamp = self.writes[stamp].parent
        return found

    @contextlib.contextmanager
    def watching_failovers(self):
        """Proxmox's own failover gives up what a guest has left on its node. A recovery promises to keep it after all."""
        if self.world.online == self.world.members:
            yield
            return
        before = pvefiles.guests()
        yield
        for vmid, known in pvefiles.guests().items():
            old = before.get(vmid, known)["node"]
            if old != known["node"] and old not in self.world.online:
                self.failed_over.setdefault(old, set()).add(vmid)
                self.given_up |= self._list_left(old, vmid)

    def list_failed_over(self):
        return {vmid for vmids in self.failed_over.values() for vmid in vmids}

    def keep_after_all(self, node):
        for vmid in self.failed_over.get(node, ()):
            self.given_up -= self._list_left(node, vmid)

    def _list_left(self, node, vmid):
        return {volume.stamp for volume in self.list_volumes(node) if volume.vmid == vmid}
