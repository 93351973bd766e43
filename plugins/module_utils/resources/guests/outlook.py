# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A guest before and after its item is applied, to tell which options have no effect."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ...core.changes import Wanted
from ...core.findings import Finding
from ...core.resource import Item
from .written import DEFAULTS, DESCRIPTIVE, Written


@dataclass(frozen=True)
class Outlook:
    """C(item): as it was given. C(before): the existing guest, or what a new one inherits from its source."""

    item: Wanted
    written: Written
    before: Item
    after: Item
    new: bool
    # whether the source of a clone has the same defaults
    listed_source: bool = False

    def describes(self, path: str) -> bool:
        """Return whether an option may only say what somebody has configured inside the existing guest."""
        return not self.new and str(self.written.key(path)).startswith(DESCRIPTIVE)

    def without_effect(self, path: str, reason: str, hint: str = "") -> Iterator[Finding]:
        """Warn of an option, under the key that the user knows."""
        key = self.written.key(path)
        if key is None:
            return
        key = key.removeprefix(DESCRIPTIVE)
        problem = f"has no effect, because {reason}"
        if key.startswith(DEFAULTS):
            key, problem = key.removeprefix(DEFAULTS), f"the value in pve_guest_defaults {problem}"
        yield self.item.finding(key, problem, hint, warning=True)

    def own_without_effect(self, path: str, reason: str, hint: str = "") -> Iterator[Finding]:
        """The same for an option that, as a default, is only meant for other guests."""
        if not (self.written.is_default(path) or self.describes(path)):
            yield from self.without_effect(path, reason, hint)
