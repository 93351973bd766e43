"""Placeholders, which a rehearsal downloads in place of images. They pass for any format, and have no data.

A rehearsal also has directories in place of shared storages, so a placeholder on a shared storage appears on all nodes.
"""

from __future__ import annotations

import json
from pathlib import Path

from .. import paths, pvefiles

CONTENT = b"Placeholder for an image\n"
_SHARED = "standin-placeholders.json"


def is_one(file: Path) -> bool:
    return file.is_file() and file.stat().st_size == len(CONTENT) and file.read_bytes() == CONTENT


def _shared() -> set[str]:
    return set(json.loads(pvefiles.read(_SHARED) or "[]"))


def share(target: str) -> None:
    """Tell the other nodes of a file, if it is a placeholder."""
    if is_one(paths.at(target)):
        with pvefiles.lock_file(_SHARED):
            pvefiles.write(_SHARED, json.dumps(sorted(_shared() | {target})))


def forget(target: str) -> None:
    if target in _shared():
        with pvefiles.lock_file(_SHARED):
            pvefiles.write(_SHARED, json.dumps(sorted(_shared() - {target})))


def receive() -> None:
    """Create those that other nodes have downloaded."""
    for file in (one for one in map(paths.at, _shared()) if not one.exists()):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(CONTENT)
