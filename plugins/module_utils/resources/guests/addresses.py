# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a network interface leaves behind when its address moves to another subnet, or to DHCP."""

from __future__ import annotations

from collections.abc import Collection
from ipaddress import IPv4Interface, IPv6Interface, ip_interface

from ...core.resource import Item


def drop_stale(values: Item, present: Item, untag: Collection[str]) -> None:
    """Unsets gateways that are not given and no longer reachable, and the VLAN of the interfaces in C(untag)."""
    for option in ("networks", "ipconfig"):
        for slot, entry in (values.get(option) or {}).items():
            old = (present.get(option) or {}).get(slot) or {}
            for address, gateway in (("ip", "gw"), ("ip6", "gw6")):
                if not entry or address not in entry or entry[address] == old.get(address):
                    continue
                before, after, via = _fixed(old.get(address)), _fixed(entry[address]), _fixed(old.get(gateway))
                # a routed address has its gateway outside of the subnet, before and afterwards
                outside = before and via and via.ip not in before.network
                same = before and after and after.network == before.network
                routed = outside and after and via and (same or after.network.num_addresses == 1 or via.is_link_local)
                if via and not routed and not (after and via.ip in after.network):
                    entry.setdefault(gateway, None)
                moved = before and not routed and not (after and after.network.overlaps(before.network))
                interface = slot.replace("ipconfig", "net")
                if moved and interface in untag:
                    _untag(values, interface)


def _untag(values: Item, slot: str) -> None:
    """Unless the item sets a tag, or removes the interface."""
    networks = values.setdefault("networks", {})
    if networks is not None and networks.setdefault(slot, {}) is not None:
        networks[slot].setdefault("tag", None)


def _fixed(text: str | None) -> IPv4Interface | IPv6Interface | None:
    try:
        return ip_interface(text or "")
    except ValueError:
        # dhcp, auto or manual
        return None
