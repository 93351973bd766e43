# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options that list members, to which people also add by hand. See tracking/memory.py for what C(merged) does with them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..definitions.changes import Change, Wanted

NOTE = (
    "With O(state=merged), O(config[].{}) keeps the members that somebody else has added. It only loses those that an earlier"
    " run has listed. With O(api_host), there is no record of earlier runs, and the option lists all members."
)

WHOLE_NOTE = (
    "O(config[].{}) grants access, so it is set as a whole, also with O(state=merged). Without the option, the module leaves"
    " the list alone."
)


@dataclass(frozen=True)
class MemberList:
    """C(kinds): under which the record of an inventory has these members as objects.

    C(may_be_empty): otherwise, an empty list unsets the option.
    C(key): what identifies a member that is a dictionary.
    """

    option: str
    kinds: Sequence[str] = ()
    may_be_empty: bool = True
    key: str = ""

    def name_member(self, member: Any) -> str:
        return str(member.get(self.key)) if self.key else str(member)

    def read_entries(self, values: Mapping[str, Any]) -> list[Any]:
        """Return the members in the values of an item. A value that could not be read has none."""
        entries = values.get(self.option)
        return entries if isinstance(entries, list) else []

    def read_names(self, values: Mapping[str, Any]) -> set[str]:
        return set(map(self.name_member, self.read_entries(values)))

    def is_managed(self, item: Wanted, state: str) -> bool:
        """Return whether the plan would remove unlisted members from this list, and keep the list."""
        if item.absent:
            return False
        if item.values.get(self.option):
            return True
        return self.may_be_empty and (self.option in item.values or state != "merged")

    def list_leaving(self, change: Change) -> list[str]:
        """Return the members that an update takes out of the list."""
        if change.action != "update" or not change.present or self.option not in (*change.to_set, *change.to_unset):
            return []
        return sorted(self.read_names(change.present.values) - self.read_names(change.to_set))
