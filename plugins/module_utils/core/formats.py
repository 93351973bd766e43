# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The number of a stored format, and the migrations from its earlier numbers."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .errors import ProxmoxError

KEY = "format"
Data = dict[str, Any]


class NewerFormat(ProxmoxError):
    """The data is intact, so it must be neither replaced nor called damaged."""

    def __init__(self, source: str, found: int, known: int) -> None:
        message = f"{source} has format {found}, but this release only reads up to format {known}."
        super().__init__(message, hint="Use a newer release of this collection.")


@dataclass(frozen=True)
class Format:
    """A JSON object with its number under C(format). One without a number has format 1.

    C(migrations): the first one turns format 1 into format 2, and so on. Adding one raises the number.
    C(omits_first): format 1 is written without its number, because its readers on the hosts would take that for an entry.
    """

    migrations: Sequence[Callable[[Data], Data]] = ()
    omits_first: bool = False

    @property
    def number(self) -> int:
        return len(self.migrations) + 1

    def stamp(self, data: Mapping[str, Any]) -> Data:
        """Return the data as it is stored."""
        if self.omits_first and self.number == 1:
            return dict(data)
        return {KEY: self.number, **data}

    def require_known(self, stored: object, source: str) -> None:
        """Raise C(NewerFormat) for the data of a later release. C(source) names it in the message."""
        found = _find_number(stored)
        if found and found > self.number:
            raise NewerFormat(source, found, self.number)

    def migrate(self, stored: object, source: str) -> Data:
        """Return the data in the current format, without its number. Raise C(NewerFormat), or C(ValueError) for no object."""
        self.require_known(stored, source)
        if not isinstance(stored, Mapping):
            raise ValueError("not a JSON object")
        data, found = dict(stored), _find_number(stored)
        if found:
            del data[KEY]
        for migration in self.migrations[(found or 1) - 1 :]:
            data = migration(data)
        return data

    def migrate_each(self, stored: object, source: str) -> list[Data]:
        """The same for a list, whose entries each have the number."""
        self.require_known(stored, source)
        if not isinstance(stored, list):
            raise ValueError("not a JSON list")
        return [self.migrate(entry, source) for entry in stored]


def _find_number(stored: object) -> int | None:
    """Any other value is content, such as the entry of a node with the name format."""
    found = stored.get(KEY) if isinstance(stored, Mapping) else None
    if isinstance(found, int) and not isinstance(found, bool) and found > 0:
        return found
    return None
