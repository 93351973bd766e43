# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values of a guest, each with its origin, and the module options that are built from them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from enum import IntEnum
from typing import Any

from ...module_utils.definitions.kinds import option_name

# In place of data: the guest keeps what its source or its installation has given it
INHERITED = object()


class Origin(IntEnum):
    """Who has set a value. C(IMPLIED): it follows from a choice in the inventory, such as a preset."""

    BUILT_IN = 0
    IMPLIED = 1
    SITE = 2
    ENTRY = 3


@dataclass(frozen=True)
class Value:
    """C(keys): the keys of the guest that take effect through this value, the decisive one first.

    C(initial): it describes how a guest or a device is created, whoever has set it.
    """

    data: Any
    origin: Origin = Origin.BUILT_IN
    keys: tuple[str, ...] = ()
    initial: bool = False

    @property
    def written(self) -> bool:
        return self.origin >= Origin.SITE

    @property
    def enforced(self) -> bool:
        """Whether it changes a guest that exists."""
        return self.origin > Origin.BUILT_IN and not self.initial

    def becomes(self, data: object, *also: str) -> Value:
        """Return a value that is derived from this one, and from the keys in C(also)."""
        return replace(self, data=data, keys=(*self.keys, *also))

    def at_creation(self) -> Value:
        return replace(self, initial=True)

    def parts(self) -> dict[str, Value]:
        """Return the values inside a dictionary, whose keys may have Proxmox's dashes."""
        return {option_name(str(name)): self.becomes(data) for name, data in self.data.items()}


@dataclass
class Options:
    """Options of a module: a whole item, a table of devices, or one device.

    C(initial): only a new guest gets them. C(adaptable): the members that depend on the hardware of the guest (C(adapt)).
    """

    members: dict[str, Value | Options] = field(default_factory=dict)
    initial: bool = False
    adaptable: set[str] = field(default_factory=set)

    @classmethod
    def of(cls, *layers: Mapping[str, Value]) -> Options:
        """Combine values. Those of a later layer win."""
        options = cls()
        for layer in layers:
            for name, value in layer.items():
                options.put(name, value)
        return options

    def put(self, name: str, member: Value | Options) -> None:
        """Set a member. A value that is replaced by an equal one still takes effect."""
        old = self.members.get(name)
        if isinstance(old, Value) and isinstance(member, Value) and str(old.data) == str(member.data):
            member = member.becomes(member.data, *old.keys)
        self.members[name] = member

    @property
    def enforced(self) -> bool:
        return not self.initial

    @property
    def data(self) -> dict[str, Any]:
        found = {name: member.data for name, member in self.members.items()}
        return {name: data for name, data in found.items() if data is not INHERITED}

    def walk(self, prefix: str = "") -> Iterator[tuple[str, Value | Options]]:
        """Yield the members at every depth, with paths such as C(disks.scsi0.size)."""
        for name, member in self.members.items():
            yield f"{prefix}{name}", member
            if isinstance(member, Options):
                yield from member.walk(f"{prefix}{name}.")

    def leaves(self) -> Iterator[tuple[str, Value]]:
        for path, member in self.walk():
            if isinstance(member, Value):
                yield path, member
