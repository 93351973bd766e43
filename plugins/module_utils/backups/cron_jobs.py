# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup jobs in /etc/pve/vzdump.cron, from before Proxmox VE 7.1 (PVE/API2/Backup.pm, PVE/VZDump/Common.pm).

The API lists them with a schedule, without a type, and with the digest of the file and their number as the ID. So changing
or removing one renames all others, and an inventory cannot use these IDs. Here, such a job is named after its settings
instead. Its first change creates it in jobs.cfg under that name, and then removes its line. Equal lines are one job.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable, Mapping

from ..api.connection import Api
from ..definitions.kinds import split_list

Row = Mapping[str, object]

PATH = "/cluster/backup"
# Keys that mark a row: the job is a line of vzdump.cron; it is in jobs.cfg, but its line is not removed yet
IN_CRON, HALF_MOVED = "in-cron", "half-moved"


def _in_cron(row: Row) -> bool:
    return "type" not in row and re.fullmatch(r"[0-9a-f]{40}:\d+", str(row["id"])) is not None


def _settings(row: Row) -> dict[str, object]:
    """Proxmox adds C(quiet) and drops empty values when it writes the file. A disabled job has C(enabled) empty."""
    found = {key: value for key, value in row.items() if key not in ("id", "quiet") and value not in (None, "")}
    return {**found, "enabled": int(bool(row.get("enabled")))}


def _words(value: object) -> list[str]:
    if isinstance(value, Mapping):
        return sorted(f"{key}={one}" for key, one in value.items())
    return split_list(value)


def _name(row: Row) -> str:
    """Inventories hold these names, so what they are made of must never change."""
    text = json.dumps({key: _words(value) for key, value in _settings(row).items()}, sort_keys=True)
    return f"cron-{hashlib.sha256(text.encode()).hexdigest()[:8]}"


def _with_retention(row: dict[str, object]) -> dict[str, object]:
    """Proxmox VE 8 still reads maxfiles, in which 0 keeps all backups."""
    count = str(row.pop("maxfiles", ""))
    if count.isdecimal():
        row.setdefault("prune-backups", {"keep-last": count} if int(count) else {"keep-all": 1})
    return row


def renamed(rows: Iterable[Row]) -> list[Row]:
    """All jobs, those of vzdump.cron under their lasting names."""
    lines: dict[str, Row] = {}
    jobs: dict[str, Row] = {}
    for row in rows:
        if _in_cron(row):
            lines[_name(row)] = {**_with_retention(_settings(row)), "id": _name(row), IN_CRON: True}
        else:
            jobs[str(row["id"])] = _with_retention(dict(row))
    moved = {name: {**jobs[name], HALF_MOVED: True} for name in lines if name in jobs}
    return list({**lines, **jobs, **moved}.values())


def remove(api: Api, name: str) -> None:
    """Removes the lines of a job. Each removal changes the IDs, so they are read each time."""
    while ids := [row["id"] for row in api.get(PATH) if _in_cron(row) and _name(row) == name]:
        api.delete(f"{PATH}/{ids[0]}")
        if len(ids) == 1:
            return
