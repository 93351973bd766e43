"""pvedaemon: the service that owns the tasks. The calls themselves are answered by pveproxy here."""

from __future__ import annotations

from collections.abc import Callable

from .. import daemon, mountunits
from . import service


def _serve(ready: Callable[[], None]) -> None:
    mountunits.mount_again("/mnt/pve")
    daemon.idle(ready)


def main() -> int:
    return service.main("pvedaemon", "/run/pvedaemon.pid", _serve)
