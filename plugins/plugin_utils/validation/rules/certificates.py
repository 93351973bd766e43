# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Certificates: custom ones with their keys, and domains for ACME.

The module checks them again on the node. Without openssl on the controller, only their form is checked here.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping

from ....module_utils.core.errors import InputError, NotInstalled
from ....module_utils.core.findings import Finding
from ....module_utils.node import pem
from ....module_utils.resources.acme import AcmeAccount, AcmePlugin
from ....module_utils.resources.datacenter import ACME_DOMAINS, domain_findings
from ...common.findings import Place
from ..inventory import Host, Inventory
from ..resources import missing

PEM, KEY, DOMAINS = "pve_certificate_pem", "pve_certificate_key", "pve_certificate_domains"
_OF_MODULE = {"certificate": PEM, "key": KEY}


def custom(inventory: Inventory) -> Iterator[Finding]:
    """Custom certificates and their keys."""
    for host in inventory:
        certificate, key = host.get(PEM), host.get(KEY)
        if (certificate is None) != (key is None):
            given, missing = (PEM, KEY) if key is None else (KEY, PEM)
            yield host.place(missing).finding(f"required because {given} is set")
        elif certificate is not None and not {PEM, KEY} & set(host.broken):
            yield from _pair(host, certificate, key)


def _pair(host: Host, certificate: str, key: str) -> Iterator[Finding]:
    try:
        pem.read_pair(certificate, key, time.time())
    except InputError as error:
        fields = error.fields
        yield host.place(_OF_MODULE[fields["option"]]).finding(fields["problem"], error.hint or "")
    except NotInstalled:
        return


def sources(inventory: Inventory) -> Iterator[Finding]:
    """A host has a custom certificate, one from ACME, or that of the cluster."""
    for host in inventory:
        options = {
            PEM: host.get(PEM),
            DOMAINS: host.get(DOMAINS),
            "pve_certificate_absent": host.get("pve_certificate_absent"),
        }
        given = [name for name, value in options.items() if value]
        if len(given) > 1:
            yield host.place(given[0]).finding(f"cannot be combined with {' or '.join(given[1:])}")


def domains(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        rows = [row for row in host.get(DOMAINS, ()) if isinstance(row, Mapping)]
        if len(rows) > len(ACME_DOMAINS):
            yield host.place(DOMAINS).finding(f"expected at most {len(ACME_DOMAINS)} domains, found {len(rows)}")
        seen: set[str] = set()
        for row in rows:
            name = str(row.get("domain", ""))
            place = Place(host.name, f"{DOMAINS}[{name}]")
            if row.get("domain") == "":
                yield place.inside("domain").wrong("a domain name such as pve1.example.org", name)
            elif name.lower() in seen:
                yield place.inside("domain").finding(f"`{name}` is listed twice")
            seen.add(name.lower())
            yield from missing(host, place.inside("plugin"), AcmePlugin(), str(row.get("plugin") or "standalone"))
            yield from (place.inside(one.path).finding(one.problem, one.hint) for one in domain_findings(row))
        if rows:
            place = host.place("pve_certificate_account")
            yield from missing(host, place, AcmeAccount(), str(host.get("pve_certificate_account", "default")))


RULES = (custom, sources, domains)
