# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings that virtual machines and containers share."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from typing import Any

from ..core.identifiers import GUEST, NODE
from ..core.parsers import read_address
from ..definitions.kinds import BOOL, INT, LIST, NOTES, NUMBER, SET, TAGS, VMIDS, Kind, properties, within
from ..definitions.resource import Field
from ..guest_config.devices import DISK_BUSES
from .options import rebuild_time
from .slots import Entry, keyed

# What is above is stored as the most that there is (clamp_cpu_shares in PVE/CGroup.pm)
WEIGHT = replace(INT, read=lambda value: min(INT.read(value), 10000))
# Resolvers are asked in their order
SERVERS = replace(LIST, name="list of servers", write=" ".join)
STARTUP = keyed(properties("startup", {"order": INT.read, "up": INT.read, "down": INT.read}, short="order"), "order")


def _read_ip(value: object) -> str:
    word = str(value).strip().lower()
    return word if word in ("dhcp", "auto", "manual") else read_address(value)


def _read_source(value: object) -> int | str:
    text = str(value).strip()
    if isinstance(value, str) and re.fullmatch(GUEST, text) and re.search("[A-Za-z]", text):
        return text
    return within(100, 999_999_999)(value)


ADDRESSING = {"ip": _read_ip, "gw": read_address, "ip6": _read_ip, "gw6": read_address}

CREATION = (
    Field(
        "node",
        "Node to create the guest on. By default, this is the node that has allocated the smallest share of its memory to"
        " guests. Nodes are only considered if they have the required storages and images, and are not in maintenance. Those"
        " with the guest's bridges, VLANs, mappings and snippets are preferred. For a clone, it defaults to the node of its"
        " source.",
        pattern=NODE.pattern,
        meaning="a node name without its domain",
        transient=True,
    ),
    Field(
        "overcommit",
        "Maximum percentage of a node's memory that may be allocated to guests when this guest is created. Not limited by"
        " default.",
        INT,
        limits=(1, 10000),
        transient=True,
    ),
    Field(
        "apart_from",
        "VMIDs of guests whose nodes a new guest avoids, unless no other node is suitable.",
        VMIDS,
        transient=True,
    ),
    Field(
        "clone",
        "VMID of a template or guest to create this one from, or the name of a template. Only used at creation.",
        Kind("VMID or name", _read_source, str, {"type": "raw"}),
        transient=True,
    ),
    Field(
        "full",
        "Make a full clone of a template instead of a linked one. That is the default if the template is on a local storage of"
        " another node, or on a storage without linked clones. Only used at creation.",
        BOOL,
        transient=True,
    ),
    Field(
        "storage",
        "Storage for the volumes of a full clone. Defaults to the storages of its source. Ignored for linked clones.",
        transient=True,
    ),
    Field(
        "unique_name",
        "Refuse to create the guest if an unlisted guest of the same kind has the same name.",
        BOOL,
        transient=True,
    ),
    Field(
        "create_only",
        "Options that only apply when the guest is created, such as V(memory) or V(networks.net0). These options are never"
        " changed or reset afterwards, regardless of the state. If you list a setting of a device, such as"
        " V(networks.net0.bridge), that setting only applies when the device is added. The C(size) of a volume is also the"
        " minimum size of a volume that is copied for a new guest.",
        SET,
        transient=True,
    ),
    rebuild_time.FIELD,
)
FIELDS = (
    Field(
        "state",
        "V(absent) removes this guest with its data, if it is also in O(allow_remove).",
        choices=["present", "absent"],
        transient=True,
    ),
    Field(
        "adapt",
        "Slots whose settings apply to the first disk, CD drive or network interface of an existing guest, regardless of that"
        " device's actual slot. If the address of such an interface moves to another subnet, its VLAN tag is removed unless you"
        " specify one. If the list contains V(ipconfig) or V(sshkeys), that option is skipped for a VM without a cloud-init"
        " drive.",
        SET,
        pattern=f"({'|'.join(DISK_BUSES)}|net)[0-9]+|ipconfig|sshkeys",
        meaning="the slot of a disk or network interface, ipconfig or sshkeys",
        transient=True,
    ),
    Field(
        "template",
        "Convert the guest to a template for clones. Its volumes become read-only, which cannot be undone.",
        BOOL,
        default=False,
        generated=True,
    ),
    Field(
        "running",
        "Start or shut down the guest. If the guest has not shut down within the C(down) timeout of C(startup) (60 seconds by"
        " default), it is stopped forcibly. No guest is started on a node in maintenance.",
        BOOL,
        generated=True,
    ),
    Field(
        "restart",
        "Restart a running guest if a change requires a restart, including a change that is still pending from an earlier run.",
        BOOL,
        transient=True,
    ),
    Field(
        "move_volumes",
        "Move existing volumes to the C(storage) that is set for each of them. The originals stay as unused disks. A container"
        " must be stopped for the move, and so must a VM whose TPM state is moved.",
        BOOL,
        transient=True,
    ),
    Field(
        "rename",
        "Rename an existing guest if its name differs. By default, this is an error: the VMID may belong to another guest.",
        BOOL,
        transient=True,
    ),
    Field("cpulimit", "CPU usage limit, in cores. V(0) means no limit.", NUMBER, default=0, limits=(0, 8192)),
    Field(
        "cpuunits",
        "CPU weight relative to other guests. Proxmox VE lowers values above V(10000) to V(10000).",
        WEIGHT,
        generated=True,
        limits=(1, 500000),
    ),
    Field("onboot", "Start the guest when its node boots.", BOOL, default=False),
    Field(
        "startup",
        "Startup and shutdown order, and the delays in seconds, when the node boots or shuts down.",
        STARTUP,
    ),
    Field(
        "protection",
        "Protect the guest and its volumes from removal. Never reset if omitted.",
        BOOL,
        default=False,
        generated=True,
    ),
    Field("description", "Notes.", NOTES),
    Field(
        "tags",
        "Tags.",
        TAGS,
        pattern="[A-Za-z0-9_][A-Za-z0-9_.+-]*",
        meaning="letters, digits, '_', '-', '+' and '.'",
    ),
    Field(
        "pool",
        "Resource pool of the guest. An existing guest moves there, and V(null) takes it out of its pool."
        " Never reset if omitted.",
        pattern=r"[A-Za-z0-9._-]+(?:/[A-Za-z0-9._-]+){0,2}",
        meaning="a pool name (letters, digits, '.', '-' and '_'), or up to three separated by slashes",
        generated=True,
        added="0.6.0",
    ),
    Field("hookscript", "Hook script as a volume, such as V(local:snippets/hook.pl)."),
)


@dataclass(frozen=True)
class Part:
    """Devices of one sort. C(option) holds them by slot, or the only one there can be (C(single)).

    C(volume): whether they are volumes, with C(storage) and C(size). C(short): the key that Proxmox leaves out.
    """

    option: str
    slot: str
    entry: Kind
    volume: bool = False
    single: bool = False
    short: str | None = None

    def place(self, slot: str) -> str:
        return self.option if self.single else f"{self.option}.{slot}"

    def by_slot(self, value: Any) -> dict[str, Entry]:
        return ({self.slot: value} if self.single else value) if value else {}
