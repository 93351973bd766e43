# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The address and ports of the controller. They become part of URLs, and of the configuration of a DHCP server."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping

from ...module_utils.core.findings import Finding, expected

ADDRESS = "pve_install_address"
_HOST_NAME = re.compile(r"(?![\d.]+$)\w[\w-]*(?:\.\w[\w-]*)*\.?", re.ASCII)


def problems(address: str | None, ports: Mapping[str, int | None]) -> Iterator[Finding]:
    """C(ports): by variable. Without an address, it is detected."""
    if address and not _HOST_NAME.fullmatch(address):
        yield from _of_ip_address(address)
    for variable, port in ports.items():
        if port is not None and not 0 < port < 65536:
            yield expected("a port from 1 to 65535", port).finding.inside(variable)


def _of_ip_address(address: str) -> Iterator[Finding]:
    try:
        version = ipaddress.ip_address(address).version
    except ValueError:
        meaning = "a host name or an IPv4 address, without a prefix, scheme or port"
        yield expected(meaning, address).finding.inside(ADDRESS)
        return
    if version == 6:
        # proxmox-installer-common/src/http.rs since 9.0: rustls takes the brackets of such a URL for a name
        problem = f"Proxmox's installer cannot connect to the IPv6 address {address}"
        yield Finding(ADDRESS, problem, f"Set {ADDRESS} to a host name")
