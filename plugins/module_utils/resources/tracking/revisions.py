# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commits from which an inventory was applied, and whether a checkout contains them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

DIGITS = 10
# As Git abbreviates a commit
FEWEST_DIGITS = 7
# All revisions together have to fit into the record
_MOST_ADDED = 500


@dataclass(frozen=True)
class Revision:
    """C(time): of the commit, in seconds. C(person): who has applied it. C(place): a digest of that person's checkout.

    C(uncommitted): the run has added objects or members from files that the commit does not have.
    C(added): the labels of the objects and members that it has brought into the record. None stands for all that no other
    revision has: in the first revision, in one that has added too many, and in those that release 0.6.0 has recorded.
    """

    commit: str
    time: int
    person: str
    place: str
    uncommitted: bool = False
    added: tuple[str, ...] | None = ()

    @classmethod
    def parse(cls, data: Mapping[str, Any]) -> Revision:
        added = None if data["added"] is None else tuple(map(str, data["added"]))
        texts = (str(data["person"]), str(data["place"]))
        return cls(str(data["commit"]), int(data["time"]), *texts, bool(data["uncommitted"]), added)

    @property
    def has_added(self) -> bool:
        return self.added != ()

    def including(self, added: Sequence[str] | None) -> Revision:
        if self.added is None or added is None:
            return replace(self, added=None)
        together = tuple(sorted({*self.added, *added}))
        return replace(self, added=together if len(together) <= _MOST_ADDED else None)

    def limited_to(self, labels: set[str]) -> Revision:
        if self.added is None:
            return self
        return replace(self, added=tuple(sorted(labels.intersection(self.added))))


@dataclass(frozen=True)
class Checkout:
    """The repository of the inventory on the controller. It has no C(commit) outside of Git, and no C(ancestors) in AWX.

    C(ancestors), C(abandoned): commits, separated by blanks. The latter were amended or rebased in this repository.
    C(complete_since): the time of the oldest ancestor, if there are older ones that the list lacks.
    C(superseded): commits that the user has told it to replace.
    """

    commit: str = ""
    time: int = 0
    person: str = ""
    place: str = ""
    dirty: bool = False
    ancestors: str = ""
    abandoned: str = ""
    complete_since: int = 0
    superseded: Sequence[str] = ()

    def is_missing(self, revision: Revision) -> bool:
        return bool(self.ancestors) and not (self._contains(revision) or self.supersedes(revision))

    def descends_from(self, revision: Revision) -> bool:
        return revision.commit in self.ancestors.split()

    def supersedes(self, revision: Revision) -> bool:
        names = tuple(name.lower()[:DIGITS] for name in self.superseded if len(name) >= FEWEST_DIGITS)
        return revision.commit.startswith(names)

    def may_replace(self, revision: Revision) -> bool:
        """Return whether it is recent enough to have the changes of a revision under another commit."""
        return revision.time < self.time or revision.commit == self.commit

    def _contains(self, revision: Revision) -> bool:
        is_own = revision.place == self.place
        if revision.uncommitted and not is_own and (revision.has_added or revision.commit == self.commit):
            # Git cannot tell whether they have been committed since
            return False
        if self.descends_from(revision) or revision.time < self.complete_since:
            return True
        # a forced push also leaves the commit of a colleague in the reflog
        return is_own and revision.commit in self.abandoned.split() and revision.time < self.time
