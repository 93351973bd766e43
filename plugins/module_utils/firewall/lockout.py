# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Refuses changes of the firewall that would lock out the run itself, or cut running guests off (cutoff.py).

Checked only if the firewall is enabled, or about to be. The addresses that need access are those with an SSH connection to this
node, the run's own among them; with C(api_host), this machine's own address towards it.
"""

from __future__ import annotations

import contextlib
import ipaddress
import re
import socket
import struct
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..core.errors import ApiError, ConnectionLost
from ..core.findings import Finding
from ..definitions.resource import Resource
from ..machine.ssh_session import find_session
from ..view.cluster import ClusterView
from .backends import check_separation
from .cutoff import Dependents
from .members import usable
from .reachability import API, SSH, Firewall, Node, newly_locked_out
from .rules import Rule, read_row, tidy

CLUSTER = "/cluster/firewall"
TABLES = ("/proc/net/tcp", "/proc/net/tcp6")
_ESTABLISHED = "01"


def rules_of(rows: Iterable[Mapping[str, Any]]) -> list[Rule]:
    return [tidy(read_row(row)) for row in rows]


class FirewallResource(Resource):
    """A part of the firewall, which knows what its changes make of the whole."""

    state_variable = "pve_firewall_state"
    options = {
        "allow_lockout": {
            "description": "Apply changes even if they lock out the API client, or an address that is connected to this node"
            " through SSH, or if they keep nodes with nftables from reaching each other.",
            "type": "bool",
            "default": False,
        },
        "allow_disconnect": {
            "description": "Apply changes even if they drop traffic that running guests depend on: VXLAN, routing, DHCP and DNS"
            " of SDN, or Ceph.",
            "type": "bool",
            "default": False,
            "version_added": "0.5.0",
        },
    }

    def after(self, api: Any, firewall: Firewall, changes: Sequence[Any]) -> Firewall:
        """The firewall with these changes."""
        raise NotImplementedError

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        row = api.get(f"{CLUSTER}/options")
        on, policy = int(row.get("enable") or 0) > 0, str(row.get("policy_in") or "DROP")
        earlier = list(api.forecast.firewall) if api.forecast else []
        if api.forecast:
            api.forecast.firewall.append(lambda firewall: self.after(api, firewall, changes))
        outgoing, forwarded = str(row.get("policy_out") or "ACCEPT"), str(row.get("policy_forward") or "ACCEPT")
        settings = Firewall(on, policy, policy_out=outgoing, policy_forward=forwarded)
        outline = self.after(api, settings, changes)
        if not outline.on:
            return
        addresses, ports = (set(), set()) if api.options["allow_lockout"] else needed(api)
        dependents = Dependents(api)
        guards_guests = not api.options["allow_disconnect"] and dependents.needs
        guards_nodes = not api.options["allow_lockout"] and (addresses or outline.policy_out != "ACCEPT")
        if not (guards_nodes or guards_guests):
            return
        before = replace(read(api, on, policy), policy_out=outgoing, policy_forward=forwarded)
        for change in earlier:
            before = change(before)
        yield from newly_locked_out(before, self.after(api, before, changes), addresses, ports)
        if guards_nodes:
            yield from check_separation(before, self.after(api, before, changes))
        if guards_guests:
            yield from dependents.findings(before, self.after(api, before, changes))


def read(api: Any, on: bool, policy: str) -> Firewall:
    groups = {
        row["group"]: rules_of(api.get(f"{CLUSTER}/groups/{row['group']}")) for row in api.get(f"{CLUSTER}/groups")
    }
    ipsets = {row["name"]: usable(api.get(f"{CLUSTER}/ipset/{row['name']}")) for row in api.get(f"{CLUSTER}/ipset")}
    aliases = {str(row["name"]).lower(): row["cidr"] for row in api.get(f"{CLUSTER}/aliases") if "name" in row}
    rules = rules_of(api.get(f"{CLUSTER}/rules"))
    return Firewall(on, policy, rules, groups, ipsets, aliases, list(_nodes(api)))


def _nodes(api: Any) -> Iterable[Node]:
    """Only those that are online."""
    for name, address in ClusterView(api).nodes.addresses.items():
        with contextlib.suppress(ApiError, ConnectionLost):
            interfaces = api.get(f"/nodes/{name}/network")
            options = api.get(f"/nodes/{name}/firewall/options")
            rules = rules_of(api.get(f"/nodes/{name}/firewall/rules"))
            networks = {str(one[key]): one["iface"] for one in interfaces for key in ("cidr", "cidr6") if one.get(key)}
            is_on, nftables = bool(int(options.get("enable", 1))), bool(int(options.get("nftables", 0)))
            yield Node(name, address or None, around(address or None, networks), rules, is_on, networks, nftables)


def around(address: Any, networks: Iterable[str]) -> list[str]:
    found = []
    for text in networks:
        with contextlib.suppress(ValueError):
            network = ipaddress.ip_network(text, strict=False)
            if address and ipaddress.ip_address(address) in network:
                found.append(str(network))
    return found


def with_node(api: Any, firewall: Firewall, **values: Any) -> Firewall:
    """With other values for the node that is asked."""
    name = api.client.node
    return replace(firewall, nodes=[replace(one, **values) if one.name == name else one for one in firewall.nodes])


def gets_nftables(api: Any) -> bool:
    """Return whether an earlier module of this comparison would switch the node that is asked to nftables."""
    if not (api.forecast and api.forecast.firewall):
        return False
    before = after = read(api, False, "DROP")
    for change in api.forecast.firewall:
        after = change(after)
    return any(new.nftables and not old.nftables for old, new in zip(before.nodes, after.nodes, strict=True))


def needed(api: Any) -> tuple[set[str], set[int]]:
    """The addresses that need access to the nodes, and the ports."""
    if api.host:
        own = _own_address(api.host)
        # the firewall does not filter the loopback interface
        return ({own} if own and not ipaddress.ip_address(own).is_loopback else set()), {API}
    port = ssh_port()
    return ssh_peers(port), {port, API}


def _own_address(host: str) -> str | None:
    """This machine's address towards another one. Sends nothing."""
    with contextlib.suppress(OSError, IndexError):
        family, kind, proto, _name, target = socket.getaddrinfo(host, API, type=socket.SOCK_DGRAM)[0]
        with socket.socket(family, kind, proto) as probe:
            probe.connect(target)
            return _plain(str(probe.getsockname()[0]))
    return None


def ssh_port(proc: str = "/proc") -> int:
    """The one that the run uses."""
    session = find_session(proc)
    return int(session.server_port) if session and session.server_port.isdigit() else SSH


def ssh_peers(port: int) -> set[str]:
    """The clients of this machine's SSH server, from the kernel's table."""
    found: set[str] = set()
    for name in TABLES:
        with contextlib.suppress(OSError), open(name, encoding="ascii") as file:
            found |= set(parse_connections(file.read(), port))
    return {text for text in found if not ipaddress.ip_address(text).is_loopback}


def parse_connections(text: str, port: int) -> Iterable[str]:
    """The far ends of established connections to this local port, from C(/proc/net/tcp) or C(tcp6)."""
    for line in text.splitlines()[1:]:
        columns = line.split()
        if len(columns) < 4 or columns[3] != _ESTABLISHED:
            continue
        if int(columns[1].rpartition(":")[2], 16) == port:
            yield _plain(_from_kernel(columns[2].rpartition(":")[0]))


def _from_kernel(text: str) -> str:
    """Words of four bytes, each in the machine's own order."""
    words = re.findall("." * 8, text)
    return str(ipaddress.ip_address(b"".join(struct.pack("=I", int(word, 16)) for word in words)))


def _plain(text: str) -> str:
    """An IPv4-mapped IPv6 address as the IPv4 address."""
    address = ipaddress.ip_address(text.partition("%")[0])
    mapped = getattr(address, "ipv4_mapped", None)
    return str(mapped or address)
