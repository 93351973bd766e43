# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Access that outlasts its line in the inventory, passwords that travel unprotected, and tokens that expire."""

from __future__ import annotations

from dataclasses import dataclass

from ...core.expiry import WARNING_DAYS, describe_expiry
from ..check import SELDOM, Consumer, Context, Fault, Faults, Rows, Severity

ROWS = Rows()


@dataclass(frozen=True)
class Leftover:
    """A user, token, permission or firewall rule that the inventory has dropped. C(kind): the name of its module."""

    kind: str
    identity: str


@ROWS.add(
    "granted/{kind}/{identity}",
    Leftover,
    title="A user, token, permission or firewall rule is in force, although the inventory no longer declares it",
    advice="Run site.yml, which withdraws it or prints the lines that remove it or hand it over",
    left_out={
        Consumer.WATCH: "The monitor does not know the inventory",
        Consumer.REPORT: "The report lists all objects that the inventory no longer declares",
    },
)
def granted(reading: Leftover, _context: Context) -> Faults:
    # an ID has no blanks, and its slashes separate its parts
    identity = "/".join(reading.identity.replace("/", " ").split())
    names = {"kind": reading.kind, "identity": identity}
    yield Fault("No longer in the inventory, but still in force:", names, item=f"{reading.kind} {reading.identity}")


@dataclass(frozen=True)
class UnverifiedRealm:
    """A realm of the inventory whose item does not accept C(risk)."""

    realm: str
    risk: str


@ROWS.add(
    "ldap/{realm}",
    UnverifiedRealm,
    title="A realm does not verify its directory server, and its item does not say so",
    advice="Set mode: ldaps and verify: true in its item. To accept the risk, set mode: ldap or verify: false",
    left_out={
        Consumer.WATCH: "The monitor does not know the inventory",
        Consumer.REPORT: "Only verify.yml reads the realms",
    },
)
def ldap(reading: UnverifiedRealm, _context: Context) -> Faults:
    yield Fault(f"realm {reading.realm}: {reading.risk}", {"realm": reading.realm})


@dataclass(frozen=True)
class TokenExpiry:
    """C(server): the name of its backup server, or empty for a token of the cluster."""

    token: str
    expire: int
    ends_with_user: bool
    server: str


@ROWS.add(
    "token/{token}/{node}",
    TokenExpiry,
    title="An API token or its user has expired, or expires within {limit} days. For a token of the cluster, the ID does not"
    " include a node",
    advice="Set a later date in its option expire, or remove the token",
    severity=Severity.WARNING,
    limit=WARNING_DAYS,
    rounds=SELDOM,
)
def token(reading: TokenExpiry, context: Context) -> Faults:
    if expiry := describe_expiry(reading.expire, context.now):
        subject = "the user of API token" if reading.ends_with_user else "API token"
        names = {"token": reading.token, "node": reading.server}
        yield Fault(f"{subject} {reading.token} {expiry}", names, context.check.advice, None if reading.server else "")
