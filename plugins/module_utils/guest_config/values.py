# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Typed access to the values of an answer or an item. A value of another type counts as missing."""

from __future__ import annotations

from collections.abc import Mapping

from ..core.parsers import BOOLEANS


def get_text(values: Mapping[str, object], key: str) -> str:
    value = values.get(key)
    if isinstance(value, (str, int, float)):
        return str(value)
    return ""


def get_number(values: Mapping[str, object], key: str) -> int | None:
    text = get_text(values, key)
    if text.isdecimal():
        return int(text)
    return None


def get_switch(values: Mapping[str, object], key: str) -> bool | None:
    return BOOLEANS.get(get_text(values, key).strip().lower())


def get_list(values: Mapping[str, object], key: str) -> tuple[str, ...]:
    value = values.get(key)
    if isinstance(value, (list, tuple, set)):
        return tuple(map(str, value))
    return ()


def get_table(values: Mapping[str, object], key: str) -> dict[str, object]:
    """Return the dictionary itself, not a copy."""
    value = values.get(key)
    if isinstance(value, dict):
        return value
    return {}


def split_keys(text: str, short: str = "") -> dict[str, str]:
    """Read C(a=1,b=2), even if Proxmox would refuse it. C(short) is the key that may be left out before its value."""
    keys: dict[str, str] = {}
    for pair in text.split(","):
        key, equals, value = pair.partition("=")
        if not equals:
            key, value = short, pair
        if pair.strip():
            keys.setdefault(key.strip(), value.strip())
    return keys
