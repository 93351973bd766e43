# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the record of an inventory up to date, or compares it with what exists. A failure is only a warning."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...core.errors import ConnectionLost, ProxmoxError
from ..batch import Connections
from . import existing
from .lineage import Lineage, describe_absence
from .memory import Memory
from .record import SERVER, Members, Objects, Record, Shelf, find_directory, label_members, label_objects, mark
from .revisions import Checkout

OPTION = {"type": "list", "elements": "dict", "default": []}
CLUSTER = "cluster"


@dataclass
class Request:
    """C(scope): V(cluster), V(server), or V(node-) and its name. C(name), C(source): of the inventory.

    C(kinds) may be read on this host. For those in C(counted), the objects of others are wanted, too.
    C(accounted): by kind, what the inventory removes or derives from other variables. C(untracked): each as C(KIND IDENTITY).
    C(checkout): the fields of a C(Checkout). C(members): those of an earlier C(Outcome), which had to wait for the approval.
    C(excluded): the tags and pools of the guests that are not reported.
    """

    scope: str
    name: str
    source: str
    declared: Objects
    kinds: Sequence[str] = ()
    counted: Sequence[str] = ()
    accounted: Mapping[str, Sequence[str]] = field(default_factory=dict)
    untracked: Sequence[str] = ()
    checkout: Mapping[str, Any] = field(default_factory=dict)
    members: Members = field(default_factory=dict)
    excluded: Mapping[str, Sequence[str]] = field(default_factory=dict)
    write: bool = False
    # The run may still be refused, so only tell whether there is anything to write
    unapproved: bool = False


@dataclass
class Outcome:
    """C(undeclared), C(behind): for the requests that do not write.

    C(unrecorded): the scopes that wait for the approval. C(unrecorded_members): those of the cluster that wait with them.
    C(merged): the missing commits whose additions the checkout has.
    C(unproven): for each record that has no evidence of its own, the missing C(commits) and its C(sentences) about them.
    """

    undeclared: list[dict[str, Any]] = field(default_factory=list)
    behind: list[str] = field(default_factory=list)
    unrecorded: list[str] = field(default_factory=list)
    unrecorded_members: Members = field(default_factory=dict)
    merged: list[str] = field(default_factory=list)
    unproven: list[dict[str, list[str]]] = field(default_factory=list)


def track(connections: Connections, requests: Sequence[Mapping[str, Any]], *, may_write: bool) -> Outcome:
    found = Outcome()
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
            if may_write and not request.unapproved:
                tracker.updated().save()
            elif may_write and tracker.updated().outdated:
                found.unrecorded.append(request.scope)
                found.unrecorded_members |= tracker.applied_members
        except (ProxmoxError, OSError) as error:
            connections.module.warn(f"Cannot track what the inventory declares: {error}")
    return found


def recall(connections: Connections, requests: Sequence[Mapping[str, Any]]) -> None:
    """Give the modules of this call the record of the cluster, or else that of the backup server. C(track) reports faults."""
    by_scope = {options["scope"]: options for options in requests}
    options = by_scope.get(CLUSTER) or by_scope.get(SERVER)
    if options is None:
        return
    request = Request(**options)
    try:
        directory = find_directory(request.scope)
        if directory is None:
            return
        tracker = _Tracker(connections, request, Shelf(directory, lambda _text: None))
    except (ProxmoxError, OSError):
        connections.memory = Memory(Record())
        return
    connections.memory = tracker.make_memory()


class _Tracker:
    def __init__(self, connections: Connections, request: Request, shelf: Shelf) -> None:
        self._connections = connections
        self._request = request
        self._shelf = shelf
        self._shelf.select(request.name, request.source, request.declared)
        self._former = self._shelf.own.former
        self._lineage = Lineage(Checkout(**request.checkout), shelf.stored.revisions)
        self._lacking = shelf.stored.list_lacking(request.declared)
        for label in request.untracked:
            kind, _space, identity = label.partition(" ")
            self._former.get(kind, {}).pop(identity, None)
            self._lacking.get(kind, {}).pop(identity, None)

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
        return label_objects(self._lacking) | self._label_unlisted_members(self._shelf.stored)

    def _label_unlisted_members(self, record: Record) -> set[str]:
        memory = self._connections.memory
        listed = self._request.members or (memory.listed if memory else {})
        return record.label_members() - label_members(listed)

    def make_memory(self) -> Memory:
        return Memory(self._shelf.stored, self._shelf.others.values(), self._lacking, self._lineage)

    @property
    def applied_members(self) -> Members:
        if self._request.scope != CLUSTER:
            return {}
        memory = self._connections.memory
        return self._request.members or (memory.applied if memory else {})

    def updated(self) -> Shelf:
        """Forget what is gone, so that a later object with its name belongs to whoever creates it."""
        for kind, objects in self._existing():
            former = self._former[kind]
            for identity in former.keys() - {one.identity for one in objects}:
                del former[identity]
        own, stored = self._shelf.own, self._shelf.stored
        lacking = self._restore_lacking()
        own.add_members(self.applied_members)
        own.drop_unknown_members()
        lacking |= self._label_unlisted_members(own)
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
        for kind, objects in self._existing():
            known = {*self._request.declared[kind], *self._request.accounted.get(kind, ())}
            for one in objects:
                if one.identity in known:
                    continue
                known.add(one.identity)
                is_former = self._is_former(kind, one)
                if is_former or (kind in self._request.counted and not one.standard):
                    shared = any(one.identity in other.declared.get(kind, ()) for other in self._shelf.others.values())
                    yield {
                        "kind": kind,
                        "id": one.identity,
                        "name": one.name,
                        "keys": one.head,
                        "former": is_former and not is_behind,
                        "newer": is_former and is_behind,
                        "shared": shared,
                    }

    def _is_former(self, kind: str, one: existing.Existing) -> bool:
        """Another guest with the same VMID is not."""
        if one.identity not in self._former[kind]:
            return False
        # a guest on a node that is off has no name
        return not one.name or self._former[kind][one.identity] in ("", mark(one.name))

    def _existing(self) -> Iterator[tuple[str, list[existing.Existing]]]:
        """Yield the kinds that matter and can be read. Without former objects, a real run makes no API call."""
        excluded = self._request.excluded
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
