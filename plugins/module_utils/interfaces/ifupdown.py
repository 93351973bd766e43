# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What ifupdown2 needs to run a configuration that was written for ifupdown."""

from __future__ import annotations

import posixpath
import re

from ..machine.machine import Machine

INTERFACES = "/etc/network/interfaces"
# The only client that ifupdown2 supports. Debian 13 installs dhcpcd instead.
DHCP_CLIENT = "isc-dhcp-client"
OTHER_MANAGERS = {
    "netplan": ("/etc/netplan/*.yaml",),
    "systemd-networkd": ("/etc/systemd/network/*.network", "/run/systemd/network/*.network"),
    "NetworkManager": ("/etc/NetworkManager/system-connections/*.nmconnection",),
}
_DHCP = re.compile(r"^[ \t]*iface[ \t]+\S+[ \t]+inet6?[ \t]+dhcp\b", re.MULTILINE)
_SOURCE = re.compile(r"^[ \t]*source(-directory)?[ \t]+(\S+)", re.MULTILINE)


def files(machine: Machine, text: str | None = None) -> dict[str, str]:
    """{path: text} of the main file and all that it includes. C(text) stands in for the main file."""
    found = {INTERFACES: (machine.read(INTERFACES) or "") if text is None else text}
    pending = [INTERFACES]
    while pending:
        name = pending.pop()
        for directory, given in _SOURCE.findall(found[name]):
            pattern = posixpath.normpath(posixpath.join(posixpath.dirname(name), given, "*" if directory else ""))
            for path in sorted(machine.root.glob(pattern.lstrip("/"))):
                included = f"/{path.relative_to(machine.root)}"
                if path.is_file() and included not in found:
                    found[included] = machine.read(included) or ""
                    pending.append(included)
    return found


def lacks_dhclient(machine: Machine, text: str | None = None) -> bool:
    """Whether an interface uses DHCP, and dhclient is not installed."""
    return not machine.path("/usr/sbin/dhclient").exists() and any(map(_DHCP.search, files(machine, text).values()))
