# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""List addresses and names to test from a machine."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .network import targets


@dataclass(frozen=True)
class Member:
    """C(address): where Ansible reaches it. C(links): its corosync links. C(facts) are empty if it did not answer."""

    node_name: str
    address: str
    links: Sequence[Any]
    facts: Mapping[str, Any]

    @classmethod
    def read(cls, name: str, variables: Mapping[str, Any], registered: str) -> Member:
        """C(registered): the variable with the result that has its facts."""
        facts = (variables.get(registered) or {}).get("facts") or {}
        return cls(
            # its template may need facts
            node_name=(variables.get("pve_host_name") or name.partition(".")[0]) if facts else "",
            address=variables.get("ansible_host", name),
            links=variables.get("pve_cluster_links") or [],
            facts=facts,
        )


@dataclass(frozen=True)
class Probes:
    """Options of the module node_probe."""

    targets: list[dict[str, Any]]
    names: list[str]
    addresses: list[str]


def probes_from(host: str, members: Mapping[str, Member], networks: Mapping[str, Any]) -> Probes:
    found = targets(
        host,
        facts={name: one.facts for name, one in members.items()},
        networks=networks,
        links={name: one.links for name, one in members.items()},
        main={name: one.address for name, one in members.items()},
    )
    names = [one.node_name for one in members.values() if one.facts]
    return Probes(found, names, sorted({target["address"] for target in found}))
