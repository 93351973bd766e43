# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is different from an earlier report."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

Report = Mapping[str, Any]
Items = Mapping[Any, Mapping[str, Any]]


def since(before: Report, now: Report) -> list[str]:
    lines = [*_nodes(_by("name", before["nodes"]), _by("name", now["nodes"]))]
    lines += _guests(_by("vmid", before["guests"]), _by("vmid", now["guests"]))
    lines += _names("Storage", _by("storage", before["storages"]), _by("storage", now["storages"]))
    old, new = ({*report["problems"], *report["advice"]} for report in (before, now))
    lines += [f"New problem: {text}" for text in sorted(new - old)]
    lines += [f"Solved: {text}" for text in sorted(old - new)]
    return lines


def _by(key: str, items: Iterable[Mapping[str, Any]]) -> Items:
    return {item[key]: item for item in items}


def _names(what: str, before: Items, now: Items) -> Iterator[str]:
    yield from (f"{what} {name}: new" for name in now if name not in before)
    yield from (f"{what} {name}: removed" for name in before if name not in now)


def _nodes(before: Items, now: Items) -> Iterator[str]:
    yield from _names("Node", before, now)
    for name in [name for name in now if name in before and now[name]["answers"] and before[name]["answers"]]:
        old, new = before[name], now[name]
        if old["version"] != new["version"]:
            yield f"Node {name}: upgraded from {old['version']} to {new['version']}"
        yield from _names(f"Node {name}: disk", _by("name", old["disks"]), _by("name", new["disks"]))


def _guests(before: Items, now: Items) -> Iterator[str]:
    def title(guest: Mapping[str, Any]) -> str:
        return f"Guest {guest['vmid']} ({guest['name']})"

    yield from (f"{title(guest)}: new" for vmid, guest in now.items() if vmid not in before)
    yield from (f"{title(guest)}: removed" for vmid, guest in before.items() if vmid not in now)
    for vmid in [vmid for vmid in now if vmid in before]:
        old, new = before[vmid], now[vmid]
        if old["node"] != new["node"]:
            yield f"{title(new)}: moved from {old['node']} to {new['node']}"
        if old["status"] != new["status"]:
            yield f"{title(new)}: {old['status']}, now {new['status']}"
