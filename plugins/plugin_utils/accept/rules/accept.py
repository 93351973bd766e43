# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Limits, durations and files in the variables for accept.yml."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from pathlib import PurePath
from typing import Any

from ....module_utils.core.findings import Finding, expected
from ...inventory.inventory import Inventory
from ...restore.rules.restore import read_all
from ..model import Limits

_HIGHEST = {
    "network_share": 1,
    "network_load": 1,
    "frame_loss": 1,
    "nic_error_share": 1,
    "retransmit_share": 1,
    "memory_share": 0.9,
    "link_seconds": 40,
}
_SUFFIXES = (".html", ".md", ".json", ".xml")


def _between(low: int, high: int) -> Callable[[int], None]:
    def read(value: int) -> None:
        if not low <= value <= high:
            raise expected(f"a number from {low} to {high}", value)

    return read


def _limits(limits: Mapping[str, float | None]) -> None:
    for name, value in limits.items():
        if name in ("disk_reallocated", "disk_worn_percent", "pool_mib") and value == 0:
            continue
        if value is not None and not 0 < value <= _HIGHEST.get(name, 1e6):
            raise expected(f"a number above 0 and up to {_HIGHEST.get(name, 1e6):.7g}", value).inside(name)
    share, load = limits.get("network_share") or Limits.network_share, limits.get("network_load") or 1
    if load < 1 and load <= share:
        raise expected(f"more than the network_share of {share:g}", load).inside("network_load")


def _known(known: Mapping[Any, Any]) -> None:
    for pattern, reason in known.items():
        if "/" not in str(pattern):
            raise expected("the ID of a finding, such as pve3/memory", pattern)
        if not isinstance(reason, str) or not reason.strip():
            raise expected("a reason", reason).inside(f"[{pattern}]")


def _files(names: list[str]) -> None:
    for name in (one for one in names if PurePath(one).suffix not in _SUFFIXES):
        raise expected(f"a name that ends in {', '.join(_SUFFIXES)}", name)


_READERS: dict[str, Callable[[Any], None]] = {
    "pve_accept_seconds": _between(1, 120),
    "pve_accept_burn_in_minutes": _between(0, 7 * 24 * 60),
    "pve_accept_port": _between(1, 65535),
    "pve_accept_limits": _limits,
    "pve_accept_known": _known,
    "pve_accept_files": _files,
}


def values(inventory: Inventory) -> Iterator[Finding]:
    return read_all(inventory, _READERS)


RULES = (values,)
