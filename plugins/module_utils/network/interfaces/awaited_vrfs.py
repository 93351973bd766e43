# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Holds back the addresses and routes of an interface until SDN has created its VRF.

SDN only reaches the members of a cluster, and those need their network first. If the VRF is missing, ifupdown2 reports an error,
and sets the addresses up in the main routing table (_up_vrf_slave in addons/vrf.py). The device itself is configured at once,
because other interfaces, zones and guests may be on top of it.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...interfaces import terms

Entry = dict[str, Any]
# The hooks may name the VRF, or depend on the addresses
_HELD = ("method", "method6", "addresses", "gateway", "gateway6", "routes", *terms.ROUTING, *terms.HOOKS)


def hold_back(
    config: Sequence[Entry], present: Sequence[Entry], missing: Collection[str]
) -> tuple[list[Entry], dict[str, str]]:
    """Return the entries that can be applied now, and the VRF for which each of the others waits.

    C(present): the entries that describe the file. What is held back stays as it is there.
    """
    wanted, old = ({str(entry["name"]): entry for entry in entries} for entries in (config, present))
    possible, held = [], {}
    for name, entry in wanted.items():
        vrf = terms.vrf_of(entry, wanted)
        if vrf not in missing or vrf == terms.vrf_of(old.get(name, {}), old):
            possible.append(entry)
            continue
        held[name] = vrf
        if name in old or terms.type_of(entry) != "alias":
            possible.append(_with_routing_of(entry, old.get(name, {})))
    return possible, held


def _with_routing_of(entry: Entry, old: Mapping[str, Any]) -> Entry:
    device = {option: value for option, value in entry.items() if option not in _HELD}
    return device | {option: old[option] for option in _HELD if option in old}
