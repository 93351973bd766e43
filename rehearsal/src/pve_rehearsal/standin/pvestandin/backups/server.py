"""Backups on a Proxmox Backup Server (PVE/Storage/PBSPlugin.pm).

Proxmox VE runs proxmox-backup-client for most of this. A task then has the reason in its log, and only the command in its result.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager

from .. import pvefiles
from ..errors import Failure
from ..pbsclient.connection import Connection, Repository
from ..pbsclient.crypt import ClientError, Key, check_master
from ..pbsclient.snapshots import Name, Reader, Writer
from ..section import Section
from ..storage import pbs, space
from .model import ROOT, Backup, Entry, Keep

_TYPES = {"qemu": "vm", "lxc": "ct"}
_KINDS = {"vm": "qemu", "ct": "lxc"}
_CONFIGS = {"qemu": "qemu-server.conf", "lxc": "pct.conf"}
_FIREWALL = "fw.conf.blob"


def _filename(archive: str) -> str:
    return "root.pxar.didx" if archive == ROOT else f"{archive}.img.fidx"


class Snapshot:
    def __init__(self, server: Server, name: Name) -> None:
        self._server, self._name = server, name
        self.kind = _KINDS.get(name.type, name.type)
        wanted = _CONFIGS.get(self.kind, "index.json")
        try:
            self._reader = reader = Reader(server.connection, name, server.key())
            self.config = reader.blob(f"{wanted}.blob").decode()
            self.firewall = reader.blob(_FIREWALL).decode() if _FIREWALL in reader.files else None
        except ClientError as error:
            print(f"Error: {error}")
            raise server.failed("restore", str(name), "index.json" if self.kind == "qemu" else wanted) from error
        self.stamps: dict[str, str] = {}
        self.sizes = {file.split(".")[0]: one["size"] for file, one in reader.files.items() if file.endswith("idx")}

    def read(self, archive: str) -> Iterator[bytes]:
        try:
            yield from self._reader.archive(_filename(archive))
        except ClientError as error:
            raise self.failure(archive, str(error)) from error

    def failure(self, archive: str, reason: str) -> Failure:
        if archive == ROOT:
            print(f"Error: error extracting archive - encountered unexpected error during extraction: {reason}")
            return self._server.failed("restore", str(self._name), "root.pxar")
        print(f"restore failed: {reason}")
        words = f"--repository {self._server.connection.repository} {self._name} {_filename(archive)} --verbose"
        return Failure(f"command '/usr/bin/pbs-restore {words}' failed: exit code 255")


class Server:
    def __init__(self, storage: str, section: Section) -> None:
        self.storage, self._section = storage, section
        repository = Repository(
            str(section["server"]),
            int(section.get("port") or pbs.PORT),
            str(section["datastore"]),
            str(section.get("username") or "root@pam"),
            pvefiles.read(f"priv/storage/{storage}.pw").partition("\n")[0],
            section.get("fingerprint"),
            str(section.get("namespace") or ""),
        )
        self.connection = Connection(repository)

    def __del__(self) -> None:
        self.connection.close()

    def key(self) -> Key | None:
        text = pvefiles.read(f"priv/storage/{self.storage}.enc")
        if not text and (expected := self._section.get("encryption-key")):
            raise Failure(f"encryption configured ('{expected}') but no encryption key file found!")
        return Key(text) if text else None

    def failed(self, *words: str) -> Failure:
        repository = self.connection.repository
        where = f"--repository {repository}" + (f" --ns {repository.ns}" if repository.ns else "")
        return Failure(f"command '/usr/bin/proxmox-backup-client {' '.join(words)} {where}' failed: exit code 255")

    @staticmethod
    @contextmanager
    def _client(prefix: str = "proxmox-backup-client failed: Error: ") -> Iterator[None]:
        try:
            yield
        except ClientError as error:
            raise Failure(f"{prefix}{error}") from error

    @staticmethod
    def _name(name: str) -> Name:
        try:
            return Name.parse(name.removeprefix("backup/") if name.startswith("backup/") else "")
        except (ClientError, ValueError) as error:
            raise Failure(f"unable to parse PBS volume name '{name}'") from error

    def owner(self, name: str) -> str | None:
        ident = self._name(name).id
        return ident if ident.isdigit() else None

    def listed(self, vmid: str | None = None) -> list[Entry]:
        with self._client("error listing snapshots - "):
            snapshots = self.connection.api("GET", "snapshots", {"backup-id": vmid} if vmid else {})
        found = []
        for one in snapshots:
            name = Name.of(one)
            if name.type not in _KINDS or not re.fullmatch(r"\d+", name.id):
                continue
            entry: Entry = {"volid": f"{self.storage}:backup/{name}", "content": "backup", "format": f"pbs-{name.type}"}
            entry |= {"size": one.get("size", 1), "vmid": int(name.id), "ctime": name.time}
            known = {"verification": "verification", "notes": "comment", "encrypted": "fingerprint"}
            entry |= {key: one[theirs] for key, theirs in known.items() if theirs in one}
            found.append({**entry, "subtype": _KINDS[name.type], **({"protected": 1} if one["protected"] else {})})
        return found

    def attributes(self, name: str) -> Entry:
        snapshot = self._name(name)
        with self._client():
            notes = self.connection.api("GET", "notes", snapshot.params)
        (entry,) = (one for one in self.listed(snapshot.id) if one["volid"] == f"{self.storage}:{name}")
        sizes = {"size": entry["size"], "used": entry["size"], "format": entry["format"]}
        path = f"pbs://{self.connection.repository}/{snapshot}"
        return {"path": path, **sizes, "notes": notes, "protected": bool(entry.get("protected"))}

    def update(self, name: str, notes: str | None = None, protected: bool | None = None) -> None:
        for key, value in (("notes", notes), ("protected", protected)):
            if value is not None:
                with self._client():
                    self.connection.api("PUT", key, {**self._name(name).params, key: value})

    def remove(self, name: str) -> None:
        with self._client():
            self.connection.api("DELETE", "snapshots", self._name(name).params)

    def prune(self, keep: Keep, vmid: str | None, kind: str | None, *, dry: bool) -> list[Entry]:
        rules = {} if keep.get("keep-all") else {rule: count for rule, count in keep.items() if count}
        groups = {(one["subtype"], str(one["vmid"])) for one in self.listed(vmid) if kind in (None, one["subtype"])}
        found, failed = [], False
        for sort, ident in sorted(groups):
            params = {"backup-type": _TYPES[sort], "backup-id": ident, "dry-run": dry, **rules}
            try:
                marked = self.connection.api("POST", "prune", params)
            except ClientError as error:
                print(f"ERROR: prune '{_TYPES[sort]}/{ident}': proxmox-backup-client failed: Error: {error}")
                failed = True
                continue
            for one in marked:
                mark = "protected" if one.get("protected") else "keep" if one["keep"] else "remove"
                volid = f"{self.storage}:backup/{Name.of(one)}"
                found.append({"ctime": one["backup-time"], "mark": mark, "type": sort, "vmid": ident, "volid": volid})
        if failed:
            raise Failure("error pruning backups - check log")
        return found

    def save(self, backup: Backup) -> str:
        name = Name(_TYPES[backup.kind], backup.vmid, backup.time)
        print(f"INFO: creating Proxmox Backup Server archive '{name}'")
        try:
            if self.key() and (master := pvefiles.read(f"priv/storage/{self.storage}.master.pem")):
                check_master(master)
            writer = Writer(self.connection, name, self.key())
            if not space.fits(self.storage, sum(source.seek(0, 2) for source, _size in backup.archives.values())):
                raise ClientError("inserting chunk on store failed - No space left on device (os error 28)")
            writer.blob(f"{_CONFIGS[backup.kind]}.blob", backup.config.encode())
            if backup.firewall is not None:
                writer.blob(_FIREWALL, backup.firewall.encode())
            for archive, (source, size) in backup.archives.items():
                source.seek(0)
                writer.archive(_filename(archive), source, size)
            writer.finish()
        except ClientError as error:
            if backup.kind == "qemu":
                problem = f"backup connect failed: command error: {error}"
                raise Failure(f"VM {backup.vmid} qmp command 'backup' failed - {problem}") from error
            print(f"INFO: Error: {error}")
            raise self.failed("backup", "root.pxar", "--backup-type ct --backup-id", backup.vmid) from error
        return f"backup/{name}"

    def open(self, name: str) -> Snapshot:
        return Snapshot(self, self._name(name))

    def config(self, name: str) -> str:
        snapshot = self._name(name)
        if snapshot.type not in _KINDS:
            raise Failure(f"unable to extract configuration for backup format 'pbs-{snapshot.type}'")
        with self._client():
            reader = Reader(self.connection, snapshot, self.key())
            return reader.blob(f"{_CONFIGS[_KINDS[snapshot.type]]}.blob").decode()
