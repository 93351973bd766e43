# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of a setting that its definition does not know, such as a key or a word of a newer release. Pure.

Keys of a property string are kept apart from the canonical value, because they may hold secrets, and are added whenever it is
written. Words of a list stay in the value.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..core.findings import Invalid
from ..core.repeated import Repeated
from .kinds import STR, TEXT, Kind, plain_text
from .resource import Field, Variant

# The backup server puts values with commas in quotes
_PAIR = re.compile(r'(?:"(?:[^"\\]|\\.)*"|[^,])+')


def _pairs(kind: Kind, stored: object) -> list[tuple[str, object, str]]:
    """Return key, value and text of each part of a property string. The API returns some of them as dicts."""
    if isinstance(stored, Mapping):
        return [(str(key), value, f"{key}={plain_text(value)}") for key, value in stored.items() if value is not None]
    pairs: list[tuple[str, object, str]] = []
    for text in filter(None, (one.strip() for one in _PAIR.findall(str(stored)))):
        key, equals, value = text.partition("=")
        if equals:
            pairs.append((key.strip(), value.strip(), text))
        elif kind.short:
            pairs.append((kind.short, text, f"{kind.short}={text}"))
        else:
            pairs.append((text, "", text))
    return pairs


def _split(kind: Kind, stored: object) -> tuple[Any, dict[str, str]]:
    """Return the canonical value of the known keys of a property string, and the texts of the others by key."""
    pairs = _pairs(kind, stored)
    rest = {key: text for key, value, text in pairs if not (kind.knows and kind.knows(key, value))}
    known: object = ",".join(text for key, _value, text in pairs if key not in rest)
    if isinstance(stored, Mapping):
        known = {key: value for key, value in stored.items() if key not in rest}
    try:
        return kind.read(known), rest
    except Invalid:
        # they make no sense without the others
        return None, {key: text for key, _value, text in pairs}


def _entries(kind: Kind, stored: Any) -> list[tuple[Any, dict[str, str]]]:
    """SDN returns a staged array as one text, in which a key that comes again begins the next entry."""
    if not isinstance(stored, str):
        return [_split(kind, one) for one in (stored if isinstance(stored, list) else [stored]) if one]
    rows: list[dict[str, str]] = []
    for key, _value, text in _pairs(kind, stored):
        if not rows or key in rows[-1]:
            rows.append({})
        rows[-1][key] = text
    return [_split(kind, ",".join(row.values())) for row in rows]


def _choices(one: Field, variant: Variant) -> Collection[Any]:
    return variant.choices.get(one.name) or one.choices


def words(one: Field, variant: Variant, value: object) -> list[Any]:
    """Return the words of a list that are not among its choices."""
    choices = _choices(one, variant)
    return [word for word in value if word not in choices] if choices and isinstance(value, list) else []


def read(one: Field, variant: Variant, stored: Any) -> tuple[Any, list[str]]:
    """Return the canonical form of a value of the API, and a name for each unknown part. Only choices are quoted in these."""
    kind = one.kind
    if kind.entry:
        entries = _entries(kind.entry, stored)
        keys = sorted({key for _entry, rest in entries for key in rest})
        return kind.read([entry for entry, _rest in entries if entry]), [f"{one.name}.{key}" for key in keys]
    if kind.knows:
        value, rest = _split(kind, stored)
        return value, [f"{one.name}.{key}" for key in rest]
    try:
        value = kind.read(stored)
    except ValueError:
        # a text is never unknown, even if a user could not give it
        return str(stored), [] if kind.read in (STR.read, TEXT.read) else [f"the value of {one.name}"]
    strange = words(one, variant, value if isinstance(value, list) or value is None else [value])
    return value, [f"{one.name}={word}" for word in strange]


def _joined(kind: Kind, value: Any, rest: Mapping[str, str]) -> str:
    text = str(kind.write(value))
    stated = {key for key, _value, _text in _pairs(kind, text)}
    return ",".join([text, *(pair for key, pair in rest.items() if key not in stated)])


def _array(kind: Kind, entry: Kind, values: Sequence[Any], stored: Any) -> Repeated:
    """An entry takes the unknown keys of the one that it equals, or else of the next one in its place."""
    left = _entries(entry, stored)
    rests: dict[int, dict[str, str]] = {}
    for identity in (lambda one: one, kind.order):
        for index, value in enumerate(values):
            same = [old for old in left if old[0] and identity(old[0]) == identity(value)]
            if same and index not in rests:
                rests[index] = same[0][1]
                left.remove(same[0])
    texts = [_joined(entry, value, rests.get(index, {})) for index, value in enumerate(values)]
    return Repeated([*texts, *(",".join(rest.values()) for value, rest in left if not value)])


def written(kind: Kind, value: Any, stored: Any) -> str | Repeated:
    """Return the text of a value for the API, with the unknown keys of the stored one."""
    if stored and kind.entry:
        return _array(kind, kind.entry, value, stored)
    if stored and kind.knows:
        return _joined(kind, value, _split(kind, stored)[1])
    return kind.write(value)
