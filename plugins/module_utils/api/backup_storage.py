# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Credentials that a cluster stores for its PBS storages (PVE/Storage/PBSPlugin.pm).

The password is the first line of /etc/pve/priv/storage/ID.pw, the encryption key is in ID.enc. The API returns neither,
only the fingerprint of the key.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..core.errors import AuthError, NotInstalled, ProxmoxError
from ..machine.machine import Machine
from . import storage_secrets
from .client import Client
from .product import BACKUP_SERVER
from .session import HttpSession, Token

SECONDS = 10.0


def login_state(client: Client, config: Sequence[Mapping[str, Any]], machine: Machine | None = None) -> dict[str, Any]:
    """What M(storage_pbs_info) returns, by storage. Before Proxmox VE is installed, no storage is defined."""
    rows = {row["storage"]: row for row in client.get("/storage")} if client.installed else {}
    return {one["storage"]: _storage(one, rows.get(one["storage"]), machine or Machine()) for one in config}


def _storage(wanted: Mapping[str, Any], row: Mapping[str, Any] | None, machine: Machine) -> dict[str, Any]:
    found: dict[str, Any] = {"defined": row is not None, "secret": "none", "reason": None, "encryption_key": None}
    if row is None:
        return found
    found |= {"server": row.get("server"), "datastore": row.get("datastore")}
    found["has_master_key"] = bool(row.get("master-pubkey"))
    found["encryption_key"] = str(row["encryption-key"]) if row.get("encryption-key") else None
    if secret := storage_secrets.read(machine, wanted["storage"], storage_secrets.PASSWORD):
        found["secret"], found["reason"] = _login(wanted, secret)
    return found


def connect(wanted: Mapping[str, Any], secret: str) -> HttpSession:
    """C(wanted): a storage definition. Only a token is logged in."""
    host, pin = wanted["server"], wanted.get("fingerprint")
    token = "!" in wanted["username"]
    return HttpSession(
        f"[{host}]" if ":" in host and not host.startswith("[") else host,
        int(wanted.get("port") or BACKUP_SERVER.port),
        Token(wanted["username"], secret, BACKUP_SERVER) if token else None,
        fingerprint=pin.replace(":", "").lower().__str__ if pin else None,
        product=BACKUP_SERVER,
    )


def _login(wanted: Mapping[str, Any], secret: str) -> tuple[str, str | None]:
    session = connect(wanted, secret)
    try:
        if "!" in wanted["username"]:
            session.send("GET", "/version", {}, SECONDS)
        else:
            session.send("POST", "/access/ticket", {"username": wanted["username"], "password": secret}, SECONDS)
    except AuthError as error:
        return "refused", error.message
    except NotInstalled:
        raise
    except ProxmoxError as error:
        return "unreachable", error.message
    finally:
        session.close()
    return "works", None
