# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is configured inside guests, by the role guest_system, and the pairs of C(pve_guest_pairs)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from ...module_utils.core.findings import Finding, Invalid, expected, missing
from ...module_utils.guests.options.written import DESCRIPTIVE
from ...module_utils.host import service_check
from ..common import ip
from .entry import Entry

if TYPE_CHECKING:
    from netaddr import IPAddress, IPNetwork

VARIABLE = "pve_guest_pairs"


@dataclass
class System:
    """A guest that is not absent, with what other variables add to its entry.

    C(item): that of the module. C(pairs): its shared addresses. C(file_backups): the names of the jobs that run in it.
    """

    entry: Entry
    item: dict[str, Any]
    pairs: list[dict[str, Any]] = field(default_factory=list)
    file_backups: list[str] = field(default_factory=list)

    @property
    def managed(self) -> bool:
        """Whether there is something to configure inside it."""
        software = self.entry.software
        return bool(software.packages or software.locale or self.pairs or self.file_backups)

    def unused(self) -> list[Finding]:
        """The role guest_system sets the time zone, if it logs in at all."""
        return [one for one in self.entry.unused if not (one.path == "timezone" and self.managed)]

    def written_as(self) -> dict[str, str]:
        """What somebody has configured by hand still serves for the login, the IP filter, NetBox or the VMID."""
        found = dict(self.entry.written_as)
        if self.managed and "ciuser" in self.item:
            found.setdefault("ciuser", f"{DESCRIPTIVE}ciuser")
        filtered = (self.entry.firewall or {}).get("ipfilter")
        reserved = self.entry.connection.pool is not None
        if self.managed or filtered or reserved or self.item.get("unique_name"):
            for path, key in found.items():
                if path.startswith("ipconfig.") and key.startswith("address"):
                    found[path] = f"{DESCRIPTIVE}{key}"
        return found

    def host(self, created: Collection[int] | None) -> dict[str, Any]:
        """Without a fixed address, its name has to resolve. C(created): the VMIDs of the new guests, None for all."""
        entry, software, fixed = self.entry, self.entry.software, self.entry.connection.fixed
        existing = created is not None and entry.vmid not in created
        values = {
            "vmid": entry.vmid,
            "address": str(fixed[0].ip) if fixed else entry.name,
            "name": entry.name,
            "user": software.user,
            "packages": list(software.packages),
            "timezone": None if software.implied_timezone and existing else software.timezone,
            "template": software.golden,
            "pairs": self.pairs,
        }
        optional = {"locale": software.locale, "file_backups": self.file_backups}
        return values | {name: value for name, value in optional.items() if value}


def join(
    pairs: Sequence[Mapping[str, Any]], systems: Sequence[System], addresses: Mapping[IPAddress | str, str]
) -> tuple[dict[str, IPAddress], list[Finding]]:
    """The shared address of each pair, and what is wrong. C(addresses): those of guests, with their names."""
    taken = dict(addresses)
    routers: dict[tuple[IPNetwork, int], str] = {}
    result, findings = {}, []
    for pair in pairs:
        name = str(pair["name"])
        try:
            members = _members(pair, systems)
            address = _shared(pair, members)
            router = (_network(members[0], address.version).cidr, int(address) % 256)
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
        findings += _share(name, address, members, pair.get("check"))
        findings += [one.inside(f"{VARIABLE}[{name}].check") for one in service_check.problems(pair.get("check"))]
    return result, findings


def _members(pair: Mapping[str, Any], systems: Sequence[System]) -> list[System]:
    names = list(dict.fromkeys(map(str, pair["guests"])))
    if len(names) < 2:
        raise Invalid("expected at least two guests", path="guests")
    members = []
    for name in names:
        found = [one for one in systems if one.entry.name == name]
        if not found:
            raise Invalid(
                missing("guest", name, [one.entry.name for one in systems]), "List it in pve_guests", "guests"
            )
        if len(found) > 1:
            raise Invalid(f"{len(found)} guests have the name {name}", path="guests")
        members += found
    return members


def _network(member: System, version: int) -> IPNetwork:
    net = member.entry.connection.network(version)
    if net is None:
        raise Invalid(f"{member.entry.name} has no fixed IPv{version} address", path="guests")
    return net


def _shared(pair: Mapping[str, Any], members: Sequence[System]) -> IPAddress:
    """Its last octet is the VRRP router ID."""
    address = ip.address(pair["address"])
    if address is None:
        raise expected("an IP address without a prefix", pair["address"]).inside("address")
    for one in members:
        net = _network(one, address.version)
        if address not in net:
            raise Invalid(f"{address} is not in {net.cidr}, the network of {one.entry.name}", path="address")
        if why := ip.reserved(address, net):
            raise Invalid(f"{address} is {why} of {net.cidr}", path="address")
    if int(address) % 256 == 0:
        raise Invalid("the last octet is the VRRP router ID, which cannot be 0", path="address")
    return address


def _share(
    name: str, address: IPAddress, members: Sequence[System], check: Mapping[str, Any] | None
) -> Iterator[Finding]:
    shared: dict[str, Any] = {
        "address": str(address),
        "guests": [str(_network(one, address.version).ip) for one in members],
    }
    shared |= {"check": dict(check)} if check else {}
    for one in members:
        one.pairs.append(shared)
        others = {other.entry.vmid for other in members if other is not one}
        one.item["apart_from"] = sorted(others.union(one.item.get("apart_from", ())))
    nodes = [one.item["node"] for one in members if one.item.get("node")]
    if len(set(nodes)) < len(nodes):
        yield Finding(f"{VARIABLE}[{name}].guests", "created on the same node", warning=True)
