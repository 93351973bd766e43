# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Device class and CRUSH location of an OSD: the commands that bring them to what its entry says.

After ceph, src/mon/OSDMonitor.cc (osd crush move, set-device-class) and src/crush/CrushWrapper.cc (insert_item: missing
buckets are created). At its start, an OSD moves to C(root=default host=NAME) unless its configuration says otherwise; the
racks above a host stay.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..osd_map import Osd, OsdMap
from .options import OsdEntry
from .steps import Configure

# Ceph's own types (src/crush/CrushWrapper.cc, set_default_types), from the leaves up
TYPES = (
    "host",
    "chassis",
    "rack",
    "row",
    "pdu",
    "pod",
    "room",
    "datacenter",
    "zone",
    "region",
    "root",
)


def problems(location: Mapping[str, str], node: str, osd_map: OsdMap) -> Iterator[str]:
    """Sentences about C(crush_location)."""
    if unknown := sorted(set(location) - set(TYPES)):
        yield f"unknown bucket type {', '.join(unknown)}. Valid types: {', '.join(TYPES)}."
    for kind, name in location.items():
        found = next((one for one in osd_map.nodes.values() if one["name"] == name), None)
        if found and found["type"] != kind:
            yield f"{name} is a {found['type']}, not a {kind}."
    if set(location) - {"root", "host"} and location.get("host", node) != node:
        yield f"the host {location['host']} is not this node ({node}) and can only be combined with root."


def changes(entry: OsdEntry, osd: Osd, node: str) -> list[Configure]:
    return [*_class(entry, osd), *_location(entry, osd, node)]


def _class(entry: OsdEntry, osd: Osd) -> Iterator[Configure]:
    if entry.device_class is None or entry.device_class == osd.device_class:
        return
    ids = (("ids", [osd.name]),)
    change = ("device_class", osd.device_class, entry.device_class)
    first = None if osd.device_class is None else ("osd crush rm-device-class", dict(ids))
    arguments = (("class", entry.device_class), *ids)
    yield Configure(osd.name, osd, "osd crush set-device-class", arguments, change, first)


def _location(entry: OsdEntry, osd: Osd, node: str) -> Iterator[Configure]:
    wanted = entry.crush_location or {}
    if all(osd.location.get(kind) == name for kind, name in wanted.items()):
        return
    change = ("crush_location", dict(osd.location), {**osd.location, **wanted})
    whole = {**{kind: name for kind, name in osd.location.items() if kind in ("root", "host")}, **wanted}
    whole = {"root": "default", "host": node, **whole}
    if whole["host"] != osd.location.get("host") or whole["host"] != node:
        place = {"root": whole["root"], "host": whole["host"]}
        if whole["host"] != node:
            value = " ".join(_arguments(place))
            arguments = (("name", "crush_location"), ("value", value), ("who", osd.name))
            yield Configure(osd.name, osd, "config set", arguments, change)
        yield Configure(osd.name, osd, "osd crush move", _move(osd.name, place), change)
    above = {kind: name for kind, name in whole.items() if kind != "host"}
    if whole["host"] == node and any(osd.location.get(kind) != name for kind, name in above.items()):
        yield Configure(osd.name, osd, "osd crush move", _move(node, above), change)


def _move(name: str, place: Mapping[str, str]) -> tuple[tuple[str, Any], ...]:
    return (("args", _arguments(place)), ("name", name))


def _arguments(place: Mapping[str, str]) -> list[str]:
    """From the root down, as C(ceph osd crush) takes them."""
    order: Sequence[str] = TYPES[::-1]
    return [f"{kind}={place[kind]}" for kind in order if kind in place]
