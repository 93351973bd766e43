# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The flags of a pool, and the changes that Ceph refuses for them (prepare_command_pool_set in src/mon/OSDMonitor.cc)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...core.findings import Finding
from ...definitions.changes import Change

# Those that only a user sets
NAMES = ("bulk", "nodeep-scrub", "nodelete", "nopgchange", "noscrub", "nosizechange", "write_fadvise_dontneed")
_LOCKED_BY = {"pg_num": "nopgchange", "size": "nosizechange", "min_size": "nosizechange"}


def read(pools: Iterable[Mapping[str, Any]]) -> dict[str, list[str]]:
    """Return the names of the pools by flag. C(pools): entries of the OSD map."""
    found: dict[str, list[str]] = {}
    for pool in pools:
        for flag in pool.get("flags_names", "").split(","):
            if flag in NAMES:
                found.setdefault(flag, []).append(pool["pool_name"])
    return found


def check_update(change: Change, flags: Mapping[str, Any], pools: Sequence[str]) -> Iterator[Finding]:
    """Of two C(pools), the first has the metadata and gets the sizes, and the second gets the placement groups."""
    for option, flag in _LOCKED_BY.items():
        pool = pools[-1] if option == "pg_num" else pools[0]
        if option in change.to_set and pool in flags.get(flag, ()):
            yield change.finding(option, f"cannot be changed: pool {pool} has the flag {flag}", _advise(pool, flag))


def check_removal(change: Change, flags: Mapping[str, Any]) -> Iterator[Finding]:
    """Otherwise, the removal would stop halfway, after a file system or its first pool is gone."""
    for pool in flags.get("nodelete", ()):
        yield change.finding("", f"cannot be deleted: pool {pool} has the flag nodelete", _advise(pool, "nodelete"))


def _advise(pool: str, flag: str) -> str:
    return f"If the change is intended, run 'ceph osd pool set {pool} {flag} false' first"
