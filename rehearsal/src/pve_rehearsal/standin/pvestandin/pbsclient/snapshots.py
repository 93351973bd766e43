"""Writes and reads snapshots (pbs-client, backup_writer.rs and backup_reader.rs; pbs-datastore, manifest.rs).

An index is a JSON list of digests. Its last chunk only names snapshot and archive, so that a test can damage one
snapshot without those that share its data.
"""

from __future__ import annotations

import base64
import calendar
import hashlib
import json
import re
import time
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from typing import IO, Any

from . import crypt
from .connection import Connection
from .crypt import ClientError, Key

MANIFEST = "index.json.blob"
_CHUNK = 4 << 20
_STAMP = "%Y-%m-%dT%H:%M:%SZ"


@dataclass(frozen=True)
class Name:
    type: str
    id: str
    time: int

    @classmethod
    def parse(cls, text: str) -> Name:
        match = re.fullmatch(r"(vm|ct|host)/([^/]+)/(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)", text)
        if not match:
            raise ClientError(f"unable to parse backup snapshot path '{text}'")
        return cls(match[1], match[2], calendar.timegm(time.strptime(match[3], _STAMP)))

    @classmethod
    def of(cls, entry: dict[str, Any]) -> Name:
        return cls(entry["backup-type"], entry["backup-id"], entry["backup-time"])

    @property
    def params(self) -> dict[str, Any]:
        return {"backup-type": self.type, "backup-id": self.id, "backup-time": self.time}

    def __str__(self) -> str:
        return f"{self.type}/{self.id}/{time.strftime(_STAMP, time.gmtime(self.time))}"


class Writer:
    """The snapshot only exists after `finish`."""

    def __init__(self, connection: Connection, name: Name, key: Key | None, *, encrypt: bool = True) -> None:
        """With a key but without C(encrypt), the snapshot is only signed."""
        self._connection, self._name, self._signer = connection, name, key
        self._key = key if encrypt else None
        self._mode = "none" if key is None else "encrypt" if encrypt else "sign-only"
        self._entries: list[dict[str, Any]] = []
        self._files: dict[str, bytes] = {}
        connection.transfer("begin", name.params)

    def blob(self, filename: str, data: bytes) -> None:
        raw = crypt.pack(data, self._key)
        self._add(filename, raw, len(raw))

    def archive(self, filename: str, source: IO[bytes], size: int | None = None) -> int:
        """C(size): of a disk, of which the source has only the data. Returns the size."""
        digests, length = [], 0
        while data := source.read(_CHUNK):
            digests.append(self._chunk(data))
            length += len(data)
        digests.append(self._chunk(f"{self._connection.repository.ns}/{self._name}/{filename}".encode()))
        self._add(filename, json.dumps(digests).encode(), size or length)
        return size or length

    def finish(self) -> None:
        manifest: dict[str, Any] = {**self._name.params, "files": self._entries, "signature": None, "unprotected": {}}
        if self._signer:
            manifest["signature"] = self._signer.signature(manifest)
            manifest["unprotected"]["key-fingerprint"] = self._signer.fingerprint
        self._files[MANIFEST] = crypt.pack(json.dumps(manifest).encode(), None)
        body = json.dumps({name: base64.b64encode(raw).decode() for name, raw in self._files.items()})
        self._connection.transfer("finish", self._name.params, body.encode())

    def _chunk(self, data: bytes) -> str:
        digest = crypt.digest(data, self._key)
        raw = crypt.pack(zlib.compress(data, 1), self._key)
        self._connection.transfer("upload", {**self._name.params, "digest": digest}, raw)
        return digest

    def _add(self, filename: str, raw: bytes, size: int) -> None:
        self._files[filename] = raw
        entry = {"filename": filename, "crypt-mode": self._mode, "size": size, "csum": hashlib.sha256(raw).hexdigest()}
        self._entries.append(entry)


class Reader:
    """Opening it checks snapshot, owner and key. Damaged chunks only show while an archive is read."""

    def __init__(self, connection: Connection, name: Name, key: Key | None) -> None:
        self._connection, self._name, self._key = connection, name, key
        self.manifest = json.loads(crypt.unpack(self._download(MANIFEST), None))
        self.files: dict[str, dict[str, Any]] = {entry["filename"]: entry for entry in self.manifest["files"]}
        wanted = self.manifest["unprotected"].get("key-fingerprint")
        if not wanted:
            return
        if key is None:
            raise ClientError(f"missing key - manifest was created with key {crypt.short(wanted)}")
        if key.fingerprint != wanted:
            raise ClientError(
                f"wrong key - unable to verify signature since manifest's key {crypt.short(wanted)} "
                f"does not match provided key {crypt.short(key.fingerprint)}"
            )
        if key.signature(self.manifest) != self.manifest["signature"]:
            raise ClientError("wrong signature in manifest")

    def blob(self, filename: str) -> bytes:
        return crypt.unpack(self._checked(filename), self._key)

    def archive(self, filename: str) -> Iterator[bytes]:
        *digests, last = json.loads(self._checked(filename))
        key = self._key if self.files[filename]["crypt-mode"] == "encrypt" else None
        for digest in digests:
            yield self._chunk(digest, key)
        self._chunk(last, key)

    def _chunk(self, digest: str, key: Key | None) -> bytes:
        raw = self._connection.transfer("chunk", {**self._name.params, "digest": digest})
        data = zlib.decompress(crypt.unpack(raw, key))
        if crypt.digest(data, key) != digest:
            raise ClientError("detected chunk with wrong digest.")
        return data

    def _checked(self, filename: str) -> bytes:
        if filename not in self.files:
            raise ClientError(f"manifest does not contain file '{filename}'")
        raw = self._download(filename)
        if hashlib.sha256(raw).hexdigest() != self.files[filename]["csum"]:
            raise ClientError(f"wrong checksum for file '{filename}'")
        return raw

    def _download(self, filename: str) -> bytes:
        return self._connection.transfer("download", {**self._name.params, "file-name": filename})
