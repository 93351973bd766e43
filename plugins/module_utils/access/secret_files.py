# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Removes the file with the secret of a token, together with that token.

Only a file that holds exactly this secret is removed, because another token may have taken over its path.
"""

from __future__ import annotations

import hashlib
import os
from pathlib import Path

from ..api.connection import Api
from ..core.errors import writing
from ..resources.records import Records

# PVE/TokenConfig.pm: a line with the ID and the secret for each token
_SECRETS = "/etc/pve/priv/token.cfg"
_MOST_BYTES = 1024


class SecretFile:
    """The file of one token. Its path is recorded, so that an absent item only needs the ID of the token."""

    def __init__(self, api: Api, token: str) -> None:
        self._token = token
        self._records = Records(api, "tokens")
        self._name = hashlib.sha256(token.encode()).hexdigest()[:16]

    def record_path(self, path: str) -> None:
        if self._records.available:
            self._records.write(self._name, {"token": self._token, "file": path})

    def find_paths(self, named: str | None) -> list[str]:
        """Return the paths that hold the secret. C(named): the path in the item. The token must still exist."""
        secret = self._read_secret()
        if not secret:
            return []
        candidates = {named, str(self._records.read(self._name).get("file", ""))}
        return sorted(path for path in candidates if path and _holds_secret(path, secret))

    def remove_paths(self, paths: list[str]) -> None:
        for path in map(Path, paths):
            with writing(path):
                path.unlink(missing_ok=True)
        if self._name in self._records.names():
            self._records.drop(self._name)

    def _read_secret(self) -> str:
        if not self._records.available:
            return ""
        for line in (self._records.machine.read(_SECRETS) or "").splitlines():
            token, _space, secret = line.partition(" ")
            if token == self._token:
                return secret.strip()
        return ""


def _holds_secret(path: str, secret: str) -> bool:
    try:
        if not os.path.isfile(path) or os.path.getsize(path) > _MOST_BYTES:
            return False
        return Path(path).read_bytes().strip() == secret.encode()
    except OSError:
        return False
