# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""OSDs as the monitors know them, read with C(osd dump), C(osd tree) and C(osd metadata)."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from .connection import Ceph

# the UUID of an OSD that was destroyed and keeps its number
NO_UUID = "00000000-0000-0000-0000-000000000000"


@dataclasses.dataclass(frozen=True)
class Osd:
    """One entry of the map. C(new): it has a number and a key but was never up, so it holds no data.

    C(location): {type: bucket} above it in the CRUSH tree; empty while it is not in the tree.
    C(auto_out): Ceph has marked it out, because it was down for too long.
    """

    number: int
    uuid: str
    up: bool
    inside: bool
    new: bool
    location: Mapping[str, str]
    device_class: str | None
    hostname: str | None
    auto_out: bool = False

    @property
    def name(self) -> str:
        return f"osd.{self.number}"

    @property
    def host(self) -> str | None:
        """The node where it ran last, or else its host in the CRUSH tree, whose name may be another."""
        return self.hostname or self.location.get("host")


@dataclasses.dataclass(frozen=True)
class OsdMap:
    """C(osds) by number; C(dump) and C(nodes) as Ceph returns them. An empty map stands for a cluster yet to be created."""

    fsid: str = ""
    osds: Mapping[int, Osd] = dataclasses.field(default_factory=dict)
    dump: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    nodes: Mapping[int, Mapping[str, Any]] = dataclasses.field(default_factory=dict)

    @classmethod
    def read(cls, ceph: Ceph) -> OsdMap:
        dump = ceph.command("osd dump")
        nodes = {int(node["id"]): node for node in ceph.command("osd tree")["nodes"]}
        parents = {int(child): node for node in nodes.values() for child in node.get("children", [])}
        hostnames = {int(row["id"]): row.get("hostname") for row in ceph.command("osd metadata")}
        osds = {}
        for row in dump["osds"]:
            number = int(row["osd"])
            uuid = str(row["uuid"]).lower()
            osds[number] = Osd(
                number,
                uuid if uuid != NO_UUID else "",
                bool(row["up"]),
                bool(row["in"]),
                "new" in row.get("state", []) and not int(row.get("up_from", 0)),
                _location(parents, number),
                nodes.get(number, {}).get("device_class") or None,
                hostnames.get(number),
                "autoout" in row.get("state", []) and not row["in"],
            )
        return cls(str(dump["fsid"]).lower(), osds, dump, nodes)

    def by_uuid(self, uuid: str | None) -> Osd | None:
        return next((osd for osd in self.osds.values() if osd.uuid == uuid), None) if uuid else None

    def of_host(self, name: str) -> list[Osd]:
        return [osd for osd in self.osds.values() if osd.host == name]

    @property
    def flags(self) -> list[str]:
        """Flags that keep OSDs from coming up or in."""
        return sorted(set(str(self.dump.get("flags", "")).split(",")) & {"noup", "noin"})


def _location(parents: Mapping[int, Mapping[str, Any]], number: int) -> dict[str, str]:
    found: dict[str, str] = {}
    while (parent := parents.get(number)) is not None and parent["type"] not in found:
        found[str(parent["type"])] = str(parent["name"])
        number = int(parent["id"])
    return found
