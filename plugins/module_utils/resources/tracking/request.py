# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the controller tells a host about the inventory, for one record."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .grants import Inputs, Packed
from .record import Members, Objects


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
    accounted: dict[str, list[str]] = field(default_factory=dict)
    untracked: Sequence[str] = ()
    checkout: Mapping[str, Any] = field(default_factory=dict)
    members: Members = field(default_factory=dict)
    excluded: Mapping[str, Sequence[str]] = field(default_factory=dict)
    write: bool = False
    # The run may still be refused, so only tell whether there is anything to write
    unapproved: bool = False
    # Objects that other variables define, by which no inventory is recognized. C(unread): those of their kinds without a module.
    derived: Objects = field(default_factory=dict)
    unread: list[str] = field(default_factory=list)
    # A recovery or a restore, which no doubt may stop
    repairs: bool = False

    # For withdrawal.py. C(inputs) has the kinds whose grants are known, and C(files) the marks of all files of the inventory.
    proofs: Sequence[str] = ()
    granted: Packed = field(default_factory=dict)
    inputs: dict[str, Inputs] = field(default_factory=dict)
    files: Sequence[str] = ()
    # By kind, a variable of its list that an extra variable, a play or a task has set
    external: dict[str, str] = field(default_factory=dict)
    # The kinds whose lists this call neither applies nor has found in order, as with tags
    skipped: list[str] = field(default_factory=list)

    # The kinds with lists of members for which such a variable takes the place of one in the inventory
    replaced: list[str] = field(default_factory=list)

    # For edits.py: the digests of items and variables, and the kinds whose modules remove all that is unlisted
    digests: Objects = field(default_factory=dict)
    sweeping: list[str] = field(default_factory=list)

    def list_all(self) -> Objects:
        """Return the declared and the derived objects."""
        kinds = {*self.declared, *self.derived}
        return {kind: {**self.derived.get(kind, {}), **self.declared.get(kind, {})} for kind in sorted(kinds)}
