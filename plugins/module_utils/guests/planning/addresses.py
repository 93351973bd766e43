# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a network interface leaves behind when its address moves to another subnet, or to DHCP."""

from __future__ import annotations

from collections.abc import Collection
from ipaddress import IPv4Interface, IPv6Interface, ip_interface

from ...guest_config.values import get_table, get_text
from ..options.definition import Keys, Values

Address = IPv4Interface | IPv6Interface  # pylint: disable=unsupported-binary-operation


def parse_fixed_address(text: str) -> Address | None:
    try:
        return ip_interface(text)
    except ValueError:
        # dhcp, auto or manual
        return None


def drop_stale_keys(values: Values, present: Values, untagged: Collection[str]) -> None:
    """Unset the gateways that are not given and no longer reachable, and the VLAN of the interfaces in C(untagged)."""
    for option in ("networks", "ipconfig"):
        interfaces = get_table(values, option)
        for slot in list(interfaces):
            keys, old_keys = get_table(interfaces, slot), get_table(get_table(present, option), slot)
            moves = [_follow_address(keys, old_keys, "ip", "gw"), _follow_address(keys, old_keys, "ip6", "gw6")]
            interface = slot.replace("ipconfig", "net")
            if any(moves) and interface in untagged:
                _remove_tag(values, interface)


def _follow_address(keys: Keys, old_keys: Keys, address_key: str, gateway_key: str) -> bool:
    """Unset a gateway that the new address cannot reach. Return whether the interface leaves its subnet."""
    if address_key not in keys or keys[address_key] == old_keys.get(address_key):
        return False
    old = parse_fixed_address(get_text(old_keys, address_key))
    new = parse_fixed_address(get_text(keys, address_key))
    gateway = parse_fixed_address(get_text(old_keys, gateway_key))
    if old and new and gateway and _stays_routed(old, new, gateway):
        return False
    if gateway and not (new and gateway.ip in new.network):
        keys.setdefault(gateway_key, None)
    return old is not None and not (new and new.network.overlaps(old.network))


def _stays_routed(old: Address, new: Address, gateway: Address) -> bool:
    """A routed address has its gateway outside of the subnet, before and afterwards."""
    if gateway.ip in old.network:
        return False
    return new.network == old.network or new.network.num_addresses == 1 or gateway.is_link_local


def _remove_tag(values: Values, slot: str) -> None:
    """An item that sets a tag, or removes the interface, keeps its word."""
    interfaces = values.setdefault("networks", {})
    if isinstance(interfaces, dict) and interfaces.setdefault(slot, {}) is not None:
        interfaces[slot].setdefault("tag", None)
