"""Volumes on ZFS, as far as replication needs them: which snapshots they have on which node.

One file in /etc/pve stands for the pools and the replication state of all nodes, so that a job needs no connection to its target.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from typing import Any

from .. import paths, pvefiles
from ..errors import Failure
from . import records

_FILE = "standin-replication.json"


@dataclass
class Ledger:
    """C(snapshots): by node, volume and job, the time and ID of the job's snapshot.

    C(states): of the jobs, as the API shows them. C(sending): by job, the monotonic time at which its run ends.
    """

    snapshots: dict[str, dict[str, dict[str, str]]] = field(default_factory=dict)
    states: dict[str, dict[str, Any]] = field(default_factory=dict)
    sending: dict[str, float] = field(default_factory=dict)

    def is_sending(self, job: str) -> bool:
        return self.sending.get(job, 0) > time.monotonic()


def read() -> Ledger:
    return Ledger(**json.loads(pvefiles.read(_FILE) or "{}"))


@contextmanager
def edit() -> Iterator[Ledger]:
    with pvefiles.lock_file(_FILE):
        ledger = read()
        yield ledger
        if ledger != read():
            pvefiles.write(_FILE, json.dumps(asdict(ledger)))


def send_snapshots(volid: str, name: str, target: str) -> None:
    """A migration uses C(zfs send -R), which takes all snapshots along (volume_export in PVE/Storage/ZFSPoolPlugin.pm)."""
    if snapshots := read().snapshots.get(paths.node_name(), {}).get(volid):
        with edit() as ledger:
            ledger.snapshots.setdefault(target, {})[name] = snapshots


def destroy(volid: str) -> None:
    """A running C(zfs send) holds the snapshots of its volume."""
    node = paths.node_name()
    if volid in read().snapshots.get(node, {}):
        with edit() as ledger:
            for job in filter(ledger.is_sending, ledger.snapshots[node][volid]):
                snapshot = f"{volid.partition(':')[2]}@__replicate_{job}__"
                raise Failure(f"zfs error: cannot destroy snapshot {snapshot}: it's being held.")
            del ledger.snapshots[node][volid]
    records.drop(volid)
