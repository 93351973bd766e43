# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A small backup with proxmox-backup-client that is restored again. Nothing else shows that address, login and keys work."""

from __future__ import annotations

import secrets
import tempfile
from dataclasses import dataclass
from pathlib import Path

from ..core.errors import CliError, ProxmoxError
from ..machine.commands import Command, value
from ..machine.machine import Machine
from .permission_cache import once_granted

# Of the ID of each group of the type host. Proxmox VE does not list those.
PREFIX = "baremetal-proxmox-test-"
_SECONDS = 120
_OPTIONS = {name: value(f"--{name.replace('_', '-')}") for name in ("repository", "ns", "keyfile", "crypt_mode")}
_BACKUP = {**_OPTIONS, "backup_id": value("--backup-id"), "master": value("--master-pubkey-file")}


@dataclass(frozen=True)
class Target:
    """C(key) and C(master_key) are paths."""

    repository: str
    secret: str
    namespace: str | None = None
    fingerprint: str | None = None
    key: str | None = None
    master_key: str | None = None


def round_trip(machine: Machine, target: Target) -> None:
    """Raises ProxmoxError with the client's reason.

    The backup stays, because a client may not remove any. It is a single blob, so its removal leaves no chunks behind.
    """
    pin = [f"PBS_FINGERPRINT={target.fingerprint}"] if target.fingerprint else []
    client = ("env", "PBS_PASSWORD_FILE=/proc/self/fd/0", *pin, "proxmox-backup-client")
    name, data = PREFIX + secrets.token_hex(6), secrets.token_bytes(4096)

    def run(command: Command, **given: object) -> None:
        mode = "encrypt" if target.key else "none"
        where = {"repository": target.repository, "ns": target.namespace or None, "keyfile": target.key}
        try:
            machine.cli.run(command, timeout=_SECONDS, secret=f"{target.secret}\n", crypt_mode=mode, **where, **given)
        except CliError as error:
            lines = error.stderr.strip().splitlines() or [f"exit code {error.rc}"]
            reason = next((line for line in lines if line.startswith("Error: ")), lines[-1]).removeprefix("Error: ")
            raise ProxmoxError(f"the test {command.words[-1]} has failed: {reason}") from error

    with tempfile.TemporaryDirectory() as scratch:
        source, restored = Path(scratch, "source"), Path(scratch, "restored")
        source.write_bytes(data)
        backup = Command((*client, "backup"), ("source",), _BACKUP)
        master = target.master_key if target.key else None
        once_granted(
            lambda: run(backup, source=f"test.conf:{source}", backup_id=name, master=master),
            lambda error: "Datastore.Backup" in error.message,
        )
        restore = Command((*client, "restore"), ("group", "archive", "target"), _OPTIONS)
        run(restore, group=f"host/{name}", archive="test.conf", target=restored)
        if not restored.is_file() or restored.read_bytes() != data:
            raise ProxmoxError("the test backup has come back with other data")
