# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What guests lose when another SDN configuration is applied. Proxmox does not check that.

As in the network phase, a loss that the lists ask for is a line of the plan, and one from an omitted option is refused.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence

from ..api.connection import Api
from ..core import effects
from ..core.findings import Finding, listed
from ..definitions.changes import Change, refuse
from ..resources import attached
from ..resources.attached import Attached
from . import hosts
from .layout import Item, Layout
from .objects import TABLES

# In these zones, the nodes are the gateway
_ROUTED = ("simple", "evpn")
_OMITTED = "List all options of the item. To remove one, set it to null or false, or stop the guests"


def disconnections(
    api: Api, before: Layout, after: Layout, changes: Mapping[str, Sequence[Change]], warn: Callable[[str], None]
) -> list[effects.Change]:
    """Return a line of the plan for each loss of a running guest. Raises Refused."""
    affected = {vnet for vnet in before.all("vnets") if _settings(before, vnet) != _settings(after, vnet)}
    if not affected:
        return []
    intended, omitted = _with_omitted(after, changes)
    lines, findings = [], []
    losers: dict[str, list[str]] = {}
    for guest in attached.read(api):
        for vnet in sorted(guest.bridges & affected):
            for what in _lost(api, guest, vnet, before, after):
                if not guest.is_running(api):
                    losers.setdefault(what, []).append(f"{guest.name} (stopped)")
                elif what in _lost(api, guest, vnet, before, intended):
                    losers.setdefault(what, []).append(guest.name)
                    lines.append(effects.Change("disconnect", f"{guest.name} from {what}", (effects.INTERRUPTS,)))
                else:
                    problem = f"{guest.name} would lose {what}, because the lists omit {listed(omitted)}"
                    findings.append(Finding("", problem, _OMITTED))
    refuse(findings)
    for what, guests in losers.items():
        warn(f"This SDN change takes {what} from {listed(guests)}.")
    return lines


def ended_nat(before: Layout, after: Layout) -> list[str]:
    """Return the subnets that lose their source NAT."""
    ended = []
    for key, subnet in before.all("subnets").items():
        is_routed = before.zone_of(subnet["vnet"]).get("type") in _ROUTED
        if is_routed and subnet.get("snat") and not after.all("subnets").get(key, {}).get("snat"):
            ended.append(subnet["subnet"])
    return ended


def _settings(layout: Layout, vnet: str) -> tuple[object, ...]:
    zone = layout.zone_of(vnet)
    return layout.all("vnets").get(vnet), zone, layout.peers(zone), layout.where("subnets", "vnet", vnet)


def _with_omitted(after: Layout, changes: Mapping[str, Sequence[Change]]) -> tuple[Layout, list[str]]:
    """Return the layout as if the omitted options kept their values, and the names of these options."""
    lists = {option: dict(after.all(option)) for option in TABLES}
    omitted = []
    for option, table in TABLES.items():
        for change in changes[option]:
            if change.action != "update" or change.present is None:
                continue
            item = dict(lists[option][change.key])
            for name, value in change.present.values.items():
                if name not in change.goal.values and item.get(name) != value:
                    item[name] = value
                    omitted.append(f"{name} of {table.name} '{change.key}'")
            lists[option][change.key] = item
    return Layout(lists), omitted


def _lost(api: Api, guest: Attached, vnet: str, before: Layout, after: Layout) -> Iterator[str]:
    if not before.provides(vnet, guest.node):
        return
    if not after.provides(vnet, guest.node):
        yield f"the VNet {vnet}"
        return
    old, new = before.all("vnets")[vnet], after.all("vnets")[vnet]
    old_zone, new_zone = before.zone_of(vnet), after.zone_of(vnet)
    if old_zone["type"] != "simple" and _uplink(old, old_zone) != _uplink(new, new_zone):
        yield f"the uplink of {vnet}"
    elif _leaves_tunnel(api, guest.node, vnet, before, after):
        yield f"the tunnel of {vnet}"
    if vnet in guest.tagged and old.get("vlanaware") and not new.get("vlanaware"):
        yield f"the VLANs on {vnet}"
    if old_zone.get("dhcp") and not new_zone.get("dhcp"):
        yield f"DHCP on {vnet}"
    if old_zone.get("exitnodes") and not new_zone.get("exitnodes"):
        yield f"the exit nodes of {vnet}"
    if old_zone["type"] in _ROUTED:
        yield from _lost_routing(vnet, before, after)


def _uplink(vnet: Item, zone: Item) -> tuple[object, ...]:
    """Return what connects a VNet to other machines. A VXLAN ID does not count, because it changes on all nodes."""
    if zone.get("bridge"):
        return zone["bridge"], zone.get("tag"), zone.get("vlan_protocol", "802.1q"), vnet.get("tag")
    return (zone["type"],)


def _leaves_tunnel(api: Api, node: str, vnet: str, before: Layout, after: Layout) -> bool:
    """Return whether the peers no longer have any address of the node."""
    old, new = set(before.peers(before.zone_of(vnet))), set(after.peers(after.zone_of(vnet)))
    if old <= new:
        return False
    own = hosts.addresses(api, node)
    for layout in (before, after):
        for member in layout.where("fabric_nodes", "node_id", node):
            own.add(member.get("ip") or member.get("ip6", ""))
    return bool(own & old) and not own & new


def _lost_routing(vnet: str, before: Layout, after: Layout) -> Iterator[str]:
    remaining = {subnet.get("gateway"): subnet for subnet in after.where("subnets", "vnet", vnet)}
    for subnet in before.where("subnets", "vnet", vnet):
        gateway = subnet.get("gateway")
        if not gateway:
            continue
        if gateway not in remaining:
            yield f"the gateway {gateway} on {vnet}"
        elif subnet.get("snat") and not remaining[gateway].get("snat"):
            yield f"the NAT of {subnet['subnet']} on {vnet}"
