# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of Debian packages, and the order of their versions (deb-version(7))."""

from __future__ import annotations

import functools
import itertools
import re

# apt adds the architecture unless it is the machine's own. It would remove a package whose name ends in a dash.
NAME = re.compile(r"[a-z0-9][a-z0-9+.-]*(?::[a-z0-9-]+)?(?<!-)")
VERSION = re.compile(r"(?:[0-9]+:)?[A-Za-z0-9][A-Za-z0-9.+:~-]*")
_PARTS = re.compile(r"(?:([0-9]+):)?(.*?)(?:-([^-]*))?")
_RUNS = re.compile(r"([^0-9]*)([0-9]*)")


def is_newer(first: str, second: str) -> bool:
    return _compare(first, second) > 0


def _compare(first: str, second: str) -> int:
    for left, right in zip(_split(first), _split(second), strict=True):
        for left_run, right_run in itertools.zip_longest(_RUNS.findall(left), _RUNS.findall(right), fillvalue=("", "")):
            left_key, right_key = _run_key(*left_run), _run_key(*right_run)
            if left_key != right_key:
                return 1 if left_key > right_key else -1
    return 0


def _split(version: str) -> tuple[str, ...]:
    """Return the epoch, the upstream version and the revision."""
    parts = _PARTS.fullmatch(version)
    return parts.groups("") if parts else ("", version, "")


def _run_key(text: str, digits: str) -> tuple[list[int], int]:
    """A tilde sorts before the end of the text, and letters before other characters."""
    weights = []
    for character in text:
        if character == "~":
            weights.append(-1)
        elif character.isalpha():
            weights.append(ord(character))
        else:
            weights.append(ord(character) + 256)
    return [*weights, 0], int(digits or 0)


sort_key = functools.cmp_to_key(_compare)
