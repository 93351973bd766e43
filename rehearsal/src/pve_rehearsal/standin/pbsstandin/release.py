"""Which Proxmox Backup Server this is: 4 on Debian 13, 3.4 on Debian 12."""

from __future__ import annotations

import json
from functools import lru_cache
from pathlib import Path

from pvestandin import paths

HOME = "/usr/share/pbs-standin"


def version() -> dict[str, str]:
    """version, release, repoid, as /usr/share/pbs-standin/version.json has them."""
    return _read(str(paths.at(f"{HOME}/version.json")))


@lru_cache(maxsize=4)
def _read(path: str) -> dict[str, str]:
    return json.loads(Path(path).read_text())


SINCE = {
    "active-encryption-key": (4, 1, 9),
    "associated-key": (4, 1, 9),
    "backend": (4, 0, 4),
    "counter-reset-schedule": (4, 1, 7),
    "gc-on-unmount": (4, 1, 8),
    "location": (4,),
    "notification-thresholds": (4, 1, 7),
    "overwrite-in-use": (4, 0, 4),
    "provider-quirks": (4, 0, 10),
    "read-threads": (4, 0, 20),
    "run-on-mount": (4, 0, 4),
    "unmount-on-done": (4, 0, 20),
    "use-node-proxy": (4, 1, 6),
    "users": (4, 0, 21),
    "verify-threads": (4, 0, 20),
    "worker-threads": (4, 1, 8),
}
"""The first version with each parameter that 3.4 does not know."""


def has_path(path: str) -> bool:
    return major() >= 4 or not path.startswith(("/config/s3", "/config/encryption-keys"))


def has_parameter(name: str) -> bool:
    numbers = [*version()["version"].split("."), version()["release"]]
    return tuple(map(int, numbers)) >= SINCE.get(name, ())


def major() -> int:
    return int(version()["version"].split(".")[0])
