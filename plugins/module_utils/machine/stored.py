# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The records that runs leave for each other: one JSON file for each, which exists only while it has content."""

from __future__ import annotations

import contextlib
import json
import types
import typing
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field
from functools import cache
from typing import Any, Generic, TypeVar

from ..core.errors import ProxmoxError
from ..core.formats import KEY, Format
from . import cfs
from .files import write
from .machine import Machine

_State = TypeVar("_State")
_READS = 3


@dataclass(frozen=True)
class Stored(Generic[_State]):
    """C(kind): the dataclass of its content. C(hint): what to do if it is damaged. C(lock): the lock of pmxcfs for edits.

    C(needs_number): every release has written the number of the format, so a file without it is damaged.
    """

    path: str
    kind: type[_State]
    hint: str
    lock: str = ""
    format: Format = field(default_factory=Format)
    needs_number: bool = True
    may_be_empty: bool = True

    def find(self, machine: Machine) -> _State | None:
        # pmxcfs resolves the path for each block, so a reader can get parts of two versions
        for _attempt in range(_READS - 1):
            text = machine.read(self.path)
            with contextlib.suppress(ProxmoxError):
                return self.parse(text)
        return self.parse(machine.read(self.path))

    def read(self, machine: Machine) -> _State:
        return self.find(machine) or self.kind()

    def parse(self, text: str | None) -> _State | None:
        if text is None or (self.may_be_empty and not text):
            return None
        try:
            data = json.loads(text)
            if self.needs_number and KEY not in data:
                raise KeyError(KEY)
            state: _State = _build(self.kind, self.format.migrate(data, self.path))
        except (ValueError, KeyError, TypeError, AttributeError) as error:
            raise ProxmoxError(f"{self.path} is damaged ({error}).", hint=self.hint) from error
        return state

    def write(self, machine: Machine, state: Any) -> None:
        write(machine.path(self.path), json.dumps(self.format.stamp(asdict(state))) + "\n", 0o600)

    def remove(self, machine: Machine) -> None:
        machine.path(self.path).unlink(missing_ok=True)

    def update(self, machine: Machine, state: _State, before: _State | None) -> None:
        if state == self.kind():
            self.remove(machine)
        elif state != before:
            self.write(machine, state)

    @contextlib.contextmanager
    def edit(self, machine: Machine, timeout: float = 150.0) -> Iterator[_State]:
        """Read and write under the lock. Unlike C(Machine.read), it can be used from a second thread."""
        file = machine.path(self.path)
        with cfs.locked(machine.root, self.lock, timeout):
            text = file.read_text() if file.exists() else None
            state = self.parse(text) or self.kind()
            yield state
            self.update(machine, state, self.parse(text))


def _build(kind: Any, value: Any) -> Any:
    """Turn what JSON gives into the annotated type."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if origin is types.UnionType:
        return None if value is None else _build(arguments[0], value)
    if origin is dict:
        return {arguments[0](key): _build(arguments[1], entry) for key, entry in value.items()}
    if origin is list:
        return [_build(arguments[0], entry) for entry in value]
    if hasattr(kind, "__dataclass_fields__"):
        kinds = _read_annotations(kind)
        return kind(**{name: _build(kinds[name], entry) for name, entry in value.items()})
    return float(value) if kind is float else value


_read_annotations = cache(typing.get_type_hints)
