# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster: its name, its nodes, its corosync links and votes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils.core import identifiers
from ....module_utils.core.findings import Finding
from ....module_utils.interfaces.terms import name_list
from ...ceph.rules import ceph
from ...common.findings import Place, listed, missing_reference, show
from ...common.ip import address
from ...inventory import resources
from ...inventory.design import design_warning
from ...inventory.inventory import Host, Inventory
from ...network.rules import addresses
from ...network.rules.addresses import LINKS, Use

# PVE/Corosync.pm, corosync.conf(5): link0 to link7, priority in 8 bits
NUMBERS = range(8)
PRIORITIES = range(256)
# More nodes need tuned corosync timeouts (pve-docs, pvecm.adoc)
MANY = 32
# Variables of the cluster, not of a node
COMMON = (
    "pve_cluster_name",
    "pve_cluster_join",
    "pve_cluster_first_node",
    "pve_cluster_members",
    "pve_networks",
    "pve_backup_storages",
    "pve_backup_window",
    "pve_certificate_allow_remove",
    "pve_firewall_local_network_suffices",
    "pve_firewall_allow_lockout",
    "pve_firewall_allow_disconnect",
    "pve_firewall_feature_rules",
    "pve_ha_placement",
    "pve_ha_shutdown_policy",
    "pve_sdn_apply_pending",
    "pve_storage_shared",
    *ceph.COMMON,
    *resources.COMMON,
)


def names(inventory: Inventory) -> Iterator[Finding]:
    """Valid node names."""
    for host in inventory:
        name = host.get("pve_host_name")
        if name is None:
            continue
        place = host.place("pve_host_name")
        hint = "" if "pve_host_name" in host.given else "Set pve_host_name, or rename the host in the inventory"
        if not identifiers.NODE.fullmatch(name):
            yield place.wrong(identifiers.NODE_MEANING, name, hint)
        elif name.isdecimal():
            yield place.finding(f"'{name}' has no letter and can be mistaken for an IP address", hint)
        elif name.lower() == "localhost":
            yield place.finding(f"'{name}' is reserved", hint)
        domain = host.get("pve_host_domain", "")
        if domain and not all(identifiers.NODE.fullmatch(label) for label in domain.split(".")):
            yield host.place("pve_host_domain").wrong("a domain such as example.org", domain)


def unique(inventory: Inventory) -> Iterator[Finding]:
    """A SAN also takes two nodes with one name for the same."""
    for variable in ("pve_host_name", "pve_host_iscsi_initiator"):
        owners: dict[str, list[str]] = {}
        for host in inventory:
            if name := host.get(variable):
                owners.setdefault(name.lower(), []).append(host.name)
        for name, hosts in owners.items():
            for host in hosts if len(hosts) > 1 else ():
                others = listed(other for other in hosts if other != host)
                yield Place(host, variable).finding(f"'{name}' is also used by {others}")


def subscription_keys(inventory: Inventory) -> Iterator[Finding]:
    for variable in ("pve_host_subscription_key", "pbs_server_subscription_key"):
        owners: dict[str, list[Host]] = {}
        for host in inventory if variable.startswith("pve_") else inventory.servers.values():
            if key := host.get(variable):
                owners.setdefault(str(key).strip(), []).append(host)
        for host in (host for hosts in owners.values() if len(hosts) > 1 for host in hosts):
            problem = "several hosts have the same key, but a key is only valid for one server"
            hint = "Give each host its own key in host_vars"
            yield design_warning("subscription-key-shared", host.place(variable), problem, hint)


def cluster_name(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        name = host.get("pve_cluster_name")
        if name is not None and not identifiers.CLUSTER.fullmatch(name):
            yield host.place("pve_cluster_name").wrong(identifiers.CLUSTER_MEANING, name)
        for variable in ("pve_host_cluster_name", "pve_verify_cluster_name"):
            if name and variable in host.given and host.get(variable) not in (None, name):
                yield host.place(variable).wrong(f"'{name}' as in pve_cluster_name", host.get(variable))


def standalone(inventory: Inventory) -> Iterator[Finding]:
    """Without a name, there is no cluster. Storages, users and guests would reach only one of several nodes."""
    for host in inventory:
        if (
            host.get("pve_cluster_name") is not None
            or "pve_cluster_name" in host.broken
            or "pve_cluster" in host.skipped
        ):
            continue
        place = host.place("pve_cluster_name")
        if len(inventory) > 1:
            yield place.finding("required for more than one node", "Give each standalone node its own inventory")
        elif given := [variable for variable in (LINKS, "pve_cluster_qdevice") if host.get(variable)]:
            yield place.finding(f"required with {listed(given)}")


def common(inventory: Inventory) -> Iterator[Finding]:
    """Variables of the cluster have the same value on all hosts."""
    for variable in COMMON:
        known = [host for host in inventory if variable not in host.broken]
        # defaults may differ, as they may contain the hosts of the play
        if not any(variable in host.given for host in known):
            continue
        if len({id(host.get(variable)) for host in known}) == 1:
            continue
        like = inventory.hosts[_usual({host.name: _key(host.get(variable)) for host in known})]
        for host in known:
            value = host.get(variable)
            if _key(value) != _key(like.get(variable)):
                place, usual = host.place(variable), like.get(variable)
                hint = "It must be the same on all nodes"
                if any(one is None or isinstance(one, (dict, list)) for one in (value, usual)):
                    yield place.finding(f"differs from {like.name}", hint)
                else:
                    yield place.wrong(f"{show(usual, secret=place.secret)} as on {like.name}", value, hint)


def _usual(values: Mapping[Any, Any]) -> Any:
    """The first host with the most frequent value."""
    usual = Counter(values.values()).most_common(1)[0][0]
    return next(one for one, value in values.items() if value == usual)


def _key(value: Any) -> str:
    return repr(sorted(value.items(), key=str)) if isinstance(value, dict) else repr(value)


def members(inventory: Inventory) -> Iterator[Finding]:
    """Lists of hosts that the inventory overrides."""
    for host in inventory if len(inventory) > 1 else ():
        for variable in ("pve_cluster_members", "pve_verify_members", "pve_preflight_members", "pve_preflight_rack"):
            for index, name in enumerate(host.get(variable, ()) if variable in host.given else ()):
                if name is not None and name not in inventory.hosts:
                    place = host.place(variable).item(index)
                    yield missing_reference(place, "host", name, inventory.hosts, scope=f"in {inventory.pattern}")


def password(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        if host.get("pve_cluster_join") != "password" or "pve_cluster_root_password" in host.broken:
            continue
        if not host.get("pve_cluster_root_password"):
            yield host.place("pve_cluster_root_password").finding(
                "required because pve_cluster_join is 'password'", "Set it to root's password on the cluster members"
            )


def links(inventory: Inventory) -> Iterator[Finding]:
    """The corosync links of each host."""
    for host in inventory:
        numbers: dict[int, Place] = {}
        owners: dict[Any, int] = {}
        for place, link in host.items(LINKS):
            number, ip = link["number"], address(link["address"])
            if number not in NUMBERS:
                yield place.inside("number").wrong(f"0 to {NUMBERS.stop - 1}", number)
            elif number in numbers:
                yield place.inside("number").finding(f"link {number} is listed twice")
            numbers.setdefault(number, place)
            if link.get("priority") is not None and link["priority"] not in PRIORITIES:
                yield place.inside("priority").wrong(f"0 to {PRIORITIES.stop - 1}", link["priority"])
            yield from _link_address(place.inside("address"), link["address"], ip)
            if ip is not None and owners.setdefault(ip, number) != number:
                yield place.inside("address").finding(f"{ip} is already the address of link {owners[ip]}")


def _link_address(place: Place, text: Any, ip: Any) -> Iterator[Finding]:
    if ip is None:
        yield place.wrong("an IP address", text)
    elif ip.is_loopback() or ip.is_multicast() or int(ip) == 0:
        yield place.finding(f"other nodes cannot reach {ip}")


def link_numbers(inventory: Inventory) -> Iterator[Finding]:
    """All nodes have the same links."""
    known = {
        host.name: tuple(sorted({link["number"] for _place, link in host.items(LINKS)}))
        for host in inventory
        if LINKS not in host.broken
    }
    if len(set(known.values())) < 2:
        return
    usual = Counter(known.values()).most_common(1)[0][0]
    like = listed(name for name, numbers in known.items() if numbers == usual)
    for name, numbers in known.items():
        if numbers != usual:
            yield Place(name, LINKS).finding(f"expected {_numbered(usual)} as on {like}, found {_numbered(numbers)}")


def _numbered(links: tuple[int, ...]) -> str:
    return f"link{'s' if len(links) > 1 else ''} {listed(links)}" if links else "no links"


def link_networks(inventory: Inventory) -> Iterator[Finding]:
    """All addresses of a link are in one network, and each link has its own."""
    homes: dict[int, dict[str, tuple[Use, Any]]] = {}
    for host in inventory:
        own: dict[Any, int] = {}
        for (place, link), use in zip(_readable(host), addresses.link_uses(host), strict=True):
            home = _home(host, use)
            homes.setdefault(link["number"], {})[host.name] = (use, home)
            if home is not None and own.setdefault(home, link["number"]) != link["number"]:
                yield place.inside("address").finding(
                    f"link {own[home]} is in the same network, {home}",
                    "Use a separate network for each link, so that one can fail",
                    warning=True,
                )
    for number, by_host in homes.items():
        like = _usual({name: home for name, (_use, home) in by_host.items()})
        usual = by_host[like][1]
        for use, home in by_host.values():
            if home != usual and None not in (home, usual):
                problem = f"{use.ip} is not in {usual}, the network of link {number} on {like}"
                # corosync also works through routers
                yield use.place.finding(problem, warning=not inventory.hosts[like].networks)


def _readable(host: Host) -> Iterator[tuple[Place, Mapping[str, Any]]]:
    return ((place, link) for place, link in host.items(LINKS) if address(link["address"]) is not None)


def _home(host: Host, use: Use) -> Any:
    """The network of an address, if known: a declared one, or that of the interface."""
    for network in host.networks.values():
        if use.ip in network.net:
            return network.net
    if host.networks:
        return None
    for other in addresses.interface_uses(host):
        if other.ip == use.ip and other.net.size > 1:
            return other.net.cidr
    return None


def assigned_addresses(inventory: Inventory) -> Iterator[Finding]:
    """If the inventory lists the interfaces, one of them has each address of the node."""
    for host in inventory:
        interfaces = addresses.interfaces(host)
        dynamic = any(one.get(method) in ("dhcp", "auto") for one in interfaces for method in ("method", "method6"))
        if not interfaces or dynamic or addresses.INTERFACES in host.broken:
            continue
        texts = (text for one in interfaces for text in name_list(one.get("addresses")))
        owned = {address(text.partition("/")[0]) for text in texts}
        for use in (*addresses.main_use(host), *addresses.link_uses(host)):
            if use.ip not in owned:
                yield use.place.finding(
                    f"no interface in {addresses.INTERFACES} has the address {use.ip}",
                    # the inventory need not list all interfaces
                    warning=host.get("pve_network_state") != "overridden",
                )


def votes(inventory: Inventory) -> Iterator[Finding]:
    """Votes and node IDs."""
    ids: dict[int, str] = {}
    for host in inventory:
        number = host.get("pve_cluster_nodeid")
        if number is not None and ids.setdefault(number, host.name) != host.name:
            place = host.place("pve_cluster_nodeid")
            yield place.finding(f"{number} is already the node ID of {ids[number]}")
    total = sum(host.get("pve_cluster_votes", 1) for host in inventory)
    if len(inventory) < 2 or not any(host.get("pve_cluster_name") for host in inventory):
        return
    first, *_others = inventory
    variable = first.place("pve_cluster_votes")
    device = first.get("pve_cluster_qdevice")
    # an address alone stands for a QDevice that the inventory does not manage
    has_device = device or ("pve_cluster_qdevice_address" in first.given and first.get("pve_cluster_qdevice_address"))
    if device in {host.name for host in inventory}:
        yield first.place("pve_cluster_qdevice").finding(f"{device} is a node of the cluster itself")
    elif total % 2 == 0 and not has_device:
        split = f"without {total // 2} of them, the cluster has no quorum"
        problem = "if one node fails, the other loses quorum" if len(inventory) == 2 and total == 2 else split
        hint = "Add a node, or set pve_cluster_qdevice"
        yield variable.finding(f"{total} votes: {problem}", hint, warning=True)
    if len(inventory) > MANY:
        place = Place(first.name, "pve_hosts")
        problem = f"{len(inventory)} nodes in one cluster"
        yield place.finding(problem, f"Tune the corosync timeouts for more than {MANY} nodes", warning=True)


def qdevice(inventory: Inventory) -> Iterator[Finding]:
    """Ansible installs the server of the QDevice, and Proxmox wants its IP address."""
    for host in inventory:
        name, variable = host.get("pve_cluster_qdevice"), "pve_cluster_qdevice_address"
        if name is None or variable in host.broken:
            continue
        if name not in inventory.everyone:
            yield missing_reference(
                host.place("pve_cluster_qdevice"), "host", name, sorted(inventory.everyone), scope="in the inventory"
            )
        elif address(host.get(variable)) is None:
            yield host.place(variable).wrong("an IP address", host.get(variable), f"Or set ansible_host of {name}")


RULES = (
    names, unique, cluster_name, common, members, password, links, link_numbers, link_networks, assigned_addresses,
    qdevice, votes, standalone, subscription_keys,
)  # fmt: skip
