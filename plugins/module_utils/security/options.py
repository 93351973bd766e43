# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the module C(node_security), and the rules that need no machine."""

from __future__ import annotations

import ipaddress
import re
import ssl
from collections.abc import Iterator, Mapping
from typing import Any

from ..core.findings import Finding, expected
from .keys import login_problem, public_key, revocation_problem

# Proxmox's default without the ciphers in CBC mode (pve-docs, pveproxy.adoc)
CIPHERS = "ECDHE+AESGCM:ECDHE+CHACHA20"

ARGUMENTS: dict[str, Any] = {
    "ssh_keys": {"type": "list", "elements": "str", "no_log": False},
    "exclusive": {"type": "bool", "default": True},
    "revoked_ssh_keys": {"type": "list", "elements": "str", "no_log": False},
    "hardening": {"type": "bool"},
    "trusted": {"type": "list", "elements": "str", "default": []},
    "tls_minimum": {"type": "str", "choices": ["1.2", "1.3"], "default": "1.2"},
    "tls_ciphers": {"type": "str", "default": CIPHERS},
    "confirm_timeout": {"type": "int", "default": 120},
    "confirm": {"type": "bool", "default": False},
}


def check(given: Mapping[str, Any]) -> Iterator[Finding]:
    for option, problem_of in (("ssh_keys", login_problem), ("revoked_ssh_keys", revocation_problem)):
        for index, line in enumerate(given.get(option) or ()):
            if problem := problem_of(str(line)):
                yield Finding(f"{option}[{index}]", problem)
    revoked = {public_key(str(line)) for line in given.get("revoked_ssh_keys") or ()} - {None}
    for index, line in enumerate(given.get("ssh_keys") or ()):
        if public_key(str(line)) in revoked:
            yield Finding(f"ssh_keys[{index}]", "also among the revoked keys")
    for text in given.get("trusted") or ():
        if not _is_network(str(text)):
            yield expected("an address or a network such as 192.0.2.0/24", text).finding.inside("trusted")
    if "tls_ciphers" in given and not _are_ciphers(given["tls_ciphers"]):
        yield expected("a list of ciphers that OpenSSL knows", given["tls_ciphers"]).finding.inside("tls_ciphers")
    if given.get("confirm_timeout", 10) < 10:
        yield expected("10 or more", given["confirm_timeout"]).finding.inside("confirm_timeout")


def _is_network(text: str) -> bool:
    try:
        ipaddress.ip_network(text, strict=False)
    except ValueError:
        return False
    return "%" not in text


def _are_ciphers(text: str) -> bool:
    """A shell reads the file of pveproxy."""
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).set_ciphers(text)
    except (ssl.SSLError, ValueError):
        return False
    return bool(re.fullmatch(r"[\w:+!@=.-]+", text))
