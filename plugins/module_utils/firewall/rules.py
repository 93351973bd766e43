# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Firewall rules as values: how they are read, what is wrong with one, and which are the same.

The checks are those of verify_rule in PVE/Firewall.pm of pve-firewall, the same in Proxmox VE 8.4 and 9.2. There, a rule is
only known by its position, which shifts. Here, two rules are the same if they differ at most in whether they are enabled, in
their log level and in their comment. Pure: nothing here talks to anything.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..core.findings import Finding, expected, listed
from ..core.parsers import read_address, tidied
from ..definitions.kinds import Kind, each, option_name, read_bool
from ..definitions.resource import PRESENCE

Rule = dict[str, Any]

NAME = r"[A-Za-z][A-Za-z0-9_-]+"
# Proxmox reads names back in lower case from its own file, and finds them by no other name
LOWER = r"[a-z][a-z0-9_-]+"
LOWER_MEANING = "a name of lower-case letters, digits, '-' and '_', starting with a letter"
ACTIONS = ("ACCEPT", "DROP", "REJECT")
LOG_LEVELS = ("emerg", "alert", "crit", "err", "warning", "notice", "info", "debug", "nolog")
# What makes two rules the same
_MATCH = ("type", "action", "macro", "iface", "source", "dest", "proto", "dport", "sport", "icmp_type")
_LOOSE = ("enable", "log", "comment")
# In the order in which a rule is shown
_NAMES = (*_MATCH, *_LOOSE)
# Keys of an answer that are no settings
REPORTED = {"pos", "digest", "ipversion", "errors"}
# In a rule that exists: the keys and values that are not understood. Such a rule is never removed for being unlisted.
UNKNOWN = "unknown"
_OF_A_GROUP = {"type", "action", "iface", *_LOOSE}
_WITH_PORTS = {"tcp", "6", "udp", "17", "udplite", "136", "dccp", "33", "sctp", "132"}
ICMP = {"icmp": 4, "icmpv6": 6, "ipv6-icmp": 6}

# Protocol and destination ports of each macro
MACROS: Mapping[str, str] = {
    "Amanda": "udp/10080 tcp/10080",
    "Auth": "tcp/113",
    "BGP": "tcp/179",
    "BitTorrent": "tcp/6881:6889 udp/6881",
    "BitTorrent32": "tcp/6881:6999 udp/6881",
    "CVS": "tcp/2401",
    "Ceph": "tcp/6789 tcp/3300 tcp/6800:7300",
    "Citrix": "tcp/1494 udp/1604 tcp/2598",
    "DAAP": "tcp/3689 udp/3689",
    "DCC": "tcp/6277",
    "DHCPfwd": "udp/67:68",
    "DHCPv6": "udp/546:547",
    "DNS": "udp/53 tcp/53",
    "Distcc": "tcp/3632",
    "FTP": "tcp/21",
    "Finger": "tcp/79",
    "GNUnet": "tcp/2086 udp/2086 tcp/1080 udp/1080",
    "GRE": "47",
    "Git": "tcp/9418",
    "HKP": "tcp/11371",
    "HTTP": "tcp/80",
    "HTTPS": "tcp/443",
    "ICPV2": "udp/3130",
    "ICQ": "tcp/5190",
    "IMAP": "tcp/143",
    "IMAPS": "tcp/993",
    "IPIP": "94",
    "IPsec": "udp/500 50",
    "IPsecah": "udp/500 51",
    "IPsecnat": "udp/500 udp/4500 50",
    "IRC": "tcp/6667",
    "Jetdirect": "tcp/9100",
    "L2TP": "udp/1701",
    "LDAP": "tcp/389",
    "LDAPS": "tcp/636",
    "MDNS": "udp/5353",
    "MSNP": "tcp/1863",
    "MSSQL": "tcp/1433",
    "Mail": "tcp/25 tcp/465 tcp/587",
    "Munin": "tcp/4949",
    "MySQL": "tcp/3306",
    "NNTP": "tcp/119",
    "NNTPS": "tcp/563",
    "NTP": "udp/123",
    "NeighborDiscovery": "icmpv6",
    "OSPF": "89",
    "OpenVPN": "udp/1194",
    "PCA": "udp/5632 tcp/5631",
    "PMG": "tcp/8006",
    "POP3": "tcp/110",
    "POP3S": "tcp/995",
    "PPtP": "47 tcp/1723",
    "Ping": "icmp/echo-request",
    "PostgreSQL": "tcp/5432",
    "Printer": "tcp/515",
    "RDP": "tcp/3389",
    "RIP": "udp/520",
    "RNDC": "tcp/953",
    "Razor": "tcp/2703",
    "Rdate": "tcp/37",
    "Rsync": "tcp/873",
    "SANE": "tcp/6566",
    "SMB": "udp/135,445 udp/137:139 udp/1024:65535 tcp/135,139,445",
    "SMBswat": "tcp/901",
    "SMTP": "tcp/25",
    "SMTPS": "tcp/465",
    "SNMP": "udp/161:162 tcp/161",
    "SPAMD": "tcp/783",
    "SPICEproxy": "tcp/3128",
    "SSH": "tcp/22",
    "SVN": "tcp/3690",
    "SixXS": "tcp/3874 udp/3740 41 udp/5072,8374",
    "Squid": "tcp/3128",
    "Submission": "tcp/587",
    "Syslog": "udp/514 tcp/514",
    "TFTP": "udp/69",
    "Telnet": "tcp/23",
    "Telnets": "tcp/992",
    "Time": "tcp/37",
    "Trcrt": "udp/33434:33524 icmp/echo-request",
    "VNC": "tcp/5900:5999",
    "VNCL": "tcp/5500",
    "Web": "tcp/80 tcp/443",
    "Webcache": "tcp/8080",
    "Webmin": "tcp/10000",
    "Whois": "tcp/43",
}
# The comments of the rules that the role adds for the features in traffic.py
_FOR_FEATURE = re.compile(
    r"For (?:corosync|(?:SSH|the API) between the nodes|Ceph|VRRP of the object gateways|backups to a node|the IP set blacklist"
    r"|(?:insecure )?(?:migration|replication)|\w+ of (?:zone|controller|fabric) \S+|(?:DHCP|DHCPv6|DNS) on \S+)"
)
BLACKLIST: Rule = {"type": "in", "action": "DROP", "source": "+blacklist", "comment": "For the IP set blacklist"}
_MACRO_NAMES = {name.lower(): name for name in MACROS}


def read_rule(given: Mapping[str, Any]) -> Rule:
    """A rule in the form and order in which it is shown."""
    values = {option_name(str(name)): value for name, value in given.items() if value not in (None, "")}
    if unknown := sorted(set(values) - set(_NAMES) - REPORTED - {UNKNOWN}):
        raise expected(f"one of {listed(_NAMES)}", unknown[0])
    rule: Rule = {}
    for name in (name for name in _NAMES if name in values):
        text = " ".join(str(values[name]).split())
        if name == "enable":
            rule[name] = read_bool(values[name])
        elif name == "macro":
            rule[name] = _MACRO_NAMES.get(text.lower(), text)
        elif name in ("type", "log", "proto"):
            rule[name] = text.lower()
        elif name in ("source", "dest"):
            rule[name] = ",".join(tidied({"read": read_address}, one.strip()) for one in text.split(","))
        elif name in ("dport", "sport"):
            rule[name] = re.sub(r"\s*,\s*", ",", text)
        elif text:
            rule[name] = text
    if rule.get("type") != "group" and str(rule.get("action", "")).upper() in ACTIONS:
        rule["action"] = rule["action"].upper()
    return rule | ({UNKNOWN: list(values[UNKNOWN])} if UNKNOWN in values else {})


def read_row(row: Mapping[str, Any]) -> Rule:
    """A rule of the API. One with errors has no unknown values: Proxmox does not know them either."""
    known = {name: value for name, value in row.items() if option_name(name) in _NAMES}
    rule = read_rule(known)
    unknown = sorted(name for name in row.keys() - known.keys() - REPORTED if row[name] not in (None, ""))
    choices = {"type": SPEC["type"]["choices"], "log": LOG_LEVELS}
    if rule.get("type") != "group":
        choices["action"] = ACTIONS
    if not row.get("errors"):
        unknown += [
            f"{name}={rule[name]}" for name, words in choices.items() if name in rule and rule[name] not in words
        ]
    return rule | ({UNKNOWN: unknown} if unknown else {})


def tidy(rule: Rule) -> Rule:
    """Without the defaults: a rule is enabled and logs nothing."""
    return {name: value for name, value in rule.items() if (name, value) not in (("enable", True), ("log", "nolog"))}


SPEC: dict[str, dict[str, Any]] = {
    "type": {
        "type": "str",
        "required": True,
        "choices": ["in", "out", "forward", "group"],
        "description": "Direction of the traffic, or V(group) to apply a security group.",
    },
    "action": {
        "type": "str",
        "required": True,
        "description": "V(ACCEPT), V(DROP) or V(REJECT). For type V(group), the name of the security group.",
    },
    "macro": {"type": "str", "description": "Predefined service, such as V(SSH)."},
    "iface": {
        "type": "str",
        "description": "Network interface that the rule applies to. Not allowed in security groups.",
    },
    "source": {
        "type": "str",
        "description": "Source as an address, a network, a range, a comma-separated list, an alias, or V(+NAME) for an IP set.",
    },
    "dest": {"type": "str", "description": "Destination, in the same format as the source."},
    "proto": {"type": "str", "description": "IP protocol, as a name such as V(tcp) or as a number."},
    "dport": {"type": "str", "description": "Destination ports, such as V(22,8000:8010)."},
    "sport": {"type": "str", "description": "Source ports, in the same format."},
    "icmp_type": {"type": "str", "description": "ICMP type, such as V(echo-request)."},
    "enable": {"type": "bool", "description": "Enable the rule. A listed rule is enabled unless this is V(false)."},
    "log": {"type": "str", "choices": list(LOG_LEVELS), "description": "Log level for matching packets."},
    "comment": {"type": "str", "description": "Comment."},
}
STATE = {
    "type": "str",
    "choices": list(PRESENCE),
    "description": "V(absent) removes every rule that is the same as this one.",
    "version_added": "0.5.0",
}
_OPTION = {"type": "list", "elements": "dict", "options": SPEC}
# No form has a list of rules: it is written rule by rule
RULES = Kind("rules", lambda given: list(map(tidy, each(given, read_rule))) or None, lambda _rules: "", _OPTION)
# Keeps C(log: nolog) where it was given
GIVEN_RULES = Kind("rules", lambda given: list(each(given, read_rule)) or None, lambda _rules: "", _OPTION)


def shown(rule: Mapping[str, Any]) -> str:
    """A rule in a few words, such as C(in ACCEPT SSH source=+admins)."""
    parts = [rule.get(name) for name in _MATCH[:3]]
    parts += [f"{name}={rule[name]}" for name in _MATCH[3:] if rule.get(name)]
    return " ".join(str(part) for part in parts if part)


def key(rule: Mapping[str, Any]) -> tuple[str, ...]:
    """What makes two rules the same. The names of the cluster may be written with C(dc/) in front."""
    values = {name: str(rule.get(name, "")) for name in _MATCH}
    for name in ("source", "dest"):
        text = re.sub(rf"^(\+?)dc/(?={NAME}$)", r"\1", values[name])
        values[name] = text.lower() if re.fullmatch(NAME, text) else text
    return tuple({**values, "macro": values["macro"].lower()}.values())


def matching(rule: Mapping[str, Any]) -> Rule:
    """Return the C(key) of a rule as a rule."""
    return {name: value for name, value in zip(_MATCH, key(rule), strict=True) if value}


def is_for_feature(rule: Mapping[str, Any]) -> bool:
    return bool(_FOR_FEATURE.fullmatch(str(rule.get("comment", ""))))


def identify(rule: Mapping[str, Any]) -> tuple[str, Rule]:
    """Return what a record calls a rule, and the keys that identify it."""
    head = matching(rule)
    return shown(head), head


def references(rule: Mapping[str, Any]) -> Iterator[tuple[str, str, str]]:
    """What a rule names: the option, C(alias), C(ipset) or C(group), and the name. IP sets of SDN are left out."""
    if rule.get("type") == "group":
        yield "action", "group", str(rule.get("action", ""))
        return
    for option in ("source", "dest"):
        if reference := address_reference(str(rule.get(option) or "")):
            yield option, *reference


def address_reference(text: str) -> tuple[str, str] | None:
    """The alias or IP set of the cluster that an address names."""
    if match := re.fullmatch(rf"\+(?:dc/)?({NAME})", text):
        return "ipset", match[1]
    if match := re.fullmatch(rf"(?:dc/)?({NAME})", text):
        return "alias", match[1].lower()
    return None


def check(rule: Mapping[str, Any], *, inside_group: bool = False, of_guest: bool = False) -> Iterator[Finding]:
    """What Proxmox would refuse, or silently never use."""
    kind, action = rule.get("type"), str(rule.get("action", ""))
    if name := rule.get("iface"):
        if inside_group:
            yield Finding("iface", "not allowed in a security group")
        elif of_guest and not re.fullmatch(r"net\d+", str(name)):
            yield _expected("iface", "an interface of the guest, such as net0", name)
        elif not re.fullmatch(r"[a-zA-Z][a-zA-Z0-9_]{1,20}(?:[:.]\d+)?", str(name)):
            yield _expected("iface", "the name of a network interface", name)
    if kind == "group":
        if inside_group:
            yield Finding("type", "a security group cannot contain another one")
        if not re.fullmatch(LOWER, action):
            yield _expected("action", f"a security group ({LOWER_MEANING})", action)
        yield from (Finding(name, "not supported for type group") for name in sorted(set(rule) - _OF_A_GROUP))
        return
    if action not in ACTIONS:
        yield _expected("action", f"one of {listed(ACTIONS)}", action)
    if kind == "forward" and of_guest:
        yield Finding("type", "forward is not supported for guests", "Use in or out")
    elif kind == "forward" and action == "REJECT":
        yield Finding("action", "REJECT is not supported for type forward", "Use DROP")
    yield from _check_ports(rule)
    yield from _check_addresses(rule)
    yield from _check_macro(rule)


def _expected(option: str, what: str, value: Any) -> Finding:
    return expected(what, value).finding.inside(option)


def _check_ports(rule: Mapping[str, Any]) -> Iterator[Finding]:
    proto = rule.get("proto")
    for name in ("dport", "sport"):
        if not (ports := rule.get(name)):
            continue
        if ports == "0":
            hint = "Use icmp_type" if proto in ICMP else ""
            yield Finding(name, "Proxmox drops 0 whenever it writes the file, so that the rule matches any value", hint)
        elif not proto and not rule.get("macro"):
            yield Finding(name, "requires proto")
        elif proto and str(proto) not in _WITH_PORTS and not (name == "dport" and proto in ICMP):
            yield Finding(name, f"protocol {proto} has no ports")
        if proto not in ICMP:
            yield from (Finding(name, problem) for problem in port_problems(str(ports)))
    if rule.get("icmp_type") and proto not in ICMP:
        yield Finding("icmp_type", f"requires proto {' or '.join(ICMP)}")
    if rule.get("icmp_type") and rule.get("dport"):
        yield Finding("icmp_type", "cannot be combined with dport")


def port_problems(text: str) -> Iterator[str]:
    """Of a list of ports and ranges such as C(22,8000:8010)."""
    count = 0
    for item in text.split(","):
        match = re.fullmatch(r"(\d+)(?::(\d+))?", item)
        if not match:
            if not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9._+-]*", item) or re.fullmatch(r"[\d-]+", item):
                yield f"expected a port, a range such as 8000:8010, or a name from /etc/services, found '{item}'"
            continue
        first, last = int(match[1]), int(match[2] or match[1])
        count += 2 if match[2] else 1
        if max(first, last) > 65535:
            yield f"expected ports up to 65535, found {item}"
        elif first > last:
            yield f"range {item} ends before it starts"
    if count > 15:
        yield f"{count} ports, but Proxmox allows 15 in one rule. A range counts as two"


def _check_addresses(rule: Mapping[str, Any]) -> Iterator[Finding]:
    versions = {ICMP[rule["proto"]]} if rule.get("proto") in ICMP else set()
    sound = True
    for name in ("source", "dest"):
        if text := rule.get(name):
            found, problems = addresses(str(text))
            yield from (Finding(name, problem) for problem in problems)
            sound = sound and not problems
            versions |= found
    if len(versions) > 1 and sound:
        yield Finding("", "mixes IPv4 and IPv6")


def addresses(text: str) -> tuple[set[int], list[str]]:
    """The IP versions of a source or destination that is not a name, and what is wrong with it."""
    if re.fullmatch(rf"\+(?:guest/|dc/|sdn/)?{NAME}|(?:guest/|dc/)?{NAME}", text):
        return set(), []
    problems, versions = [], set()
    items = text.split(",")
    for item in items:
        try:
            if "-" in item:
                first, last = (ipaddress.ip_address(part) for part in item.split("-", 1))
                versions |= {first.version, last.version}
                if first.version == last.version and int(first) > int(last):
                    problems.append(f"range {item} ends before it starts")
                if len(items) > 1:
                    problems.append(f"range {item} cannot be part of a list")
            else:
                versions.add(ipaddress.ip_network(item, strict=True).version)
        except ValueError:
            problems.append(
                f"expected an address, a network, a range, an alias, or +NAME for an IP set, found '{item}'"
            )
    if len(versions) > 1 and not problems:
        problems.append("mixes IPv4 and IPv6")
    return versions, problems


def _check_macro(rule: Mapping[str, Any]) -> Iterator[Finding]:
    macro = str(rule.get("macro"))
    if macro not in MACROS:
        return
    services = [part.partition("/")[::2] for part in MACROS[macro].split()]
    if macro in ("Ping", "Trcrt"):
        # icmpv6 where the addresses are IPv6
        services.append(("icmpv6", "echo-request"))
    proto, dport = rule.get("proto"), rule.get("dport")
    protocols = {one for one, _ports in services}
    if proto and (proto not in protocols or (len(protocols) > 1 and macro != "Ping")):
        yield Finding("proto", f"{proto} contradicts the macro {macro} ({MACROS[macro]})")
    elif dport and any(ports and ports != dport for _proto, ports in services):
        yield Finding("dport", f"{dport} contradicts the macro {macro} ({MACROS[macro]})")
