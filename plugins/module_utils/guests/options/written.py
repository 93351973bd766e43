# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which options of a guest somebody has written, and under which keys (the module option C(written_as))."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

# In front of a key that all guests share
DEFAULTS = "pve_guest_defaults."
# In front of a key whose value has a use even if it does not reach the guest
DESCRIPTIVE = "described."


@dataclass(frozen=True)
class Written:
    """C(keys): by the path of an option. C(create_only): the option of that name, which has the built-in defaults.

    C(lists_source): whether the source of a clone comes from the same inventory, and so has the same defaults.
    """

    keys: Mapping[str, object] = field(default_factory=dict)
    create_only: Collection[str] = ()
    lists_source: bool = False

    def find_key(self, path: str) -> str | None:
        """Return the key under which an option was written, or None if nobody expects it to be kept."""
        is_built_in = False
        enclosing = path
        while enclosing:
            if enclosing in self.keys:
                return str(self.keys[enclosing])
            is_built_in = is_built_in or enclosing in self.create_only
            enclosing = enclosing.rpartition(".")[0]
        if is_built_in:
            return None
        return path

    def is_default(self, path: str) -> bool:
        return str(self.find_key(path)).startswith(DEFAULTS)

    def is_descriptive(self, path: str) -> bool:
        return str(self.find_key(path)).startswith(DESCRIPTIVE)
