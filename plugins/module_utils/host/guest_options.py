# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options for the system inside a guest, and for what a node has to grant to containers."""

from __future__ import annotations

from dataclasses import dataclass
from ipaddress import ip_address

from ..core.findings import Invalid, expected
from ..core.parsers import matching
from ..definitions.option import option
from .subordinate_ids import ID_MAP


def _read_address(text: str) -> str:
    """Return it as the kernel shows it."""
    try:
        return str(ip_address(text))
    except ValueError:
        raise expected("an IPv4 or IPv6 address", text) from None


@dataclass(frozen=True, kw_only=True)
class CheckOptions:
    service: str | None = None
    """A systemd unit that has to be active."""
    port: int | None = None
    """A TCP port that has to accept connections."""
    command: str | None = None
    """A shell command that has to succeed within five seconds. It runs as root."""


@dataclass(frozen=True, kw_only=True)
class PairOptions:
    address: str = option(read=_read_address)
    """The shared IPv4 or IPv6 address. Its last byte is the VRRP router ID."""
    guests: list[str] = option(read=_read_address)
    """Addresses of all guests that share the address, in the order in which they take over. All addresses must have the same IP
    version."""
    check: CheckOptions | None = option(None, added="0.3.0")
    """A guest only has the address while all of these succeed in it."""

    def __post_init__(self) -> None:
        version = ip_address(self.address).version
        if any(ip_address(guest).version != version for guest in self.guests):
            raise Invalid(f"{self.address} requires the IPv{version} addresses of its guests")


@dataclass(frozen=True, kw_only=True)
class GuestSystemOptions:
    packages: list[str] = option([], variable="guest_system_packages")
    """Packages to install."""
    timezone: str | None = None
    """Time zone, such as V(Europe/Vienna)."""
    locale: str | None = None
    """Default locale, such as V(en_US.UTF-8). It is generated if necessary."""
    pairs: list[PairOptions] = option([], variable="guest_system_pairs")
    """Addresses that the guest shares with others. keepalived gives each of them to one guest, and to another one if that fails.

    The module replaces C(/etc/keepalived/keepalived.conf), and waits until each address is in use."""
    template: bool = option(False, variable="guest_system_template")
    """Prepare the guest for cloning, so that each clone gets its own machine ID and SSH host keys."""
    port: int = 22
    """TCP port on which a shared address is tested. It does not matter whether it is open."""


@dataclass(frozen=True, kw_only=True)
class IdRangeOptions:
    id_maps: list[str] = option(read=matching(ID_MAP, "a map such as 'u 1000 1000 1'"))
    """Values of C(lxc.idmap) lines, such as V(u 1000 1000 1)."""
