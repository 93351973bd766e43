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


def in_url(address: str) -> str:
    return f"[{address}]" if ":" in address else address


def _of_ip_address(address: str) -> Iterator[Finding]:
    """Whether the installer can connect to an IPv6 address depends on the image (abilities.py)."""
    try:
        # a link-local address needs a zone, which differs from machine to machine
        is_usable = not (ipaddress.ip_address(address).version == 6 and re.search(r"(?i)%|^fe[89ab]", address))
    except ValueError:
        is_usable = False
    if not is_usable:
        meaning = "a host name or an IP address, without a prefix, scheme or port"
        yield expected(meaning, address).finding.inside(ADDRESS)
