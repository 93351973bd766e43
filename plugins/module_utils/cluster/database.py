# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backs up and removes the database behind /etc/pve when a node joins: it gets the cluster's instead."""

from __future__ import annotations

import contextlib
import gzip
import sqlite3
import time

from ..machine.files import write
from ..machine.machine import Machine
from .membership import DATABASE

# PVE/Cluster.pm cfs_backup_database: where administrators expect it
BACKUPS = "/var/lib/pve-cluster/backup"


def retire_database(machine: Machine) -> None:
    """Dumps the database to BACKUPS, as pvecm add does, and removes it. A damaged database is renamed.

    pve-cluster has to be stopped.
    """
    database = machine.path(DATABASE)
    if not database.exists():
        return
    folder = machine.path(BACKUPS)
    folder.mkdir(mode=0o700, exist_ok=True)
    folder.chmod(0o700)
    now = int(time.time())
    try:
        with contextlib.closing(sqlite3.connect(database)) as connection:
            dump = "".join(f"{statement}\n" for statement in connection.iterdump())
    except sqlite3.Error:
        database.rename(database.with_name(f"{database.name}.{now}.bak"))
    else:
        write(folder / f"config-{now}.sql.gz", gzip.compress(dump.encode()), 0o600)
        database.unlink()
