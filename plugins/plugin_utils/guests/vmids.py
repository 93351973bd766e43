# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The VMID of an entry of C(pve_guests): given, or derived by the rule in C(pve_guest_vmid)."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import chain, count
from typing import TYPE_CHECKING

from ...module_utils.core.findings import Invalid, expected
from ..common.switches import read_switch
from ..inventory.guest_keys import KINDS
from .connection import Connection
from .guest import Guest
from .values import Origin, Value

if TYPE_CHECKING:
    from netaddr import IPNetwork

# VMIDs of guests whose number depends on an address that is not reserved yet, counted downwards: no guest has them
UNKNOWN = 999_999_999
_LOWEST = 100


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


class MissingVmid(Invalid):
    """An entry has no VMID, and no rule derives one."""


def proposals(guests: Iterable[object]) -> Iterator[int]:
    """Yield VMIDs that these guests leave free. Those in gaps are left out, because they may still have backups."""
    taken, highest = set(), _LOWEST - 1
    for guest in guests:
        if isinstance(guest, Mapping) and str(guest.get("vmid")).isdecimal():
            taken.add(int(guest["vmid"]))
            # templates often have a range of their own
            if not read_switch(guest.get("template", False)):
                highest = max(highest, int(guest["vmid"]))
    return (vmid for vmid in chain(range(highest + 1, UNKNOWN), count(_LOWEST)) if vmid not in taken)


def read_vmid(guest: Guest, connection: Connection, rule: str, index: int) -> Value:
    """A text of digits stays as it is written. C(index): the position of the entry in its list. Raises C(Invalid)."""
    if rule not in NUMBERS and guest.get("vmid") in (None, ""):
        raise MissingVmid("required", path="vmid")
    if "vmid" not in guest.values:
        return Value(_derived(connection, rule, index), Origin.IMPLIED, ("address", "vlan", "network"))
    if not str(guest.get("vmid")).isdecimal():
        raise expected(str(KINDS[guest.kind].key.meaning), guest.get("vmid")).inside("vmid")
    return guest.values["vmid"]


def _derived(connection: Connection, rule: str, index: int) -> int:
    if connection.pool is None or connection.net is not None:
        return NUMBERS[rule](connection.net, connection.vlan)
    # the rule has to work for the address that NetBox will choose
    try:
        NUMBERS[rule](connection.pool, connection.vlan)
    except Invalid as error:
        raise error.inside("address") from None
    return UNKNOWN - index
