# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The two kinds of guests, and where a guest is."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ..definitions.kinds import split_list
from .values import get_number, get_switch, get_text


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
BACKUP_LOCK = "backup"
# The tasks behind these locks start a guest again if they have stopped it
RESTARTING_LOCKS = (BACKUP_LOCK, "migrate")
# Of a guest that has left the node of this name for its maintenance
HOME_TAG = "back-to-"


@dataclass(frozen=True)
class Guest:
    """A guest as a list of the API has it. The cluster knows its C(name) and sizes, in bytes, only after some seconds.

    C(status) is as old, and V(unknown) five minutes after the loss of its node. C(ha_state) is empty without an HA resource.
    """

    vmid: str
    kind: GuestKind
    node: str
    name: str = ""
    is_template: bool = False
    memory: int = 0
    used_memory: int = field(default=0, compare=False)
    root_size: int = field(default=0, compare=False)
    used_root: int = field(default=0, compare=False)
    status: str = field(default="unknown", compare=False)
    qemu_status: str = field(default="", compare=False)
    ha_state: str = field(default="", compare=False)
    lock: str = field(default="", compare=False)
    pool: str = field(default="", compare=False)
    tags: tuple[str, ...] = field(default=(), compare=False)

    @classmethod
    def from_row(cls, row: Mapping[str, object]) -> Guest:
        """Until the HA manager knows a resource, its row has the configured state, which is null by default."""
        ha_state = get_text(row, "hastate")
        if "hastate" in row:
            ha_state = ha_state or "started"
        return cls(
            get_text(row, "vmid"),
            KINDS[get_text(row, "type")],
            get_text(row, "node"),
            get_text(row, "name"),
            is_template=bool(get_switch(row, "template")),
            memory=get_number(row, "maxmem") or 0,
            used_memory=get_number(row, "mem") or 0,
            root_size=get_number(row, "maxdisk") or 0,
            used_root=get_number(row, "disk") or 0,
            status=get_text(row, "status") or cls.status,
            qemu_status=get_text(row, "qmpstatus"),
            ha_state=ha_state,
            lock=get_text(row, "lock"),
            pool=get_text(row, "pool"),
            tags=tuple(split_list(get_text(row, "tags"))),
        )

    @property
    def path(self) -> str:
        return f"/nodes/{self.node}/{self.kind.type}/{self.vmid}"

    @property
    def config_file(self) -> str:
        return f"/etc/pve/nodes/{self.node}/{self.kind.folder}/{self.vmid}.conf"

    @property
    def title(self) -> str:
        return f"{self.kind.noun} {self.vmid} {self.name}".strip()

    @property
    def sid(self) -> str:
        """Its name for the HA manager."""
        return f"{self.kind.ha_prefix}:{self.vmid}"

    @property
    def will_ha_start(self) -> bool:
        """Whether HA is about to start it, if it is off."""
        return self.ha_state in ("request_start", "started", "enabled")

    def on(self, node: str) -> Guest:
        return replace(self, node=node)

    def advise_on_lock(self) -> str:
        return f"Wait until its task has ended. If none is running, remove the lock with '{self.kind.tool} unlock {self.vmid}'"
