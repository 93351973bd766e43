# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Addresses of guests that are reserved in NetBox.

The reservation is the only record: an IP address whose description names the cluster and the guest. All others are left alone.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Any

from ...module_utils.core.errors import InputError
from ...module_utils.core.findings import listed
from .netbox import NetBox, Row

if TYPE_CHECKING:
    from netaddr import IPNetwork


class Reservations:
    """Those of one cluster. C(vrf): name or route distinguisher, for prefixes that exist in several VRFs."""

    def __init__(self, netbox: NetBox, cluster: str, vrf: str | None = None) -> None:
        self._netbox = netbox
        self._mark = f"baremetal.proxmox: {cluster}/"
        self._vrf = vrf
        self._rows = self._read()

    def _read(self) -> list[Row]:
        """The oldest first."""
        rows = self._netbox.all("ipam/ip-addresses/", description__isw=self._mark)
        # the filter ignores case
        return sorted((row for row in rows if row["description"].startswith(self._mark)), key=lambda row: row["id"])

    def _of(self, name: str) -> list[Row]:
        return [row for row in self._rows if row["description"] == self._mark + name]

    def addresses(self) -> dict[str, str]:
        """By the name of the guest."""
        return {row["description"].removeprefix(self._mark): _ip(row) for row in reversed(self._rows)}

    def address(self, name: str, network: IPNetwork) -> str | None:
        return next((_ip(row) for row in self._of(name) if _ip(row) in network), None)

    def reserve(self, wanted: Mapping[str, IPNetwork], used: Mapping[str, str], *, dry: bool = False) -> dict[str, str]:
        """Reserves the next free address of each guest's network, and returns the new ones by guest.

        C(used): addresses that NetBox should know, and whose they are.
        """
        missing: dict[IPNetwork, list[str]] = {}
        for name, network in wanted.items():
            if self.address(name, network) is None:
                missing.setdefault(network.cidr, []).append(name)
        paths = {network: f"ipam/prefixes/{self._prefix(network)}/available-ips/" for network in missing}
        found = {}
        for network, names in missing.items():
            free = [_ip(row) for row in self._netbox.get(paths[network], limit=len(names))]
            if len(free) < len(names):
                what = "not enough free addresses" if free else "no free address"
                raise InputError(f"{network} has {what} in NetBox for {listed(names)}.")
            for one in (one for one in free if one in used):
                hint = "Add it to NetBox, with all other addresses in use."
                raise InputError(f"{one} is free in NetBox, but it is {used[one]}.", hint=hint)
            found.update(zip(names, free, strict=True))
        if dry or not missing:
            return found
        new = []
        for network, names in missing.items():
            # NetBox does this under a lock, so no other run gets the same address
            new += self._netbox.post(
                paths[network], [{"description": self._mark + name, "dns_name": name} for name in names]
            )
        self._rows = self._read()
        found = {name: str(self.address(name, wanted[name])) for name in found}
        # another run was faster with the same guest
        self._delete([row for row in new if _ip(row) not in found.values()])
        return found

    def release(self, names: Collection[str]) -> None:
        self._delete([row for name in names for row in self._of(name)])

    def _delete(self, rows: list[Row]) -> None:
        for row in rows:
            self._netbox.delete(f"ipam/ip-addresses/{row['id']}/")

    def _prefix(self, network: IPNetwork) -> int:
        rows = self._netbox.all("ipam/prefixes/", prefix=network)
        named = [row for row in rows if self._vrf is None or self._vrf in _vrf(row)]
        if len(named) == 1:
            return int(named[0]["id"])
        known = listed(_vrf(row)[0] for row in rows)
        if named:
            hint = "Select one with pve_guest_netbox.vrf."
            raise InputError(f"NetBox has the prefix {network} {len(named)} times, in the VRFs {known}.", hint=hint)
        where = f" in the VRF {self._vrf}, only in {known}" if rows else ""
        raise InputError(f"NetBox has no prefix {network}{where}.", hint="Add it, or let the token view it.")


def _ip(row: Row) -> str:
    return str(row["address"]).partition("/")[0]


def _vrf(row: Row) -> list[Any]:
    """Name and route distinguisher. NetBox calls the table without a VRF global."""
    return [row["vrf"]["name"], row["vrf"]["rd"]] if row["vrf"] else ["global"]
