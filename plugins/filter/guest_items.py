# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: guest_items
short_description: Convert guest entries to options of the vm and container modules
version_added: 0.1.0
description:
  - Converts the list C(pve_guests) of the role P(baremetal.proxmox.pve_guest#role), in which a guest is one line, to items of the
    modules M(baremetal.proxmox.vm) and M(baremetal.proxmox.container).
options:
  _input:
    description: Guests as in C(pve_guests).
    type: list
    elements: dict
    required: true
  networks:
    description: Networks as in C(pve_networks). Guests get their gateway and VLAN from them.
    type: dict
    default: {}
  images:
    description: Images as in C(pve_guest_images).
    type: list
    elements: dict
    default: []
  defaults:
    description: Options of all guests that do not set them.
    type: dict
    default: {}
  numbers:
    description: The rule for VMIDs, as in C(pve_guest_vmid).
    type: str
    default: given
  storages:
    description: Storages by tag, as in C(pve_guest_storages).
    type: dict
    default: {}
  pairs:
    description: Pairs of guests with a shared address, as in C(pve_guest_pairs).
    type: list
    elements: dict
    default: []
  addresses:
    description:
      - Addresses of guests with C(address=netbox), as returned by M(baremetal.proxmox.guest_address).
      - With V(none), these guests get no address, and a VMID that no guest has if it depends on the address.
    type: dict
    default: {}
  state:
    description: As in C(pve_guest_state). With V(deleted), no guest waits for packages.
    type: str
    default: merged
  created:
    description: VMIDs of the guests that this run has created. Only they get the default time zone. All by default.
    type: list
    elements: int
  ready:
    description:
      - VMIDs of the templates that are known to have their packages, or V(all).
      - C(late) neither converts the others nor creates their clones, and the filter warns of them.
    type: raw
    default: all
  firewalls:
    description: Firewalls as in C(pve_guest_firewalls). Those of pairs get what their shared addresses need.
    type: list
    elements: dict
    default: []
  file_backups:
    description: Jobs as in C(pve_backup_files). The guests that they name are among the hosts.
    type: list
    elements: dict
    default: []
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
containers: >-
  {{ ([{'name': 'dns', 'kind': 'container', 'vmid': 120, 'image': 'local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst'}]
     | baremetal.proxmox.guest_items).container }}
"""

RETURN = r"""
_value:
  description:
    - The items by module, C(vm) and C(container). Their option C(create_only) names the built-in defaults.
    - C(guest_firewall) has the items of M(baremetal.proxmox.guest_firewall), if there are any.
    - C(late) has the items, again by module, of templates with packages and of their clones. Apply them when the packages are
      installed.
    - C(hosts) lists the guests that have packages or belong to a pair, with C(vmid), C(name), C(address), C(user), C(packages),
      C(timezone), C(template) and C(pairs). See the role P(baremetal.proxmox.guest_system#role).
  type: dict
"""

from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import Any

from ..plugin_utils.guests.site import Site
from ..plugin_utils.guests.stages import Wanted, stages


def guest_items(
    guests: Sequence[Any],
    networks: Mapping[str, Any] | None = None,
    images: Sequence[Any] = (),
    defaults: Mapping[str, Any] | None = None,
    numbers: str = "given",
    storages: Mapping[str, Sequence[str]] | None = None,
    pairs: Sequence[Any] = (),
    addresses: Mapping[str, str | None] | None = MappingProxyType({}),
    state: str = "merged",
    created: Sequence[int] | None = None,
    ready: Sequence[int | str] | str = "all",
    firewalls: Sequence[Mapping[str, Any]] = (),
    file_backups: Sequence[Mapping[str, Any]] = (),
) -> dict[str, Any]:
    site = Site(networks or {}, images, defaults or {}, numbers, storages or {}, pairs, addresses)
    wanted = Wanted(guests, site, state, firewalls, file_backups)
    found = stages(wanted, created, None if ready == "all" else [int(vmid) for vmid in ready])
    return {**found.first, "late": found.late, "hosts": found.hosts}


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {"guest_items": guest_items}
