"""Backups in a directory (PVE/Storage.pm, PVE/Storage/Plugin.pm and DirPlugin.pm).

Whatever its name says, a file is a line of JSON with the configuration and the checksums, followed by its archives.
"""

from __future__ import annotations

import hashlib
import json
import re
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

from .. import paths
from ..errors import Failure
from ..section import Section
from ..storage import space
from .model import Backup, Entry, Keep

_ANY = re.compile(r"[^/]+\.(tgz|(?:tar|vma)(?:\.(?:gz|lzo|zst|bz2))?)")
_GUEST = re.compile(r"vzdump-(qemu|lxc|openvz)-(\d+)-")
_STANDARD = re.compile(r"vzdump-\w+-\d+-(\d{4}(?:_\d\d){2}-\d\d(?:_\d\d){2})\.(?:tgz|tar|vma)(?:\.\w+)?")
_STAMP = "%Y_%m_%d-%H_%M_%S"
_SUFFIXES = {"0": "", "1": ".lzo", "lzo": ".lzo", "gzip": ".gz", "zstd": ".zst"}
_PERIODS = {
    "keep-last": "%s",
    "keep-hourly": "%Y/%m/%d/%H",
    "keep-daily": "%Y/%m/%d",
    "keep-weekly": "%G/%V",
    "keep-monthly": "%Y/%m",
    "keep-yearly": "%Y",
}


def shown(path: Path) -> str:
    """The path on the node."""
    return f"/{path.relative_to(paths.at('/'))}"


class File:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.kind = "qemu" if ".vma" in path.name else "lxc"
        with path.open("rb") as stream:
            line = stream.readline()
        try:
            head = json.loads(line)
        except ValueError as error:
            raise self.failure("", "not an archive: unsupported format") from error
        self.config: str = head["config"]
        self.firewall: str | None = head["firewall"]
        self.stamps: dict[str, str] = head.get("stamps", {})
        self._start, self._archives = len(line), head["archives"]
        self.sizes: dict[str, int] = {name: one["size"] for name, one in self._archives.items()}

    def read(self, archive: str) -> Iterator[bytes]:
        entry, digest = self._archives[archive], hashlib.sha256()
        left = entry["length"]
        with self.path.open("rb") as stream:
            stream.seek(self._start + entry["offset"])
            while data := stream.read(min(left, 1 << 20)):
                digest.update(data)
                left -= len(data)
                yield data
        if digest.hexdigest() != entry["sha256"]:
            raise self.failure(archive, "Decoding error (36) : Restored data doesn't match checksum")

    def failure(self, archive: str, reason: str) -> Failure:
        if self.kind == "lxc":
            print(f"tar: {reason}")
            return Failure("command 'tar xpf - --totals --one-file-system -p --sparse' failed: exit code 2")
        print(f"vma: restore failed - {reason}")
        return Failure(f"command 'set -o pipefail && vma extract -v {shown(self.path)}' failed: exit code 133")


class Directory:
    def __init__(self, storage: str, section: Section) -> None:
        self.storage = storage
        below = str(section.get("content-dirs", {}).get("backup", "dump")).lstrip("/")
        self.path = paths.at(str(section["path"])) / below

    def _file(self, name: str) -> Path:
        if not name.startswith("backup/") or not _ANY.fullmatch(name.removeprefix("backup/")):
            raise Failure(f"unable to parse directory volume name '{name}'")
        return self.path / name.removeprefix("backup/")

    def existing(self, name: str) -> Path:
        if not self._file(name).is_file():
            raise Failure(f"volume '{self.storage}:{name}' does not exist")
        return self._file(name)

    def owner(self, name: str) -> str | None:
        match = _GUEST.match(self._file(name).name)
        return match[2] if match else None

    def listed(self, vmid: str | None = None) -> list[Entry]:
        found = []
        for file in sorted(self.path.glob("*")):
            form, guest, standard = _ANY.fullmatch(file.name), _GUEST.match(file.name), _STANDARD.fullmatch(file.name)
            if not form or (vmid and not (guest and guest[2] == vmid)):
                continue
            made = time.mktime(time.strptime(standard[1], _STAMP)) if standard else file.stat().st_ctime
            entry = {"volid": f"{self.storage}:backup/{file.name}", "content": "backup", "format": form[1]}
            entry |= {"size": file.stat().st_size, "ctime": int(made), "subtype": guest[1] if guest else "unknown"}
            entry |= {"vmid": int(guest[2])} if guest else {}
            found.append(entry | {key: value for key, value in self._marks(file).items() if value})
        return found

    @staticmethod
    def _marks(file: Path) -> Entry:
        notes = Path(f"{file}.notes")
        protected = int(Path(f"{file}.protected").exists())
        return {"notes": notes.read_text() if notes.exists() else "", "protected": protected}

    def attributes(self, name: str) -> Entry:
        file = self._file(name)
        if not file.is_file():
            raise Failure(f"volume_size_info on '{self.storage}:{name}' failed - no format")
        sizes = {"size": -(-file.stat().st_size // 512) * 512, "used": file.stat().st_blocks * 512}
        return {"path": shown(file), "format": "raw", **sizes, **self._marks(file)}

    def update(self, name: str, notes: str | None = None, protected: bool | None = None) -> None:
        if notes is not None:
            beside = Path(f"{self._file(name)}.notes")
            beside.write_text(notes) if notes else beside.unlink(missing_ok=True)
        if protected is not None:
            beside = Path(f"{self._file(name)}.protected")
            beside.touch() if protected else beside.unlink(missing_ok=True)

    def remove(self, name: str) -> None:
        file = self._file(name)
        if self._marks(file)["protected"]:
            raise Failure(f"cannot remove protected volume '{name}' on '{self.storage}'")
        if not file.exists():
            print(f"disk image '{shown(file)}' does not exist")
        for one in (file, Path(f"{file}.notes")):
            one.unlink(missing_ok=True)

    def prune(self, keep: Keep, vmid: str | None, kind: str | None, *, dry: bool) -> list[Entry]:
        found: list[Entry] = []
        groups: dict[tuple[str, int], list[Entry]] = {}
        for one in self.listed(vmid):
            if kind not in (None, one["subtype"]):
                continue
            entry: Entry = {"type": one["subtype"]}
            entry |= {key: one[key] for key in ("ctime", "volid", "vmid") if key in one}
            found.append(entry)
            if one.get("protected"):
                entry["mark"] = "protected"
            elif not _STANDARD.fullmatch(one["volid"].rpartition("/")[2]):
                entry["mark"] = "renamed"
            else:
                groups.setdefault((one["subtype"], one["vmid"]), []).append(entry)
        for group in groups.values():
            _mark(sorted(group, key=lambda entry: -entry["ctime"]), keep)
        for entry in found:
            if entry["mark"] == "remove" and not dry:
                print(f"removing backup '{entry['volid']}'")
                self.remove(entry["volid"].partition(":")[2])
        return found

    def save(self, backup: Backup) -> str:
        base = f"vzdump-{backup.kind}-{backup.vmid}-{time.strftime(_STAMP, time.localtime(backup.time))}"
        target = self.path / f"{base}.{'vma' if backup.kind == 'qemu' else 'tar'}{_SUFFIXES[backup.compress]}"
        print(f"INFO: creating vzdump archive '{shown(target)}'")
        archives, offset = {}, 0
        for name, (source, size) in backup.archives.items():
            source.seek(0)
            digest = hashlib.file_digest(source, "sha256").hexdigest()  # type: ignore[call-overload]
            archives[name] = {"size": size, "offset": offset, "length": source.tell(), "sha256": digest}
            offset += source.tell()
        if not space.fits(self.storage, offset):
            raise Failure("write error - No space left on device")
        temporary = target.with_suffix(".dat")
        self.path.mkdir(parents=True, exist_ok=True)
        try:
            with temporary.open("wb") as stream:
                head: dict[str, object] = {"config": backup.config, "firewall": backup.firewall, "archives": archives}
                head |= {"stamps": backup.stamps} if backup.stamps else {}
                stream.write(f"{json.dumps(head)}\n".encode())
                for source, _size in backup.archives.values():
                    source.seek(0)
                    shutil.copyfileobj(source, stream)
            temporary.rename(target)
        finally:
            temporary.unlink(missing_ok=True)
        return f"backup/{target.name}"

    def open(self, name: str) -> File:
        return File(self.existing(name))

    def config(self, name: str) -> str:
        return self.open(name).config


def _mark(newest_first: list[Entry], keep: Keep) -> None:
    """prune_mark_backup_group: each rule keeps the newest backup of its next periods that no earlier rule has one of."""
    everything = keep.get("keep-all") or not any(keep.values())
    for rule, form in _PERIODS.items():
        periods = [(entry, time.strftime(form, time.localtime(entry["ctime"]))) for entry in newest_first]
        taken = {period for entry, period in periods if entry.get("mark") == "keep"}
        chosen: set[str] = set()
        for entry, period in periods:
            if everything or "mark" in entry or period in taken:
                continue
            if period not in chosen and len(chosen) >= keep.get(rule, 0):
                break
            entry["mark"] = "remove" if period in chosen else "keep"
            chosen.add(period)
    for entry in newest_first:
        entry.setdefault("mark", "keep" if everything else "remove")
