# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: ha_definitions
short_description: Convert HA placement to resources, groups and rules (deprecated)
version_added: 0.1.0
description:
  - Deprecated, use C(ha) in the option C(config) of M(baremetal.proxmox.resources).
options:
  _input:
    description: The variable C(pve_ha_placement). With null, guests on Proxmox VE 8 stay in their groups.
    type: list
    elements: dict
    required: true
  guests:
    description: The variable C(pve_ha_guests).
    type: list
    elements: dict
    default: []
  release:
    description: Release of Proxmox VE, such as V(9.2), or of Debian, such as V(trixie).
    type: str
    required: true
  rules:
    description: The existing rules, as M(baremetal.proxmox.ha_rule) gathers them.
    type: list
    elements: dict
    default: []
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
definitions: >-
  {{ [{'name': 'databases', 'how': 'apart', 'guests': ['vm:110', 'vm:111']}]
     | baremetal.proxmox.ha_definitions(guests=[{'sid': 'vm:110'}, {'sid': 'vm:111'}], release='9.2') }}
"""

RETURN = r"""
_value:
  description: The items for the HA modules.
  type: dict
  contains:
    by_rules:
      description: Whether this release has rules instead of groups.
      type: bool
    resources:
      description: O(ignore:config) of M(baremetal.proxmox.ha_resource).
      type: list
      elements: dict
    groups:
      description: O(ignore:config) of M(baremetal.proxmox.ha_group).
      type: list
      elements: dict
    rules:
      description: O(ignore:config) of M(baremetal.proxmox.ha_rule).
      type: list
      elements: dict
    findings:
      description: Problems. If there are any, the other lists are empty.
      type: list
      elements: str
    notes:
      description: One sentence for each group that is a rule now.
      type: list
      elements: str
"""

from collections.abc import Callable, Mapping, Sequence

from ..module_utils.resources.ha import placement

Items = Sequence[Mapping[str, object]]


def ha_definitions(places: Items | None, guests: Items = (), release: str = "", rules: Items = ()) -> dict[str, object]:
    by_rules = release != "bookworm" and not str(release).startswith("8.")
    known = {str(one["rule"]) for one in rules}
    findings = placement.findings(places, guests, with_rules=by_rules)
    modules = {}
    if not findings:
        modules = placement.by_rules(places, guests, known) if by_rules else placement.by_groups(places, guests)
    return {
        "by_rules": by_rules,
        **{f"{kind}s": modules.get(f"ha_{kind}", {}).get("config", []) for kind in ("resource", "group", "rule")},
        "findings": [str(one) for one in findings],
        "notes": placement.notes(places or (), known) if by_rules and not findings else [],
    }


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"ha_definitions": ha_definitions}
