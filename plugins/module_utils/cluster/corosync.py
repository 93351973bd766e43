# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parsers for corosync.conf and the output of corosync's tools."""

from __future__ import annotations

import dataclasses
import ipaddress
import re
from collections.abc import Mapping
from typing import Any

from ..core.errors import ProxmoxError

_SECTIONS = re.compile(r"totem|nodelist|node|interface|quorum|device|net")
_VALUES = re.compile(
    r"(cluster_)?name|nodeid|quorum_votes|(ring|link)(\d+_addr|number)|knet_link_priority|(config|ip)_version|transport|host"
)


class ParseError(ProxmoxError):
    """The text is not a valid corosync.conf."""


@dataclasses.dataclass(frozen=True)
class NodeEntry:
    """One entry of the nodelist. C(links) maps link numbers to addresses as written."""

    name: str
    nodeid: int
    votes: int
    links: dict[int, str]


@dataclasses.dataclass(frozen=True)
class Conf:
    """The content of corosync.conf. C(priorities) has every link with an interface section; 0 is the default.

    C(qdevice): address of the QNetd host.
    """

    name: str
    version: int
    nodes: dict[str, NodeEntry]
    priorities: dict[int, int]
    text: str = dataclasses.field(default="", repr=False)
    qdevice: str | None = None
    ip_version: str = "ipv6-4"
    transport: str = "knet"

    @property
    def links(self) -> set[int]:
        return {number for node in self.nodes.values() for number in node.links} | set(self.priorities)


def _sections(text: str) -> dict[str, list[Any]]:
    """Nested sections as {name: [value or section, ...]}, in order. Keys can repeat."""
    root: dict[str, list[Any]] = {}
    stack = [root]
    for number, raw in enumerate(text.splitlines(), 1):
        line = raw.split("#", 1)[0].strip()
        if not line:
            continue
        name = re.split(r"\s*[:{]", line)[0]
        if (_VALUES if line.endswith("{") else _SECTIONS).fullmatch(name):
            raise ParseError(f"corosync.conf line {number}: {name} must {'not ' * line.endswith('{')}be a section.")
        if line == "}":
            if len(stack) == 1:
                raise ParseError(f"corosync.conf line {number}: unexpected '}}'.")
            stack.pop()
        elif line.endswith("{"):
            section: dict[str, list[Any]] = {}
            stack[-1].setdefault(line[:-1].strip(), []).append(section)
            stack.append(section)
        elif ":" in line:
            key, value = line.split(":", 1)
            stack[-1].setdefault(key.strip(), []).append(value.strip())
        else:
            raise ParseError(f"corosync.conf line {number}: expected a section or 'key: value'.")
    if len(stack) > 1:
        raise ParseError("corosync.conf: missing '}'.")
    return root


def _last(section: dict[str, list[Any]], key: str, default: Any = None) -> Any:
    return section.get(key, [default])[-1]


def _number(section: dict[str, list[Any]], key: str, default: int) -> int:
    text = _last(section, key, str(default))
    try:
        return int(text)
    except ValueError as error:
        raise ParseError(f"corosync.conf: {key} is not a number.") from error


def parse_conf(text: str) -> Conf:
    """The nodelist and totem sections. Like Proxmox, it uses the first address of a node without a name."""
    root = _sections(text)
    totem = _last(root, "totem", {})
    nodes = {}
    for entry in _last(root, "nodelist", {}).get("node", []):
        links = link_addresses({key: values[-1] for key, values in entry.items()})
        name = _last(entry, "name") or (links[min(links)] if links else "")
        nodes[name] = NodeEntry(name, _number(entry, "nodeid", 0), _number(entry, "quorum_votes", 1), links)
    priorities = {
        _number(entry, "linknumber", _number(entry, "ringnumber", 0)): _number(entry, "knet_link_priority", 0)
        for entry in totem.get("interface", [])
    }
    device = _last(_last(_last(root, "quorum", {}), "device", {}), "net", {})
    version = _number(totem, "config_version", 0)
    options = {key: _last(totem, key) for key in ("ip_version", "transport") if key in totem}
    return Conf(_last(totem, "cluster_name", ""), version, nodes, priorities, text, _last(device, "host"), **options)


def membership_seconds(conf: Conf) -> float:
    """The least time to form a new membership after a node has failed: the timeouts token and consensus (corosync.conf(5))."""
    totem = _last(_sections(conf.text), "totem", {})
    token = _number(totem, "token", 3000) + max(len(conf.nodes) - 2, 0) * _number(totem, "token_coefficient", 650)
    return (token + _number(totem, "consensus", token * 6 // 5)) / 1000


def link_addresses(entry: Mapping[str, str]) -> dict[int, str]:
    """{link number: address} from the keys of a node."""
    matches = {key: re.fullmatch(r"(?:ring|link)([0-9]{1,3})_addr", key) for key in entry}
    return {int(match[1]): entry[key] for key, match in sorted(matches.items()) if match}


def same_address(one: str, other: str) -> bool:
    """Whether two addresses are equal, however they are written. Host names are compared as names."""
    try:
        return ipaddress.ip_address(one) == ipaddress.ip_address(other)
    except ValueError:
        return one.lower() == other.lower()


def is_loopback(address: str) -> bool:
    try:
        return ipaddress.ip_address(address).is_loopback
    except ValueError:
        return address == "localhost"


def parse_links(output: str) -> list[dict[str, Any]]:
    """The links in C(corosync-cfgtool -s): [{number, address, peers: [{nodeid, connected}]}].

    Corosync 3.1.7 and 3.1.9 differ in white space. With transport udpu, C(addr) is C(id).
    """
    links: list[dict[str, Any]] = []
    for line in output.splitlines():
        if match := re.match(r"LINK ID (\d+)", line):
            links.append({"number": int(match[1]), "address": None, "peers": []})
        elif links and (match := re.match(r"\s+(?:addr|id)\s*=\s*(\S+)", line)):
            links[-1]["address"] = match[1]
        elif links and (match := re.match(r"\s+nodeid:?\s*(\d+):\s*(connected|disconnected)", line)):
            links[-1]["peers"].append({"nodeid": int(match[1]), "connected": match[2] == "connected"})
    return links


def parse_quorum(output: str) -> dict[str, Any] | None:
    """C(corosync-quorumtool -s): {quorate, nodeid, expected, total, qdevice}, or None for any other output."""
    found = {
        match[1]: match[2] for line in output.splitlines() if (match := re.match(r"([A-Z][A-Za-z ]+):\s+(\S+)", line))
    }
    if "Quorate" not in found:
        return None
    return {
        "quorate": found["Quorate"] == "Yes",
        "nodeid": int(found["Node ID"], 0) if "Node ID" in found else None,
        "expected": int(found["Expected votes"]) if "Expected votes" in found else None,
        "total": int(found["Total votes"]) if "Total votes" in found else None,
        "qdevice": _qdevice(output),
    }


def parse_qdevice_states(output: str) -> dict[int, str]:
    """C(corosync-quorumtool -s): the state of the QDevice on each member, by node ID."""
    rows = re.findall(r"^ *(\S+) +\d+ +(NR|N?A,N?V,N?MW) ", output, re.MULTILINE)
    return {int(nodeid, 0): state for nodeid, state in rows}


def _qdevice(output: str) -> dict[str, Any] | None:
    """{state, votes} of the QDevice, from the lines of this node and of the device, which has node ID 0."""
    own = re.search(r"^ *\S+ +\d+ +(NR|N?A,N?V,N?MW) .*\(local\)$", output, re.MULTILINE)
    device = re.search(r"^ *0(?:x0+)? +(\d+) +\S+(?: \(votes (\d+)\))?$", output, re.MULTILINE)
    return {"state": own[1], "votes": int(device[2] or device[1])} if own and device else None
