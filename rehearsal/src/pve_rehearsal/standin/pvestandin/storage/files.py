"""Files that guests are made from: ISO images, templates of containers, disk images (PVE/Storage.pm, PVE/Tools.pm)."""

from __future__ import annotations

import hashlib
import os
import re
import subprocess
from pathlib import Path
from typing import Any

from .. import datacenter, paths, programs
from ..errors import Failure
from ..section import Section
from . import placeholders, probe

_FOLDERS = {"vztmpl": "template/cache", "iso": "template/iso", "import": "import", "snippets": "snippets"}
LISTED = {
    "snippets": re.compile(r"[^/.][^/]*"),
    "iso": re.compile(r"[^/]+\.(?:iso|img)", re.IGNORECASE),
    "vztmpl": re.compile(r"[^/]+\.tar(?:\.(?:gz|xz|zst|bz2))?", re.IGNORECASE),
    "import": re.compile(r"[a-zA-Z0-9.+=_-]+\.(?:ova|ovf|qcow2|raw|vmdk)"),
}
_WRITABLE = {**LISTED, "import": re.compile(r"[a-zA-Z0-9.+=_-]+\.(?:ova|qcow2|raw|vmdk)")}
_DECOMPRESSORS = {
    "gz": ["zcat"],
    "lzo": ["lzop", "-d", "-c"],
    "zst": ["zstd", "-q", "-d", "-c"],
    "bz2": ["bzcat", "-q"],
}


def folder(section: Section, kind: str) -> Path:
    return paths.at(str(section["path"])) / str(section.get("content-dirs", {}).get(kind, _FOLDERS[kind])).lstrip("/")


def is_listed(kind: str, name: str) -> bool:
    # plain archives are images of containers, which only release 9 knows
    return LISTED[kind].fullmatch(name) is not None and not (paths.release()[0] < 9 and name.endswith(".tar"))


def writable(kind: str, name: str) -> bool:
    return is_listed(kind, name) and _WRITABLE[kind].fullmatch(name) is not None


def listed(storage: str, section: Section, kind: str) -> list[dict[str, Any]]:
    if kind not in _FOLDERS or kind not in section["content"] or not section.get("path"):
        return []
    probe.activate(storage, section)
    placeholders.receive()
    return [
        {
            "content": kind,
            "ctime": int(one.stat().st_mtime),
            "format": "snippet" if kind == "snippets" else _format(kind, one.name),
            "size": one.stat().st_size,
            "volid": f"{storage}:{kind}/{one.name}",
        }
        for one in sorted(folder(section, kind).glob("*"), key=lambda one: one.name.lower())
        if one.is_file() and is_listed(kind, one.name)
    ]


def _format(kind: str, name: str) -> str:
    suffix = name.rpartition(".")[2]
    if kind == "vztmpl":
        return suffix if suffix == "tar" else f"t{suffix}"
    return "iso" if kind == "iso" else suffix


def fetch(
    target: str,
    url: str,
    checksum: list[str] | None = None,
    verify: bool = True,
    compression: str | None = None,
    content: str | None = None,
) -> None:
    """download_file_from_url. `checksum` is algorithm and value, `content` the type whose format is checked."""
    print(f"downloading {url} to {target}", flush=True)
    place = paths.at(target)
    if place.is_file():
        if not checksum:
            raise Failure(f"refusing to override existing file '{target}'")
        print("calculating checksum of existing file...", end="")
        found = _digest(checksum[0], place)
        if found == checksum[1].lower():
            print("OK, got correct file already, no need to download")
            return
        print()
        raise Failure(f"checksum mismatch: got '{found}' != expect '{checksum[1]}', aborting")
    # in the same directory, and of no name that a listing shows
    temporary = [place.with_name(f"{place.name}.{part}.{os.getpid()}") for part in ("tmp_dwnl", "tmp_dcom")]
    try:
        _wget(url, temporary[0], verify=verify)
        if checksum:
            print("calculating checksum...", end="")
            found = _digest(checksum[0], temporary[0])
            if found != checksum[1].lower():
                print()
                raise Failure(f"checksum mismatch: got '{found}' != expect '{checksum[1]}'")
            print("OK, checksum verified")
        if compression:
            print(f"decompressing {temporary[0]} to {temporary[1]}", flush=True)
            _decompress(compression, *temporary)
        _verify(content, target, temporary[bool(compression)])
        temporary[bool(compression)].rename(place)
    finally:
        for one in temporary:
            one.unlink(missing_ok=True)
    print(f"download of '{url}' to '{target}' finished")


def _digest(algorithm: str, file: Path) -> str:
    with file.open("rb") as stream:
        return hashlib.file_digest(stream, algorithm).hexdigest()


def _wget(url: str, target: Path, *, verify: bool) -> None:
    """Its last line is the reason of a failure, unless that is empty, as after an error of the server."""
    proxy = str(datacenter.read().get("http_proxy") or "")
    environment = {"http_proxy": proxy, "https_proxy": proxy} if proxy else {}
    command = ["wget", "--progress=dot:giga", "-O", str(target), url, *([] if verify else ["--no-check-certificate"])]
    done = programs.run(command, env=environment, stderr=subprocess.PIPE, text=True, check=False)
    lines = done.stderr.split("\n")[:-1] or [""]
    if done.returncode:
        print(*lines[:-1], sep="\n")
        raise Failure(f"download failed: {lines[-1] or f'exit code {done.returncode}'}")
    print(*lines, sep="\n")


def _decompress(compression: str, source: Path, target: Path) -> None:
    command = [*_DECOMPRESSORS[compression], str(source)]
    with target.open("wb") as stream:
        done = programs.run(command, stdout=stream, stderr=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        print(done.stderr, end="")
        raise Failure(f"command '{' '.join(command)}' failed: exit code {done.returncode}")


def _verify(content: str | None, target: str, file: Path) -> None:
    """What qemu-img says of an image that is none."""
    with file.open("rb") as stream:
        start = stream.read(4)
    if content == "import" and target.endswith(".qcow2") and start != b"QFI\xfb" and not placeholders.is_one(file):
        print(f"qemu-img: Could not open '{file}': Image is not in qcow2 format")
        raise Failure("failed to verify file: failed to query file information with qemu-img")
