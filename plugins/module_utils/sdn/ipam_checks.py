# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Changes that Proxmox refuses because of an IPAM (PVE/API2/Network/SDN/Zones.pm, PVE/Network/SDN/Ipams/PVEPlugin.pm)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ..api.connection import Api
from ..core.findings import Finding, listed
from ..definitions.changes import Change
from .common import PATH, read_ip, read_network
from .layout import Layout


def problems(api: Api, before: Layout, changes: Mapping[str, Sequence[Change]]) -> Iterator[Finding]:
    deleted = {change.key for change in changes["subnets"] if change.action == "delete"}
    for change in changes["zones"]:
        if change.action == "update" and "ipam" in (*change.to_set, *change.to_unset):
            yield from _other_ipam(change, before, deleted)
    for change in changes["subnets"]:
        if change.present:
            yield from _taken_addresses(api, change, before)


def _other_ipam(change: Change, before: Layout, deleted: set[str]) -> Iterator[Finding]:
    staying = []
    for key, subnet in before.all("subnets").items():
        if key not in deleted and before.zone_of(subnet["vnet"]).get("zone") == change.key:
            staying.append(subnet["subnet"])
    if staying:
        problem = f"cannot change while the zone has subnets ({listed(staying)})"
        yield change.finding("ipam", problem, "Keep the IPAM, or remove the subnets first")


def _taken_addresses(api: Api, change: Change, before: Layout) -> Iterator[Finding]:
    subnet = before.all("subnets")[change.key]
    zone = before.zone_of(subnet["vnet"])
    is_removed = change.action in ("delete", "recreate")
    gateway = change.to_set.get("gateway")
    if zone.get("ipam") != "pve" or not (is_removed or gateway):
        return
    holders = _holders(api, zone["zone"], subnet["subnet"])
    if is_removed and holders:
        taken = listed([f"{address} of {holder}" for address, holder in sorted(holders.items())])
        hint = "Move these guests to another VNet first, or delete their entries under Datacenter > SDN > IPAM"
        yield change.finding("", f"cannot be removed while the IPAM pve has addresses in it ({taken})", hint)
    elif gateway in holders:
        yield change.finding("gateway", f"the IPAM pve has given {gateway} to {holders[gateway]}")


def _holders(api: Api, zone: str, network: str) -> dict[str, str]:
    """Return who has each address, except for the gateway. Proxmox only lists the addresses of zones with DHCP."""
    found = {}
    for row in api.get(f"{PATH}/ipams/pve/status"):
        if row["zone"] != zone or read_network(row["subnet"]) != network or row.get("gateway"):
            continue
        found[read_ip(row["ip"])] = f"guest {row['vmid']}" if row.get("vmid") else "a manual entry"
    return found
