# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the record of an inventory up to date, or compares it with what exists. A failure is only a warning."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...core.errors import ConnectionLost, InputError, ProxmoxError
from ...node.machine import MARKS, Machine
from ..batch import Connections
from . import existing
from .record import Objects, Shelf, mark

OPTION = {"type": "list", "elements": "dict", "default": []}
SERVER = "server"
_PRIVATE = "/etc/pve/priv"


@dataclass
class Request:
    """C(scope): V(cluster), V(server), or V(node-) and its name. C(name), C(source): of the inventory.

    C(kinds) may be read on this host. For those in C(counted), the objects of others are wanted, too.
    C(accounted): by kind, what the inventory removes or derives from other variables. C(untracked): each as C(KIND IDENTITY).
    """

    scope: str
    name: str
    source: str
    declared: Objects
    kinds: Sequence[str] = ()
    counted: Sequence[str] = ()
    accounted: Mapping[str, Sequence[str]] = field(default_factory=dict)
    untracked: Sequence[str] = ()
    write: bool = False
    # The run may still be refused, so only tell whether there is anything to write
    unapproved: bool = False


@dataclass
class Outcome:
    """C(undeclared): for the requests that do not write. C(unrecorded): the scopes that wait for the approval."""

    undeclared: list[dict[str, Any]] = field(default_factory=list)
    unrecorded: list[str] = field(default_factory=list)


def track(connections: Connections, requests: Sequence[Mapping[str, Any]], *, may_write: bool) -> Outcome:
    found = Outcome()
    for options in requests:
        request = Request(**options)
        try:
            directory = _directory(request.scope)
            if directory and not request.write:
                found.undeclared += _Tracker(connections, request, directory).undeclared()
            elif directory and may_write:
                shelf = _Tracker(connections, request, directory).updated()
                if not request.unapproved:
                    shelf.save()
                elif shelf.outdated:
                    found.unrecorded.append(request.scope)
        except (ProxmoxError, OSError) as error:
            connections.module.warn(f"Cannot track what the inventory declares: {error}")
    return found


def _directory(scope: str) -> Path | None:
    """Return None without the cluster file system, whose mount point has to stay empty."""
    machine = Machine()
    if not re.fullmatch(r"\w[\w.-]*", scope):
        raise InputError(f"`{scope}` is not a usable name")
    if scope == SERVER:
        return machine.path(f"{MARKS}/declared")
    if machine.lstat(_PRIVATE) is None:
        return None
    return machine.path(f"{_PRIVATE}/baremetal-proxmox-declared/{scope}")


class _Tracker:
    def __init__(self, connections: Connections, request: Request, directory: Path) -> None:
        self._connections = connections
        self._request = request
        self._shelf = Shelf(directory, connections.module.warn)
        self._shelf.select(request.name, request.source, request.declared)
        self._former = self._shelf.own.former
        for label in request.untracked:
            kind, _space, identity = label.partition(" ")
            self._former.get(kind, {}).pop(identity, None)

    def updated(self) -> Shelf:
        """Forget what is gone, so that a later object with its name belongs to whoever creates it."""
        for kind, objects in self._existing():
            former = self._former[kind]
            for identity in former.keys() - {one.identity for one in objects}:
                del former[identity]
        return self._shelf

    def undeclared(self) -> Iterator[dict[str, Any]]:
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
                        "former": is_former,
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
        for kind in self._request.kinds:
            former = sorted(self._former[kind])
            try:
                if kind in self._request.counted:
                    yield kind, existing.read(self._connections, kind, None)
                elif former:
                    yield kind, existing.read(self._connections, kind, former)
            except ProxmoxError as error:
                if former:
                    self._connections.module.warn(f"Cannot tell whether {kind} {former[0]} still exists: {error}")
                if isinstance(error, ConnectionLost):
                    return
