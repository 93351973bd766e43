# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: network_pings
short_description: List the addresses to ping after a network change
version_added: 0.1.0
description:
  - Returns the gateways of a machine and all other machines in its networks, each with the expected MTU.
  - Bridges without ports are skipped unless their network is declared.
options:
  _input:
    description: Configured interfaces by inventory name (variable C(pve_network_interfaces)), in the order of the inventory.
    type: dict
    required: true
  host:
    description: Inventory name of the machine.
    type: str
    required: true
  present:
    description: Current addresses by inventory name.
    type: dict
    required: true
  networks:
    description: Declared networks (variable C(pve_networks)), with the MTU for interfaces without one.
    type: dict
    default: {}
  one_by_one:
    description: Whether machines change one after the other, so that later ones still have their current addresses.
    type: bool
    default: false
  gateways:
    description: Whether to include gateways.
    type: bool
    default: true
  mtus:
    description:
      - RV(baremetal.proxmox.node_network#module:mtus) by inventory name.
      - A machine that changes later is pinged with at most its current MTU, or 1500 bytes if that is unknown.
    type: dict
    default: {}
  members:
    description: Inventory names of the cluster members. Without O(one_by_one), they all change later than O(host).
    type: list
    elements: str
    default: []
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
pings: >-
  {{ {'pve1': [{'name': 'eno1', 'addresses': ['192.0.2.11/24'], 'gateway': '192.0.2.1'}],
      'pve2': [{'name': 'eno1', 'addresses': ['192.0.2.12/24']}]}
     | baremetal.proxmox.network_pings(host='pve1', present={}) }}
"""

RETURN = r"""
_value:
  description: Value for O(baremetal.proxmox.node_network_confirm#module:pings).
  type: list
  elements: dict
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ..plugin_utils.common.filters import switch
from ..plugin_utils.network.pings import Interfaces, Peer, required_pings


def network_pings(
    wanted: Mapping[str, Interfaces],
    host: str,
    present: Mapping[str, Sequence[str]],
    networks: Mapping[str, Any] | None = None,
    one_by_one: bool = False,
    gateways: bool = True,
    mtus: Mapping[str, Mapping[str, int]] | None = None,
    members: Sequence[str] = (),
) -> list[dict[str, Any]]:
    peers = {
        name: Peer(interfaces, present.get(name, ()), (mtus or {}).get(name, {}), name in (members or ()))
        for name, interfaces in wanted.items()
    }
    one_by_one, gateways = switch(one_by_one, "one_by_one"), switch(gateways, "gateways")
    return [
        asdict(one) for one in required_pings(host, peers, networks or {}, one_by_one=one_by_one, gateways=gateways)
    ]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"network_pings": network_pings}
