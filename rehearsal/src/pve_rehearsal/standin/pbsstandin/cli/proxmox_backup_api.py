"""proxmox-backup-api: makes keys and certificate, and sends spooled notifications. The proxy does the rest here."""

from __future__ import annotations

import signal
import sys
import time

from pvestandin import paths
from pvestandin.errors import ApiError

from .. import notifications, server
from . import service


def main() -> int:
    try:
        server.prepare()
    except ApiError as error:
        print(f"Error: {error.message}", file=sys.stderr)
        return 255
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    paths.at(notifications.SPOOL).mkdir(parents=True, exist_ok=True)
    service.ready("api")
    while True:
        notifications.send_spooled()
        time.sleep(5)
