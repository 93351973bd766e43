# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The VMID of an entry of C(pve_guests): given, or derived by the rule in C(pve_guest_vmid)."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from ...module_utils.core.findings import Invalid, expected
from .connection import Connection
from .keys import KINDS
from .settings import Settings

if TYPE_CHECKING:
    from netaddr import IPNetwork

# VMIDs of guests whose number depends on an address that is not reserved yet, counted downwards: no guest has them
UNKNOWN = 999_999_999


def vlan_octet(address: IPNetwork | None, vlan: int | None) -> int:
    """30066 for 192.168.30.66 in VLAN 30."""
    if address is None or address.version != 4:
        raise Invalid("the rule vlan_octet needs an IPv4 address", "Set address or vmid")
    if vlan is None:
        raise Invalid("the rule vlan_octet needs a VLAN", "Set vlan or vmid")
    if address.prefixlen < 24:
        problem = f"{address.cidr} is larger than /24, so two guests could get the same VMID"
        raise Invalid(problem, "Set vmid, or pve_guest_vmid: given")
    return vlan * 1000 + int(address.ip) % 256


# What C(pve_guest_vmid) selects, besides "given": address with its network, and VLAN → VMID
NUMBERS: dict[str, Callable[[IPNetwork | None, int | None], int]] = {"vlan_octet": vlan_octet}


def read_vmid(settings: Settings, connection: Connection, rule: str, index: int) -> int | str:
    """A text of digits stays as it is written. C(index): the position of the entry in its list. Raises C(Invalid)."""
    vmid: int | str = settings.values["vmid"] if "vmid" in settings.values else _derived(connection, rule, index)
    if not str(vmid).isdecimal():
        raise expected(str(KINDS[settings.kind].key.meaning), vmid).inside("vmid")
    return vmid


def _derived(connection: Connection, rule: str, index: int) -> int:
    if rule not in NUMBERS:
        raise Invalid("required", "Or choose a rule with pve_guest_vmid", "vmid")
    if connection.pool is None or connection.net is not None:
        return NUMBERS[rule](connection.net, connection.vlan)
    # the rule has to work for the address that NetBox will choose
    try:
        NUMBERS[rule](connection.pool, connection.vlan)
    except Invalid as error:
        raise error.inside("address") from None
    return UNKNOWN - index
