# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""HA placement, notifications and replication.

What an older release does not support is reported by the role on the node, because the inventory does not contain the release.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ....module_utils.core.findings import Finding
from ....module_utils.ha import affinity
from ....module_utils.ha import placement as ha_placement
from ...common.findings import Place, missing_reference
from ...inventory.inventory import Host, Inventory

GUESTS, PLACEMENT, POLICY = "pve_ha_guests", "pve_ha_placement", "pve_ha_shutdown_policy"
OPTIONS = "pve_datacenter_options"


def placement(inventory: Inventory) -> Iterator[Finding]:
    """Where HA guests may run."""
    nodes = sorted(str(host.get("pve_host_name")) for host in inventory)
    for host in inventory:
        guests, entries = host.get(GUESTS, []), host.get(PLACEMENT, [])
        if not entries or {GUESTS, PLACEMENT} & host.broken or None in entries:
            continue
        for index, one in enumerate(entries):
            place = Place(host.name, f"{PLACEMENT}[{one.get('name') or index}].nodes")
            for name in (str(node).partition(":")[0] for node in one.get("nodes") or ()):
                if name not in nodes:
                    yield replace(missing_reference(place, "node", name, nodes), pending=True)
        # the list of guests has its own findings
        once = list({str(one.get("sid")): one for one in guests if isinstance(one, Mapping)}.values())
        findings = list(ha_placement.placement_findings(entries, once))
        yield from (replace(finding, host=host.name) for finding in findings)
        if not findings and not list(ha_placement.guest_findings(once)):
            # on Proxmox VE 8 the role refuses more
            yield from _conflicts(host, ha_placement.by_rules(entries, once)["ha_rule"]["config"], nodes)


def _conflicts(host: Host, items: list[dict[str, Any]], nodes: list[str]) -> Iterator[Finding]:
    """Rules that are valid on their own, but conflict."""
    rules = [one for one in map(affinity.rule, items) if one]
    seen: set[str] = set()
    crowded = list(affinity.too_few_nodes(rules, nodes))
    for name, problem in (*crowded, *affinity.conflicts(rules)):
        # one finding for all entries that a problem is about
        if problem not in seen:
            yield Finding(f"{PLACEMENT}[{name}]", problem, host=host.name, pending=(name, problem) in crowded)
        seen.add(problem)


def policy(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        options = host.get(OPTIONS)
        ha = options.get("ha") if isinstance(options, Mapping) else None
        given, other = host.get(POLICY), ha.get("shutdown_policy") if isinstance(ha, Mapping) else None
        if given and other and given != other:
            yield Place(host.name, f"{OPTIONS}.ha.shutdown_policy").wrong(f"'{given}' as in {POLICY}", other)


RULES = (placement, policy)
