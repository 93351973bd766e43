"""What the cluster still knows of a node that is gone (the RRD data in status.c of pmxcfs, which expires after five minutes).

pvestatd spreads this every ten seconds. Here it is part of the status that the node's LRM writes anyway, with its timestamp.
"""

from __future__ import annotations

import json
import os
import time
from typing import Any

from . import guests, paths, pvefiles

KEY = "standin-report"
_EXPIRY = 300


def make() -> dict[str, Any]:
    """The size of this node, and the states of its guests that are not stopped."""
    disk = os.statvfs(paths.at("/"))
    size = {
        "maxcpu": os.cpu_count() or 1,
        "maxmem": os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE"),
        "maxdisk": disk.f_blocks * disk.f_frsize,
    }
    states = {one.name: guests.run_state(one.name) for one in paths.at(guests.RUNNING).glob("*")}
    return {"size": size, "used": (disk.f_blocks - disk.f_bfree) * disk.f_frsize, "guests": states}


def _status(node: str) -> dict[str, Any]:
    return dict(json.loads(pvefiles.read(f"nodes/{node}/lrm_status").strip() or "{}"))


def has_reported(node: str) -> bool:
    return KEY in _status(node)


def silence(node: str) -> float:
    """Seconds since the last report of a member that is offline. 0 for other nodes, and for one that has never reported."""
    if pvefiles.members().get("nodelist", {}).get(node, {"online": 1}).get("online"):
        return 0
    status = _status(node)
    return max(time.time() - float(status["timestamp"]), 0.001) if KEY in status else 0


def recent(node: str) -> dict[str, Any] | None:
    """The last report of a member that is offline, unless it has expired."""
    return _status(node).get(KEY) if 0 < silence(node) <= _EXPIRY else None
