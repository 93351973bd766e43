# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes and guests of a cluster: what definitions refer to, and what the configuration of guests refers to.

Proxmox removes storages, bridges and hardware mappings without asking whether a guest uses them, and the guest does not start any
more (PVE/QemuServer/Drive.pm, PVE/LXC/Config.pm).
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ..core import identifiers
from ..core.errors import ApiError, ConnectionLost
from ..core.resource import Field, Resource


class Node(Resource):
    name = "node"
    path = "/nodes"
    key = Field("node", "Name of the node.", pattern=identifiers.NODE.pattern, meaning="a node name without its domain")
    # it may join later
    optional = True


class Guest(Resource):
    name = "guest"
    path = "/cluster/resources"
    key = Field("vmid", "VMID of the guest.")

    def names(self, api: Any) -> set[str]:
        return {str(row["vmid"]) for row in api.get(self.path, type="vm")}


KINDS = {"qemu": "VM", "lxc": "container"}
# Settings that refer to something, and its name in their value
References = Sequence[tuple[str, str]]
STORAGE: References = (
    (r"(?:ide|sata|scsi|virtio|efidisk|tpmstate|unused|rootfs|mp)\d*", r"^(?:file=|volume=)?([A-Za-z][\w.-]*):"),
    (r"cicustom|hookscript", r"(?:^|[=,])([A-Za-z][\w.-]*):snippets/"),
    (r"vmstatestorage", r"^(.+)$"),
)
BRIDGE: References = ((r"net\d+", r"(?:^|,)bridge=([^,]+)"),)
MAPPING: Mapping[str, References] = {
    "pci:": ((r"hostpci\d+", r"(?:^|,)mapping=([^,]+)"),),
    "usb:": ((r"usb\d+", r"(?:^|,)mapping=([^,]+)"),),
    "dir:": ((r"virtiofs\d+", r"^(?:dirid=)?([^,]+)"),),
}


def guests(api: Any) -> Iterator[tuple[str, str]]:
    """Each guest of the cluster: how it is called in a sentence, and its path in the API."""
    for row in api.get("/cluster/resources", type="vm"):
        yield f"{KINDS[row['type']]} {row['vmid']}", f"/nodes/{row['node']}/{row['type']}/{row['vmid']}"


def _config(api: Any, path: str) -> Mapping[str, Any] | None:
    """None if its node does not answer."""
    try:
        return api.get(f"{path}/config")
    except (ApiError, ConnectionLost):
        return None


def uses(api: Any, names: Collection[str], references: Mapping[str, References]) -> dict[str, list[str]]:
    """Who uses which of the C(names): C(VM 110 (scsi0)). C(references) by what stands before a name here."""
    found: dict[str, list[str]] = {}
    listed = list(guests(api))
    away = tuple(f"/nodes/{row['node']}/" for row in api.get("/nodes") if row["status"] == "offline") if listed else ()
    for guest, path in listed:
        config = None if path.startswith(away) else _config(api, path)
        if config is None:
            for name in names:
                found.setdefault(name, []).append(f"{guest} (perhaps: its node does not answer)")
            continue
        for prefix, forms in references.items():
            for (form, pattern), setting in ((one, setting) for one in forms for setting in config):
                if re.fullmatch(form, setting):
                    for match in re.finditer(pattern, str(config[setting])):
                        found.setdefault(f"{prefix}{match[1]}", []).append(f"{guest} ({setting})")
    return {name: found[name] for name in names if name in found}
