# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hardware mappings: the tables of PVE/Mapping/{PCI,USB,Dir}.pm, the same in Proxmox VE 8.4 and 9.2.

Each type has a path of its own in the API (PVE/API2/Cluster/Mapping/*.pm). Their PUT demands C(map) whatever is changed,
though the schema of two of them calls it optional: check_config runs as for a new mapping.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..core import identifiers
from ..core.findings import Finding, listed, show
from ..definitions.kinds import BOOL, INT, STR, array, properties
from ..definitions.resource import Field, Item, Reference, Resource, Variant
from ..resources import guest_references, in_use
from ..resources.cluster import Node
from ..resources.member_lists import NOTE, MemberList
from . import mapped_devices

# Lower case, as the kernel writes it: Proxmox compares the texts when a guest starts
_DEVICE = r"[0-9a-f]{4}:[0-9a-f]{4}"
_PCI = r"[0-9a-f]{4,}:[0-9a-f]{2}:[0-9a-f]{2}(?:\.[0-9a-f])?"

# per type and key of an entry: the pattern of its value, and what it stands for; a blank in front: may be left out
_NODE = (identifiers.NODE.pattern, "a node name without its domain")
_TEXT = (r"[^,]+", "text without commas")
_ID = (_DEVICE, "vendor and device ID in lower case, such as 10de:1eb8")
_ENTRIES: Mapping[str, Mapping[str, tuple[str, str]]] = {
    "pci": {
        "node": _NODE,
        "path": (rf"(?:{_PCI};)*{_PCI}", "PCI addresses such as 0000:01:00.0, separated by semicolons"),
        "id": _ID,
        " subsystem_id": _ID,
        " iommugroup": (r"-1|\d+", "a group number"),
        " description": _TEXT,
    },
    "usb": {
        "node": _NODE,
        "id": _ID,
        " path": (r"\d+-\d+(?:\.\d+)*", "a USB bus and port, such as 1-2.3"),
        " description": _TEXT,
    },
    "dir": {"node": _NODE, "path": (r"/[^;,=()]+", "an absolute path without ; , = ( )")},
}

_ENTRY = properties(
    "entry",
    {
        **dict.fromkeys(("node", "path", "id", "subsystem-id", "description"), STR.read),
        "iommugroup": INT.read,
    },
)
# the order counts among the devices of one node only
_MAP = array("entries", _ENTRY, lambda entry: str(entry.get("node", "")))


class HardwareMapping(Resource):
    name = "hardware mapping"
    plural = "hardware mappings"
    module = "hardware_mapping"
    only_settings = True
    variable = "pve_mapping_resources"
    essentials = {"map": "devices: {}"}
    state_variable = "pve_mapping_state"
    description = (
        "Creates, changes and removes the resource mappings of a Proxmox VE cluster: PCI devices, USB devices and directories.",
        "A mapping gives devices on several nodes one name, so that guests that use it can run on each of these nodes.",
    )
    notes = (
        "When a guest starts, the C(id), C(iommugroup) and, if the device has one, C(subsystem_id) of a PCI device have to"
        " match. The module warns if they do not. M(baremetal.proxmox.node_facts) returns them.",
        "Directories have to exist on the node that the module runs on.",
        "O(state=overridden) keeps mappings that a guest uses, with a warning.",
        NOTE.format("map"),
        "The entries of one node in O(config[].map) count as one member.",
    )
    examples = """
- name: Map a GPU of two nodes, a license dongle and a shared directory
  baremetal.proxmox.hardware_mapping:
    config:
      - id: gpu
        type: pci
        description: Tesla T4
        map:
          - {node: pve1, path: '0000:01:00.0', id: '10de:1eb8', subsystem_id: '10de:12a2', iommugroup: 12}
          - {node: pve2, path: '0000:81:00.0', id: '10de:1eb8', subsystem_id: '10de:12a2', iommugroup: 40}
      - id: license
        type: usb
        map:
          - {node: pve1, id: '0529:0001'}
      - id: media
        type: dir
        map:
          - {node: pve1, path: /srv/media}
          - {node: pve2, path: /srv/media}

- name: Gather the hardware mappings
  baremetal.proxmox.hardware_mapping:
    state: gathered
  register: mappings
"""

    path = "/cluster/mapping/{type}"
    member_lists = (MemberList("map", key="node", may_be_empty=False),)
    key = Field(
        "id",
        "ID of the mapping.",
        pattern=r"[A-Za-z][A-Za-z0-9_-]+",
        meaning="at least two letters, digits, '-' and '_', beginning with a letter",
    )
    discriminator = Field("type", "Type of the mapping.", choices=["dir", "pci", "usb"])
    fields = (
        Field("description", "Description.", narrow=True),
        Field("map", "Devices or directories, one or more for each node.", _MAP, resend=True),
        Field("mdev", "The devices support mediated devices.", BOOL, default=False),
        Field("live-migration-capable", "The devices support live migration (experimental).", BOOL, default=False),
    )
    variants = {
        "dir": Variant(required="map", optional="description"),
        "pci": Variant(required="map", optional="description mdev live-migration-capable"),
        "usb": Variant(required="map", optional="description"),
    }

    def check(self, item: Item) -> Iterable[Finding]:
        kind, entries = item["type"], item.get("map") or ()
        known = {name.strip(): rule for name, rule in _ENTRIES[kind].items()}
        needed = [name for name in _ENTRIES[kind] if not name.startswith(" ")]
        for number, entry in enumerate(entries):
            for name in (name for name in needed if name not in entry):
                yield Finding(f"map[{number}].{name}", f"required for type {kind}")
            for name, value in entry.items():
                if name not in known:
                    yield Finding(f"map[{number}].{name}", f"not a key of type {kind}; it has {listed(known)}")
                elif not re.fullmatch(known[name][0], str(value)):
                    yield Finding(f"map[{number}].{name}", f"expected {known[name][1]}, found {show(value)}")
        nodes = [entry.get("node") for entry in entries]
        if kind == "dir" and (twice := sorted({str(node) for node in nodes if nodes.count(node) > 1})):
            yield Finding("map", f"several directories for node {listed(twice)}, only one is possible")

    def references(self, item: Item) -> Iterator[Reference]:
        for number, entry in enumerate(item.get("map") or ()):
            if entry.get("node"):
                yield Reference(f"map[{number}].node", Node, str(entry["node"]))

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[object]]:
        return guest_references.find_users(api, identities, guest_references.list_mappings)

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        yield from in_use.problems(self, api, changes)

    def cautions(self, state: Any, places: Mapping[str, str]) -> Iterable[Finding]:
        for key, place in places.items():
            mapping = state.items(HardwareMapping)[key]
            for entry in mapping.get("map") or () if mapping.get("type") == "pci" else ():
                devices = state.find_pci_devices(entry.get("node"))
                if devices is None:
                    continue
                if found := list(mapped_devices.list_differences(entry, devices, mdev=bool(mapping.get("mdev")))):
                    problem = f"no guest can start with it on {entry['node']}: {'; '.join(found)}"
                    yield Finding(f"{place}.map", problem, warning=True)

    def explain(self, item: Item, reason: str) -> str | None:
        if re.search(r"Path .* (?:does not exist|is not a directory)", reason):
            return "Create the directory on the node that the module runs on first."
        return None
