# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests that a change of the interfaces cuts off. The pings before a confirmation only test the node's own addresses."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..core.findings import listed
from ..interfaces import terms, vlans
from .guest_ports import Port

Interfaces = Mapping[str, Mapping[str, Any]]
# The VLAN tags of a frame, the outer one last
Tags = tuple[int, ...]
# The options on which the traffic of guests depends
CARRYING = (
    *terms.PORT_FIELDS,
    "bridge_vlan_aware",
    "bridge_vids",
    "ovs_bridge",
    "ovs_tag",
    "ovs_options",
    "bond_mode",
    "addresses",
)


@dataclass(frozen=True)
class Loss:
    """C(what): such as V(VLAN 20 on vmbr1)."""

    port: Port
    what: str


def losses(ports: Iterable[Port], before: Interfaces, after: Interfaces) -> list[Loss]:
    # most guests share a few networks
    known: dict[object, str | None] = {}
    found = []
    for port in ports:
        network = replace(port, guest="")
        if network not in known:
            known[network] = _lost(port, before, after)
        if what := known[network]:
            found.append(Loss(port, what))
    return found


def without_mismatched_bonds(after: Interfaces, omitted: Interfaces) -> Interfaces:
    """Take the NICs from each bond that falls back to a default mode for which its switch is not set up."""
    found = dict(after)
    for name, options in omitted.items():
        mode = options.get("bond_mode")
        if mode and (after[name]["type"] == "bond" or mode.startswith("lacp-")):
            found[name] = {**after[name], "slaves": [], "ovs_bonds": []}
    return found


def with_taken_vlans(interfaces: Interfaces) -> Interfaces:
    """Note in each bridge the VLANs that interfaces below it take. Only then does C(losses) count them."""
    found = dict(interfaces)
    for _name, bridge, tag in vlans.list_taken(interfaces):
        found[bridge] = {**found[bridge], "taken": {tag, *found[bridge].get("taken", ())}}
    return found


def guests_by_loss(found: Sequence[Loss]) -> dict[str, str]:
    guests: dict[str, set[str]] = {}
    for loss in found:
        guests.setdefault(loss.what, set()).add(loss.port.guest + ("" if loss.port.running else " (stopped)"))
    return {what: listed(sorted(names)) for what, names in guests.items()}


def _lost(port: Port, before: Interfaces, after: Interfaces) -> str | None:
    name = port.bridge
    old, new = before.get(name), after.get(name)
    if old is None:
        return None
    if new is None or new["type"] != old["type"] or (old["autostart"] and not new["autostart"]):
        return f"the bridge {name}"
    untagged_before, untagged_after = (_exits(name, {()}, interfaces) for interfaces in (before, after))
    if not untagged_before and not untagged_after and old["addresses"] and not new["addresses"]:
        return f"the node's address on {name}"
    # unlike a Linux bridge, OVS can pass VLANs without passing untagged frames
    isolated = untagged_before and not untagged_after and new["type"] != "OVSBridge"
    if isolated or (port.untagged and untagged_before - untagged_after):
        return f"the uplink of {name}"
    frames: set[Tags] = {(tag,) for tag in port.tags}
    lost = {frame[0] for frame, _wire in _exits(name, frames, before) - _exits(name, frames, after)}
    if port.running and vlans.is_aware(old) and not vlans.is_aware(new):
        # only a restart plugs the guest into a bridge for its VLAN
        lost = set(port.tags)
    return f"{vlans.text(lost)} on {name}" if lost else None


def _exits(bridge: str, frames: set[Tags], interfaces: Interfaces) -> set[tuple[Tags, Tags]]:
    """Return each frame that leaves the node, with its tags on the wire. Which NIC it takes does not matter."""
    found: set[tuple[Tags, Tags]] = set()
    todo = [([bridge], {(frame, frame) for frame in frames})]
    for path, arriving in todo:
        name = path[-1]
        # ifupdown2 needs no stanza for a NIC, or for a VLAN such as eno1.20
        one = interfaces.get(name, {"name": name})
        passed = _through(one, arriving, interfaces)
        if terms.type_of(one) in ("eth", "OVSPort"):
            found |= passed
        todo += [([*path, lower], passed) for lower in _below(one, interfaces) if lower not in path]
    return found


def _below(one: Mapping[str, Any], interfaces: Interfaces) -> list[str]:
    # a port joins an OVS bridge by its own stanza, not by ovs_ports
    names = [*one.get("bridge_ports", ()), *one.get("slaves", ()), *one.get("ovs_bonds", ())]
    if one.get("type") == "OVSIntPort" and one["ovs_bridge"]:
        # such a port connects a VNet to the bridge of its zone
        names.append(one["ovs_bridge"])
    for name, other in interfaces.items():
        if other.get("ovs_bridge") == one["name"] or f"bond-master {one['name']}" in other["options"]:
            names.append(name)
    if parent := terms.parent_of(one):
        names.append(parent)
    return names


def _through(one: Mapping[str, Any], frames: set[tuple[Tags, Tags]], interfaces: Interfaces) -> set[tuple[Tags, Tags]]:
    """Return the frames that pass an interface towards the NICs, each as it was sent and as it is now."""
    if terms.type_of(one) == "vlan":
        return {(sent, (*now, terms.vlan_id(one))) for sent, now in frames}
    if one.get("type") == "OVSIntPort" and one["ovs_tag"]:
        return {(sent, (*now, one["ovs_tag"])) for sent, now in frames}
    if one.get("type") in ("OVSPort", "OVSBond"):
        return _out_of_ovs(one, frames)
    blocked = vlans.blocked({now[-1] for _sent, now in frames if now}, one, interfaces)
    blocked |= one.get("taken", set())
    return {(sent, now) for sent, now in frames if not now or now[-1] not in blocked}


def _out_of_ovs(port: Mapping[str, Any], frames: set[tuple[Tags, Tags]]) -> set[tuple[Tags, Tags]]:
    """Open vSwitch has untagged frames in VLAN 0. A port without C(trunks) carries all VLANs, unless it is an access port."""
    options = dict(re.findall(r"(\S+?)=(\S+)", port["ovs_options"]))
    mode = options.get("vlan_mode", "access" if port["ovs_tag"] else "trunk")
    trunks = vlans.expanded(options.get("trunks", "").strip("[]"))
    passed = set()
    for sent, now in frames:
        vlan = now[-1] if now else 0
        if mode != "trunk" and vlan == (port["ovs_tag"] or 0):
            passed.add((sent, now if mode == "native-tagged" else now[:-1]))
        elif mode != "access" and (not trunks or vlan in trunks):
            passed.add((sent, now))
    return passed
