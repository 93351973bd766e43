# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Differences between the APIs of Proxmox VE (PVE/APIServer) and Proxmox Backup Server (proxmox-rest-server).

Both take forms, tickets and tokens, and start tasks; proxmoxer's backends know the same differences.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..core.errors import NotInstalled

# Without a limit, only the newest 50 are listed (PVE/API2/Tasks.pm, src/api2/node/tasks.rs)
_MOST_TASKS = 10000
ACTIVE_TASKS: Mapping[str, Any] = {"source": "active", "limit": _MOST_TASKS}


@dataclass(frozen=True)
class Product:
    """One product's API.

    service      the systemd unit that listens on C(port)
    installed    files that show that the product is installed; one is enough
    cookie       name of the ticket cookie
    token        the Authorization header of an API token, with C(id) and C(secret)
    reader       a command that reads any path, for machines whose Python has no HTTP library
    role         the role that installs it
    repeats      a list is sent as a repeated parameter, not joined with commas
    plain_errors errors are plain text, not JSON
    digest_aside the digest of the configuration is next to the data, not in each item
    running      the parameters that select running tasks, and C(task_type), the key of their type
    on_debian    the version of a fresh installation by Debian release; 99 stands for the latest minor release
    """

    title: str
    port: int
    service: str
    installed: tuple[str, ...]
    cookie: str
    token: str
    reader: tuple[str, ...]
    role: str
    repeats: bool = False
    plain_errors: bool = False
    digest_aside: bool = False
    running: Mapping[str, Any] = field(default_factory=dict)
    task_type: str = "type"
    on_debian: Mapping[str, tuple[int, ...]] = field(default_factory=dict)

    def not_installed(self) -> NotInstalled:
        hint = f"Install it first (role {self.role})."
        return NotInstalled(f"{self.title} is not installed on this machine.", hint=hint)


VIRTUAL_ENVIRONMENT = Product(
    "Proxmox VE",
    8006,
    "pveproxy",
    ("/usr/bin/pveversion", "/usr/bin/pvesh", "/usr/share/perl5/PVE/AccessControl.pm"),
    "PVEAuthCookie",
    "PVEAPIToken={id}={secret}",
    ("pvesh", "get"),
    "pve_host",
    running=ACTIVE_TASKS,
    on_debian={"12": (8, 99), "13": (9, 99)},
)
BACKUP_SERVER = Product(
    "Proxmox Backup Server",
    8007,
    "proxmox-backup-proxy",
    ("/usr/sbin/proxmox-backup-manager",),
    "PBSAuthCookie",
    "PBSAPIToken={id}:{secret}",
    ("proxmox-backup-debug", "api", "get"),
    "pbs_server",
    repeats=True,
    plain_errors=True,
    digest_aside=True,
    running={"running": True, "limit": _MOST_TASKS},
    task_type="worker_type",
    on_debian={"12": (3, 99), "13": (4, 99)},
)
