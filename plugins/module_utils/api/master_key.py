# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The RSA public key with which proxmox-backup-client encrypts a copy of the encryption key.

The whole key file has to fit into one RSA block (pbs-key-config, rsa_encrypt_key_config), or every backup fails.
"""

from __future__ import annotations

import base64
import re

BITS = 3072
HINT = "Create a pair with 'proxmox-backup-client key create-master-key', and use its public key"
_PEM = re.compile(r"-----BEGIN (RSA )?PUBLIC KEY-----([^-]*)-----END")
# RFC 8017, appendix A.1: the object identifier rsaEncryption
_RSA = bytes.fromhex("06092a864886f70d010101")


def _element(der: bytes) -> tuple[bytes, bytes]:
    """The content of the first element, and what follows it."""
    start, length = 2, der[1]
    if length & 0x80:
        start += length & 0x7F
        length = int.from_bytes(der[2:start], "big")
    if len(der) < start + length:
        raise ValueError("truncated")
    return der[start : start + length], der[start + length :]


def bits(pem: str) -> int | None:
    """None if the text has no RSA public key. Nodes have no library for this."""
    if not (match := _PEM.search(pem)):
        return None
    try:
        der = base64.b64decode(match[2])
        if not match[1]:
            # RFC 5280, SubjectPublicKeyInfo: the algorithm, and the key in a bit string
            algorithm, rest = _element(_element(der)[0])
            if not algorithm.startswith(_RSA):
                return None
            der = _element(rest)[0][1:]
        return int.from_bytes(_element(_element(der)[0])[0], "big").bit_length()
    except (ValueError, IndexError):
        return None


def problem(pem: str) -> str | None:
    """Why a key must not be used. A text that cannot be parsed is left to the client."""
    if "PRIVATE KEY-----" in pem:
        return "this is a private key, which must stay outside the cluster"
    if (found := bits(pem)) and found < BITS:
        return f"the key has {found} bits, and every backup would fail with fewer than {BITS}"
    return None
