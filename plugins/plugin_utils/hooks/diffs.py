# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The diffs that Ansible's modules return, as the lines that go and come."""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Iterator, Mapping

# Ansible sets these instead of the content
_WITHOUT_CONTENT = ("src_binary", "dst_binary", "src_larger", "dst_larger")
# apt counts all pending updates of the host, which change with each refresh of the package lists
_OTHER_UPDATES = re.compile(r" and \d+ not upgraded\.$")


def changed_lines(diff: object) -> tuple[list[str], list[str]]:
    """Return the removed and the added lines. Their neighbors are left out, because they may hold secrets of the host."""
    removed: list[str] = []
    added: list[str] = []
    for part in diff if isinstance(diff, (list, tuple)) else [diff]:
        if not isinstance(part, Mapping):
            continue
        if any(key in part for key in _WITHOUT_CONTENT):
            added.append("(binary or large content)")
            continue
        before, after = list(_lines(part.get("before"))), list(_lines(part.get("after")))
        for tag, start, end, new_start, new_end in difflib.SequenceMatcher(None, before, after).get_opcodes():
            if tag != "equal":
                removed += before[start:end]
                added += after[new_start:new_end]
        added += [_OTHER_UPDATES.sub("", line) for line in _lines(part.get("prepared"))]
    return removed, added


def _lines(side: object) -> Iterator[str]:
    if isinstance(side, Mapping):
        for key in sorted(side, key=str):
            value = side[key]
            yield f"{key}: {value if isinstance(value, str) else json.dumps(value, default=str, sort_keys=True)}"
    elif side:
        yield from str(side).splitlines()
