# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The IDs of a node that root may map into containers (subuid(5), newuidmap(1))."""

from __future__ import annotations

import re
from collections.abc import Iterable

FILES = {"u": "/etc/subuid", "g": "/etc/subgid"}
# parse_id_maps in PVE/LXC.pm: the kind, the first ID in the container, the first ID on the node, and how many
ID_MAP = re.compile(r"([ug])\s+(\d+)\s+(\d+)\s+(\d+)")
_LINE = re.compile(r"\s*lxc\.idmap\s*[:=]\s*(.*?)\s*")
_GRANT = re.compile(r"(?m)^(?:root|0):(\d+):(\d+)\s*$")


def list_id_maps(lxc_lines: Iterable[object]) -> list[str]:
    """Return the values of the C(lxc.idmap) lines that Proxmox can parse."""
    id_maps = []
    for line in lxc_lines:
        found = _LINE.fullmatch(str(line))
        if found and ID_MAP.fullmatch(found[1]):
            id_maps.append(found[1])
    return id_maps


def find_missing_lines(kind: str, id_maps: Iterable[str], text: str) -> list[str]:
    """Return the lines that a file with this text lacks for the maps of one kind, V(u) or V(g)."""
    granted = [range(int(first), int(first) + int(count)) for first, count in _GRANT.findall(text)]
    lines = []
    for id_map in id_maps:
        own_kind, _inside, first, count = id_map.split()
        if own_kind != kind:
            continue
        for gap in _find_gaps(range(int(first), int(first) + int(count)), granted):
            granted.append(gap)
            lines.append(f"root:{gap.start}:{len(gap)}")
    return lines


def _find_gaps(wanted: range, granted: Iterable[range]) -> list[range]:
    gaps, position = [], wanted.start
    for grant in sorted(granted, key=lambda grant: grant.start):
        gaps.append(range(position, min(grant.start, wanted.stop)))
        position = max(position, grant.stop)
    gaps.append(range(position, wanted.stop))
    return [gap for gap in gaps if gap]
