# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The SSH host key that a machine offers now. It only replaces the known one if the user has given its fingerprint."""

from __future__ import annotations

import base64
import hashlib
import tempfile
from dataclasses import dataclass
from pathlib import Path

from . import host_keys
from .host_keys import Connection, Undecided


def is_about_host_key(error: str) -> bool:
    return "Host key verification failed" in error or "REMOTE HOST IDENTIFICATION HAS CHANGED" in error


@dataclass(frozen=True)
class HostKey:
    """C(line): as a known_hosts file has it."""

    line: str

    @property
    def fingerprint(self) -> str:
        digest = hashlib.sha256(base64.b64decode(self.line.split()[2])).digest()
        return f"SHA256:{base64.b64encode(digest).decode().rstrip('=')}"

    @property
    def file(self) -> str:
        """Where the machine keeps it."""
        kind = self.line.split()[1].removeprefix("ssh-").partition("-")[0]
        return f"/etc/ssh/ssh_host_{kind}_key.pub"

    def matches(self, given: str) -> bool:
        """The user may paste the whole line of C(ssh-keygen -l)."""
        return any(f"SHA256:{word.removeprefix('SHA256:').rstrip('=')}" == self.fingerprint for word in given.split())


def fetch(connection: Connection) -> HostKey:
    """With ssh itself, so that jump hosts count. It does not log in. Raises C(Undecided)."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "known_hosts")
        options = (
            f'UserKnownHostsFile="{file}"',
            "GlobalKnownHostsFile=none",
            "StrictHostKeyChecking=accept-new",
            "PreferredAuthentications=none",
            "BatchMode=yes",
            "ControlPath=none",
            "CheckHostIP=no",
        )
        words = [word for option in options for word in ("-o", option)]
        done = host_keys.run_program(connection.program, *words, *connection.arguments, "--", connection.host, "true")
        if not file.exists():
            raise Undecided(f"ssh has not received a host key: {' '.join(done.stderr.split())}")
        return HostKey(file.read_text().splitlines()[0])


def accept(connection: Connection, key: HostKey) -> None:
    """Raises C(Undecided)."""
    settings = host_keys.read_settings(connection)
    host_keys.forget(connection, settings)
    file = Path(host_keys.find_user_file(settings))
    try:
        file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        separator = "\n" if file.exists() and file.read_bytes()[-1:] not in (b"", b"\n") else ""
        with file.open("a", encoding="utf-8") as stream:
            stream.write(f"{separator}{key.line}\n")
    except OSError as error:
        raise Undecided(f"{file} cannot take the new host key: {error.strerror}") from error
