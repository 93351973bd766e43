# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The two kinds of guests, and where a guest is."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True)
class GuestKind:
    """C(type): its name in the API. C(folder): that of its configurations. C(content): the content type of its volumes."""

    type: str
    noun: str
    tool: str
    folder: str
    content: str
    name_setting: str
    ha_prefix: str


VM = GuestKind("qemu", "VM", "qm", "qemu-server", "images", "name", "vm")
CONTAINER = GuestKind("lxc", "container", "pct", "lxc", "rootdir", "hostname", "ct")
KINDS = {VM.type: VM, CONTAINER.type: CONTAINER}


@dataclass(frozen=True)
class Guest:
    """The cluster lists the C(name) and the C(memory), in bytes, of a new guest only after some seconds."""

    vmid: str
    kind: GuestKind
    node: str
    name: str = ""
    is_template: bool = False
    memory: int = 0

    @classmethod
    def from_row(cls, row: Mapping[str, object]) -> Guest:
        """Read a row of C(/cluster/resources)."""
        kind, memory = KINDS[str(row["type"])], int(str(row.get("maxmem") or 0))
        name = str(row.get("name") or "")
        return cls(str(row["vmid"]), kind, str(row["node"]), name, bool(row.get("template")), memory)

    @classmethod
    def from_path(cls, path: str) -> Guest:
        node, kind, vmid = path.removeprefix("/nodes/").split("/")
        return cls(vmid, KINDS[kind], node)

    @property
    def path(self) -> str:
        return f"/nodes/{self.node}/{self.kind.type}/{self.vmid}"

    @property
    def config_file(self) -> str:
        return f"/etc/pve/nodes/{self.node}/{self.kind.folder}/{self.vmid}.conf"

    @property
    def title(self) -> str:
        return f"{self.kind.noun} {self.vmid} {self.name}".strip()
