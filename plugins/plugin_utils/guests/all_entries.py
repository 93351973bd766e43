# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The whole list C(pve_guests): its entries, and what they have to do with each other."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from ...module_utils.core.findings import Finding, Invalid, expected
from ...module_utils.definitions.kinds import option_name
from ..inventory.guest_keys import KINDS, VARIABLE, unknown
from .entry import Entry, read_defaults, read_entry
from .module_options import Item
from .site import Site
from .systems import System, join
from .templates import Templates
from .vmids import MissingVmid, proposals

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

    def use_file_backups(self, jobs: Sequence[Mapping[str, Any]]) -> None:
        """Tell each guest the jobs of C(pve_backup_files) that run in it."""
        for system in self.systems:
            if not system.item.get("template"):
                system.file_backups = [job["name"] for job in jobs if system.entry.name in (job.get("guests") or ())]

    def unused(self) -> Iterator[Finding]:
        """Warn of the keys that have no effect."""
        for system in self.systems:
            for finding in system.unused():
                yield finding.inside(f"{VARIABLE}[{system.entry.name}]")

    def written_as(self) -> dict[str, dict[str, str]]:
        """Return the option C(written_as) of the modules."""
        return {system.entry.key: system.written_as() for system in self.systems}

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
    free = proposals([*guests, *site.others])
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
        except MissingVmid:
            hint = f"Add vmid: {next(free)}, which is free in the inventory, or choose a rule with pve_guest_vmid"
            result.findings.append(Finding(f"{place}.vmid", "required", hint))
            continue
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
    return {option_name(str(key)): value for key, value in guest.items() if str(key) not in keys}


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
    """Replace the name of a listed source with its VMID. The module looks for any other name in the cluster."""
    for items in result.items.values():
        numbers: dict[str, list[int]] = {}
        for item in items:
            if item.get("state") != "absent":
                numbers.setdefault(str(item["name"]), []).append(int(item["vmid"]))
        for item in (one for one in items if "clone" in one):
            source = str(item["clone"])
            found = numbers.get(source, [])
            if found:
                item["clone"] = found[-1]
            elif source.isdecimal():
                item["clone"] = int(source)
            if len(found) > 1:
                problem = f"{len(found)} guests have the name {source}, and {found[-1]} is used"
                result.findings.append(
                    Finding(f"{VARIABLE}[{item['name']}].clone", problem, "Set a VMID", warning=True)
                )
