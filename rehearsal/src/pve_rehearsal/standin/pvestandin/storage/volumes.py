"""The bytes of guests' volumes: sparse files in directories, and images on RBD (PVE/Storage/Plugin.pm, RBDPlugin.pm).

A volume is only a name until a restore, an import or a test makes its file or image. On other storages it stays a name.
"""

from __future__ import annotations

import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO, Any

from .. import paths, programs
from ..ceph import images
from ..errors import Failure
from ..section import Section
from . import config, datasets, extents, features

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


def _directory(section: Section) -> Path:
    return paths.at(str(section["path"])) / str(section.get("content-dirs", {}).get("images", "images")).lstrip("/")


def _section(volid: str) -> Section:
    return config.read().ids.get(volid.partition(":")[0], {})


def _name(volid: str) -> str:
    """Of a linked clone, without that of its base."""
    return re.split("[:/]", volid)[-1]


def file(volid: str) -> Path | None:
    """Where a volume of a directory is, or would be."""
    section, vmid = _section(volid), owner(volid)
    return _directory(section) / vmid / _name(volid) if section.get("path") and vmid else None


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


def listed(storage: str, section: Section) -> list[dict[str, Any]]:
    """Those in a directory or on ZFS, as the storage's content has them."""
    if section.get("type") == "zfspool":
        return datasets.listed(storage)
    found = sorted(_directory(section).glob("[0-9]*/*")) if section.get("path") else []
    return [
        {
            "volid": f"{storage}:{one.parent.name}/{one.name}",
            "vmid": int(one.parent.name),
            "format": one.suffix[1:],
            "size": one.stat().st_size if one.is_file() else 0,
            "used": one.stat().st_blocks * 512,
            "ctime": int(one.stat().st_ctime),
            "parent": None,
        }
        for one in found
        if one.suffix in (".raw", ".qcow2", ".vmdk", ".subvol")
    ]


def describe(volid: str) -> dict[str, Any]:
    """Unlike the listing, this does not depend on the content types (info in PVE/API2/Storage/Content.pm)."""
    storage, _colon, name = volid.partition(":")
    section = config.get(config.read(), storage)
    for row in listed(storage, section):
        if row["volid"] != volid:
            continue
        if section.get("path"):
            path = f"{section['path']}/images/{name}"
        else:
            path = f"{'' if row['format'] == 'subvol' else '/dev/zvol'}/{section['pool']}/{name}"
        return {"path": path, "size": row["size"], "used": row.get("used", 0), "format": row["format"]}
    raise Failure(f"volume_size_info on '{volid}' failed - no format")


def with_linked_clones(storage: str, rows: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """A linked clone is listed behind the name of its base, also if it has no data here."""
    found = {(row["vmid"], _name(row["volid"])): row for row in rows}
    for volid in features.linked_clones(storage):
        vmid = int(owner(volid) or 0)
        row = found.setdefault((vmid, _name(volid)), {"vmid": vmid, "format": features.format_of(volid), "size": 0})
        row["volid"] = volid
    return list(found.values())


def of_guest(vmid: str, content: str) -> set[str]:
    """The files and images with its VMID, on the storages of this node that have the content type."""
    found: list[dict[str, Any]] = []
    for name, section in config.read().ids.items():
        if content in section["content"] and config.enabled_here(section):
            found += images.listed(name, section) if _on_ceph(section) else listed(name, section)
    return {one["volid"] for one in found if str(one["vmid"]) == vmid}


def allocate(volid: str, size: int) -> None:
    if path := file(volid):
        path.parent.mkdir(parents=True, exist_ok=True)
        if path.suffix == ".subvol":
            path.mkdir()
            return
        if path.exists():
            raise Failure(f"disk image '{path}' already exists")
        with path.open("xb") as stream:
            stream.truncate(size)
    elif _on_ceph(_section(volid)):
        _rbd(volid, "create", "--size", f"{max(size, 1024) // 1024}K", _name(volid))


def free(volid: str) -> None:
    if path := file(volid):
        shutil.rmtree(path) if path.is_dir() else path.unlink(missing_ok=True)
        if path.parent.is_dir() and not any(path.parent.iterdir()):
            path.parent.rmdir()
    elif owner(volid) and _on_ceph(_section(volid)):
        _rbd(volid, "rm", "--no-progress", _name(volid), missing_ok=True)
    else:
        datasets.destroy(volid)


def rename(volid: str, new: str) -> None:
    """Within its storage."""
    if volid == new:
        return
    if (path := file(volid)) and path.exists():
        path.rename(path.with_name(_name(new)))
    elif _on_ceph(_section(volid)):
        _rbd(volid, "rename", _name(volid), _name(new), missing_ok=True)


def data(volid: str) -> Iterator[extents.Extent]:
    """What the guest sees on it, without the holes. Only an imported file is in qcow2 format, whatever the others' names say."""
    if (path := file(volid)) and path.is_file():
        with path.open("rb") as stream:
            raw = stream.read(len(_QCOW2)) != _QCOW2
        if raw:
            yield from extents.of_file(path)
            return
        with tempfile.TemporaryDirectory(dir=path.parent) as directory:
            programs.run(["qemu-img", "convert", "-O", "raw", path, f"{directory}/raw"], check=True)
            yield from extents.of_file(Path(directory, "raw"))
    elif _on_ceph(_section(volid)):
        with scratch() as stream:
            _rbd(volid, "export-diff", "--no-progress", _name(volid), "-", missing_ok=True, stdout=stream)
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
        _rbd(volid, "import-diff", "--no-progress", "-", _name(volid), input=source.read())
    else:
        raise Failure(f"the stand-in cannot store data in '{volid}': use a directory or RBD")


def copy(volid: str, new: str, size: int) -> None:
    """A volume without data stays a name."""
    found = [extent for extent in data(volid) if any(extent[1])]
    if found and (file(new) or _on_ceph(_section(new))):
        with scratch() as stream:
            extents.write(stream, size, found)
            allocate(new, size)
            fill(new, stream)


def boots(volid: str) -> bool:
    """A disk with data needs the signature of a boot sector."""
    empty = True
    for offset, block in data(volid):
        if offset <= 510 and block[510 - offset : 512 - offset] == b"\x55\xaa":
            return True
        empty = empty and block.count(0) == len(block)
    return empty
