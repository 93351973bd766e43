# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out whether a shutdown would cut off the run that performs it."""

from __future__ import annotations

import json
import os
import re

from ..machine.commands import Command
from ..machine.machine import Machine

# 2: no route
_ROUTE = Command(("ip", "-json", "route", "get"), ("address",), ok=(0, 2))
_NEIGHBOR = Command(("ip", "-json", "neighbor", "show"), ("address",))


def next_hop(machine: Machine) -> set[str]:
    """The MAC address behind which the SSH client is: its own, or that of a jump host or router."""
    address = _client(machine)
    if not address:
        return set()
    routes = json.loads(machine.cli.run(_ROUTE, address=address).stdout or "[]")
    hop = (routes[0].get("gateway") if routes else None) or address
    rows = json.loads(machine.cli.run(_NEIGHBOR, address=hop).stdout or "[]")
    return {row["lladdr"] for row in rows if "lladdr" in row}


def _client(machine: Machine) -> str:
    """sudo clears the environment, so this asks the ancestors of the process."""
    pid = str(os.getpid())
    while pid != "0":
        environment = machine.read(f"/proc/{pid}/environ") or ""
        if found := re.search(r"(?:^|\0)SSH_CONNECTION=([0-9a-fA-F.:]+)", environment):
            return found[1]
        parent = re.search(r"^PPid:\s+(\d+)", machine.read(f"/proc/{pid}/status") or "", re.MULTILINE)
        pid = parent[1] if parent else "0"
    return ""
