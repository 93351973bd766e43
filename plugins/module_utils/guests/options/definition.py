# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the code for both kinds of guests needs to know about one of them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import ClassVar

from ...guest_config.guest import GuestKind
from ...resources.cluster import Guest
from ..fields import CREATION, Part

# An item in canonical form, and the keys of one of its devices. None takes a value away.
Values = dict[str, object]
Keys = dict[str, object]

_NO_SETTINGS = ("running", "state", "adapt", "rename", "move_volumes", "lxc", "restart", "template", "source", "pool")


class GuestDefinition(Guest):
    """The tables of a kind of guest. A definition holds no state, so one instance can serve any number of runs."""

    kind: ClassVar[GuestKind]
    parts: ClassVar[Sequence[Part]]
    # settings with several keys, each with the key that Proxmox may leave out
    compound: ClassVar[Mapping[str, str | None]]
    # of a new volume, as in Proxmox's own dialog
    new_size: ClassVar[str]

    def __setattr__(self, name: str, value: object) -> None:
        raise AttributeError(f"{name}: the state of a run belongs to the run, not to the definition")

    def list_devices(self, values: Mapping[str, object]) -> Iterator[tuple[Part, str, Keys]]:
        """Yield the slot and the keys of each device. The keys are those of C(values), not a copy."""
        for part in self.parts:
            for slot, keys in part.by_slot(values.get(part.option)).items():
                if keys is not None:
                    yield part, slot, keys

    def select_plain_settings(self, names: Iterable[str]) -> list[str]:
        """Return the settings that Proxmox has under the same name."""
        others = set(_NO_SETTINGS)
        for part in self.parts:
            others.add(part.option)
        for field in CREATION:
            others.add(field.name)
        return [name for name in names if name not in others]


def is_copy(values: Mapping[str, object]) -> bool:
    return bool(values.get("clone") or values.get("source"))


def store_devices(values: Values, part: Part, devices: Mapping[str, Keys | None]) -> None:
    if part.single:
        values[part.option] = devices.get(part.slot)
    else:
        values[part.option] = dict(devices)
