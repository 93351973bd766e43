# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells what a checkout has dropped from what it has never had.

After a squash or a rebase, no checkout ever contains the commit that was applied. So a missing commit only protects the objects
and members that it has added, and a newer checkout that has all of them takes its place.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from ...core.findings import one_line
from .revisions import Checkout, Revision

_MOST_REVISIONS = 32


class Lineage:
    """The revisions of a record, seen from one checkout.

    C(lacking) in its methods: the labels of the objects and members in the record that the checkout does not list.
    """

    def __init__(self, checkout: Checkout, revisions: Sequence[Revision]) -> None:
        self._checkout = checkout
        self._revisions = revisions
        self._missing = list(filter(checkout.is_missing, revisions))
        self._attributed = {label for revision in revisions for label in revision.added or ()}

    def list_protecting(self, labels: set[str]) -> list[Revision]:
        """Return the missing revisions because of which these objects or members must not be removed."""
        if not labels:
            return []
        return [revision for revision in self._missing if not self._is_replaced(revision, labels)]

    def list_ahead(self, lacking: set[str]) -> list[Revision]:
        """Return the missing revisions, except those whose additions prove that they were merged."""
        return [revision for revision in self._missing if not (revision.added and self._is_replaced(revision, lacking))]

    def list_merged(self, lacking: set[str]) -> list[str]:
        """Return the missing commits whose additions prove that they were merged."""
        ahead = self.list_ahead(lacking)
        return [revision.commit for revision in self._missing if revision not in ahead and not revision.uncommitted]

    def may_be_merged(self, revision: Revision) -> bool:
        return self._checkout.may_replace(revision)

    def is_unproven(self, revision: Revision) -> bool:
        """Return whether a missing commit may have been merged, but has added nothing to this record that could tell."""
        return not (revision.has_added or revision.uncommitted) and self._checkout.may_replace(revision)

    def _is_replaced(self, revision: Revision, lacking: set[str]) -> bool:
        if not self._checkout.may_replace(revision):
            return False
        if revision.added is None:
            return lacking <= self._attributed
        return lacking.isdisjoint(revision.added)

    def update(self, *, recorded: set[str], added: set[str], lacking: set[str]) -> list[Revision]:
        """Return the revisions after a run from this checkout. C(recorded): all labels of the record. C(added): the new ones."""
        checkout = self._checkout
        if not checkout.commit:
            return list(self._revisions)
        own = Revision(checkout.commit, checkout.time, checkout.person, checkout.place)
        edits = replace(own, uncommitted=True)
        additions = sorted(added) if self._revisions else None
        if added and checkout.dirty:
            edits = edits.including(additions)
        else:
            own = own.including(additions)
        others = []
        for stored in self._revisions:
            revision = stored.limited_to(recorded)
            if revision.commit == own.commit and not revision.uncommitted:
                own = revision.including(own.added)
            elif checkout.dirty and replace(revision, added=edits.added) == edits:
                edits = edits.including(revision.added)
            elif self._stays(stored, revision, lacking):
                others.append(revision)
            elif checkout.dirty and stored in self._missing:
                # such as a squash that is not committed yet: the commit itself may lack them
                edits = edits.including(revision.added)
            else:
                own = own.including(revision.added)
        return self._shorten([*others, own, *([edits] if edits.has_added else [])])

    def _stays(self, stored: Revision, revision: Revision, lacking: set[str]) -> bool:
        """C(revision): the stored one without the labels that have left the record."""
        checkout = self._checkout
        if stored in self._missing:
            return not self._is_replaced(revision, lacking)
        if not checkout.ancestors:
            return True
        if revision.uncommitted:
            return checkout.dirty and revision.place == checkout.place and bool(revision.added)
        return revision.has_added and checkout.descends_from(revision)

    def _shorten(self, revisions: Iterable[Revision]) -> list[Revision]:
        """The oldest revision that the checkout contains leaves its additions to the next one."""
        found = sorted(revisions, key=lambda revision: revision.time)
        contained = [revision for revision in found if not self._checkout.is_missing(revision)]
        while len(found) > _MOST_REVISIONS and len(contained) > 1:
            oldest = contained.pop(0)
            found.remove(oldest)
            position = found.index(contained[0])
            found[position] = contained[0] = contained[0].including(oldest.added)
        return found[-_MOST_REVISIONS:]


def describe_absence(revisions: Sequence[Revision]) -> list[str]:
    """Return a sentence for the latest revision of each person, and one with the remedy."""
    sentences = []
    for revision in {revision.person: revision for revision in revisions}.values():
        what = f"commit {revision.commit}"
        if revision.uncommitted:
            what = f"uncommitted changes to {what}"
        sentences.append(
            one_line(f"This checkout is behind: {revision.person} has applied {what}, which it does not contain.")
        )
    return [*sentences, describe_remedy(revisions)] if revisions else []


def describe_remedy(revisions: Sequence[Revision]) -> str:
    commits = ",".join(dict.fromkeys(one_line(revision.commit) for revision in revisions))
    return (
        "Update the checkout. If it is current, because the missing changes were squashed, rebased or given up, run:"
        f" ansible-playbook baremetal.proxmox.site -e pve_superseded_commits={commits}"
    )
