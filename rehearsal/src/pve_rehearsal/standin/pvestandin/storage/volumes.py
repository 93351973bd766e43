"""The volumes of guests, and their bytes (PVE/Storage/Plugin.pm, RBDPlugin.pm).

In a directory, a volume is a sparse file. On RBD, it becomes an image when it gets data. Otherwise it is only its record.
"""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import IO, Any

from .. import paths, programs
from ..ceph import images
from ..errors import Failure
from ..section import Section
from . import config, datasets, extents, features, image_files, records
from .records import Record, name_of

_SECONDS = 120
_QCOW2 = b"QFI\xfb"


def scratch() -> IO[bytes]:
    """A temporary file that a killed task does not leave behind. /tmp is memory."""
    directory = paths.at("/var/tmp")
    directory.mkdir(parents=True, exist_ok=True)
    return tempfile.TemporaryFile(dir=directory)


def owner(volid: str) -> str | None:
    match = re.search(r"[:/](?:vm|base|subvol|basevol)-(\d+)-[^/]+$", volid)
    return match[1] if match and not volid.startswith("/") else None


def _section(volid: str) -> Section:
    return config.read().ids.get(volid.partition(":")[0], {})


def file(volid: str) -> Path | None:
    """Where a volume of a directory is, or would be."""
    section = _section(volid)
    if not (section.get("path") and owner(volid)):
        return None
    if record := records.get(volid):
        image_files.follow(section, record)
    return image_files.path(section, volid)


def _on_ceph(section: Section) -> bool:
    return section.get("type") == "rbd" and paths.at("/usr/bin/rbd").exists()


def _rbd(volid: str, *words: str, missing_ok: bool = False, **streams: Any) -> None:
    command = images.command(volid.partition(":")[0], _section(volid), *words)
    try:
        done = programs.run(command, stderr=subprocess.PIPE, check=False, timeout=_SECONDS, **streams)
    except subprocess.TimeoutExpired as error:
        raise Failure("rbd error: got timeout") from error
    if done.returncode and not (missing_ok and b"No such file or directory" in done.stderr):
        raise Failure(f"rbd error: {done.stderr.decode(errors='replace').strip()}")


def _row(section: Section, record: Record) -> dict[str, Any]:
    """list_images of the plugins."""
    base, form = features.base_of(record.volid), features.format_of(record.volid)
    row = {"volid": record.volid, "vmid": int(owner(record.volid) or 0), "format": form, "size": record.size}
    if section.get("path"):
        parent = f"../{record.volid.partition(':')[2].rsplit('/', 2)[0]}" if base else None
        return {**row, "ctime": record.ctime, "parent": parent}
    if section.get("type") in ("lvm", "lvmthin"):
        return {**row, "ctime": str(record.ctime)}
    return {**row, "name": name_of(record.volid), "parent": f"{base}@__base__" if base else None}


def _files(storage: str, section: Section, vmid: str | None) -> list[dict[str, Any]]:
    known: dict[str, Record] = {}
    for record in records.of_storage(storage, vmid):
        image_files.follow(section, record)
        known |= {} if record.freed else {name_of(record.volid): record}
    rows = []
    for one in sorted(image_files.directory(section).glob(f"{vmid or '[0-9]*'}/*")):
        if one.name not in known and one.suffix not in (".raw", ".qcow2", ".vmdk", ".subvol"):
            continue
        try:
            status = one.stat()
        except FileNotFoundError:
            continue
        size = status.st_size if one.is_file() else 0
        record = known.get(one.name) or Record(f"{storage}:{one.parent.name}/{one.name}", size)
        record = replace(record, size=max(size, record.size), ctime=int(status.st_ctime))
        rows.append({**_row(section, record), "vmid": int(one.parent.name), "used": status.st_blocks * 512})
    return rows


def _without_images(storage: str, section: Section, vmid: str | None) -> list[dict[str, Any]]:
    if section.get("path"):
        return _files(storage, section, vmid)
    return [_row(section, record) for record in records.of_storage(storage, vmid) if not record.freed]


def listed(storage: str, section: Section, vmid: str | None = None) -> list[dict[str, Any]]:
    """Those that this node sees, as the storage's content has them."""
    rows = _without_images(storage, section, vmid)
    if _on_ceph(section):
        names = {row["name"] for row in rows}
        rows += [one for one in images.listed(storage, section) if one["name"] not in names]
    return [row for row in rows if vmid in (None, str(row["vmid"]))]


def taken(storage: str, vmid: str) -> set[str]:
    """Those whose names a new volume cannot have. Ceph is not asked."""
    return {row["volid"] for row in _without_images(storage, _section(storage), vmid)}


def _find(volid: str) -> dict[str, Any] | None:
    storage, section = volid.partition(":")[0], _section(volid)
    for lister in (_without_images, listed):
        for row in lister(storage, section, owner(volid)):
            if name_of(row["volid"]) == name_of(volid):
                return row
    return None


def exists(volid: str) -> bool:
    return _find(volid) is not None


def size_of(volid: str) -> int:
    """0 if it is lost."""
    return int((_find(volid) or {}).get("size", 0))


def describe(volid: str) -> dict[str, Any]:
    """Unlike the listing, this does not depend on the content types (info in PVE/API2/Storage/Content.pm)."""
    section, row, name = config.get(config.read(), volid.partition(":")[0]), _find(volid), name_of(volid)
    if row is None:
        raise Failure(f"volume_size_info on '{volid}' failed - no format")
    if section.get("path"):
        path = f"{section['path']}/images/{row['vmid']}/{name}"
    elif section.get("vgname"):
        path = f"/dev/{section['vgname']}/{name}"
    elif section["type"] == "rbd":
        path = f"rbd:{section.get('pool', 'rbd')}/{name}"
    else:
        path = f"{'' if row['format'] == 'subvol' else '/dev/zvol'}/{section.get('pool')}/{name}"
    return {"path": path, "size": row["size"], "used": row.get("used", 0), "format": row["format"]}


def of_guest(vmid: str, content: str) -> set[str]:
    """Those with its VMID, on the storages of this node that have the content type."""
    found: list[dict[str, Any]] = []
    for name, section in config.read().ids.items():
        if content in section["content"] and config.enabled_here(section):
            found += listed(name, section, vmid)
    return {one["volid"] for one in found}


def register(volid: str, size: int) -> None:
    """A file that is already there, such as an imported one, keeps its data."""
    record = Record(volid, features.real_size(volid, size))
    has_file = file(volid)
    if not has_file or records.is_shared(volid):
        records.put(record)
    if has_file:
        image_files.create(_section(volid), record)


def allocate(volid: str, size: int) -> None:
    if (path := file(volid)) and path.exists():
        raise Failure(f"disk image '{path}' already exists")
    register(volid, size)


def provide(volid: str, size: int, node: str | None = None) -> None:
    """Allocate it on a node, unless it is there."""
    if node in (None, paths.node_name()) or records.is_shared(volid):
        if not exists(volid):
            register(volid, size)
    elif not records.get(volid, node):
        records.put(Record(volid, features.real_size(volid, size)), node)


def resize(volid: str, size: int) -> None:
    if record := records.get(volid):
        records.put(replace(record, size=features.real_size(volid, size)))
    if (path := file(volid)) and path.is_file() and _is_raw(path):
        os.truncate(path, size)
    elif not record and owner(volid) and _on_ceph(_section(volid)):
        _rbd(volid, "resize", "--no-progress", "--size", f"{size // 1024}K", name_of(volid))


def free(volid: str) -> None:
    if file(volid):
        image_files.forget(volid)
        image_files.remove(_section(volid), volid)
        return
    if owner(volid) and _on_ceph(_section(volid)):
        _rbd(volid, "rm", "--no-progress", name_of(volid), missing_ok=True)
    datasets.destroy(volid)


def rename(volid: str, new: str) -> None:
    """Within its storage."""
    if volid == new:
        return
    path, record = file(volid), records.get(volid)
    if path and path.exists():
        size = size_of(volid)
        image_files.forget(volid)
        file(new)  # an earlier volume of that name goes first
        path.rename(path.with_name(name_of(new)))
        image_files.remove(_section(volid), volid)
        register(new, size)
        records.set_stamp(new, record.stamp if record else "")
    elif record and not path:
        records.put(replace(record, volid=new))
        records.drop(volid)
    if _on_ceph(_section(volid)):
        _rbd(volid, "rename", name_of(volid), name_of(new), missing_ok=True)


def _is_raw(path: Path) -> bool:
    with path.open("rb") as stream:
        return stream.read(len(_QCOW2)) != _QCOW2


def data(volid: str) -> Iterator[extents.Extent]:
    """What the guest sees on it, without the holes. Only an imported file is in qcow2 format, whatever the others' names say."""
    if (path := file(volid)) and path.is_file():
        if _is_raw(path):
            yield from extents.of_file(path)
            return
        with tempfile.TemporaryDirectory(dir=path.parent) as directory:
            programs.run(["qemu-img", "convert", "-O", "raw", path, f"{directory}/raw"], check=True)
            yield from extents.of_file(Path(directory, "raw"))
    elif _on_ceph(_section(volid)):
        with scratch() as stream:
            _rbd(volid, "export-diff", "--no-progress", name_of(volid), "-", missing_ok=True, stdout=stream)
            stream.seek(0)
            yield from extents.read(stream)


def fill(volid: str, source: IO[bytes]) -> None:
    """Write a file of extents to a volume that is allocated."""
    source.seek(0)
    if next(extents.read(source), None) is None:
        return
    source.seek(0)
    if path := file(volid):
        with path.open("r+b") as stream:
            for offset, block in extents.read(source):
                stream.seek(offset)
                stream.write(block)
    elif _on_ceph(_section(volid)):
        if record := records.get(volid):
            _rbd(volid, "create", "--size", f"{max(record.size, 1024) // 1024}K", name_of(volid))
            records.drop(volid)
        _rbd(volid, "import-diff", "--no-progress", "-", name_of(volid), input=source.read())
    else:
        raise Failure(f"the stand-in cannot store data in '{volid}': use a directory or RBD")


def copy(volid: str, new: str, size: int) -> None:
    """Allocate the new volume. It gets the data if its storage can hold any."""
    found = [extent for extent in data(volid) if any(extent[1])]
    allocate(new, size)
    records.set_stamp(new, records.get_stamp(volid))
    if found and (file(new) or _on_ceph(_section(new))):
        with scratch() as stream:
            extents.write(stream, size, found)
            fill(new, stream)


def boots(volid: str) -> bool:
    """A disk with data needs the signature of a boot sector."""
    empty = True
    for offset, block in data(volid):
        if offset <= 510 and block[510 - offset : 512 - offset] == b"\x55\xaa":
            return True
        empty = empty and block.count(0) == len(block)
    return empty
