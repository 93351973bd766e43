# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Firewall options, rules and their references, and whether an enabled firewall would lock anyone out."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ....module_utils.core.findings import Finding, did_you_mean
from ....module_utils.firewall import reachability
from ....module_utils.firewall.reachability import MANAGED, SSH, means
from ....module_utils.firewall.rules import MACROS, Rule, read_rule
from ...common.findings import Place
from ...common.switches import read_switch
from ...inventory.inventory import Host, Inventory

STATE = "pve_firewall_state"
OPTIONS, NODE_OPTIONS = "pve_firewall_options", "pve_firewall_node_options"
RULES_OF_CLUSTER, RULES_OF_NODE = "pve_firewall_rules", "pve_firewall_node_rules"
LOCAL, LOCKOUT = "pve_firewall_local_network_suffices", "pve_firewall_allow_lockout"


def macros(inventory: Inventory) -> Iterator[Finding]:
    """A newer release may know more of them."""
    for host in inventory:
        for place, rule in _everywhere(host):
            if (name := rule.get("macro")) and name not in MACROS:
                yield place.inside("macro").finding(f"no macro `{name}`{did_you_mean(name, MACROS)}", warning=True)


def _readable(rows: Any) -> Iterator[tuple[int, Rule]]:
    for index, row in enumerate(rows if isinstance(rows, Sequence) and not isinstance(rows, str) else ()):
        try:
            yield index, read_rule(row)
        except (AttributeError, ValueError):
            # reported by another rule
            continue


def _rows(host: Host, variable: str) -> list[Mapping[str, Any]]:
    return [row for row in host.get(variable, ()) if isinstance(row, Mapping)]


def _in_groups(host: Host) -> Iterator[tuple[Place, Rule]]:
    for row in _rows(host, "pve_firewall_groups"):
        place = Place(host.name, f"pve_firewall_groups[{row.get('group')}]").inside("rules")
        for index, rule in _readable(row.get("rules")):
            yield place.item(index), rule


def _everywhere(host: Host) -> Iterator[tuple[Place, Rule]]:
    for variable in (RULES_OF_CLUSTER, RULES_OF_NODE):
        for index, rule in _readable(host.get(variable)):
            yield host.place(variable).item(index), rule
    yield from _in_groups(host)
    of_guests = [(f"pve_guest_firewalls[{row.get('vmid')}]", row) for row in _rows(host, "pve_guest_firewalls")]
    of_guests += [(f"pve_guests[{row.get('name')}].firewall", row.get("firewall")) for row in _rows(host, "pve_guests")]
    for path, firewall in of_guests:
        for index, rule in _readable(firewall.get("rules") if isinstance(firewall, Mapping) else None):
            yield Place(host.name, path).inside("rules").item(index), rule


def lockout(inventory: Inventory) -> Iterator[Finding]:
    """An enabled firewall accepts SSH and the API."""
    for host in inventory:
        given = host.get(OPTIONS)
        if not isinstance(given, Mapping) or not read_switch(given.get("enable")) or OPTIONS in host.broken:
            continue
        if str(given.get("policy_in") or "DROP") == "ACCEPT":
            continue
        place = host.place(OPTIONS).inside("enable")
        accepting = list(_accepting(host))
        missing = reachability.closed(accepting)
        if missing and not (host.get(LOCAL) or host.get(LOCKOUT) or _managed(host)):
            yield place.finding(
                f"no rule accepts TCP {' or '.join(map(str, missing))}, so you would lock yourself out",
                "Add a rule, members of the IP set management or the alias local_network."
                f" If all clients are in the nodes' own network, set {LOCAL}",
            )
        elif SSH in missing and not host.get(LOCKOUT):
            yield from _another_port(host, place, accepting)


def _another_port(host: Host, place: Place, accepting: Sequence[Rule]) -> Iterator[Finding]:
    """By default Proxmox accepts port 22 only. Another one may be forwarded to it, which the modules see on the node."""
    port = str(host.connection.get("ansible_port") or SSH)
    if port.isdecimal() and int(port) not in MANAGED and not any(means(rule, int(port)) for rule in accepting):
        yield place.finding(
            f"no rule accepts TCP {port} (ansible_port)",
            f"The IP set management and the nodes' own network only reach port {SSH}",
            warning=True,
        )


def _managed(host: Host) -> bool:
    return reachability.managed(_rows(host, "pve_firewall_ipsets"), _rows(host, "pve_firewall_aliases"))


def _accepting(host: Host) -> Iterator[Rule]:
    """Rules that accept incoming traffic, including those of security groups in use."""
    groups = {
        str(row.get("group")): [rule for _index, rule in _readable(row.get("rules"))]
        for row in _rows(host, "pve_firewall_groups")
    }
    listed = (rule for variable in (RULES_OF_NODE, RULES_OF_CLUSTER) for _index, rule in _readable(host.get(variable)))
    return reachability.accepting(listed, groups)


RULES = (macros, lockout)
