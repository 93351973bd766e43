# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tables that are read when they are first needed. A plain dictionary can stand in for each of them."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import cached_property
from typing import Generic, Protocol, TypeVar

_Key = TypeVar("_Key")
_Value = TypeVar("_Value")
_Question_contra = TypeVar("_Question_contra", contravariant=True)
_Answer_co = TypeVar("_Answer_co", covariant=True)


class Lookup(Protocol[_Question_contra, _Answer_co]):
    """A table whose keys cannot be listed."""

    def get(self, key: _Question_contra, /) -> _Answer_co | None: ...


class LazyLookup(Generic[_Key, _Value]):
    """Reads each value once. An error is not remembered."""

    def __init__(self, read: Callable[[_Key], _Value]) -> None:
        self._read = read
        self._values: dict[_Key, _Value] = {}

    def get(self, key: _Key, /) -> _Value:
        if key not in self._values:
            self._values[key] = self._read(key)
        return self._values[key]


class LazyMapping(Mapping[_Key, _Value]):
    """Reads the whole table once."""

    def __init__(self, read: Callable[[], Mapping[_Key, _Value]]) -> None:
        self._read = read

    @cached_property
    def _table(self) -> Mapping[_Key, _Value]:
        return self._read()

    def __getitem__(self, key: _Key) -> _Value:
        return self._table[key]

    def __iter__(self) -> Iterator[_Key]:
        return iter(self._table)

    def __len__(self) -> int:
        return len(self._table)
