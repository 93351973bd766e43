# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which options of a guest somebody has written, and under which keys (the module option C(written_as))."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass

from ...api.connection import Api
from ...core.changes import Wanted
from ...core.errors import InputError

# In front of a key that all guests share
DEFAULTS = "pve_guest_defaults."
# In front of a key whose value has a use even if it does not reach the guest
DESCRIPTIVE = "described."


@dataclass(frozen=True)
class Written:
    """C(keys): by the path of an option. C(create_only): the option of that name, which has the built-in defaults."""

    keys: Mapping[str, str]
    create_only: Collection[str]

    @classmethod
    def of(cls, api: Api, item: Wanted) -> Written:
        keys = (api.options.get("written_as") or {}).get(item.key) or {}
        if not isinstance(keys, Mapping):
            raise InputError(f"written_as.{item.key}: expected keys by the paths of options.")
        return cls(keys, item.values.get("create_only") or ())

    def key(self, path: str) -> str | None:
        """Return the key under which an option was written, or None if nobody expects it to be kept."""
        parts = path.split(".")
        enclosing = [".".join(parts[:length]) for length in range(len(parts), 0, -1)]
        for one in enclosing:
            if one in self.keys:
                return str(self.keys[one])
        if any(one in self.create_only for one in enclosing):
            return None
        return path

    def is_default(self, path: str) -> bool:
        return str(self.key(path)).startswith(DEFAULTS)
