# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The whole list C(pve_guests): its entries, and what they have to do with each other."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from ...module_utils.core.findings import Finding, Invalid, expected, missing
from .entry import Entry, read_defaults, read_entry
from .keys import KINDS, VARIABLE, unknown
from .module_options import Item
from .site import Site
from .systems import System, join
from .templates import Templates

if TYPE_CHECKING:
    from netaddr import IPAddress


@dataclass
class Described:
    """The items by module, and by VMID the name of their entry. C(findings) have paths inside the variables.

    C(systems): the guests that are not absent. C(pairs): the shared addresses by the names of their pairs.
    """

    items: dict[str, list[Item]] = field(default_factory=lambda: {kind: [] for kind in KINDS})
    names: dict[str, str] = field(default_factory=dict)
    systems: list[System] = field(default_factory=list)
    pairs: dict[str, IPAddress] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)

    def add(self, entry: Entry) -> None:
        # pairs and clones complete the item
        item = dict(entry.item)
        self.items[entry.kind].append(item)
        self.names[entry.key] = entry.name
        if not entry.absent:
            self.systems.append(System(entry, item))

    def hosts(self, created: Collection[int] | None = None) -> list[Item]:
        """The guests that have something to configure inside them. C(created): the new ones, None for all."""
        return [one.host(created) for one in self.systems if one.managed]

    def by_address(self) -> dict[str, Entry]:
        """The guests by each of their fixed addresses."""
        return {str(net.ip): one.entry for one in self.systems for net in one.entry.connection.fixed}

    def templates(self) -> Templates:
        return Templates(self.items, [one.entry.vmid for one in self.systems if one.entry.software.golden])


def describe(guests: Sequence[object], site: Site) -> Described:
    """An entry with a wrong value becomes a finding and is left out. One with an unknown key only loses that key."""
    try:
        site = replace(site, defaults=read_defaults(site.defaults))
    except Invalid as error:
        return Described(findings=[error.inside("pve_guest_defaults").finding])
    result = Described()
    owners: dict[IPAddress | str, str] = {}
    for index, guest in enumerate(guests):
        if not isinstance(guest, Mapping):
            result.findings.append(expected("a dictionary", guest).inside(f"{VARIABLE}[{index}]").finding)
            continue
        place = f"{VARIABLE}[{guest.get('name') or index}]"
        strange = list(unknown(guest))
        result.findings += [one.inside(place) for one in strange]
        try:
            entry = read_entry(_without(guest, {one.path for one in strange}), site, index)
            addresses = _addresses(entry)
            _require_unused({"vmid": entry.key}, result.names)
            _require_unused(addresses, owners)
        except Invalid as error:
            result.findings.append(error.inside(place).finding)
            continue
        result.add(entry)
        owners |= dict.fromkeys(addresses.values(), entry.name)
    result.pairs, findings = join(site.pairs, result.systems, owners)
    result.findings += findings
    _find_sources(result)
    return result


def _without(guest: Mapping[str, Any], keys: Collection[str]) -> dict[str, Any]:
    return {key: value for key, value in guest.items() if key not in keys}


def _addresses(entry: Entry) -> dict[str, IPAddress | str]:
    """What no other guest may have, by the key of the entry. A text stands for an address that is not reserved yet."""
    if entry.absent:
        return {}
    connection = entry.connection
    found: dict[str, IPAddress | str] = {}
    if connection.net is not None:
        found["address"] = connection.net.ip
    elif connection.pool is not None:
        found["address"] = f"the reservation for {entry.name}"
    if connection.net6 is not None:
        found["address6"] = connection.net6.ip
    return found


def _require_unused(values: Mapping[str, IPAddress | str], owners: Mapping[IPAddress | str, str]) -> None:
    for key, value in values.items():
        if value in owners:
            raise Invalid(f"{value} is also used by {owners[value]}", path=key)


def _find_sources(result: Described) -> None:
    """A clone may name its source, if that is listed, too."""
    numbers = {name: int(vmid) for vmid, name in result.names.items()}
    for item in (one for items in result.items.values() for one in items if "clone" in one):
        source = str(item["clone"])
        if source in numbers:
            item["clone"] = numbers[source]
        elif source.isdecimal():
            item["clone"] = int(source)
        else:
            problem = missing("guest", source, numbers)
            result.findings.append(Finding(f"{VARIABLE}[{result.names[str(item['vmid'])]}].clone", problem))
            del item["clone"]
