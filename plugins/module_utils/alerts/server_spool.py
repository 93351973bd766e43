# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hands a message to the notification system of a backup server, whose API can only send test messages.

Its privileged daemon sends and removes the files of a spool directory every 5 seconds (src/server/notifications.rs). Each is a
Notification of proxmox-notify as JSON. Since 4.2.14 they are in a queue below it, and the old place is only read once a minute.
"""

from __future__ import annotations

import base64
import contextlib
import json
import time
from collections.abc import Mapping
from email.header import Header
from typing import Any
from uuid import uuid4

from ..core.errors import ProxmoxError, Timeout
from ..core.wait import Deadline
from ..machine.commands import Command, value
from ..machine.files import write
from ..machine.machine import Machine

SPOOL = "/var/lib/proxmox-backup/notifications"
QUEUE = f"{SPOOL}/queue"
DAEMON = "proxmox-backup"
FORWARDERS = ("/usr/libexec/proxmox-mail-forward", "/usr/bin/proxmox-mail-forward")
DELIVERED = "notified via target"
PICKUP_SECONDS = 30
# Targets are tried one after the other, and a webhook for 10 seconds
DELIVERY_SECONDS = 25
_LOG = ("journalctl", "--quiet", "--output=cat")


def submit(machine: Machine, template: str, data: Mapping[str, Any]) -> str:
    """Return what the daemon has logged since. Without the daemon, the message takes the way of root's mail."""
    began = time.time()
    has_daemon = machine.services([DAEMON])[DAEMON] == "active"
    if has_daemon and _spool(machine, template, data):
        return await_log(machine, DAEMON, began)
    _forward(machine, data)
    return ""


def _spool(machine: Machine, template: str, data: Mapping[str, Any]) -> bool:
    """Return whether the daemon has taken the message. A full or read-only root file system prevents that."""
    identity = str(uuid4())
    notification = {
        "id": identity,
        "content": {"template": {"template-name": template, "data": data}},
        "metadata": {"severity": data["severity"], "timestamp": int(time.time()), "additional-fields": data["fields"]},
    }
    file = machine.path(f"{QUEUE}/notification-{identity}" if machine.lstat(QUEUE) else f"{SPOOL}/{identity}.json")
    try:
        write(file, json.dumps(notification), 0o600)
    except (ProxmoxError, OSError):
        return False
    try:
        Deadline(PICKUP_SECONDS).until(f"{DAEMON} to take the message", lambda: (not file.exists(), None))
    except Timeout:
        # a file that the daemon cannot parse holds up the server's own messages
        file.unlink(missing_ok=True)
        return False
    return True


def await_log(machine: Machine, daemon: str, since: float) -> str:
    """Return the journal of a daemon that delivers. It logs a line for each target that a matcher selects."""
    command = Command((*_LOG, f"--unit={daemon}.service"), options={"since": value("--since")})
    log = ""

    def delivered() -> tuple[bool, None]:
        nonlocal log
        log = machine.cli.run(command, since=f"@{since:.6f}").stdout
        return DELIVERED in log, None

    # without a journal, the message must not be repeated in each round
    with contextlib.suppress(ProxmoxError):
        Deadline(DELIVERY_SECONDS).until("a target to get the message", delivered, interval=1)
    return log


def _forward(machine: Machine, data: Mapping[str, Any]) -> None:
    lines = [
        "From: root",
        "To: root",
        f"Subject: {Header(data['title'], 'utf-8').encode()}",
        "MIME-Version: 1.0",
        "Content-Type: text/plain; charset=utf-8",
        "Content-Transfer-Encoding: base64",
        "",
        base64.encodebytes(data["text"].encode()).decode(),
    ]
    for program in FORWARDERS:
        if machine.lstat(program):
            machine.cli.run(Command((program,)), secret="\n".join(lines), timeout=50)
            return
    raise ProxmoxError(f"{DAEMON}.service does not take the message, and proxmox-mail-forward is not installed.")
