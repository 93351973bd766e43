# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The addresses that C(pve_guests) wants from NetBox, and those that the inventory uses already."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ....module_utils.core.findings import Invalid
from ...inventory.guest_keys import VARIABLE, absent
from ..connection import NETBOX, netbox_pool
from ..site import Site

if TYPE_CHECKING:
    from netaddr import IPNetwork


def reserved(guests: Sequence[Mapping[str, Any]], site: Site) -> dict[str, IPNetwork]:
    """The networks of the guests whose addresses are reserved in NetBox, by name. Raises C(Invalid)."""
    found = {}
    for index, guest in enumerate(guests):
        values = {**site.defaults, **guest}
        if values.get("address") == NETBOX:
            try:
                if not guest.get("name"):
                    raise Invalid("required", path="name")
                if not absent(guest):
                    found[str(guest["name"])] = netbox_pool(values, site)
            except Invalid as error:
                raise error.inside(f"{VARIABLE}[{guest.get('name', index)}]") from None
    return found


def used(guests: Sequence[Mapping[str, Any]], site: Site) -> dict[str, str]:
    """What the inventory says about an address, such as C(the gateway of servers)."""
    given = {str(guest.get("address", "")).partition("/")[0]: f"the address of {guest.get('name')}" for guest in guests}
    return given | {
        str(one["gateway"]): f"the gateway of {name}" for name, one in site.networks.items() if one.get("gateway")
    }
