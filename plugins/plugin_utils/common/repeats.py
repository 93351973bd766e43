# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Saying once what several hosts have in common."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence

# Up to this many findings are listed one by one
FEW = 3


def in_order(hosts: Iterable[str]) -> list[str]:
    """Return each host once, with pve2 before pve10."""
    return sorted(set(hosts), key=lambda name: (re.sub(r"\d+", lambda digits: digits[0].zfill(20), name), name))


def without_host(host: str, text: str) -> str:
    """Return a sentence without the host that it begins with. Modules use the short name."""
    for name in filter(None, (host, host.partition(".")[0])):
        if text.startswith(f"{name}: "):
            return text.removeprefix(f"{name}: ")
        if text.startswith(f"{name} "):
            return f"this host{text.removeprefix(name)}"
    return text


def once(said: Iterable[tuple[str, str]]) -> list[str]:
    """Merge pairs of host and sentence. What only one host says keeps its words."""
    groups: dict[str, dict[str, str]] = {}
    for host, text in said:
        groups.setdefault(without_host(host, text), {})[host] = text
    found: list[str] = []
    for common, texts in groups.items():
        if len(texts) == 1:
            found += texts.values()
        else:
            found.append(f"{', '.join(in_order(texts))}: {common}")
    return found


def merged(sentences: Sequence[str], hosts: Collection[str]) -> list[str]:
    """Merge the sentences that differ only in the host before their first colon, if they are more than a few."""
    parts = [text.partition(": ") for text in sentences]
    groups: dict[str, list[str]] = {}
    for name, _colon, rest in parts:
        if name in hosts:
            groups.setdefault(rest, []).append(name)
    found = []
    for name, colon, rest in parts:
        if name not in hosts or len(groups[rest]) <= FEW:
            found.append(name + colon + rest)
        elif name == groups[rest][0]:
            found.append(f"{', '.join(in_order(groups[rest]))}: {rest}")
    return found
