# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the module C(node_alerts), and the rules that need no machine."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..core import units
from ..core.findings import Finding, Invalid, expected
from ..health.capacity import FULL_PERCENT
from ..health.check import BACKUP_AGE
from ..health.known import mistakes

WATCH_CONFIG = "/etc/baremetal-proxmox-watch.json"
PORTS = {"starttls": 587, "tls": 465, "none": 25}
ADDRESS = re.compile(r"[A-Za-z0-9_][\w.+=-]*@[A-Za-z0-9][A-Za-z0-9.-]*", re.ASCII)
URL = re.compile(r"https?://[A-Za-z0-9.:\[\]_-]+(?:[/?][!-~]*)?")
NO_URL = "expected an HTTP or HTTPS URL without a login"
_SERVER = re.compile(r"[A-Za-z0-9][A-Za-z0-9.-]*|[0-9A-Fa-f]*(?::[0-9A-Fa-f.]*){2,}")
_TEXTS = {"type": "list", "elements": "str", "default": []}

RELAY: dict[str, Any] = {
    "server": {"type": "str", "required": True},
    "port": {"type": "int"},
    "security": {"type": "str", "choices": list(PORTS), "default": "starttls"},
    "verify": {"type": "bool", "default": True},
    "username": {"type": "str"},
    "password": {"type": "str", "no_log": True},
    "sender": {"type": "str", "required": True},
}
SYSLOG: dict[str, Any] = {
    "server": {"type": "str", "required": True},
    "port": {"type": "int"},
    "protocol": {"type": "str", "choices": ["tcp", "udp", "tls"], "default": "tcp"},
    "framing": {"type": "str", "choices": ["octet-counted", "newline"]},
    "severity": {"type": "str", "choices": ["debug", "info", "notice", "warning", "err"], "default": "info"},
}
WATCH: dict[str, Any] = {
    "enabled": {"type": "bool", "default": True},
    "backup_server": {"type": "bool"},
    "interval": {"type": "int", "default": 60},
    "full_percent": {"type": "int", "default": FULL_PERCENT},
    "backup_max_age": {"type": "str", "default": BACKUP_AGE},
    "heartbeat": {"type": "str", "no_log": True},
    "known": {"type": "dict", "default": {}},
    "services": {"type": "list", "elements": "str"},
    "ceph_accept": _TEXTS,
    "ceph_flags": _TEXTS,
    "reporting_storages": {"type": "list", "elements": "str"},
}
ARGUMENTS: dict[str, Any] = {
    "relay": {"type": "dict", "options": RELAY},
    "root_mail": {"type": "bool", "default": False},
    "syslog": {"type": "list", "elements": "dict", "options": SYSLOG},
    "watch": {"type": "dict", "options": WATCH},
}


def check(given: Mapping[str, Any]) -> Iterator[Finding]:
    if given.get("relay"):
        yield from (one.inside("relay") for one in _relay(given["relay"]))
    for index, entry in enumerate(given.get("syslog") or ()):
        yield from (one.inside(f"syslog[{index}]") for one in _syslog(entry or {}))
    yield from (one.inside("watch") for one in _watch(given.get("watch") or {}))


def url_problem(url: str) -> str | None:
    """No answer shows the URL, which is a secret."""
    if re.search(r"\s", url):
        return "expected an HTTP or HTTPS URL without spaces and line ends"
    if not URL.fullmatch(url):
        return NO_URL
    port = re.match(r"https?://[^/?]*:(\d+)(?:[/?]|$)", url)
    if port and not 0 < int(port[1]) < 65536:
        return "expected a port from 1 to 65535"
    return None


def _server(given: Mapping[str, Any]) -> Iterator[Finding]:
    if "server" in given and not _SERVER.fullmatch(given["server"]):
        yield expected("a host name or an address, without a port", given["server"]).finding.inside("server")
    if given.get("port") is not None and not 0 < given["port"] < 65536:
        yield expected("1 to 65535", given["port"]).finding.inside("port")


def _syslog(given: Mapping[str, Any]) -> Iterator[Finding]:
    yield from _server(given)
    if given.get("framing") and given.get("protocol") == "udp":
        yield Finding("framing", "only valid for the protocols tcp and tls")


def _relay(given: Mapping[str, Any]) -> Iterator[Finding]:
    yield from _server(given)
    if not ADDRESS.fullmatch(given["sender"]):
        yield expected("a mail address", given["sender"]).finding.inside("sender")
    username, password = given.get("username"), given.get("password")
    if username is not None and not re.fullmatch(r"[^\s:]+", username):
        yield Finding("username", "expected a name without spaces and colons")
    if password is not None and not (password and password.isprintable() and password == password.strip()):
        yield Finding("password", "expected one line, without spaces at its ends")
    if password and not username:
        yield Finding("username", "required with a password")
    if username and given.get("security") == "none":
        yield Finding("security", "none would send the password in the clear", "Use starttls or tls")


def _watch(given: Mapping[str, Any]) -> Iterator[Finding]:
    for name, least, most in (("interval", 5, 3600), ("full_percent", 10, 99)):
        if given.get(name) is not None and not least <= given[name] <= most:
            yield expected(f"{least} to {most}", given[name]).finding.inside(name)
    if given.get("heartbeat") and (problem := url_problem(given["heartbeat"])):
        yield Finding("heartbeat", problem)
    yield from (one.inside("known") for one in mistakes(given.get("known") or {}))
    try:
        units.read_age(given.get("backup_max_age", "1d"))
    except Invalid as error:
        yield error.finding.inside("backup_max_age")
