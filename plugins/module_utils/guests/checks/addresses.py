# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fixed addresses that a guest is about to get or to start with, although another guest in the same network has them."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from ...core.findings import Finding
from ...guest_config.config import Section
from ...guest_config.options import GuestOptions, parse_options
from ...guest_config.values import get_switch
from ...view.cluster import ClusterView
from ..options.written import DEFAULTS, DESCRIPTIVE
from ..planning.addresses import parse_fixed_address
from ..planning.plan import GuestPlan


@dataclass(frozen=True)
class Address:
    """Networks that are apart may use the same addresses."""

    ip: str
    bridge: str
    vlan: str


@dataclass(frozen=True)
class Owner:
    """C(is_active): whether it uses the address once the run is over. None: if it runs now."""

    vmid: str
    name: str
    is_active: bool | None


def check_addresses(plans: Sequence[GuestPlan], view: ClusterView, removed: Collection[str]) -> Iterator[Finding]:
    """C(plans): those of all listed guests. The others are only read if an address is new, or its guest starts."""
    owners: dict[Address, list[Owner]] = {}
    claims = []
    for plan in plans:
        old_addresses = _list_addresses(plan.before, is_unused=plan.is_new or bool(plan.before.template))
        starts = bool(plan.after.running) and not (plan.existing and plan.existing.running)
        for address, path in _list_addresses(plan.after, is_unused=bool(plan.after.template)).items():
            owner = Owner(plan.vmid, plan.after.name, bool(plan.after.running) and _is_linked(plan.after, path))
            if address in old_addresses and not starts:
                owners.setdefault(address, []).append(owner)
            else:
                claims.append((plan, owner, address, path))
    if not claims:
        return
    leaving = [guest.vmid for guest in view.guests.by_vmid.values() if guest.sid in view.planned.removed_guests]
    known = {plan.vmid for plan in plans}.union(removed, leaving)
    for address, owner in _read_other_owners(view, known):
        owners.setdefault(address, []).append(owner)
    for plan, claimant, address, path in claims:
        if others := [owner for owner in owners.get(address, ()) if owner.vmid != plan.vmid]:
            rivals = [owner for owner in others if claimant.is_active and _is_active(view, owner)]
            yield _describe_conflict(plan, path, address, (rivals or others)[0], both_run=bool(rivals))
        owners.setdefault(address, []).append(claimant)


def _describe_conflict(plan: GuestPlan, path: str, address: Address, owner: Owner, *, both_run: bool) -> Finding:
    key = (plan.written.find_key(path) or path).removeprefix(DEFAULTS).removeprefix(DESCRIPTIVE)
    problem = f"{address.ip} is also the address of guest {_label_guest(owner.vmid, owner.name)}"
    if both_run:
        hint = "Choose another address, stop that guest, or set running: false"
        return plan.refuse(key, f"{problem}, and both would run", hint)
    return plan.warn(key, problem, "Choose another address, or remove that guest")


def _is_active(view: ClusterView, owner: Owner) -> bool:
    if owner.is_active is None:
        return view.guests.read_status(view.guests.by_vmid[owner.vmid]).is_running
    return owner.is_active


def _is_linked(guest: GuestOptions | Section, path: str) -> bool:
    slot = path.split(".")[1].replace("ipconfig", "net")
    return not get_switch(guest.nics[slot].keys, "link_down")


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


def _read_other_owners(view: ClusterView, known: Collection[str]) -> Iterator[tuple[Address, Owner]]:
    items = _list_items_of_batch(view)
    for vmid in sorted(view.guests.by_vmid):
        guest = view.guests.by_vmid[vmid]
        if vmid in known or view.nodes.is_offline(guest.node):
            continue
        config = view.guests.find_config(guest) or Section()
        item = items.get(vmid, GuestOptions())
        is_stopped = item.running is False and "running" not in item.create_only
        for address, path in _list_addresses(config, is_unused=config.is_template).items():
            if not _gives_up(item, address, path):
                may_be_active = _is_linked(config, path) and not is_stopped
                yield address, Owner(vmid, config.name, None if may_be_active else False)


def _list_items_of_batch(view: ClusterView) -> dict[str, GuestOptions]:
    """Containers and VMs have a module each, so an address may pass from one kind to the other in one run."""
    items: dict[str, GuestOptions] = {}
    for part in view.api.forecast.parts if view.api.forecast else ():
        if part.name in ("vm", "container"):
            items |= {item.key: parse_options(item.values) for item in part.wanted}
    return items


def _gives_up(item: GuestOptions, address: Address, path: str) -> bool:
    option, slot, key = path.split(".")
    interface = (item.nics if option == "networks" else item.ipconfig).get(slot)
    is_initial = any(f"{path}.".startswith(f"{initial}.") for initial in item.create_only)
    if interface is None or is_initial or not interface.keys.get(key):
        return False
    fixed = parse_fixed_address(str(interface.keys[key]))
    return fixed is None or str(fixed.ip) != address.ip
