# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the log of a backup server's task says (src/api2/node/tasks.rs). Logs are on the system disk, not on a datastore."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime

from ..api.client import Client
from ..core.errors import ApiError

# A datastore that has lost its chunks logs millions of lines. They begin near the top.
_PAGE_LINES = 20000
_TIME = re.compile(r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:Z|[+-]\d\d:\d\d)): ")
# pbs-datastore/src/datastore.rs
_MISSING_CHUNK = re.compile(r'non-existent chunk ([0-9a-f]{64}), required by "(.*)"')
_STRAY_INDEX = re.compile(r'unexpected index file at \'"(.*)"\'')
_BACKUP = re.compile(r"((?:/ns/[^/]+)*)/((?:vm|ct|host)/[^/]+/[^/]+Z)/[^/]+$")
# The log does not mark warnings. These are those of garbage collections and of src/server/prune_job.rs.
_WARNINGS = ("outside of expected directory scheme", "failed to remove dir", "No prune selection")


@dataclass
class Warnings:
    """C(damaged): backups that lack chunks. The server names only one backup for each chunk."""

    missing_chunks: int = 0
    damaged: Sequence[str] = field(default_factory=list)
    first_other: str | None = None


def read_warnings(client: Client, upid: str) -> Warnings | None:
    """Return the warnings in the first part of a log, or None if the log is gone or may not be read."""
    try:
        lines = _read_page(client, upid, 1)
    except ApiError:
        return None
    # An index file outside of the directories of the backups, such as a copy, belongs to no backup
    stray_indexes = set(_STRAY_INDEX.findall("\n".join(lines)))
    chunks, backups = set(), set()
    for line in lines:
        missing = _MISSING_CHUNK.search(line)
        if missing and missing[2] not in stray_indexes:
            chunks.add(missing[1])
            backups.add(_backup_name(missing[2]))
    return Warnings(len(chunks), sorted(backups), _first_other_warning(lines))


def last_entry_time(client: Client, upid: str) -> int | None:
    """Return when a task has last logged anything, or None if that is unknown."""
    latest, start = None, 1
    while True:
        try:
            lines = _read_page(client, upid, start)
        except ApiError:
            return None
        latest = _latest_time(lines) or latest
        if len(lines) < _PAGE_LINES:
            return latest
        start += _PAGE_LINES


def _read_page(client: Client, upid: str, start: int) -> list[str]:
    entries = client.get(f"/nodes/localhost/tasks/{upid}/log", start=start, limit=_PAGE_LINES)
    return [entry["t"] for entry in entries]


def _latest_time(lines: Sequence[str]) -> int | None:
    # only the first line of a message has a time
    for line in reversed(lines):
        if stamp := _TIME.match(line):
            return int(datetime.strptime(stamp[1], "%Y-%m-%dT%H:%M:%S%z").timestamp())
    return None


def _backup_name(index_path: str) -> str:
    """Return a name such as C(rack/vm/100/2026-01-01T00:00:00Z), which begins with the namespace."""
    backup = _BACKUP.search(index_path)
    if not backup:
        return index_path
    namespaces = backup[1].split("/")[2::2]
    return "/".join([*namespaces, backup[2]])


def _first_other_warning(lines: Sequence[str]) -> str | None:
    for line in lines:
        if any(words in line for words in _WARNINGS):
            return _TIME.sub("", line, count=1).rstrip(".")
    return None
