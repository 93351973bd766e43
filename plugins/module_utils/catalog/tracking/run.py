# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the record of an inventory up to date, or compares it with what exists. A failure to do so is only a warning."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ...core.errors import ConnectionLost, ProxmoxError
from ...core.findings import Finding, one_line
from ...core.grouping import some
from ...resources.tracking.edits import VARIABLE, Edits
from ...resources.tracking.grants import GRANTING, GUEST_FIREWALL, Grant
from ...resources.tracking.in_force import describe_removal
from ...resources.tracking.lineage import Lineage, describe_absence
from ...resources.tracking.memory import Memory
from ...resources.tracking.record import (
    SERVER,
    Members,
    Record,
    Shelf,
    find_directory,
    label_members,
    label_objects,
    mark,
)
from ...resources.tracking.request import Request
from ...resources.tracking.revisions import Checkout, Revision
from ...resources.tracking.withdrawal import Withdrawal
from ..batch import Connections
from . import existing

OPTION = {"type": "list", "elements": "dict", "default": []}
CLUSTER = "cluster"


@dataclass
class Outcome:
    """C(undeclared), C(behind): for the requests that do not write.

    C(unrecorded): the scopes that wait for the approval. C(unrecorded_members): those of the cluster that wait with them.
    C(merged): the missing commits whose additions the checkout has.
    C(unproven): for each record that has no evidence of its own, the missing C(commits) and its C(sentences) about them.
    C(refusals): why a run must make no change.
    """

    undeclared: list[dict[str, Any]] = field(default_factory=list)
    behind: list[str] = field(default_factory=list)
    unrecorded: list[str] = field(default_factory=list)
    unrecorded_members: Members = field(default_factory=dict)
    merged: list[str] = field(default_factory=list)
    unproven: list[dict[str, list[str]]] = field(default_factory=list)
    refusals: list[str] = field(default_factory=list)


def track(
    connections: Connections, requests: Sequence[Mapping[str, Any]], *, may_write: bool, waiting: Collection[str] = ()
) -> Outcome:
    """C(waiting): the scopes whose records a later step writes."""
    found = Outcome(refusals=list(map(str, connections.list_refusals())))
    if may_write and not found.refusals and any(options.get("write") for options in requests):
        for secrets in connections.unsaved:
            secrets.save()
    for options in requests:
        request = Request(**options)
        try:
            directory = find_directory(request.scope)
            if directory is None:
                continue
            tracker = _Tracker(connections, request, Shelf(directory, connections.module.warn))
            found.merged += tracker.list_merged()
            if not request.write:
                objects = list(tracker.undeclared())
                found.undeclared += objects
                found.behind += tracker.describe_missing()
                # otherwise, the sentences explain why no removal is offered
                if not any(one["newer"] for one in objects):
                    found.unproven += tracker.list_unproven()
                continue
            if request.scope in (CLUSTER, SERVER):
                found.unproven += tracker.list_unproven()
                for text in tracker.describe_missing():
                    connections.module.warn(text)
            for text in tracker.describe_leftovers():
                connections.module.warn(text)
            if found.refusals or request.scope in waiting or tracker.find_undone():
                continue
            if may_write and not request.unapproved:
                tracker.updated().save()
            elif may_write and tracker.updated().outdated:
                found.unrecorded.append(request.scope)
                found.unrecorded_members |= tracker.applied_members
        except (ProxmoxError, OSError) as error:
            connections.module.warn(f"Cannot track what the inventory declares: {error}")
    return found


def announce(connections: Connections, requests: Sequence[Mapping[str, Any]]) -> None:
    """Write the records before the first change, so that they also know what a run has granted before it was killed.

    This makes no API call. C(track) reports faults.
    """
    for options in requests:
        request = Request(**options)
        if not request.write or request.unapproved:
            continue
        with suppress(ProxmoxError, OSError):
            directory = find_directory(request.scope)
            if directory is None:
                continue
            tracker = _Tracker(connections, request, Shelf(directory, connections.module.warn))
            if not tracker.find_undone():
                tracker.announced().save()


def recall(connections: Connections, requests: Sequence[Mapping[str, Any]]) -> None:
    """Give the modules of this call what the records know. C(track) reports faults.

    The lists of members are those of the cluster, or else of the backup server.
    """
    memories = {}
    for options in requests:
        request = Request(**options)
        try:
            directory = find_directory(request.scope)
            if directory is None:
                continue
            tracker = _Tracker(connections, request, Shelf(directory, lambda _text: None))
        except (ProxmoxError, OSError):
            memories[request.scope] = Memory(Record())
            continue
        memories[request.scope] = tracker.make_memory()
        connections.withdrawals[request.scope] = tracker.withdrawal
        undone = tracker.find_undone()
        if undone and request.repairs:
            connections.outdated |= undone.keys
        elif undone:
            connections.undone.append(undone.finding)
    connections.memory = memories.get(CLUSTER) or memories.get(SERVER)


@dataclass(frozen=True)
class _Undone:
    """C(keys): each as C(KIND IDENTITY)."""

    finding: Finding
    keys: set[str]


class _Tracker:
    def __init__(self, connections: Connections, request: Request, shelf: Shelf) -> None:
        self._connections = connections
        self._request = request
        self._shelf = shelf
        self._declared = request.list_all()
        self._shelf.select(request.name, [request.source, *request.proofs], request.declared, self._declared)
        self._former = self._shelf.own.former
        checkout, stored = Checkout(**request.checkout), shelf.stored
        self._lineage = Lineage(checkout, stored.revisions)
        self._edits = Edits(checkout, request.digests, stored.digests, stored.edits, stored.declared)
        # the one that the modules of this call have used
        self.withdrawal: Withdrawal = connections.withdrawals.get(request.scope) or Withdrawal(
            request, shelf, self._lineage, connections.module.warn
        )
        self._lacking = shelf.stored.list_lacking(self._declared)
        for label in request.untracked:
            kind, _space, identity = label.partition(" ")
            self._former.get(kind, {}).pop(identity, None)
            self._lacking.get(kind, {}).pop(identity, None)

    def find_undone(self) -> _Undone | None:
        """Return why this checkout must make no change, if it would undo a missing commit or nobody can tell."""
        pairs = [*self._edits.list_undone(), *self._list_swept()]
        revisions = [revision for revision, _keys in pairs]
        keys = {key for _revision, undone in pairs for key in undone}
        if keys:
            names = some(sorted(one_line(key.removeprefix(f"{VARIABLE} ")) for key in keys))
            effect = f"A run would undo what that has done to {names}"
        elif not self._shelf.stored.digests:
            revisions = self._lineage.list_ahead(self._label_lacking())
            effect = "The record does not tell whether a run would undo that"
        if not revisions:
            return None
        *sentences, remedy = describe_absence(revisions)
        return _Undone(Finding("", " ".join([*sentences, effect]), remedy), keys)

    def _list_swept(self) -> Iterator[tuple[Revision, list[str]]]:
        for kind in self._request.sweeping:
            for identity, name in self._lacking.get(kind, {}).items():
                for revision in self._lineage.list_protecting(label_objects({kind: {identity: name}})):
                    yield revision, [f"{kind} {identity}"]

    def describe_leftovers(self) -> Iterator[str]:
        """Name the grants that the inventory has dropped, and that no run takes back."""
        if self.describe_missing():
            return
        for kind, objects in self._existing:
            if kind not in GRANTING or kind == GUEST_FIREWALL:
                continue
            leftovers = {Grant(kind, one.identity): one.head for one in objects if self._is_leftover(kind, one)}
            if leftovers:
                names = some(list(map(str, sorted(leftovers))))
                remedy = describe_removal(existing.find_resource(kind), leftovers)
                yield f"No longer in the inventory, but left in force, because it may have been handed over: {names}.\n{remedy}"

    def _is_leftover(self, kind: str, one: existing.Existing) -> bool:
        is_settled = one.identity in self._request.accounted.get(kind, ()) or self._is_shared(kind, one)
        return self._is_former(kind, one) and not (is_settled or self.withdrawal.is_granted(kind, one.identity))

    def _is_shared(self, kind: str, one: existing.Existing) -> bool:
        return any(one.identity in other.declared.get(kind, ()) for other in self._shelf.others.values())

    def describe_missing(self) -> list[str]:
        return describe_absence(self._lineage.list_ahead(self._label_lacking()))

    def list_merged(self) -> list[str]:
        return self._lineage.list_merged(self._label_lacking())

    def list_unproven(self) -> list[dict[str, list[str]]]:
        ahead = self._lineage.list_ahead(self._label_lacking())
        if not (ahead and all(map(self._lineage.is_unproven, ahead))):
            return []
        return [{"commits": [revision.commit for revision in ahead], "sentences": describe_absence(ahead)}]

    def _label_lacking(self) -> set[str]:
        members = self._label_unlisted_members(self._shelf.stored)
        return label_objects(self._lacking) | members | self.withdrawal.list_lacking()

    def _label_unlisted_members(self, record: Record) -> set[str]:
        memory = self._connections.memory
        listed = self._request.members or (memory.listed if memory else {})
        return record.label_members() - label_members(listed)

    def make_memory(self) -> Memory:
        own, others, replaced = self._shelf.stored, self._shelf.others.values(), self._request.replaced
        is_guessed = self.withdrawal.is_guessed and not self._request.repairs
        return Memory(
            own,
            others,
            self._lacking,
            self._lineage,
            replaced=replaced,
            is_guessed=is_guessed,
            repairs=self._request.repairs,
        )

    @property
    def applied_members(self) -> Members:
        if self._request.scope != CLUSTER:
            return {}
        memory = self._connections.memory
        return self._request.members or (memory.applied if memory else {})

    def updated(self) -> Shelf:
        """Forget what is gone, so that a later object with its name belongs to whoever creates it."""
        for kind, objects in self._existing:
            former = self._former[kind]
            for identity in former.keys() - {one.identity for one in objects if not one.disabled}:
                del former[identity]
        return self.announced()

    def announced(self) -> Shelf:
        """Return the shelf with all that the request declares and grants."""
        own, stored = self._shelf.own, self._shelf.stored
        lacking = self._restore_lacking()
        own.add_members(self.applied_members)
        own.drop_unknown_members()
        self.withdrawal.update_record(own)
        if self._request.checkout.get("commit"):
            own.digests, own.edits = self._edits.update(own.list_declared())
        lacking |= self._label_unlisted_members(own) | self.withdrawal.list_lacking()
        recorded = own.label_all()
        own.revisions = self._lineage.update(recorded=recorded, added=recorded - stored.label_all(), lacking=lacking)
        return self._shelf

    def _restore_lacking(self) -> set[str]:
        """A checkout that is behind has not dropped the objects that it has never had. Return the labels of those that exist."""
        restored: set[str] = set()
        for kind, marks in self._lacking.items():
            for identity in marks.keys() & self._former[kind].keys():
                labels = label_objects({kind: {identity: marks[identity]}})
                if self._lineage.list_protecting(labels):
                    self._shelf.own.declared[kind][identity] = self._former[kind].pop(identity)
                    restored |= labels
        return restored

    def undeclared(self) -> Iterator[dict[str, Any]]:
        is_behind = bool(self.describe_missing())
        for kind, objects in self._existing:
            known = {*self._declared[kind], *self._request.accounted.get(kind, ())}
            for one in objects:
                if one.identity in known or self.withdrawal.is_ending(kind, one.identity):
                    continue
                known.add(one.identity)
                is_former = self._is_former(kind, one)
                if is_former or (kind in self._request.counted and not one.standard):
                    yield {
                        "kind": kind,
                        "id": one.identity,
                        "name": one.name,
                        "keys": one.head,
                        "former": is_former and not is_behind,
                        "newer": is_former and is_behind,
                        "shared": self._is_shared(kind, one),
                    }

    def _is_former(self, kind: str, one: existing.Existing) -> bool:
        """Another guest with the same VMID is not."""
        if one.identity not in self._former[kind] or one.disabled:
            return False
        # a guest on a node that is off has no name
        return not one.name or self._former[kind][one.identity] in ("", mark(one.name))

    @cached_property
    def _existing(self) -> list[tuple[str, list[existing.Existing]]]:
        return list(self._read_existing())

    def _read_existing(self) -> Iterator[tuple[str, list[existing.Existing]]]:
        """Yield the kinds that matter and can be read. Without former objects, a real run makes no API call."""
        excluded = self._request.excluded
        for kind in self._request.unread:
            staying = self._former[kind].keys() - set(self._request.accounted.get(kind, ()))
            if self._former[kind]:
                yield kind, existing.assume(kind, sorted(staying))
        for kind in self._request.kinds:
            former = sorted(self._former[kind])
            try:
                if kind in self._request.counted:
                    yield kind, existing.read(self._connections, kind, None, excluded)
                elif former:
                    yield kind, existing.read(self._connections, kind, former, excluded)
            except ProxmoxError as error:
                if former:
                    self._connections.module.warn(f"Cannot tell whether {kind} {former[0]} still exists: {error}")
                if isinstance(error, ConnectionLost):
                    return
