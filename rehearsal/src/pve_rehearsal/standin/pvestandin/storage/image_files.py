"""Keeps the files of volumes in a directory in step with their records.

A directory that is marked as shared is usually not shared on a rack, and a migration sends no file. So a node creates the file
when it first sees the record, and notes that: in the record, or for a shared storage with a receipt in its directory. A file that
is gone after that is a lost volume.
"""

from __future__ import annotations

import contextlib
import os
import shutil
from dataclasses import replace
from pathlib import Path

from .. import paths
from ..errors import Failure
from ..section import Section
from . import records
from .records import Record


def directory(section: Section) -> Path:
    return paths.at(str(section["path"])) / str(section.get("content-dirs", {}).get("images", "images")).lstrip("/")


def path(section: Section, volid: str) -> Path:
    name = records.name_of(volid)
    return directory(section) / name.split("-")[1] / name


def _receipt(section: Section, volid: str) -> Path:
    return paths.at(str(section["path"])) / ".standin-receipts" / volid.partition(":")[0] / records.name_of(volid)


def create(section: Section, record: Record) -> None:
    """A file that is already there keeps its data."""
    file, receipt = path(section, record.volid), _receipt(section, record.volid)
    file.parent.mkdir(parents=True, exist_ok=True)
    if file.suffix == ".subvol":
        file.mkdir(exist_ok=True)
    elif not file.exists():
        with file.open("ab") as stream:
            stream.truncate(record.size)
    if not records.is_shared(record.volid):
        records.put(replace(record, arrived=True))
        return
    receipt.parent.mkdir(parents=True, exist_ok=True)
    temporary = receipt.with_name(f".{receipt.name}.{os.urandom(4).hex()}")
    temporary.write_text(record.serial)
    temporary.rename(receipt)


def remove(section: Section, volid: str) -> None:
    file = path(section, volid)
    shutil.rmtree(file) if file.is_dir() else file.unlink(missing_ok=True)
    with contextlib.suppress(OSError):  # the guest has other volumes
        file.parent.rmdir()
    _receipt(section, volid).unlink(missing_ok=True)


def forget(volid: str) -> None:
    if (record := records.get(volid)) and records.is_shared(volid):
        records.put(replace(record, freed=True))
    else:
        records.drop(volid)


def follow(section: Section, record: Record) -> None:
    """Create or remove the file as the record says, or note that the file is lost."""
    if record.arrived:
        return
    try:
        received = _receipt(section, record.volid).read_text()
    except FileNotFoundError:
        received = None
    if received and (record.freed or received != record.serial):
        remove(section, record.volid)
    if record.freed:
        return
    if received != record.serial:
        create(section, record)
    elif not path(section, record.volid).exists():
        with contextlib.suppress(Failure, OSError):  # no quorum
            if records.get(record.volid) == record:
                forget(record.volid)
                remove(section, record.volid)
