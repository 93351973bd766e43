# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes the items with C(state: absent) out of a list when it is read, so that nothing mistakes them for declared ones.

Absent guests stay in their lists: their names and addresses are needed to remove them.
"""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils.catalog.all import RESOURCES
from ...module_utils.definitions.resource import Item

PLACEMENT = "pve_ha_placement"
INTERFACES = ("pve_network_interfaces", "pbs_server_interfaces")
LISTS = {one.variable: one for one in RESOURCES if one.variable and (one.listed or not one.single)}


def split(variable: str, value: object) -> tuple[object, dict[int, Item]]:
    """Return the value without its absent items, and these by their positions."""
    applies = variable in (PLACEMENT, *INTERFACES) or (variable in LISTS and not LISTS[variable].reads_absent)
    if not applies or not isinstance(value, list):
        return value, {}
    staying: list[object] = []
    absent = {}
    for position, item in enumerate(value):
        state = item.get("state") if isinstance(item, Mapping) else None
        if state == "absent" and (variable not in INTERFACES or item.get("name")):
            absent[position] = LISTS[variable]().essential(item) if variable in LISTS else dict(item)
        elif state == "present":
            staying.append({key: one for key, one in item.items() if key != "state"})
        else:
            staying.append(item)
    return staying, absent


def joined(staying: list[object], absent: Mapping[int, object]) -> list[object]:
    """Return the list with each item at the position where the user wrote it."""
    found = list(staying)
    for position, item in sorted(absent.items()):
        found.insert(position, item)
    return found
