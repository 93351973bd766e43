"""Keys and blobs (pbs-tools, crypt_config.rs; pbs-datastore, data_blob.rs).

Digests and fingerprints are Proxmox's. Python has no AES, so a key stream hides the data instead: this is for tests only.
"""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import re
import secrets
import struct
import subprocess
import zlib
from typing import Any

_PLAIN = bytes((66, 171, 56, 7, 190, 131, 112, 161))
_ENCRYPTED = bytes((123, 103, 133, 190, 34, 45, 76, 240))
_FINGERPRINT_INPUT = hashlib.sha256(b"Proxmox Backup Encryption Key Fingerprint").digest()


class ClientError(Exception):
    """What proxmox-backup-client prints after `Error: `. `status` is that of an answer of the server."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status


class Key:
    def __init__(self, text: str) -> None:
        """C(text): a key file without passphrase."""
        try:
            described = json.loads(text)
            self._secret = base64.b64decode(described["data"])
        except (ValueError, KeyError, TypeError) as error:
            raise ClientError(f"failed to parse encryption key - {error}") from error
        if described.get("kdf"):
            raise ClientError("no password input mechanism available")
        self._identity = hashlib.pbkdf2_hmac("sha256", self._secret, b"_id_key", 10)
        own = hashlib.sha256(_FINGERPRINT_INPUT + self._identity).digest().hex(":")
        self.fingerprint = str(described.get("fingerprint") or own)

    def digest(self, data: bytes) -> str:
        return hashlib.sha256(data + self._identity).hexdigest()

    def signature(self, manifest: dict[str, Any]) -> str:
        signed = {key: value for key, value in manifest.items() if key not in ("signature", "unprotected")}
        return hmac.new(self._identity, json.dumps(signed, sort_keys=True).encode(), "sha256").hexdigest()

    def mask(self, salt: bytes, data: bytes) -> bytes:
        """Its own reverse."""
        stream = hashlib.shake_128(self._secret + salt).digest(len(data))
        return (int.from_bytes(data, "little") ^ int.from_bytes(stream, "little")).to_bytes(len(data), "little")


def new_key() -> str:
    moment = "2026-01-01T00:00:00+00:00"
    data = base64.b64encode(secrets.token_bytes(32)).decode()
    described = {"kdf": None, "created": moment, "modified": moment, "data": data}
    return json.dumps({**described, "fingerprint": Key(json.dumps(described)).fingerprint})


def check_master(pem: str) -> None:
    """The client encrypts the key file in a single RSA block (pbs-key-config, rsa_encrypt_key_config)."""
    command = ["openssl", "rsa", "-pubin", "-noout", "-text"]
    text = subprocess.run(command, input=pem, capture_output=True, text=True, check=False).stdout
    if not (bits := re.search(r"(\d+) bit", text)):
        raise ClientError("error:1E08010C:DECODER routines:OSSL_DECODER_from_bio:unsupported")
    # 11 bytes are padding
    if len(new_key()) > int(bits[1]) // 8 - 11:
        raise ClientError(
            "error:0200006E:rsa routines:ossl_rsa_padding_add_PKCS1_type_2_ex:data too large for key size"
        )


def short(fingerprint: str) -> str:
    """As messages have it."""
    return fingerprint[:23]


def digest(data: bytes, key: Key | None) -> str:
    return key.digest(data) if key else hashlib.sha256(data).hexdigest()


def pack(data: bytes, key: Key | None) -> bytes:
    """Magic, CRC-32, data. The server can check it without the key."""
    if key:
        salt = secrets.token_bytes(16)
        data = salt + key.mask(salt, data)
    return (_ENCRYPTED if key else _PLAIN) + struct.pack("<I", zlib.crc32(data)) + data


def check(raw: bytes) -> None:
    if len(raw) < 12:
        raise ClientError(f"blob too small ({len(raw)} bytes).")
    if raw[:8] not in (_PLAIN, _ENCRYPTED):
        raise ClientError("unable to parse raw blob - wrong magic")
    if struct.unpack("<I", raw[8:12])[0] != zlib.crc32(raw[12:]):
        raise ClientError("Data blob has wrong CRC checksum.")


def unpack(raw: bytes, key: Key | None) -> bytes:
    check(raw)
    if raw[:8] == _PLAIN:
        return raw[12:]
    if key is None:
        raise ClientError("unable to decrypt blob - missing CryptConfig")
    return key.mask(raw[12:28], raw[28:])
