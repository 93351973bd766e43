# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The design of corosync's links: what they depend on, and which other traffic they meet (pve-docs, pvecm.adoc)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ....module_utils.ceph import conf as ceph_conf
from ....module_utils.core.findings import Finding
from ....module_utils.datacenter.datacenter import DatacenterOptions
from ....module_utils.interfaces import stack, terms
from ...common.findings import listed
from ...common.ip import address, network
from ...inventory.design import design_warning
from ...inventory.inventory import Host, Inventory
from ...inventory.resources import readable
from ...network import ceph_networks
from ...network.rules import addresses, networks
from ...network.rules.addresses import INTERFACES, LINKS

OPTIONS = "pve_datacenter_options"
MIGRATION = f"{OPTIONS}.migration.network"
# What corosync gives a link without a priority
_PRIORITY = 1
_FENCES = "can delay corosync until HA fences nodes"


@dataclass(frozen=True)
class Way:
    """How a host sends some traffic. C(networks) and C(uplinks), its bonds and NICs, are empty if unknown."""

    ips: frozenset[Any]
    networks: frozenset[Any]
    uplinks: frozenset[str]

    def shared_with(self, other: Way) -> str:
        """Return what both use, in words. Empty if nothing."""
        if self.ips & other.ips or self.networks & other.networks:
            return "its network"
        return "a bond or NIC" if self.uplinks & other.uplinks else ""


class Wiring:
    """The ways of one host, as far as the inventory tells. C(links): by number, the preferred one first."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self._uses = list(addresses.uses(host))
        self._outlines = {one["name"]: one for one in stack.of_config(addresses.interfaces(host))}
        self.main = self._from([use.ip for use in addresses.main_use(host)])
        given = [link for _place, link in host.items(LINKS)]
        given.sort(
            key=lambda link: (-(_PRIORITY if link.get("priority") is None else link["priority"]), link["number"])
        )
        self.links = {link["number"]: self._from([address(link["address"])]) for link in given} or {0: self.main}
        self.ceph = [self._into(net) for net in _ceph_networks(host)]
        chosen = _migration_network(host)
        self.migration = self.main if chosen is None else self._into(chosen)

    def only_uplink(self) -> str:
        """Return the bond or NIC that all links depend on, if there is one."""
        first, *others = (way.uplinks for way in self.links.values())
        return min(first) if len(first) == 1 and all(one == first for one in others) else ""

    def is_bond(self, name: str) -> bool:
        return stack.is_bond(name, self._outlines)

    def has_one_nic(self) -> bool:
        """Whether nothing in the inventory suggests another way out of this host."""
        uplinks = {uplink for name in self._outlines for uplink in stack.uplinks(name, self._outlines)}
        uses_dhcp = any("dhcp" in (one.get("method"), one.get("method6")) for one in addresses.interfaces(self.host))
        if not self.main.uplinks and not uses_dhcp:
            uplinks.add("the unlisted NIC of the main address")
        if len(uplinks) > 1 or any(map(self.is_bond, uplinks)):
            return False
        return all(way.shared_with(self.main) for way in (*self.links.values(), *self.ceph, self.migration))

    def _from(self, ips: list[Any]) -> Way:
        own = [use for use in self._uses if use.interface is not None and use.ip in ips]
        known = [*(use.net.cidr for use in own), *(one.net for one in self.host.networks.values())]
        names = [str(use.interface["name"]) for use in own if use.interface is not None]
        return Way(
            frozenset(ips),
            frozenset(net for net in known if any(ip is not None and ip in net for ip in ips)),
            frozenset(uplink for name in names for uplink in stack.uplinks(name, self._outlines)),
        )

    def _into(self, net: Any) -> Way:
        """C(net) may also be one address of another machine."""
        inside = [use.ip for use in self._uses if use.ip in net]
        around = [use.ip for use in self._uses if any(net in one for one in self._from([use.ip]).networks)]
        return self._from(inside or around)


def _ceph_networks(host: Host) -> list[Any]:
    """Those of the cluster's own Ceph, and the monitors of an external one."""
    texts: list[str | None] = []
    for variable, purpose in (ceph_networks.PUBLIC, ceph_networks.CLUSTER) if host.get("pve_ceph_mons") else ():
        texts.append(ceph_networks.chosen(host.get(variable), host.get(networks.VARIABLE, {}), purpose))
    for variable in ("pve_ceph_external", "pve_storage_definitions"):
        for _place, storage in host.items(variable):
            for monitor in ceph_conf.addresses(" ".join(terms.name_list(storage.get("monhost")))):
                texts.append(f"{monitor}/{128 if ':' in monitor else 32}")
    return [net.cidr for net in map(network, filter(None, texts)) if net is not None]


def _migration_network(host: Host) -> Any:
    """None if migrations use the main addresses."""
    options: Mapping[str, Any] = next(iter(readable(host, DatacenterOptions()).values()), {})
    net = network((options.get("migration") or {}).get("network"))
    return None if net is None else net.cidr


def _has_valid_options(host: Host) -> bool:
    return OPTIONS not in host.broken and (not host.get(OPTIONS) or bool(readable(host, DatacenterOptions())))


def _uses_ha(host: Host) -> bool:
    return any(guest.get("state") != "ignored" for _place, guest in host.items("pve_ha_guests"))


def links(inventory: Inventory) -> Iterator[Finding]:
    """Only with HA, because without it, no node is fenced. No text has what may differ between the hosts."""
    if len(inventory) < 2 or not any(map(_uses_ha, inventory)):
        return
    readable_hosts = [host for host in inventory if not {LINKS, INTERFACES} & host.broken and _has_valid_options(host)]
    wirings = [Wiring(host) for host in readable_hosts]
    bonds = sorted({one.only_uplink() for one in wirings if one.is_bond(one.only_uplink())})
    for wiring in wirings:
        if wiring.has_one_nic():
            yield _one_nic(wiring)
        else:
            yield from _one_uplink(wiring, bonds)
            yield from _busy_link(wiring)


def _one_nic(wiring: Wiring) -> Finding:
    traffic = "Ceph and migrations" if wiring.ceph else "migrations"
    problem = f"corosync shares the only NIC with {traffic}, which can delay it until HA fences nodes"
    hint = "Add a NIC, and give it to the preferred link alone"
    return design_warning("corosync-one-nic", wiring.host.place(LINKS), problem, hint)


def _one_uplink(wiring: Wiring, bonds: list[str]) -> Iterator[Finding]:
    uplink = wiring.only_uplink()
    if wiring.is_bond(uplink):
        problem = (
            f"all links of corosync use one bond ({listed(bonds)}), so HA can fence nodes if it stops passing traffic"
        )
    elif uplink and len(wiring.links) > 1:
        problem = "all links of corosync use the same NIC, so they fail together, and HA fences the node"
    else:
        return
    yield design_warning("corosync-one-uplink", wiring.host.place(LINKS), problem, "Add a link on a NIC of its own")


def _busy_link(wiring: Wiring) -> Iterator[Finding]:
    (number, preferred), *_fallbacks = wiring.links.items()
    place, start = wiring.host.place(LINKS), f"corosync's preferred link {number} shares"
    if shared := next(filter(None, map(preferred.shared_with, wiring.ceph)), ""):
        problem = f"{start} {shared} with Ceph, whose recovery {_FENCES}"
        hint = "Give the highest priority to a link on a NIC of its own, and keep this one as a fallback"
        yield design_warning("corosync-beside-ceph", place, problem, hint)
    if shared := preferred.shared_with(wiring.migration):
        problem = f"{start} {shared} with migrations, which {_FENCES}"
        hint = f"Set {MIGRATION} to a network on other NICs, or prefer a link on a NIC of its own"
        yield design_warning("corosync-beside-migration", place, problem, hint)


def migration_purpose(inventory: Inventory) -> Iterator[Finding]:
    """The purpose sets nothing, because that would change existing clusters."""
    for host in inventory if len(inventory) > 1 else ():
        meant = [one for one in host.networks.values() if "migration" in one.purposes]
        if not meant or not _has_valid_options(host):
            continue
        chosen = _migration_network(host)
        if chosen is None:
            agrees = any(use.ip in one.net for use in addresses.main_use(host) for one in meant)
            actual = "without this option, migrations use the nodes' main addresses"
        else:
            agrees = any(chosen in one.net or one.net in chosen for one in meant)
            actual = f"migrations use {chosen}"
        if not agrees:
            problem = f"{actual}, although {networks.VARIABLE} gives the purpose migration to {listed(meant)}"
            hint = f"Set migration: {{type: secure, network: {meant[0].net}}}, or remove the purpose"
            yield design_warning("migration-purpose", host.place(MIGRATION), problem, hint)


RULES = (links, migration_purpose)
