# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Waits for the daemons of this Proxmox Backup Server. The proxy opens the port even if the API daemon has failed."""

from __future__ import annotations

from ..core.errors import ProxmoxError, Timeout
from ..core.wait import Deadline
from ..machine.commands import Command
from ..machine.machine import Machine
from .client import Client

SERVICES = ("proxmox-backup", "proxmox-backup-proxy")
JOURNAL = Command(("journalctl", "--no-pager", "--output=cat", "--boot", "--lines=15", "--unit"), ("unit",), ok=(0, 1))
# A unit that is about to be started is still in the state failed
_FAILED_PROBES = 5


def wait(client: Client, machine: Machine, deadline: Deadline) -> None:
    """A login needs both daemons. Raises ProxmoxError with their journal."""
    failures = 0

    def probe() -> tuple[bool, str | None]:
        nonlocal failures
        try:
            client.get("/version")
        except ProxmoxError as error:
            failures = failures + 1 if "failed" in machine.services(SERVICES).values() else 0
            return failures >= _FAILED_PROBES, error.message
        return True, None

    try:
        reason = deadline.until("the API", probe, interval=1)
    except Timeout as error:
        reason = error.message
    if reason:
        raise _failure(machine, reason)


def _failure(machine: Machine, reason: str) -> ProxmoxError:
    states = machine.services(SERVICES)
    lines = [f"Proxmox Backup Server does not start on {machine.hostname}: {reason}"]
    if machine.read("/etc/resolv.conf") is None:
        # it reads the search domain for its first certificate (src/config/mod.rs)
        lines.append("It needs /etc/resolv.conf, which does not exist.")
    for name in [name for name in SERVICES if states[name] != "active"] or SERVICES:
        journal = machine.cli.run(JOURNAL, unit=f"{name}.service").stdout.splitlines()
        lines += [f"{name}.service is {states[name]}. Its journal:", *(f"  {line}" for line in journal)]
    return ProxmoxError("\n".join(lines))
