"""The data of a sparse disk as a stream, in the format of `rbd export-diff` (doc/dev/rbd-diff.rst of Ceph)."""

from __future__ import annotations

import errno
import os
import struct
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import IO

Extent = tuple[int, bytes]
"""Offset and data."""
_HEAD = b"rbd diff v1\n"
_BLOCK = 1 << 20


def write(target: IO[bytes], size: int, extents: Iterable[Extent]) -> None:
    """Leaves out what is only zeros."""
    target.write(_HEAD + b"s" + struct.pack("<Q", size))
    for offset, data in extents:
        if data.count(0) != len(data):
            target.write(b"w" + struct.pack("<QQ", offset, len(data)) + data)
    target.write(b"e")


def read(source: IO[bytes]) -> Iterator[Extent]:
    source.read(len(_HEAD))
    while (tag := source.read(1)) in (b"s", b"w", b"z"):
        if tag == b"s":
            source.read(8)
            continue
        offset, length = struct.unpack("<QQ", source.read(16))
        if tag == b"w":
            yield offset, source.read(length)


def of_file(path: Path) -> Iterator[Extent]:
    with path.open("rb", buffering=0) as file:
        offset = 0
        while True:
            try:
                offset = file.seek(offset, os.SEEK_DATA)
            except OSError as error:
                if error.errno == errno.ENXIO:
                    return
                raise
            end = file.seek(offset, os.SEEK_HOLE)
            data = os.pread(file.fileno(), min(_BLOCK, end - offset), offset)
            yield offset, data
            offset += len(data)
