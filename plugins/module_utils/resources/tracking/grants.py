# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an inventory has granted, as its record stores it. See withdrawal.py for how a grant is taken back."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

USERS = ("user", "pbs_user")
RULE_LISTS = ("firewall_rule", "firewall_node_rule")
GUEST_FIREWALL = "guest_firewall"
# The parts for what the collection adds by itself: a rule for a feature, and a guest's address and VRRP peer
FEATURE, ADDRESS, PEER = "added for a feature", "address ", "VRRP with "
# Each is also the name of its module
GRANTING = (*USERS, "token", "pbs_token", "acl", "pbs_acl", *RULE_LISTS, GUEST_FIREWALL)


# Of root on a host. Its identity is its comment.
SSH_KEY = "ssh_key"

# By kind and part, the identities. Thousands of guests may have the same rules.
Packed = dict[str, dict[str, list[str]]]
# The variables from which a list is made, each with the marks of the files that set it. None: it is not defined.
Inputs = dict[str, "list[str] | None"]


class Grant(NamedTuple):
    """C(part): a group of a user, or a rule of a guest. Without one, the object itself is the grant."""

    kind: str
    identity: str
    part: str = ""

    def __str__(self) -> str:
        return f"{self.handle}: {self.part}" if self.part else self.handle

    @property
    def is_derived(self) -> bool:
        return self.kind not in USERS and self.part.startswith((FEATURE, ADDRESS, PEER))

    @property
    def handle(self) -> str:
        """Its entry for C(pve_untracked)."""
        return f"{self.kind} {self.identity}"


def pack(grants: Iterable[Grant]) -> Packed:
    packed: Packed = {}
    for grant in sorted(grants):
        packed.setdefault(grant.kind, {}).setdefault(grant.part, []).append(grant.identity)
    return packed


def unpack(packed: Packed) -> set[Grant]:
    grants: set[Grant] = set()
    for kind, parts in packed.items():
        for part, identities in parts.items():
            grants.update(Grant(kind, str(identity), part) for identity in identities)
    return grants


@dataclass
class Holder:
    """The runs that are proven to come from one inventory. A record has several if it was matched by a guess.

    C(proofs): digests, one of which such a run presents. C(inputs): by kind, the defined ones.
    """

    proofs: list[str] = field(default_factory=list)
    granted: Packed = field(default_factory=dict)
    inputs: dict[str, Inputs] = field(default_factory=dict)

    @classmethod
    def parse(cls, data: Mapping[str, Any]) -> Holder:
        inputs = {kind: dict(variables) for kind, variables in data["inputs"].items()}
        return cls(list(map(str, data["proofs"])), pack(unpack(data["granted"])), inputs)

    @classmethod
    def join(cls, holders: Iterable[Holder]) -> Holder:
        joined, grants = cls(), set()
        for holder in holders:
            joined.proofs = list(dict.fromkeys([*joined.proofs, *holder.proofs]))
            joined.inputs |= holder.inputs
            grants |= unpack(holder.granted)
        joined.granted = pack(grants)
        return joined
