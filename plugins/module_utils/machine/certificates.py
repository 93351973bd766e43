# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Certificates of an API: the file that pveproxy serves, what a server presents, SHA-256 fingerprints as Proxmox writes them."""

from __future__ import annotations

import hashlib
import re
import socket
import ssl
from collections.abc import Callable

from ..core.errors import ProxmoxError


class TrustError(ProxmoxError):
    """A certificate is missing, or is not the expected one."""


def served_file(folder: str, exists: Callable[[str], object]) -> str:
    """Path in a node's folder of /etc/pve: its custom certificate if the key is there too, else the cluster CA's."""
    custom = all(exists(f"{folder}/pveproxy-ssl.{end}") for end in ("pem", "key"))
    return f"{folder}/{'pveproxy-ssl' if custom else 'pve-ssl'}.pem"


def fingerprint(pem: str) -> str | None:
    """SHA-256 of the first certificate in a PEM text, as C(AA:BB:…), or None if there is none."""
    match = re.search(r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", pem, re.DOTALL)
    return der_fingerprint(ssl.PEM_cert_to_DER_cert(match[0])) if match else None


def parse_names(description: str) -> list[str]:
    """The alternative names and addresses in what openssl x509 prints."""
    return re.findall(r"(?:DNS|IP Address):([^,\s]+)", description)


def der_fingerprint(der: bytes) -> str:
    return hashlib.sha256(der).digest().hex(":").upper()


def file_fingerprint(path: str, hint: Callable[[], str | None]) -> str:
    """Fingerprint of the first certificate in a file. Raises TrustError, with a hint if the file cannot be read."""
    try:
        with open(path, encoding="ascii", errors="replace") as file:
            found = fingerprint(file.read())
    except OSError as error:
        raise TrustError(f"{path} cannot be read: {error.strerror}.", hint=hint()) from error
    if found is None:
        raise TrustError(f"{path} contains no certificate.")
    return found


def presented_fingerprint(host: str, port: int = 8006, timeout: float = 5) -> str | None:
    """Fingerprint of the certificate that a server presents, None if it does not answer. Nothing is sent to it."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        with (
            socket.create_connection((host.strip("[]"), port), timeout) as plain,
            context.wrap_socket(plain) as secure,
        ):
            return der_fingerprint(secure.getpeercert(binary_form=True) or b"")
    except OSError:
        return None
