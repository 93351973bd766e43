# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Certificates: custom ones with their keys, and domains for ACME.

The module checks them again on the node. Without openssl on the controller, only their form is checked here.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ....module_utils.certificates.acme import AcmeAccount, AcmePlugin
from ....module_utils.core.errors import InputError, NotInstalled
from ....module_utils.core.findings import Finding
from ....module_utils.datacenter.datacenter import ACME_DOMAINS, domain_findings
from ....module_utils.definitions.resource import Resource
from ....module_utils.machine import pem
from ....module_utils.pbs.resources.acme import ServerAccount, ServerPlugin
from ....module_utils.pbs.resources.node import DOMAINS
from ...common.findings import Place
from ...inventory.inventory import Host, Inventory
from ...inventory.resources import missing


@dataclass(frozen=True)
class Product:
    """C(prefix): of its variables. C(most): domains in its options."""

    prefix: str
    most: int
    account: type[Resource]
    plugin: type[Resource]

    def variable(self, name: str) -> str:
        return f"{self.prefix}_{name}"


NODE = Product("pve_certificate", len(ACME_DOMAINS), AcmeAccount, AcmePlugin)
SERVER = Product("pbs_server_certificate", len(DOMAINS), ServerAccount, ServerPlugin)
_OF_MODULE = {"certificate": "pem", "key": "key"}


def _hosts(inventory: Inventory) -> list[tuple[Host, Product]]:
    return [*((host, NODE) for host in inventory), *((host, SERVER) for host in inventory.servers.values())]


def custom(inventory: Inventory) -> Iterator[Finding]:
    """Custom certificates and their keys."""
    for host, product in _hosts(inventory):
        names = product.variable("pem"), product.variable("key")
        certificate, key = map(host.get, names)
        if (certificate is None) != (key is None):
            given, missing = names if key is None else reversed(names)
            yield host.place(missing).finding(f"required because {given} is set")
        elif certificate is not None and not set(names) & set(host.broken):
            yield from _pair(host, product, certificate, key)


def _pair(host: Host, product: Product, certificate: str, key: str) -> Iterator[Finding]:
    try:
        pem.read_pair(certificate, key, time.time())
    except InputError as error:
        fields = error.fields
        yield host.place(product.variable(_OF_MODULE[fields["option"]])).finding(fields["problem"], error.hint or "")
    except NotInstalled:
        return


def sources(inventory: Inventory) -> Iterator[Finding]:
    """A host has a custom certificate, one from ACME, or that of the cluster."""
    for host, product in _hosts(inventory):
        given = [name for name in map(product.variable, ("pem", "domains", "absent")) if host.get(name)]
        if len(given) > 1:
            yield host.place(given[0]).finding(f"cannot be combined with {' or '.join(given[1:])}")


def domains(inventory: Inventory) -> Iterator[Finding]:
    for host, product in _hosts(inventory):
        variable = product.variable("domains")
        rows = [row for row in host.get(variable, ()) if isinstance(row, Mapping)]
        if len(rows) > product.most:
            yield host.place(variable).finding(f"expected at most {product.most} domains, found {len(rows)}")
        seen: set[str] = set()
        for row in rows:
            name = str(row.get("domain", ""))
            place = Place(host.name, f"{variable}[{name}]")
            if row.get("domain") == "":
                yield place.inside("domain").wrong("a domain name such as pve1.example.org", name)
            elif name.lower() in seen:
                yield place.inside("domain").finding(f"`{name}` is listed twice")
            seen.add(name.lower())
            yield from missing(host, place.inside("plugin"), product.plugin(), str(row.get("plugin") or "standalone"))
            yield from (place.inside(one.path).finding(one.problem, one.hint) for one in domain_findings(row))
        if rows:
            account = product.variable("account")
            yield from missing(host, host.place(account), product.account(), str(host.get(account, "default")))


RULES = (custom, sources, domains)
