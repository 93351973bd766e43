"""ZFS pools as the API describes them. The text is what OpenZFS prints, the tree what Proxmox's own parser makes of it."""

from __future__ import annotations

from typing import Any

import pytest
from pvestandin import volumes

STATUS = """\
  pool: tank
 state: DEGRADED
status: One or more devices could not be used because the label is missing or
\tinvalid.
  scan: resilver in progress since Wed Dec 23 12:00:00 2026
\t1.20G / 3.00G scanned at 100M/s, 1.10G / 3.00G issued at 90M/s
\t512M resilvered, 36.67% done, 00:00:21 to go
config:

\tNAME                               STATE     READ WRITE CKSUM
\ttank                               DEGRADED     0     0     0
\t  mirror-0                         DEGRADED     0     0     0
\t    replacing-0                    DEGRADED     0     0     0
\t      5141213111023                UNAVAIL      0     0     0  was /dev/disk/by-id/ata-A-part1
\t      /dev/disk/by-id/ata-C-part1  ONLINE       0     0     0  (resilvering)
\t    /dev/sdd1                      FAULTED     12 1.20K     0  too many errors
\tlogs\t
\t  /dev/disk/by-id/ata-L-part1      ONLINE       0     0     0

errors: No known data errors
"""


def vdev(name: str, state: str, *children: Any, msg: str = "", read: float = 0, write: float = 0) -> dict[str, Any]:
    found = {
        "name": name,
        "state": state,
        "read": read,
        "write": write,
        "cksum": 0,
        "msg": msg,
        "leaf": int(not children),
    }
    return {**found, "children": list(children)} if children else found


def test_a_pool(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(volumes, "_zpool", lambda *words: STATUS)
    replacing = vdev(
        "replacing-0",
        "DEGRADED",
        vdev("5141213111023", "UNAVAIL", msg="was /dev/disk/by-id/ata-A-part1"),
        vdev("/dev/disk/by-id/ata-C-part1", "ONLINE", msg="(resilvering)"),
    )
    faulted = vdev("/dev/sdd1", "FAULTED", msg="too many errors", read=12, write=1.2)
    log = vdev("/dev/disk/by-id/ata-L-part1", "ONLINE")
    assert volumes.pool("tank") == {
        "name": "tank",
        "state": "DEGRADED",
        "status": "One or more devices could not be used because the label is missing or invalid.",
        "scan": "resilver in progress since Wed Dec 23 12:00:00 2026 1.20G / 3.00G scanned at 100M/s, 1.10G / 3.00G issued at"
        " 90M/s 512M resilvered, 36.67% done, 00:00:21 to go",
        "errors": "No known data errors",
        "leaf": 0,
        "children": [
            vdev("tank", "DEGRADED", vdev("mirror-0", "DEGRADED", replacing, faulted)),
            {"name": "logs", "msg": "", "leaf": 0, "children": [log]},
        ],
    }
