# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is configured inside guests, by the role guest_system, and the pairs of C(pve_guest_pairs)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.core.findings import Finding, Invalid, expected, missing
from ..common import ip

VARIABLE = "pve_guest_pairs"


@dataclass
class System:
    """A guest. C(item): that of the module; C(net): its address with its network, if fixed; C(user): who has the SSH keys;
    C(template): whether it becomes one after the installation of its packages; C(implied_timezone): whether nobody has
    asked for the time zone."""

    name: str
    item: dict[str, Any]
    net: Any
    user: str | None
    packages: list[str]
    timezone: str | None
    template: bool = False
    implied_timezone: bool = False
    pairs: list[dict[str, Any]] = field(default_factory=list)
    locale: str | None = None
    net6: Any = None
    firewall: dict[str, Any] | None = None
    file_backups: list[str] = field(default_factory=list)

    def network(self, version: int) -> Any:
        """Its fixed address of this IP version, with the network."""
        return next((one for one in (self.net, self.net6) if one is not None and one.version == version), None)

    def host(self, created: Collection[int] | None) -> dict[str, Any]:
        """Without a fixed address, its name has to resolve."""
        values = {name: getattr(self, name) for name in ("name", "user", "packages", "timezone", "template", "pairs")}
        if self.implied_timezone and created is not None and int(self.item["vmid"]) not in created:
            values["timezone"] = None
        values |= {"locale": self.locale} if self.locale else {}
        values |= {"file_backups": self.file_backups} if self.file_backups else {}
        net = self.net or self.net6
        return {"vmid": int(self.item["vmid"]), "address": str(net.ip) if net else self.name, **values}


def join(
    pairs: Sequence[Mapping[str, Any]], systems: Sequence[System], addresses: Mapping[Any, str]
) -> tuple[dict[str, Any], list[Finding]]:
    """The shared address of each pair, and what is wrong. C(addresses): those of guests, with their names."""
    taken, routers = dict(addresses), {}
    result, findings = {}, []
    for pair in pairs:
        name = str(pair["name"])
        try:
            members = _members(pair, systems)
            address = _shared(pair, members)
            router = (members[0].network(address.version).cidr, int(address) % 256)
            if address in taken:
                raise Invalid(f"{address} is also used by {taken[address]}", path="address")
            if router in routers:
                problem = f"{address} ends like the address of {routers[router]}: same VRRP router ID"
                raise Invalid(problem, path="address")
        except Invalid as error:
            findings.append(error.inside(f"{VARIABLE}[{name}]").finding)
            continue
        result[name] = address
        taken[address] = routers[router] = name
        findings += _share(name, address, members)
    return result, findings


def _members(pair: Mapping[str, Any], systems: Sequence[System]) -> list[System]:
    names = list(dict.fromkeys(map(str, pair["guests"])))
    if len(names) < 2:
        raise Invalid("expected at least two guests", path="guests")
    members = []
    for name in names:
        found = [one for one in systems if one.name == name]
        if not found:
            raise Invalid(missing("guest", name, [one.name for one in systems]), "List it in pve_guests", "guests")
        if len(found) > 1:
            raise Invalid(f"{len(found)} guests have the name {name}", path="guests")
        members += found
    return members


def _shared(pair: Mapping[str, Any], members: Sequence[System]) -> Any:
    """Its last octet is the VRRP router ID."""
    address = ip.address(pair["address"])
    if address is None:
        raise expected("an IP address without a prefix", pair["address"]).inside("address")
    for one in members:
        net = one.network(address.version)
        if net is None:
            raise Invalid(f"{one.name} has no fixed IPv{address.version} address", path="guests")
        if address not in net:
            raise Invalid(f"{address} is not in {net.cidr}, the network of {one.name}", path="address")
        if why := ip.reserved(address, net):
            raise Invalid(f"{address} is {why} of {net.cidr}", path="address")
    if int(address) % 256 == 0:
        raise Invalid("the last octet is the VRRP router ID, which cannot be 0", path="address")
    return address


def _share(name: str, address: Any, members: Sequence[System]) -> Iterator[Finding]:
    shared = {"address": str(address), "guests": [str(one.network(address.version).ip) for one in members]}
    for one in members:
        one.pairs.append(shared)
        others = {int(other.item["vmid"]) for other in members if other is not one}
        one.item["apart_from"] = sorted(others.union(one.item.get("apart_from", ())))
    nodes = [one.item["node"] for one in members if one.item.get("node")]
    if len(set(nodes)) < len(nodes):
        yield Finding(f"{VARIABLE}[{name}].guests", "created on the same node", warning=True)
