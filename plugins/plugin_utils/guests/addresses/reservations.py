# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Addresses of guests that are reserved in NetBox.

The reservation is the only record: an IP address whose description names the cluster and the guest. All others are left alone.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from ....module_utils.core.errors import InputError
from ....module_utils.core.findings import listed
from ...common import ip
from .netbox import NetBox, Row

if TYPE_CHECKING:
    from netaddr import IPNetwork


@dataclass(frozen=True)
class Offer:
    """The next free addresses of a prefix, by guest. C(requests): the guest of each address to ask C(path) for."""

    path: str
    addresses: dict[str, str]
    requests: list[str]


class Reservations:
    """Those of one cluster. C(vrf): name or route distinguisher, for prefixes that exist in several VRFs."""

    def __init__(self, netbox: NetBox, cluster: str, vrf: str | None = None) -> None:
        self._netbox = netbox
        self._mark = f"baremetal.proxmox: {cluster}/"
        self._vrf = vrf
        self._prefixes: dict[IPNetwork, list[Row]] = {}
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
        preferred_last = sorted(reversed(self._rows), key=_is_usable)
        return {row["description"].removeprefix(self._mark): _ip(row) for row in preferred_last}

    def address(self, name: str, network: IPNetwork) -> str | None:
        """Raises InputError for a reservation in another VRF: a new address could mean another VMID, and so a new guest."""
        rows = [row for row in self._of(name) if _ip(row) in network and _is_usable(row)]
        if not rows:
            return None
        for row in rows:
            if self._is_selected(row):
                return _ip(row)
        vrf = _vrf(self._prefix(network.cidr))
        for row in rows:
            if _vrf(row) == vrf:
                return _ip(row)
        raise InputError(
            f"pve_guest_netbox.vrf: {_ip(rows[0])} is reserved for {name} in the VRF {_vrf(rows[0])[0]}, not in {vrf[0]}.",
            hint="Move that IP address to the VRF in NetBox, or delete it to get a new one.",
        )

    def reserve(self, wanted: Mapping[str, IPNetwork], used: Mapping[str, str], *, dry: bool = False) -> dict[str, str]:
        """Reserves the next free address of each guest's network, and returns the new ones by guest.

        C(used): addresses that NetBox should know, and whose they are.
        """
        missing: dict[IPNetwork, list[str]] = {}
        for name, network in wanted.items():
            if self.address(name, network) is None:
                missing.setdefault(network.cidr, []).append(name)
        prefixes = {network: self._prefix(network) for network in missing}
        offers = [self._offer(prefixes[network], names, used) for network, names in missing.items()]
        found = {name: address for offer in offers for name, address in offer.addresses.items()}
        if dry or not missing:
            return found
        new = []
        for offer in offers:
            # NetBox does this under a lock, so no other run gets the same address
            new += self._netbox.post(
                offer.path, [{"description": self._mark + name, "dns_name": name} for name in offer.requests]
            )
        self._rows = self._read()
        found = {name: self.address(name, wanted[name]) or "" for name in found}
        self._delete([row for name in found for row in self._of(name) if not _is_usable(row)])
        # another run was faster with the same guest
        self._delete([row for row in new if _is_usable(row) and _ip(row) not in found.values()])
        if without := [name for name, address in found.items() if not address]:
            problem = f"The pool in NetBox has changed meanwhile, and gave {listed(without)} no usable address."
            raise InputError(problem, hint="Run again.", changed=True)
        return found

    def _offer(self, prefix: Row, names: list[str], used: Mapping[str, str]) -> Offer:
        """A pool also offers its network and broadcast address (usable_ip_bounds in ipam/models/ip.py)."""
        path = f"ipam/prefixes/{prefix['id']}/available-ips/"
        spare = 1 if prefix.get("is_pool") else 0
        rows = self._netbox.get(path, limit=len(names) + spare)
        free = [_ip(row) for row in rows if _is_usable(row)][: len(names)]
        if len(free) < len(names):
            what = "not enough free addresses" if free else "no free address"
            raise InputError(f"{prefix['prefix']} has {what} in NetBox for {listed(names)}.")
        for one in (one for one in free if one in used):
            hint = "Add it to NetBox, with all other addresses in use."
            raise InputError(f"{one} is free in NetBox, but it is {used[one]}.", hint=hint)
        # NetBox cannot skip the network address, so the first guest takes it, too, and gives it back
        requests = names if _is_usable(rows[0]) else [names[0], *names]
        return Offer(path, dict(zip(names, free, strict=True)), requests)

    def release(self, names: Collection[str]) -> None:
        self._delete([row for name in names for row in self._of(name)])

    def _delete(self, rows: list[Row]) -> None:
        for row in rows:
            self._netbox.delete(f"ipam/ip-addresses/{row['id']}/")

    def _is_selected(self, row: Row) -> bool:
        return not self._vrf or self._vrf in _vrf(row)

    def _prefix(self, network: IPNetwork) -> Row:
        if network not in self._prefixes:
            self._prefixes[network] = self._netbox.all("ipam/prefixes/", prefix=network)
        rows = self._prefixes[network]
        only_global = not any(row["vrf"] for row in rows)
        named = [row for row in rows if only_global or self._is_selected(row)]
        if len(named) == 1:
            return named[0]
        known = listed(_vrf(row)[0] for row in rows)
        if named:
            hint = "Select one with pve_guest_netbox.vrf."
            raise InputError(f"NetBox has the prefix {network} {len(named)} times, in the VRFs {known}.", hint=hint)
        where = f" in the VRF {self._vrf}, only in {known}" if rows else ""
        raise InputError(f"NetBox has no prefix {network}{where}.", hint="Add it, or let the token view it.")


def _ip(row: Row) -> str:
    return str(row["address"]).partition("/")[0]


def _is_usable(row: Row) -> bool:
    interface = ip.network(row["address"])
    return interface is not None and ip.reserved(interface.ip, interface) is None


def _vrf(row: Row) -> list[Any]:
    """Name and route distinguisher. NetBox calls the table without a VRF global."""
    return [row["vrf"]["name"], row["vrf"]["rd"]] if row["vrf"] else ["global"]
