# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commits from which an inventory was applied, and whether a checkout contains them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from ...core.findings import one_line

DIGITS = 10
_MOST_REVISIONS = 8


@dataclass(frozen=True)
class Revision:
    """C(time): of the commit, in seconds. C(person): who has applied it. C(place): a digest of that person's checkout.

    C(uncommitted): the run has added objects or members from files that the commit does not have.
    """

    commit: str
    time: int
    person: str
    place: str
    uncommitted: bool = False

    def describe_absence(self) -> str:
        what = f"commit {self.commit}"
        if self.uncommitted:
            what = f"uncommitted changes to {what}"
        return one_line(
            f"This checkout is behind: {self.person} has applied {what}, which it does not contain."
            " Update the checkout, or site.yml may undo those changes."
        )


@dataclass(frozen=True)
class Checkout:
    """The repository of the inventory on the controller. It has no C(commit) outside of Git, and no C(ancestors) in AWX.

    C(ancestors), C(abandoned): commits, separated by blanks. The latter were amended or rebased in this repository.
    C(complete_since): the time of the oldest ancestor, if there are older ones that the list lacks.
    """

    commit: str = ""
    time: int = 0
    person: str = ""
    place: str = ""
    dirty: bool = False
    ancestors: str = ""
    abandoned: str = ""
    complete_since: int = 0

    def list_missing(self, revisions: Sequence[Revision]) -> list[Revision]:
        if not self.ancestors:
            return []
        return [revision for revision in revisions if not self._contains(revision)]

    def _contains(self, revision: Revision) -> bool:
        if revision.commit == self.commit:
            return not revision.uncommitted or revision.place == self.place
        if revision.commit in self.ancestors.split() or revision.time < self.complete_since:
            return True
        return revision.commit in self.abandoned.split() and revision.time < self.time

    def update_revisions(self, revisions: Sequence[Revision], *, adds: bool, lacks_nothing: bool) -> list[Revision]:
        """Return the revisions after a run from this checkout.

        C(adds): it declares something new. C(lacks_nothing): it declares all that the record has.
        """
        if not self.commit:
            return list(revisions)
        own = Revision(self.commit, self.time, self.person, self.place)
        missing = self.list_missing(revisions)
        others = []
        for revision in revisions:
            if revision.commit == self.commit and revision not in missing:
                own = revision
            elif not self.ancestors or (revision in missing and not (lacks_nothing and self._may_replace(revision))):
                others.append(revision)
        if adds and self.dirty:
            own = replace(own, person=self.person, place=self.place, uncommitted=True)
        return [*others, own][-_MOST_REVISIONS:]

    def _may_replace(self, revision: Revision) -> bool:
        """After a squash or a rebase, no checkout ever contains the commit that was applied."""
        return revision.time < self.time or revision.commit == self.commit
