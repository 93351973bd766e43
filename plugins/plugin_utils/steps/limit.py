# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests that C(pve_guest_limit) selects by name, VMID or tag."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.core.findings import Invalid, missing
from ...module_utils.definitions.kinds import split_list

VARIABLE = "pve_guest_limit"
Item = Mapping[str, Any]


@dataclass(frozen=True)
class Limit:
    """C(words): such as V(web1), V(120) and V(tag:prod). None selects every guest."""

    words: frozenset[str] | None = None

    @classmethod
    def of(cls, given: Sequence[object], guests: Sequence[Item]) -> Limit:
        """Raises C(Invalid) for a word that selects nothing. An empty value must not mean all guests."""
        words = frozenset(word for one in given for word in split_list(str(one).lower()))
        if not words:
            raise Invalid("names no guest", "Give names, VMIDs or tag:NAME, or leave the variable out", VARIABLE)
        known = set().union(*map(_words_for, guests))
        for word in sorted(words - known):
            raise Invalid(f"{missing('guest', word, known)} in the inventory", "For a tag, write tag:NAME", VARIABLE)
        return cls(words)

    def selects(self, guest: Item) -> bool:
        return self.words is None or not self.words.isdisjoint(_words_for(guest))

    def among(self, guests: Sequence[Item]) -> list[Item]:
        return [guest for guest in guests if self.selects(guest)]


def _words_for(guest: Item) -> set[str]:
    names = [guest[key] for key in ("vmid", "name", "hostname") if guest.get(key) is not None]
    tags = [f"tag:{tag}" for tag in split_list(guest.get("tags") or [])]
    return {str(word).strip().lower() for word in (*names, *tags)}
