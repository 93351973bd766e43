# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: preflight_targets
short_description: List addresses and names to test from a machine
version_added: 0.1.0
description:
  - Returns the addresses of all other machines in common networks, and all host names.
options:
  _input:
    description: C(hostvars).
    type: dict
    required: true
  host:
    description: Inventory name of the machine.
    type: str
    required: true
  members:
    description: Inventory names of all machines.
    type: list
    elements: str
    required: true
  facts:
    description: Variable with the registered result of M(baremetal.proxmox.node_facts).
    type: str
    required: true
  networks:
    description: Declared networks (variable C(pve_networks)).
    type: dict
    required: true
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
wanted: >-
  {{ hostvars | baremetal.proxmox.preflight_targets(host=inventory_hostname, members=ansible_play_hosts_all, facts='machine',
     networks={'storage': {'cidr': '192.0.2.0/24', 'mtu': 9000}}) }}
"""

RETURN = r"""
_value:
  description: C(targets), C(names) and C(addresses) for M(baremetal.proxmox.node_probe).
  type: dict
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..plugin_utils.preflight.probes import Member, probes_from


def preflight_targets(
    hostvars: Mapping[str, Any], host: str, members: Sequence[str], facts: str, networks: Mapping[str, Any]
) -> dict[str, Any]:
    probes = probes_from(host, {name: Member.read(name, hostvars[name], facts) for name in members}, networks)
    return {"targets": probes.targets, "names": probes.names, "addresses": probes.addresses}


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"preflight_targets": preflight_targets}
