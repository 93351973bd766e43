# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fixed addresses that a guest is about to get, although another guest in the same network has them."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from ....core.findings import Finding
from ....guests.config import Section
from ....guests.options import GuestOptions
from ....view.cluster import ClusterView
from ..options.written import DEFAULTS, DESCRIPTIVE
from ..planning.addresses import parse_fixed_address
from ..planning.plan import GuestPlan


@dataclass(frozen=True)
class Address:
    """Networks that are apart may use the same addresses."""

    ip: str
    bridge: str
    vlan: str


def check_addresses(plans: Sequence[GuestPlan], view: ClusterView, removed: Collection[str]) -> Iterator[Finding]:
    """C(plans): those of all listed guests. The others are only read if an address is new."""
    owners: dict[Address, str] = {}
    gained = []
    for plan in plans:
        old_addresses = _list_addresses(plan.before, is_unused=plan.is_new or bool(plan.before.template))
        for address, path in _list_addresses(plan.after, is_unused=bool(plan.after.template)).items():
            if address in old_addresses:
                owners[address] = _label_guest(plan.vmid, plan.after.name)
            else:
                gained.append((plan, address, path))
    if not gained:
        return
    owners |= _read_other_owners(view, {plan.vmid for plan in plans}.union(removed))
    for plan, address, path in gained:
        if address in owners:
            key = (plan.written.find_key(path) or path).removeprefix(DEFAULTS).removeprefix(DESCRIPTIVE)
            problem = f"{address.ip} is also the address of guest {owners[address]}"
            yield plan.warn(key, problem, "Choose another address, or remove that guest")
        owners.setdefault(address, _label_guest(plan.vmid, plan.after.name))


def _label_guest(vmid: str, name: str) -> str:
    if name:
        return f"{vmid} ({name})"
    return vmid


def _list_addresses(guest: GuestOptions | Section, *, is_unused: bool) -> dict[Address, str]:
    """Return the fixed addresses of a guest, each with its option. A template never uses them."""
    paths: dict[Address, str] = {}
    if is_unused:
        return paths
    for option, interfaces in (("networks", guest.nics), ("ipconfig", guest.ipconfig)):
        for slot, addresses in interfaces.items():
            nic = guest.nics.get(slot.replace("ipconfig", "net"))
            for key, text in (("ip", addresses.ip), ("ip6", addresses.ip6)):
                if nic and (fixed := parse_fixed_address(text)):
                    paths[Address(str(fixed.ip), nic.bridge, nic.tag)] = f"{option}.{slot}.{key}"
    return paths


def _read_other_owners(view: ClusterView, known: Collection[str]) -> dict[Address, str]:
    owners = {}
    for vmid in sorted(view.guests):
        guest = view.guests[vmid]
        if vmid in known or view.is_offline(guest.node):
            continue
        config = view.find_config(guest) or Section()
        for address in _list_addresses(config, is_unused=config.is_template):
            owners[address] = _label_guest(vmid, config.name)
    return owners
