"""Storages that a test made small: /etc/pve/standin-space.json has the free bytes by storage, as {"local": 0}."""

from __future__ import annotations

import json

from .. import pvefiles

FILE = "standin-space.json"
_LEAST = 1 << 20
"""What a volume or a backup needs even without data."""


def free(storage: str) -> int | None:
    found: int | None = json.loads(pvefiles.read(FILE) or "{}").get(storage)
    return found


def fits(storage: str, size: int) -> bool:
    limit = free(storage)
    return limit is None or max(size, _LEAST) <= limit
