# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the module C(node_security)."""

from __future__ import annotations

import ipaddress
import re
import ssl
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Literal

from ..core import variables
from ..core.findings import Finding, Invalid, expected
from ..definitions.option import option
from .keys import login_problem, public_key, revocation_problem

# Proxmox's default without the ciphers in CBC mode (pve-docs, pveproxy.adoc)
CIPHERS = "ECDHE+AESGCM:ECDHE+CHACHA20"


def _read_key(line: str) -> str:
    if problem := login_problem(line):
        raise Invalid(problem)
    return line


def _read_revoked_key(line: str) -> str:
    if problem := revocation_problem(line):
        raise Invalid(problem)
    return line


def _read_network(text: str) -> str:
    with suppress(ValueError):
        ipaddress.ip_network(text, strict=False)
        if "%" not in text:
            return text
    raise expected("an address or a network such as 192.0.2.0/24", text)


def _read_ciphers(text: str) -> str:
    """A shell reads the file of pveproxy."""
    with suppress(ssl.SSLError, ValueError):
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).set_ciphers(text)
        if re.fullmatch(r"[\w:+!@=.-]+", text):
            return text
    raise expected("a list of ciphers that OpenSSL knows", text)


def find_revoked(keys: Sequence[object], revoked_keys: Sequence[object]) -> Iterator[Finding]:
    revoked = {public_key(str(line)) for line in revoked_keys} - {None}
    for index, line in enumerate(keys):
        if public_key(str(line)) in revoked:
            yield Finding(f"[{index}]", "also among the revoked keys")


@dataclass(frozen=True, kw_only=True)
class SecurityOptions:
    ssh_keys: list[str] | None = option(None, read=_read_key, no_log=False, variable="pve_security_ssh_keys")
    """Public keys that may log in as root, as lines of C(authorized_keys).

    A key that an earlier run has added and that is no longer listed is removed. If another of root's key files has it, it is
    revoked for root, unless it is a node's."""
    exclusive: bool = option(True, added="0.8.0")
    """Whether O(ssh_keys) is complete. With V(false), the keys of earlier runs stay."""
    revoked_ssh_keys: list[str] | None = option(
        None, read=_read_revoked_key, no_log=False, variable="pve_security_revoked_ssh_keys"
    )
    """Public keys that no user can log in with, in whichever file they are."""
    hardening: bool | None = option(None, variable="pve_security_hardening")
    """V(true) refuses root's password in SSH, has fail2ban watch SSH and the web login, and sets the TLS options of pveproxy.

    V(false) takes that back. The package fail2ban stays, and is turned off if it came with the profile."""
    trusted: list[str] = option([], read=_read_network, variable="pve_security_trusted")
    """Addresses and networks that fail2ban never bans. It also spares those that have logged in with a key within a week. The
    role adds the nodes and backup servers."""
    tls_minimum: Literal["1.2", "1.3"] = option("1.2", variable="pve_security_tls_minimum")
    """Oldest version of TLS that pveproxy accepts, with O(hardening)."""
    tls_ciphers: str = option(CIPHERS, read=_read_ciphers, variable="pve_security_tls_ciphers")
    """Ciphers that pveproxy accepts for TLS 1.2, with O(hardening)."""
    confirm_timeout: int = option(120, least=10, variable="pve_security_confirm_timeout")
    """Seconds after which an unconfirmed change to the SSH configuration is rolled back."""
    confirm: bool = False
    """Only confirm the last change. The task sets this itself for its second login."""

    def __post_init__(self) -> None:
        findings = list(find_revoked(self.ssh_keys or (), self.revoked_ssh_keys or ()))
        if findings:
            raise Invalid(findings[0].problem, path=findings[0].path).inside(variables.name("ssh_keys"))
