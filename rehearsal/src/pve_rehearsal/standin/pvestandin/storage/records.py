"""Which volumes of guests exist: one file each in /etc/pve/standin-volumes/PLACE/STORAGE, so that no lock is needed.

PLACE is a node, or `_shared`. Because all nodes have /etc/pve, a node can give a volume to another one without a connection.
"""

from __future__ import annotations

import json
import re
import time
import uuid
from dataclasses import asdict, dataclass, field, replace

from .. import paths, pvefiles
from ..text import truth
from . import config

_DIRECTORY = "standin-volumes"
_SHARED = "_shared"


@dataclass(frozen=True)
class Record:
    """C(serial) tells apart volumes that have the same name one after the other.

    C(arrived): the node has created the file of this local volume.
    C(freed): only the record is left, so that the other nodes remove their files of the volume.
    C(stamp): a text that a test lets stand for the data. Copies, replicas and backups in directories carry it.
    """

    volid: str
    size: int
    ctime: int = field(default_factory=lambda: int(time.time()))
    serial: str = field(default_factory=lambda: uuid.uuid4().hex)
    arrived: bool = False
    freed: bool = False
    stamp: str = ""


def name_of(volid: str) -> str:
    """Without the storage, the directory, and the base of a linked clone."""
    return re.split("[:/]", volid)[-1]


def _directories(storage: str, node: str | None) -> list[str]:
    return [f"{_DIRECTORY}/{place}/{storage}" for place in (node or paths.node_name(), _SHARED)]


def _files(volid: str, node: str | None) -> list[str]:
    return [f"{directory}/{name_of(volid)}.json" for directory in _directories(volid.partition(":")[0], node)]


def _read(file: str) -> Record | None:
    text = pvefiles.read(file)
    return Record(**json.loads(text)) if text else None


def is_shared(volid: str) -> bool:
    """A storage that is not defined counts as that of a Ceph pool."""
    return truth(config.read().ids.get(volid.partition(":")[0], {"shared": 1}).get("shared"))


def get(volid: str, node: str | None = None) -> Record | None:
    return next(filter(None, map(_read, _files(volid, node))), None)


def of_storage(storage: str, vmid: str | None = None, node: str | None = None) -> list[Record]:
    pattern = f"*-{vmid}-*.json" if vmid else "*.json"
    files = [f"{one}/{file.name}" for one in _directories(storage, node) for file in paths.pve(one).glob(pattern)]
    return list(filter(None, map(_read, files)))


def put(record: Record, node: str | None = None) -> None:
    local, shared = _files(record.volid, node)
    file, other = (shared, local) if is_shared(record.volid) else (local, shared)
    paths.pve(file).parent.mkdir(parents=True, exist_ok=True)
    pvefiles.write(file, json.dumps(asdict(record)))
    pvefiles.remove(other)


def drop(volid: str, node: str | None = None) -> None:
    for file in _files(volid, node):
        pvefiles.remove(file)


def get_stamp(volid: str) -> str:
    record = get(volid)
    return record.stamp if record else ""


def set_stamp(volid: str, stamp: str, node: str | None = None) -> None:
    if stamp and (record := get(volid, node)):
        put(replace(record, stamp=stamp), node)
