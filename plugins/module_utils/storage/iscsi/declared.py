# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The iSCSI logins that a user has declared, and the checks that need no host."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ...core.findings import Finding, Invalid, expected, one_line, show
from .runner import format_portal

# What open-iscsi calls each option
CREDENTIALS = {
    "username": "username",
    "password": "password",
    "target_username": "username_in",
    "target_password": "password_in",
}
PAIRS = (("username", "password"), ("target_username", "target_password"))
_TARGET = re.compile(r"(?:iqn|eui|naa)\.[\w.:@+=-]{1,219}", re.ASCII)
_PORTAL = re.compile(r"\[([^\]]+)\](?::(\d+))?|([^:]+)(?::(\d+))?|(.+)")
_PORT = 3260
# AUTH_STR_MAX_LEN in usr/auth.h, which includes the terminator
_LONGEST_BYTES = 255


@dataclass(frozen=True)
class Login:
    """C(credentials): those that are given, by option."""

    target: str
    portals: tuple[str, ...] = ()
    credentials: Mapping[str, str] = field(default_factory=dict, repr=False)
    absent: bool = False

    def finding(self, option: str, problem: str, hint: str = "", *, warning: bool = False) -> Finding:
        return Finding(option, problem, hint, warning=warning).inside(f"[{one_line(self.target)}]")


def read_portal(text: str) -> str:
    """A discovery reports addresses, so a host name would lead to a second session with the same portal."""
    try:
        address, *ports = [part for part in _split_portal(text.strip()) if part]
        port = int(ports[0]) if ports else _PORT
        if 0 < port < 2**16 and "%" not in address:
            return format_portal(str(ipaddress.ip_address(address)), port)
    except ValueError:
        pass
    raise expected("an IP address with an optional port, such as 192.0.2.30 or [2001:db8::30]:3260", text)


def _split_portal(text: str) -> tuple[str | None, ...]:
    match = _PORTAL.fullmatch(text)
    return match.groups() if match else ()


def parse(config: Iterable[Mapping[str, Any]]) -> tuple[list[Login], list[Finding]]:
    """Return the items, and the findings with paths that are relative to their list. None quotes a credential."""
    logins: list[Login] = []
    findings: list[Finding] = []
    for given in config:
        named = Login(str(given["target"]))
        portals = []
        for text in given.get("portals") or ():
            try:
                portals.append(read_portal(str(text)))
            except Invalid as error:
                findings.append(named.finding("portals", error.finding.problem))
        credentials = {option: str(given[option]) for option in CREDENTIALS if given.get(option) is not None}
        login = Login(named.target, tuple(dict.fromkeys(portals)), credentials, given.get("state") == "absent")
        if not _TARGET.fullmatch(login.target):
            problem = f"expected a name such as iqn.2026-01.org.example:san, found {show(login.target)}"
            findings.append(login.finding("target", problem))
        if any(other.target == login.target for other in logins):
            findings.append(login.finding("", "listed twice", "List all portals of a target in one item"))
        if not login.absent:
            if not given.get("portals"):
                findings.append(login.finding("portals", "at least one portal is required"))
            findings += _check_credentials(login)
        logins.append(login)
    return logins, findings


def _check_credentials(login: Login) -> Iterator[Finding]:
    for option, value in login.credentials.items():
        # the parser of the records strips a value, and ends it with its line
        if not value or value != value.strip() or not value.isprintable():
            yield login.finding(option, "expected one line of text that neither begins nor ends with a space")
        elif len(value.encode()) > _LONGEST_BYTES:
            yield login.finding(option, f"longer than {_LONGEST_BYTES} bytes")
    for option, needed in (
        ("password", "username"),
        ("target_password", "target_username"),
        ("target_username", "username"),
    ):
        if option in login.credentials and needed not in login.credentials:
            yield login.finding(option, f"requires {needed}")
