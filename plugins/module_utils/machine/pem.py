# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Certificates and keys as PEM text, validated with openssl before Proxmox gets them. Keys are never written to disk."""

from __future__ import annotations

import re
import ssl
from collections.abc import Sequence
from dataclasses import dataclass

from ..core.errors import InputError
from .certificates import fingerprint, parse_names
from .commands import OPENSSL_PKEY, OPENSSL_X509, Cli

_BLOCK = re.compile(r"-----BEGIN ([A-Z0-9 ]+)-----.*?-----END \1-----", re.DOTALL)
_PUBLIC = re.compile(r"-----BEGIN PUBLIC KEY-----.*?-----END PUBLIC KEY-----", re.DOTALL)


@dataclass(frozen=True)
class Certificate:
    """One certificate. Times are seconds since the epoch."""

    pem: str
    fingerprint: str
    subject: str
    issuer: str
    notbefore: int
    notafter: int
    names: tuple[str, ...]
    public: str


@dataclass(frozen=True)
class KeyPair:
    """A certificate chain, the server's certificate first, and its key."""

    chain: tuple[Certificate, ...]
    key: str

    @property
    def pem(self) -> str:
        return "".join(f"{one.pem}\n" for one in self.chain)


def blocks(text: str, label: str) -> list[str]:
    """The PEM blocks whose label ends with C(label), without any text between them."""
    found = ((match[1], match[0]) for match in _BLOCK.finditer(text.replace("\r\n", "\n")))
    return [block for name, block in found if name.endswith(label)]


def read_pair(certificate: str, key: str, now: float) -> KeyPair:
    """Raises InputError unless they match and are valid now. The key is never part of the error."""
    if blocks(certificate, "PRIVATE KEY"):
        raise _refusal("certificate", "contains a private key", "Put it in key only.")
    chain = [_read_certificate(block, number) for number, block in enumerate(blocks(certificate, "CERTIFICATE"))]
    if not chain:
        raise _refusal("certificate", "expected PEM certificates (-----BEGIN CERTIFICATE-----), found none")
    secret, public = _read_key(key)
    _check_match(chain, public)
    first = chain[0]
    if first.notafter <= now:
        raise _refusal("certificate", f"{first.subject} has expired")
    if first.notbefore > now:
        raise _refusal("certificate", f"{first.subject} is not valid yet", "Check the clock of this machine.")
    return KeyPair(tuple(chain), secret)


def _read_certificate(block: str, number: int) -> Certificate:
    done = Cli().run(OPENSSL_X509, secret=f"{block}\n")
    known = dict(re.findall(r"^(subject|issuer|notBefore|notAfter)=(.*)$", done.stdout, re.MULTILINE))
    public, digest = _PUBLIC.search(done.stdout), None
    if done.rc == 0 and public and len(known) == 4:
        digest = fingerprint(block)
    if digest is None or public is None:
        raise _refusal("certificate", f"openssl cannot read certificate {number + 1}")
    return Certificate(
        pem=block,
        fingerprint=digest,
        subject=known["subject"].strip(),
        issuer=known["issuer"].strip(),
        notbefore=ssl.cert_time_to_seconds(known["notBefore"]),
        notafter=ssl.cert_time_to_seconds(known["notAfter"]),
        names=tuple(parse_names(done.stdout)),
        public=public[0],
    )


def _read_key(text: str) -> tuple[str, str]:
    """(the block with the private key, its public key)."""
    found = blocks(text, "PRIVATE KEY")
    if len(found) != 1:
        raise _refusal("key", f"expected one PEM private key (-----BEGIN PRIVATE KEY-----), found {len(found)}")
    if "ENCRYPTED" in found[0]:
        hint = "pveproxy cannot ask for it. Remove it with 'openssl pkey', and store the key in a vault."
        raise _refusal("key", "has a passphrase", hint)
    done = Cli().run(OPENSSL_PKEY, secret=f"{found[0]}\n")
    public = _PUBLIC.search(done.stdout)
    if done.rc or public is None:
        raise _refusal("key", "openssl cannot read the private key")
    return found[0], public[0]


def _check_match(chain: Sequence[Certificate], public: str) -> None:
    places = [number for number, one in enumerate(chain, 1) if one.public.split() == public.split()]
    if not places:
        raise _refusal("key", f"does not match the certificate {chain[0].subject}")
    if places[0] != 1:
        hint = "Put the server's certificate first, followed by its intermediate certificates."
        raise _refusal("certificate", f"the key belongs to certificate {places[0]}, not to the first one", hint)


def gaps(chain: Sequence[Certificate]) -> list[str]:
    """A warning for each certificate that the next one has not issued."""
    return [
        f"certificate: expected {one.issuer} as number {number + 2} of the chain, found {chain[number + 1].subject}"
        for number, one in enumerate(chain[:-1])
        if one.issuer != chain[number + 1].subject
    ]


def _refusal(option: str, problem: str, hint: str | None = None) -> InputError:
    return InputError(f"{option}: {problem}. Nothing was changed.", hint=hint, option=option, problem=problem)
