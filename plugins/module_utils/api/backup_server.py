# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Passwordless login for root on a Proxmox Backup Server, as its own commands do it (src/client_helpers.rs).

The login takes a ticket signed with the server's key, and returns the ticket and CSRF token of a session.
"""

from __future__ import annotations

import base64
import os
import tempfile
import time

from ..core.errors import AuthError, CliError, NotInstalled, Timeout, writing
from ..machine import commands
from ..machine.certificates import file_fingerprint
from .direct import DirectReader
from .product import BACKUP_SERVER
from .session import HttpSession, Identity, Ticket

CONFIG = "/etc/proxmox-backup"
USER = "root@pam"
_LOGIN_SECONDS = 30.0

# With an RSA key, of an installation before 3.2, this signs a SHA-256; with Ed25519 the text itself.
_SIGN = commands.Command(
    ("openssl", "pkeyutl", "-sign", "-rawin"),
    (),
    {"key": commands.value("-inkey"), "text": commands.value("-in"), "signature": commands.value("-out")},
)


def local_session() -> HttpSession:
    """The API of this machine, as root@pam. Its certificate is verified against the file on disk."""
    return _connect(Ticket(_login, BACKUP_SERVER))


def _connect(identity: Identity | None) -> HttpSession:
    return HttpSession("localhost", BACKUP_SERVER.port, identity, fingerprint=local_fingerprint, product=BACKUP_SERVER)


def _login() -> tuple[str, str]:
    body = {"username": USER, "password": signed_ticket()}
    answer = DirectReader(_connect(None)).send("POST", "/access/ticket", body, _LOGIN_SECONDS)
    return answer["ticket"], answer["CSRFPreventionToken"]


def signed_ticket() -> str:
    """A ticket for root@pam, signed with the server's key. It never appears in the arguments of a command."""
    text = f"PBS:{USER}:{int(time.time()):08X}"
    with tempfile.TemporaryDirectory() as scratch:
        plain, signature = os.path.join(scratch, "ticket"), os.path.join(scratch, "signature")
        with writing(plain), open(plain, "w", encoding="ascii") as file:
            file.write(text)
        try:
            commands.Cli().run(_SIGN, key=f"{CONFIG}/authkey.key", text=plain, signature=signature)
        except (CliError, NotInstalled, Timeout) as error:
            raise AuthError(f"cannot create a ticket on this server: {error}", hint=_why_no_ticket()) from error
        with open(signature, "rb") as raw:
            return f"{text}::{base64.b64encode(raw.read()).decode().rstrip('=')}"


def _why_no_ticket() -> str | None:
    if os.geteuid() != 0:
        return "Run this as root: set become: true."
    if not os.path.exists(f"{CONFIG}/authkey.key"):
        return "proxmox-backup.service creates the key when it starts. Check 'systemctl status proxmox-backup'."
    return None


def local_fingerprint() -> str:
    """SHA-256 of the certificate that the server presents."""
    return file_fingerprint(f"{CONFIG}/proxy.pem", _why_no_ticket)
