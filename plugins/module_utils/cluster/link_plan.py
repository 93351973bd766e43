# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plans the versions of corosync.conf that lead to the wanted links. Changes nothing.

A reload adds or removes a link on all nodes at once, and refuses a new address on an existing link (exec/totemconfig.c). Such a
link is removed and added again. Meanwhile, a spare link uses the new addresses, which also proves them before the old ones go.
"""

from __future__ import annotations

import dataclasses
import ipaddress
import re
from collections.abc import Iterator, Mapping

from ..core import wording
from ..core.effects import INTERRUPTS, Change, Declared
from ..core.errors import Refused
from ..core.findings import Finding, listed
from .conf_edit import Edit
from .corosync import Conf
from .plan import Link, link_drift
from .running import resolve

NUMBERS = range(8)
# of link 0, unless it sets mcastport
PORT = 5405


@dataclasses.dataclass(frozen=True)
class ClusterLink:
    """C(addresses) by node name. Without C(priority), the link keeps the one that it has."""

    addresses: dict[str, str]
    priority: int | None = None


# In the lines of a plan
KIND = "cluster_links"
Links = Mapping[int, ClusterLink]


def links_of(conf: Conf) -> dict[int, ClusterLink]:
    return {
        number: ClusterLink({name: node.links[number] for name, node in conf.nodes.items() if number in node.links})
        for number in sorted(conf.links)
    }


def wanted_links(conf: Conf, nodes: Mapping[str, Mapping[int, Link]], variable: str) -> dict[int, ClusterLink]:
    """The links of the cluster from those of each node. Nodes without links ask for nothing. Raises Refused."""
    stated = {name: links for name, links in nodes.items() if links}
    drift = {name: found for name, links in stated.items() if (found := link_drift(name, links, conf))}
    if not drift:
        return links_of(conf)
    if silent := [name for name in conf.nodes if name not in stated]:
        hint = f"A link changes on all nodes at once: set the links of {listed(silent)} too, and run without --limit"
        raise Refused([Finding(variable, "; ".join(found), hint, name) for name, found in drift.items()])
    numbers = sorted({number for links in stated.values() for number in links})
    findings = [finding for number in numbers for finding in _link_findings(conf, number, stated)]
    if conf.transport != "knet":
        findings.append(Finding("", f"corosync cannot change links while it runs with transport {conf.transport}"))
    if findings:
        raise Refused([finding.inside(variable) for finding in findings])
    return {
        number: ClusterLink(
            {name: links[number].address for name, links in stated.items()},
            next((links[number].priority for links in stated.values() if links[number].priority is not None), None),
        )
        for number in numbers
    }


def _link_findings(conf: Conf, number: int, nodes: Mapping[str, Mapping[int, Link]]) -> Iterator[Finding]:
    owners: dict[str, str] = {}
    for name, links in nodes.items():
        if number not in links:
            yield Finding("", f"no address for link {number}, which other nodes have", host=name)
            continue
        address = resolve(links[number].address, conf.ip_version)
        if problem := _unusable(address, conf.ip_version):
            yield Finding("", f"link {number}: {problem}", host=name)
        elif owners.setdefault(address, name) != name:
            yield Finding("", f"link {number}: {address} is also the address of {owners[address]}", host=name)
    if len({":" in address for address in owners}) > 1:
        yield Finding("", f"link {number} mixes IPv4 and IPv6 addresses")
    priorities = {links[number].priority for links in nodes.values() if number in links} - {None}
    if len(priorities) > 1:
        yield Finding("", f"link {number} has one priority for all nodes, found {listed(sorted(map(str, priorities)))}")


def _unusable(address: str, ip_version: str) -> str | None:
    try:
        parsed = ipaddress.ip_address(address)
    except ValueError:
        return f"cannot resolve '{address}'"
    if parsed.is_loopback or parsed.is_multicast or parsed.is_unspecified:
        return f"other nodes cannot reach {address}"
    if str(parsed.version) not in ip_version:
        return f"corosync cannot use {address} while it runs with ip_version {ip_version}"
    return None


def has_addresses(conf: Conf, number: int, link: ClusterLink) -> bool:
    """Whether link C(number) exists with the addresses of C(link), as IP addresses or as names."""
    present = links_of(conf).get(number)
    if present is None or present.addresses.keys() != link.addresses.keys():
        return False
    pairs = ((address, link.addresses[name]) for name, address in present.addresses.items())
    return all(one == other or resolve(one, conf.ip_version) == resolve(other, conf.ip_version) for one, other in pairs)


def changes(conf: Conf, wanted: Links) -> Iterator[Declared]:
    """RV(baremetal.proxmox.cluster_links#module:changes)."""
    for number, link in wanted.items():
        differs = {
            "addresses": not has_addresses(conf, number, link),
            "priority": link.priority not in (None, conf.priorities.get(number, 0)),
        }
        if options := [name for name, found in differs.items() if found]:
            action = "update" if number in conf.links else "create"
            shown = tuple(options) if action == "update" else ()
            change = Change(action, f"{KIND} link {number}", (INTERRUPTS,), new={"set": options}, options=shown)
            yield Declared({"action": action, "item": f"link {number}", "set": options}, change)
    for number in sorted(conf.links - set(wanted)):
        yield wording.item("remove", f"link {number}", [INTERRUPTS], kind=KIND)


def versions(conf: Conf, wanted: Links, original: Conf) -> Iterator[Conf]:
    """Each differs from the one before in one link. C(original) is the configuration before an interrupted change."""
    while following := _next(conf, wanted, original):
        yield (conf := following)


def _next(conf: Conf, wanted: Links, original: Conf) -> Conf | None:
    if missing := sorted(set(wanted) - conf.links):
        link = wanted[missing[0]]
        return Edit(conf).add(missing[0], link.addresses, link.priority, original)
    for number, link in wanted.items():
        if not has_addresses(conf, number, link):
            ports = re.findall(r"mcastport\s*:\s*(\d+)", conf.text)
            free = [one for one in NUMBERS if one not in conf.links and str(PORT + one) not in ports]
            if free and not any(has_addresses(conf, other, link) for other in conf.links):
                return Edit(conf).add(free[0], link.addresses)
            return Edit(conf).remove(number)
        if link.priority is not None and link.priority != conf.priorities.get(number, 0):
            return Edit(conf).prioritize(number, link.priority)
    surplus = conf.links - set(wanted)
    return Edit(conf).remove(min(surplus)) if surplus else None
