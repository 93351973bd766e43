# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The networks of Ceph: from its own variables, or else the declared networks with its purposes."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping
from typing import Any

PUBLIC = ("pve_ceph_network", "ceph_public")
CLUSTER = ("pve_ceph_cluster_network", "ceph_cluster")


def declared(networks: Mapping[str, Any], purpose: str) -> dict[str, str]:
    """{name: CIDR} of the valid entries of C(pve_networks) with a purpose."""
    return {
        str(name): str(entry["cidr"])
        for name, entry in networks.items()
        if isinstance(entry, Mapping) and entry.get("cidr") and purpose in (entry.get("purposes") or ())
    }


def chosen(given: str | None, networks: Mapping[str, Any], purpose: str) -> str | None:
    """The CIDR of a network of Ceph; None if missing or ambiguous."""
    if given:
        return given
    found = declared(networks, purpose)
    return next(iter(found.values())) if len(found) == 1 else None


def inside(addresses: Iterable[str], cidr: str) -> list[str]:
    """The addresses in a network. Raises ValueError for an invalid CIDR."""
    network = ipaddress.ip_network(cidr, strict=False)
    return [text for text in addresses if ipaddress.ip_address(text.partition("%")[0]) in network]
