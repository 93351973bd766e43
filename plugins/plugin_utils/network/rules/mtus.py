# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""MTUs that Proxmox accepts, but with which large frames get lost."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ....module_utils.core.findings import Finding
from ....module_utils.core.grouping import some
from ....module_utils.interfaces import terms
from ....module_utils.network.interfaces import mtu
from ...common.findings import Place, listed
from ...common.ip import network
from ...inventory.design import design_warning
from ...inventory.inventory import Host, Inventory
from .addresses import INTERFACES


@dataclass(frozen=True)
class Member:
    """An interface in a subnet."""

    place: Place
    size: int


def _lists(inventory: Inventory) -> Iterator[tuple[Host, str, dict[str, Mapping[str, Any]]]]:
    for host in inventory.all():
        for variable in (INTERFACES, "pbs_server_interfaces"):
            if variable not in host.broken:
                named = [item for _place, item in host.items(variable) if item.get("name")]
                yield host, variable, {str(item["name"]): item for item in named}


def in_one_subnet(inventory: Inventory) -> Iterator[Finding]:
    """With an MTU in pve_networks, a node that differs is an error of its own."""
    subnets: dict[Any, list[Member]] = {}
    for host, variable, by_name in _lists(inventory):
        declared = [one for one in host.networks.values() if one.mtu is not None]
        for name, item in by_name.items():
            size = mtu.effective(item, by_name)
            if size is None or terms.isolated(item, by_name):
                continue
            for net in map(network, terms.name_list(item.get("addresses"))):
                if net is not None and not net.ip.is_link_local():
                    place = Place(host.name, f"{variable}[{name}].mtu")
                    wanted = [one.mtu for one in declared if net.ip in one.net]
                    if variable != INTERFACES or all(one == size for one in wanted):
                        subnets.setdefault(net.cidr, []).append(Member(place, size))
    said: set[Place] = set()
    for subnet, members in subnets.items():
        counts = Counter(member.size for member in members)
        # in a tie, the larger one was more likely meant
        usual = max(counts, key=lambda size: (counts[size], size))
        like = list(dict.fromkeys(member.place.host for member in members if member.size == usual))
        for member in members:
            if member.size != usual and member.place not in said and like != [member.place.host]:
                said.add(member.place)
                problem = f"MTU {member.size} in {subnet}, but {usual} on {some(like)}, so large packets can get lost"
                yield design_warning("mtu-differs", member.place, problem, "Use the same mtu in the whole subnet")


def bonds_without_mtu(inventory: Inventory) -> Iterator[Finding]:
    """Proxmox refuses every other layer that is too small, and so does C(check_interfaces)."""
    for host, variable, by_name in _lists(inventory):
        needed: dict[str, dict[str, int]] = {}
        for name, item in by_name.items():
            size = int(item["mtu"]) if str(item.get("mtu")).isdecimal() else mtu.DEFAULT
            layers = [layer for layer in mtu.lacking(name, size, by_name) if layer in by_name]
            if all(terms.type_of(by_name[one]) == "bond" and by_name[one].get("mtu") is None for one in layers):
                for bond in layers:
                    needed.setdefault(bond, {})[name] = size
        for bond, sizes in needed.items():
            problem = f"not set, so the bond has {mtu.DEFAULT}, and drops the larger frames of {listed(sizes)}"
            place = Place(host.name, f"{variable}[{bond}].mtu")
            yield design_warning("mtu-of-bond", place, problem, f"Set mtu: {max(sizes.values())} on each layer")


RULES = (in_one_subnet, bonds_without_mtu)
