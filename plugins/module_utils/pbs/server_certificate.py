# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The certificate of a backup server (src/api2/node/certificates.rs).

It has one file for all kinds. Removing a certificate generates a new self-signed one. The API lists only the DNS names of a
certificate, and answers an upload with a list.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..api.backup_server import CONFIG
from ..api.product import BACKUP_SERVER
from ..certificates.node_certificate import CLUSTER_SIGNED, CUSTOM, Endpoint, NodeCertificate
from ..machine.certificates import fingerprint, presented_fingerprint
from ..machine.pem import blocks
from .resources.acme import ACCOUNTS

# src/config/mod.rs
_GENERATED = "O = Proxmox Backup Server"


def endpoint(params: Mapping[str, Any]) -> Endpoint:
    if params["api_host"]:
        return Endpoint.from_params(params)
    return Endpoint(lambda: presented_fingerprint("localhost", BACKUP_SERVER.port), _stored)


def _stored(_node: str) -> list[str]:
    text = Path(CONFIG, "proxy.pem").read_text(encoding="ascii", errors="replace")
    return [str(fingerprint(block)) for block in blocks(text, "CERTIFICATE")]


def is_generated(row: Mapping[str, Any]) -> bool:
    return bool(row["issuer"] == row["subject"] and _GENERATED in row["subject"])


class ServerCertificate(NodeCertificate):
    accounts = ACCOUNTS
    workers = ("acme-new-cert", "acme-renew-cert")

    def rows(self) -> dict[str, Mapping[str, Any]]:
        """By the name that such a certificate has on a node."""
        row = self._uploaded(self._client.get(f"{self._path}/info"))
        return {CLUSTER_SIGNED if is_generated(row) else CUSTOM: row}

    def _uploaded(self, answer: Any) -> Any:
        return {**answer[0], "fingerprint": answer[0]["fingerprint"].upper()}

    def in_force(self) -> str | None:
        return self._effective(self.rows())
