# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Addresses of hosts: unique, in a declared network, with its prefix and MTU; and the interfaces that have them."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ....module_utils.core.findings import Finding
from ....module_utils.interfaces import stack, terms
from ....module_utils.network.interfaces.address_checks import warn_of_empty_prefix
from ....module_utils.network.interfaces.checks import check_interfaces
from ....module_utils.network.interfaces.mtu import effective
from ....module_utils.network.interfaces.removal import check_removals
from ....module_utils.network.options import INTERFACE
from ...common.findings import Place, listed, missing_reference
from ...common.ip import address, network, reserved
from ...inventory.inventory import Host, Inventory
from ...inventory.specs import Checker
from .networks import VARIABLE, Network

INTERFACES = "pve_network_interfaces"
LINKS = "pve_cluster_links"


@dataclass(frozen=True)
class Use:
    """An address of a host, and its place in the inventory. C(net) is its network if the prefix is given."""

    place: Place
    ip: Any
    net: Any = None
    interface: Mapping[str, Any] | None = None


def interfaces(host: Host) -> list[Mapping[str, Any]]:
    """The interfaces that have a name, in the order of the inventory."""
    return [item for item in host.get(INTERFACES, ()) if isinstance(item, Mapping) and item.get("name")]


def absent_interfaces(host: Host, variable: str) -> dict[str, Mapping[str, Any]]:
    return {str(item["name"]): item for item in host.absent.get(variable, {}).values()}


def interface_place(host: Host, interface: Mapping[str, Any], key: str) -> Place:
    return Place(host.name, f"{INTERFACES}[{interface['name']}].{key}")


def missing_bridge(inventory: Inventory, place: Place, name: str) -> Iterator[Finding]:
    """A warning, because the inventory need not list all interfaces. The installer of Proxmox VE creates vmbr0."""
    known = inventory.once("bridges", (), lambda: _bridges(inventory))
    if all(name in absent_interfaces(host, INTERFACES) for host in inventory):
        yield place.finding(f"needs the bridge `{name}`, which has state: absent", "Use another bridge")
    elif known and name != "vmbr0" and name not in known:
        yield missing_reference(place, "bridge", name, sorted(known), unlisted=INTERFACES)


def _bridges(inventory: Inventory) -> set[str]:
    """Empty if the inventory lists no interfaces."""
    known = {str(one["name"]) for host in inventory for one in interfaces(host)}
    vnets = {str(one.get("vnet")) for host in inventory for one in host.get("pve_sdn_vnets", ()) if one}
    return known and known | vnets


def main_place(host: Host) -> Place:
    """Where the main address comes from: its own variable, or the default of the role."""
    own = "pve_host_address" in host.given or not host.connection.get("ansible_host")
    return host.place("pve_host_address" if own else "ansible_host")


def main_use(host: Host) -> Iterator[Use]:
    ip = address(host.get("pve_host_address"))
    if ip is not None:
        yield Use(main_place(host), ip)


def link_uses(host: Host) -> Iterator[Use]:
    for place, link in host.items(LINKS):
        ip = address(link["address"])
        if ip is not None:
            yield Use(place.inside("address"), ip)


def interface_uses(host: Host) -> Iterator[Use]:
    for interface in interfaces(host):
        for text in terms.name_list(interface.get("addresses")):
            net = network(text)
            if net is not None:
                yield Use(interface_place(host, interface, "addresses"), net.ip, net, interface)


def uses(host: Host) -> Iterator[Use]:
    yield from main_use(host)
    yield from link_uses(host)
    yield from interface_uses(host)


def main_address(inventory: Inventory) -> Iterator[Finding]:
    """The address that the node name resolves to."""
    for host in inventory:
        text = host.get("pve_host_address")
        if text is None:
            continue
        ip, place = address(text), main_place(host)
        if ip is None:
            hint = "Set ansible_host or pve_host_address" if "pve_host_address" not in host.given else ""
            yield place.wrong("an IP address", text, hint)
        elif str(ip) != text:
            yield place.wrong(f"the canonical form '{ip}'", text)
        elif unreachable(ip):
            yield place.finding(f"other nodes cannot reach {ip}")


def unreachable(ip: Any) -> bool:
    return ip.is_ipv4_mapped() or ip.is_loopback() or ip.is_multicast() or ip.is_link_local() or int(ip) == 0


def duplicates(inventory: Inventory) -> Iterator[Finding]:
    """In each VRF, an address belongs to one host."""
    owners: dict[Any, dict[str, Place]] = {}
    for host in inventory:
        for use in uses(host):
            if not use.ip.is_link_local() and not _isolated(host, use):
                owners.setdefault((_vrf(host, use.interface), use.ip), {}).setdefault(host.name, use.place)
    for (_table, ip), places in owners.items():
        for name, place in places.items():
            others = [other for other in places if other != name]
            if others:
                yield place.finding(f"{ip} is also assigned to {listed(others)}")
    yield from _shared_targets(inventory, {ip for table, ip in owners if not table})


def _vrf(host: Host, interface: Mapping[str, Any] | None) -> str:
    return terms.vrf_of(interface, {str(one["name"]): one for one in interfaces(host)}) if interface else ""


def _shared_targets(inventory: Inventory, owners: Collection[Any]) -> Iterator[Finding]:
    """Two inventory names of one host: the same C(ansible_host), whether address or name, on the same port."""
    targets: dict[tuple[str, Any], list[str]] = {}
    for host in inventory:
        target = host.connection.get("ansible_host")
        if target and address(target) not in owners:
            targets.setdefault((str(target), host.connection.get("ansible_port")), []).append(host.name)
    for (target, _port), names in targets.items():
        for name in names if len(names) > 1 else ():
            others = listed(other for other in names if other != name)
            yield Place(name, "ansible_host").finding(f"'{target}' is also the address of {others}")


def in_networks(inventory: Inventory) -> Iterator[Finding]:
    """Each address is a host address of a declared network and has its prefix."""
    for host in inventory:
        # addresses in an invalid network have no home
        complete = len(host.networks) == len(host.get(VARIABLE, ()))
        management = [one for one in host.networks.values() if "management" in one.purposes]
        alone = {use.ip for use in interface_uses(host) if _has_full_prefix(use)}
        for use in uses(host):
            main = not use.place.path.startswith((INTERFACES, LINKS))
            candidates = [one for one in host.networks.values() if one.net.version == use.ip.version]
            if main and any(one.net.version == use.ip.version for one in management):
                candidates = [one for one in management if one.net.version == use.ip.version]
            known = any(use.ip in one.net for one in candidates)
            private = unreachable(use.ip) or use.ip in alone or _isolated(host, use) or _vrf(host, use.interface)
            if candidates and (complete or known) and not private:
                yield from _in_network(use, candidates)


def _has_full_prefix(use: Use) -> bool:
    """An address with a full prefix is in no network, such as the loopback address of a router."""
    return use.net is not None and use.net.prefixlen == (32 if use.net.version == 4 else 128)


def _isolated(host: Host, use: Use) -> bool:
    """On a bridge without ports, as for guests behind NAT, and in no declared network: every host may have it."""
    return _without_ports(host, use) and not any(use.ip in one.net for one in host.networks.values())


def _without_ports(host: Host, use: Use) -> bool:
    by_name = {str(one["name"]): one for one in interfaces(host)}
    return use.interface is not None and terms.isolated(use.interface, by_name)


def _in_network(use: Use, candidates: list[Network]) -> Iterator[Finding]:
    home = next((one for one in candidates if use.ip in one.net), None)
    if home is None:
        *others, last = map(str, candidates)
        yield use.place.finding(f"{use.ip} is not in {f'{listed(others)} or {last}' if others else last}")
    elif use.net is not None and use.net.prefixlen != home.net.prefixlen:
        expected = f"{use.ip}/{home.net.prefixlen} as in {VARIABLE}.{home.name}"
        yield use.place.finding(f"expected {expected}, found {use.net}")
    elif (what := reserved(use.ip, home.net)) and (use.net is None or use.net.version == 6):
        yield use.place.finding(f"{use.ip} is {what} of {home}, not a host address")


def gateways(inventory: Inventory) -> Iterator[Finding]:
    """A gateway is a router, not one of the hosts; an interface has the gateway of its network.

    On a bridge without ports, the host is the router of its guests.
    """
    owners = {
        use.ip: use
        for host in inventory
        for use in uses(host)
        if not (_without_ports(host, use) or _vrf(host, use.interface))
    }
    for host in inventory:
        for name, home in host.networks.items():
            if home.gateway in owners and not home.gateway.is_link_local():
                place = host.place(VARIABLE).inside(name).inside("gateway")
                yield _machine(place, home.gateway, owners[home.gateway])
        for interface in interfaces(host):
            for key in ("gateway", "gateway6"):
                ip = address(interface.get(key))
                if ip is not None and not ip.is_link_local() and not _vrf(host, interface):
                    yield from _gateway(host, interface_place(host, interface, key), ip, owners)


def _machine(place: Place, ip: Any, use: Use) -> Finding:
    return place.finding(f"{ip} belongs to {use.place.host} ({use.place.path}), not to a router")


def _gateway(host: Host, place: Place, ip: Any, owners: Mapping[Any, Use]) -> Iterator[Finding]:
    home = next((one for one in host.networks.values() if ip in one.net), None)
    if ip in owners and owners[ip].place.host != host.name:
        yield _machine(place, ip, owners[ip])
    elif home is not None and home.gateway is not None and home.gateway != ip:
        yield place.finding(f"expected {home.gateway} as in {VARIABLE}.{home.name}.gateway, found {ip}")


def mtus(inventory: Inventory) -> Iterator[Finding]:
    """An interface has the MTU, and a VLAN interface the tag, that its network declares."""
    for host in inventory:
        by_name = {str(interface["name"]): interface for interface in interfaces(host)}
        for use in interface_uses(host):
            home = next((one for one in host.networks.values() if use.ip in one.net), None)
            if home is None or use.interface is None:
                continue
            mtu = effective(use.interface, by_name)
            if None not in (mtu, home.mtu) and mtu != home.mtu:
                expected = f"{home.mtu} as in {VARIABLE}.{home.name}.mtu"
                yield interface_place(host, use.interface, "mtu").wrong(expected, mtu)
            tag = terms.vlan_id(use.interface) if terms.type_of(use.interface) == "vlan" else None
            if home.vlan is not None and tag is not None and str(tag) != str(home.vlan):
                expected = f"{home.vlan} as in {VARIABLE}.{home.name}.vlan"
                yield interface_place(host, use.interface, "vlan_id").wrong(expected, tag)


def macs(inventory: Inventory) -> Iterator[Finding]:
    """A MAC address belongs to one host."""
    seen: dict[str, str] = {}
    for host in inventory:
        for interface in interfaces(host):
            match = interface.get("match")
            given = {
                "match.mac": match.get("mac") if isinstance(match, Mapping) else None,
                "hwaddress": interface.get("hwaddress"),
            }
            for option, value in given.items():
                mac = str(value or "").lower()
                if mac and seen.setdefault(mac, host.name) != host.name:
                    yield interface_place(host, interface, option).finding(f"{mac} is already used by {seen[mac]}")


def interface_lists(inventory: Inventory) -> Iterator[Finding]:
    """The interfaces of each host, as its network module checks them."""
    for host in inventory:
        yield from interface_list(host, INTERFACES, "pve_network_state")


def interface_list(host: Host, variable: str, state: str) -> Iterator[Finding]:
    config = host.get(variable)
    # interfaces that refer to an invalid one would look wrong as well
    if config and None not in config:
        found = check_interfaces(list(map(_plain, config)), partial=host.get(state) != "overridden")
        findings = [one.inside(variable) for one in found]
        yield from (replace(finding, host=host.name) for finding in findings)
        yield from _types(host, variable, config, {finding.path for finding in findings})
        for item in config:
            for finding in warn_of_empty_prefix(_plain(item)):
                yield replace(finding.inside(f"{variable}[{item.get('name')}]"), host=host.name)
    if variable in host.absent:
        yield from (replace(one.inside(variable), host=host.name) for one in _removals(host, variable, state))


def _removals(host: Host, variable: str, state: str) -> Iterator[Finding]:
    staying = [_plain(item) for _place, item in host.items(variable)]
    absent = absent_interfaces(host, variable)
    yield from check_removals(staying, absent)
    if not staying and host.get(state) == "overridden":
        yield Finding("", "only has absent items, so overridden would leave this host without network")
    main = address(host.get("pve_host_address") or host.connection.get("ansible_host"))
    if main is not None and not any(_has(item, main) for item in staying):
        for name in (name for name, item in absent.items() if _has(item, main)):
            hint = "Give the address to another interface"
            yield Finding(f"[{name}].state", f"cannot remove {main}, the main address of this host", hint)


def _has(item: Mapping[str, Any], ip: Any) -> bool:
    return any(address(text.partition("/")[0]) == ip for text in terms.name_list(item.get("addresses")))


def _plain(item: Mapping[str, Any]) -> dict[str, Any]:
    """With lists and dictionaries as text where text is expected, and without invalid routes: C(_types) reports these."""
    texts = {name for name, option in INTERFACE.items() if option["type"] == "str"}
    plain = {
        key: str(value) if key in texts and isinstance(value, (list, dict)) else value for key, value in item.items()
    }
    wrong = not isinstance(item.get("routes", []), list)
    return plain | ({"routes": []} if wrong else {})


def _types(host: Host, variable: str, config: Sequence[Any], known: Collection[str]) -> Iterator[Finding]:
    """Options of the wrong type, unless C(known) paths have a finding already."""
    checker = Checker()
    for item in config:
        if item.get("name"):
            place = Place(host.name, f"{variable}[{item['name']}]")
            options = {key: value for key, value in item.items() if key in INTERFACE}
            checker.value(place, {"type": "dict", "options": INTERFACE}, options)
    for finding in checker.findings:
        if not any(finding.path == one or finding.path.startswith((f"{one}.", f"{one}[")) for one in known):
            yield finding


def corosync_bonds(inventory: Inventory) -> Iterator[Finding]:
    """Without links, corosync uses the main address."""
    for host in inventory if len(inventory) > 1 else ():
        links = [str(use.ip) for use in list(link_uses(host)) or main_use(host)]
        for name, finding in stack.corosync_bonds(stack.of_config(interfaces(host)), links):
            yield replace(finding, path=f"{INTERFACES}[{name}]", host=host.name, design="corosync-bond-mode")


RULES = (main_address, duplicates, in_networks, gateways, mtus, macs, interface_lists, corosync_bonds)
