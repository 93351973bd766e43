# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells whether a checkout would undo a commit that it does not contain.

The record has a digest of each item and variable as it was last applied, and the earlier digests that each commit has replaced.
After a squash or a rebase, a checkout has the new values without containing the commit, and so undoes nothing.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from .revisions import Checkout, Revision

# The kind of the variables that are no tracked lists
VARIABLE = "variable"
# In place of a digest: an item with state: absent, and a value that cannot be compared
ABSENT, UNKNOWN = "-", "?"
_MOST_EDITS, _MOST_KEYS = 64, 2000

Digests = dict[str, dict[str, str]]


@dataclass(frozen=True)
class Edit:
    """C(replaced): by C(KIND IDENTITY), the digest before the commit, which is empty for a new variable. None: not known.

    C(inherited): the commit only has the values of a missing one. A later checkout may have changed them again.
    """

    revision: Revision
    replaced: Mapping[str, str] | None
    inherited: bool = False

    @classmethod
    def parse(cls, data: Mapping[str, Any]) -> Edit:
        replaced = None if data["replaced"] is None else dict(data["replaced"])
        return cls(Revision.parse(data["revision"]), replaced, bool(data["inherited"]))


def _flatten(digests: Digests) -> dict[str, str]:
    flat = {}
    for kind, items in digests.items():
        flat.update({f"{kind} {identity}": digest for identity, digest in items.items()})
    return flat


class Edits:
    """C(own): the digests of the checkout. A kind that it lacks is not compared. The other arguments are from the record."""

    def __init__(
        self, checkout: Checkout, own: Digests, applied: Digests, edits: Sequence[Edit], declared: Digests
    ) -> None:
        self._checkout, self._edits, self._is_first = checkout, edits, not applied
        if self._is_first:
            applied = {kind: dict.fromkeys(items, UNKNOWN) for kind, items in declared.items()}
        self._kept = {kind: items for kind, items in applied.items() if kind not in own}
        self._applied = _flatten({kind: items for kind, items in applied.items() if kind in own})
        self._kinds, self._own = list(own), _flatten(own)
        self._missing = [edit for edit in edits if checkout.is_missing(edit.revision)]

    def list_undone(self) -> Iterator[tuple[Revision, list[str]]]:
        """Yield each missing commit that the checkout would undo, with the items and variables."""
        different = self._list_different() if self._missing else []
        for edit in self._missing:
            if keys := [key for key in different if self._undoes(edit, key)]:
                yield edit.revision, keys

    def _list_different(self) -> list[str]:
        """An item that the checkout lacks stays as it is, but such a variable gets its default."""
        keys = self._own.keys() | {key for key in self._applied if key.startswith(f"{VARIABLE} ")}
        pairs = {key: (self._own.get(key), self._applied.get(key)) for key in sorted(keys)}
        return [key for key, (own, applied) in pairs.items() if own != applied and UNKNOWN not in (own, applied)]

    def _undoes(self, edit: Edit, key: str) -> bool:
        if edit.replaced is None:
            is_known = key in self._applied or key.startswith(f"{VARIABLE} ")
            return is_known and not (edit.inherited and self._checkout.may_replace(edit.revision))
        if key not in edit.replaced:
            return False
        before = edit.replaced[key]
        # a third value may be an edit of the old one
        return before in (self._own.get(key, ""), UNKNOWN) or not (edit.inherited or before == ABSENT)

    def update(self, declared: Digests) -> tuple[Digests, list[Edit]]:
        """Return the digests and the edits after a run that undoes nothing. C(declared): the objects in the record."""
        checkout = self._checkout
        staying = set(_flatten(declared))
        for edit in self._missing:
            staying.update(edit.replaced or ())
        now = {key: digest for key, digest in self._applied.items() if key in staying and not key.startswith(VARIABLE)}
        for key, digest in self._own.items():
            now[key] = self._applied.get(key, UNKNOWN) if digest == UNKNOWN else digest
        own = Revision(checkout.commit, checkout.time, checkout.person, checkout.place, checkout.dirty, None)
        edits = [moved for edit in self._edits for moved in self._take_over(edit, own, now)]
        if self._is_first:
            edits.append(Edit(own, None))
        if replaced := self._list_replaced(now):
            edits.append(Edit(own, replaced))
        digests = {**self._kept, **{kind: {} for kind in self._kinds}}
        for key, digest in now.items():
            kind, _space, identity = key.partition(" ")
            digests[kind][identity] = digest
        return digests, _shorten(edits)

    def _list_replaced(self, now: Mapping[str, str]) -> dict[str, str]:
        """A new item replaces nothing. Lineage protects it."""
        earlier = dict(self._applied)
        if not self._is_first:
            earlier |= {key: "" for key in now.keys() - earlier.keys() if key.startswith(f"{VARIABLE} ")}
        replaced = {}
        for key, digest in earlier.items():
            is_uncomparable = digest == UNKNOWN and now.get(key, ABSENT) != ABSENT
            if digest != now.get(key) and not is_uncomparable:
                replaced[key] = digest
        return replaced

    def _take_over(self, edit: Edit, own: Revision, now: Mapping[str, str]) -> Iterator[Edit]:
        """Yield what becomes of an edit. A newer checkout with its values stands in for a commit that was squashed."""
        checkout, revision = self._checkout, edit.revision
        if checkout.supersedes(revision):
            return
        is_contained = checkout.descends_from(revision) and not revision.uncommitted
        if is_contained or checkout.dirty or not (checkout.ancestors and checkout.may_replace(revision)):
            yield edit
        elif edit.replaced is None:
            yield Edit(own, None, inherited=True)
        else:
            lacking = {key: digest for key, digest in edit.replaced.items() if key in now and key not in self._own}
            taken = {key: digest for key, digest in edit.replaced.items() if key not in lacking}
            if lacking:
                yield replace(edit, replaced=lacking)
            if taken:
                yield Edit(own, taken, inherited=True)


def _shorten(edits: Sequence[Edit]) -> list[Edit]:
    """Keep the latest ones. The last that does not fit stands for all earlier ones, with its changes unknown."""
    kept: list[Edit] = []
    keys = 0
    for edit in reversed(edits):
        keys += len(edit.replaced or ())
        if len(kept) == _MOST_EDITS or keys > _MOST_KEYS:
            return [replace(edit, replaced=None), *kept]
        if edit not in kept:
            kept.insert(0, edit)
    return kept
